package org.uitto.laboratory.queue;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.uitto.laboratory.internal.run.Run;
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

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--kills", paramLabel = "N", description = "The number of leader kills. Default: ${DEFAULT-VALUE}.")
    private int kills = 20;

    @Option(names = "--producers", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    private int producers = 2;

    @Option(names = "--workers", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    private int workers = 4;

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (kills < 0 || producers < 1 || workers < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--kills must be 0 or more, --producers and --workers 1 or more.");
        }
        QueueRun.Plan plan = new QueueRun.Plan(kills, producers, workers);
        return Run.execute(
                QueueRun.newCluster(), Run.linesTo(spec.commandLine().getOut()), run -> new QueueRun(run, plan));
    }
}
