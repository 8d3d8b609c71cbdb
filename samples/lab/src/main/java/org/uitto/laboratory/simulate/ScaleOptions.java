package org.uitto.laboratory.simulate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.PrintWriter;
import java.util.Locale;
import org.uitto.laboratory.simulate.scale.ScaleSimulation;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Rebalancing;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Report;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options and the output of {@code simulate --scale}. */
final class ScaleOptions {
    @Option(
            names = "--scale",
            required = true,
            description =
                    "Simulates one large cluster instead, and prints the messages of an idle node and the time to rebalance after a node is added or lost.")
    boolean isChosen;

    @Option(names = "--nodes", paramLabel = "COUNT", description = "With --scale, the number of nodes. Default: 100.")
    private int nodes = 100;

    @Option(
            names = "--groups",
            paramLabel = "COUNT",
            description = "With --scale, the number of groups, each with three replicas. Default: 3000.")
    private int groups = 3_000;

    /** Runs the simulation, prints its report and returns the exit code. */
    int run(CommandLine commandLine, long seed, boolean asJson) throws JsonProcessingException {
        Report report;
        try {
            report = ScaleSimulation.run(seed, nodes, groups);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(commandLine, String.valueOf(e.getMessage()), e);
        } catch (SimulationFailure e) {
            LinePrinter.lines(commandLine.getErr(), String.valueOf(e.getMessage()));
            return ExitCode.FAILED;
        }
        PrintWriter out = commandLine.getOut();
        if (asJson) {
            out.println(new ObjectMapper()
                    .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .writeValueAsString(report));
        } else {
            LinePrinter.lines(out, text(report));
        }
        out.flush();
        return ExitCode.OK;
    }

    private String text(Report report) {
        return String.format(
                Locale.ROOT,
                """
                Simulated: %,d nodes and %,d groups of three replicas. Times exclude CPU time and the copying of state.
                Idle node: sends %,d messages/s on average, %,d at most
                Non-member replicas of a node: send %,d messages/s
                Member list refresh of a node: %,d queries at first, then %,d
                Node added: balanced after %s
                Node lost: its %,d groups have new leaders after %.1f s
                Node lost: balanced after %s
                Non-member with all nodes in uitto.members: sends %,d hellos/s at first, and %,d groups are not quiescent""",
                nodes,
                groups,
                report.idleMessages(),
                report.maxIdleMessages(),
                report.nonMember().idleMessages(),
                report.nonMember().firstRefreshQueries(),
                report.nonMember().refreshQueries(),
                text(report.added()),
                report.failover().groups(),
                report.failover().millis() / 1000.0,
                text(report.lost()),
                report.listed().hellos(),
                report.listed().activeGroups());
    }

    private static String text(Rebalancing run) {
        return String.format(
                Locale.ROOT,
                "%.1f s (%,d moves of replicas, %,d of leaders only, %,d plans with %,d status requests)",
                run.millis() / 1000.0,
                run.replicaMoves(),
                run.leaderMoves(),
                run.plans(),
                run.statusRequests());
    }
}
