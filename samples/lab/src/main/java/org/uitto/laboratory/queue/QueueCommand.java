package org.uitto.laboratory.queue;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code queue}: runs a job queue over the Redis protocol while leaders are killed. */
@Command(
        name = "queue",
        description = "Starts three Redis-compatible nodes, each in its own process. Producers add jobs to a stream"
                + " (XADD), and the workers of a consumer group process them (XREADGROUP, XACK), while leaders are killed repeatedly."
                + " Ends with a verdict: no acknowledged job may be lost, none may be redelivered after a"
                + " successful XACK, and all must be delivered in order.")
public final class QueueCommand implements Callable<Integer> {
    private static final int SHOWN = 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--kills",
            defaultValue = "20",
            paramLabel = "N",
            description = "The number of leader kills. Default: ${DEFAULT-VALUE}.")
    private int kills = 20;

    @Option(names = "--producers", defaultValue = "2", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    private int producers = 2;

    @Option(names = "--workers", defaultValue = "4", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    private int workers = 4;

    @Override
    public Integer call() throws InterruptedException, IOException, TimeoutException {
        if (kills < 0 || producers < 1 || workers < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--kills must be 0 or more, --producers and --workers 1 or more.");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (QueueRun run = new QueueRun(new QueueRun.Plan(kills, producers, workers), line -> {
            out.println(line);
            out.flush();
        })) {
            QueueRun.Outcome outcome = run.run();
            outcome.violations().stream().limit(SHOWN).forEach(out::println);
            out.println(outcome);
            return outcome.isOk() ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
