package org.uitto.laboratory.demo;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.terminal.Colours;
import org.uitto.tools.terminal.Terminal;
import org.uitto.tools.web.WebAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code demo}: shows that a replicated counter survives the loss of its leader, and checks that it does. */
@Command(
        name = "demo",
        description =
                "Starts three nodes with fresh data, keeps a client writing, and repeatedly kills the leader with -9."
                        + " Serves a cluster page, with buttons to kill and partition nodes, and a chat. Ends with a verdict: the counter must include every acknowledged addition and no others except"
                        + " those with an unknown outcome, pipelined commands must take effect in the order sent,"
                        + " and the replicas must be identical.")
public final class DemoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seconds", description = "How long to write. Default: ${DEFAULT-VALUE}.")
    private int seconds = 30;

    @Option(
            names = "--kill-every",
            paramLabel = "SECONDS",
            description = "Interval between leader kills, postponed while a node is down; 0 for no kills. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int killEvery = 5;

    @Option(
            names = "--in-flight",
            paramLabel = "COUNT",
            description =
                    "The number of additions in flight, each sent right after a read. Default: 64; 1 with --stay.")
    private @Nullable Integer inFlight;

    @Option(
            names = "--stay",
            description =
                    "Runs until Enter or Ctrl-C is pressed, without automatic kills, so that you can use the page's"
                            + " buttons.")
    private boolean stay;

    @Option(
            names = "--exactly",
            defaultValue = "0",
            paramLabel = "COUNT",
            description = "Increments the counter exactly COUNT times instead of running for --seconds, and checks"
                    + " that each increment is acknowledged and applied once.")
    private long exactly;

    @Option(names = "--plain", description = "Prints plain lines, even in a terminal.")
    private boolean plain;

    @Override
    public Integer call() throws InterruptedException, IOException {
        atLeast("--seconds", seconds, 1);
        atLeast("--kill-every", killEvery, 0);
        int inFlightCount = inFlight != null ? inFlight : stay ? 1 : 64;
        atLeast("--in-flight", inFlightCount, 1);
        atLeast("--exactly", exactly, 0);
        if (exactly > 0) {
            atLeast("--exactly", exactly, inFlightCount);
        }
        DemoConsoleOutput screen = new DemoConsoleOutput(
                spec.commandLine().getOut(), !plain && Terminal.isInteractive(), Colours.inOutput());
        Demo.Plan plan = new Demo.Plan(seconds, stay ? 0 : killEvery, inFlightCount, exactly, stay);
        WebAddress page = new WebAddress("127.0.0.1", LoopbackPorts.one());
        return Run.execute(DemoPages.newCluster(page), screen::print, run -> new Demo(run, plan, screen, page));
    }

    private void atLeast(String option, long value, long min) {
        if (value < min) {
            throw new ParameterException(spec.commandLine(), option + ": " + value + " must be " + min + " or more.");
        }
    }
}
