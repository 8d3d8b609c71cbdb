package org.uitto.laboratory.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code soak}: shows that disk and memory use stay bounded, and that a restarted node catches up. */
@Command(
        name = "soak",
        description =
                "Increments a counter on three nodes, each in its own process with a small log. After a third of the"
                        + " additions a follower is killed; after another third it is restarted and catches up from a snapshot under"
                        + " load. Prints the nodes' disk and memory use, and the latency in each phase.")
public final class SoakCommand implements Callable<Integer> {
    private static final String SETTINGS = """
            uitto.snapshot { after-log-bytes = %d KiB, retained-log-bytes = %d KiB }
            uitto.journal.segment-size = 2 MiB
            """;

    private static final String ETCD_SETTINGS = "include required(classpath(\"etcd-node.conf\"))";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--additions",
            paramLabel = "COUNT",
            description = "The number of additions. Default: ${DEFAULT-VALUE}.")
    private long additions = 2_000_000;

    @Option(
            names = "--in-flight",
            paramLabel = "COUNT",
            description = "The number of commands in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 256;

    @Option(
            names = "--log-kib",
            paramLabel = "KIB",
            description = "The maximum size of a node's log. Default: ${DEFAULT-VALUE}.")
    private int logKib = 8192;

    @Option(names = "--heap-mib", paramLabel = "MIB", description = "The heap of each node. Default: ${DEFAULT-VALUE}.")
    private int heapMib = 128;

    @Option(
            names = "--etcd-puts",
            paramLabel = "COUNT",
            description = "Runs instead COUNT puts through etcd's API on 10,000 keys, without manual compaction. Needs"
                    + " --heap-mib 512 or more.")
    private long etcdPuts;

    @Option(names = "--json", description = "Prints one line of JSON per sample and phase instead of a table.")
    private boolean json;

    @Option(names = "--plot", paramLabel = "FILE", description = "Writes a plot of disk and memory over time, as SVG.")
    private @Nullable Path plot;

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (additions < 3 || inFlight < 1 || logKib < 64 || heapMib < 64) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--additions must be 3 or more, --in-flight 1 or more, --log-kib and --heap-mib 64 or more.");
        }
        boolean etcd = etcdPuts > 0;
        String settings = etcd ? ETCD_SETTINGS : SETTINGS.formatted(logKib * 3L / 4, logKib / 4L);
        LocalCluster.Options options = new LocalCluster.Options(settings, List.of("-Xmx" + heapMib + "m"));
        Soak.Plan plan = new Soak.Plan(etcd ? etcdPuts : additions, inFlight, json, Optional.ofNullable(plot));
        return Run.execute(
                LocalCluster.create(etcd ? SampleActor.ETCD : SampleActor.COUNTER, options),
                Run.linesTo(spec.commandLine().getOut()),
                run -> etcd ? new EtcdSoak(run, plan) : new CounterSoak(run, plan));
    }
}
