package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.tls.Certificates;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.operations.ClusterView.Replica;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code status}: how the groups of a running cluster stand, once or again and again. */
@Command(
        name = "status",
        description =
                "Tells how each replica of each group stands, as the nodes say. Exits with 0 if all nodes answer, each"
                        + " group has a leader and every replica takes part, otherwise with 1.")
public final class StatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = AllGroups.LABEL,
            completionCandidates = AllGroups.class,
            converter = GroupConverter.class,
            description = "Only this group. Default: all.")
    private @Nullable GroupId named;

    @Option(names = "--json", description = "Lines of JSON, one for each replica, instead of a table.")
    private boolean json;

    @Option(names = "--watch", description = "Look again and again, and print what has changed, until it is ended.")
    private boolean watch;

    @Option(
            names = "--interval",
            defaultValue = "1",
            paramLabel = "SECONDS",
            description = "How often to look with --watch. Default: ${DEFAULT-VALUE} s.")
    private double intervalSeconds = 1;

    @Option(
            names = "--times",
            defaultValue = "0",
            paramLabel = "COUNT",
            description = "How often to look with --watch before it ends by itself. Default: without end.")
    private int times;

    private Set<Object> printed = Set.of();

    @Override
    public Integer call() {
        Duration interval = cluster.seconds("--interval", intervalSeconds);
        return cluster.withClient(raft -> {
            ClusterStatusQuery inquiry = ClusterStatusQuery.of(raft);
            return watch ? watch(raft, inquiry, interval) : look(raft, inquiry);
        });
    }

    private int watch(Raft raft, ClusterStatusQuery inquiry, Duration interval) {
        int exitCode = look(raft, inquiry);
        for (int looked = 1; looked != times; looked++) {
            LinePrinter.checkIsHeard(spec.commandLine().getOut());
            try {
                TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return exitCode;
            }
            exitCode = look(raft, inquiry);
        }
        return exitCode;
    }

    private int look(Raft raft, ClusterStatusQuery inquiry) {
        ClusterView all = inquiry.sample(contact -> cluster.timeout()).view();
        GroupId group = named == null || AllGroups.areMeantBy(named, all) ? null : named;
        ClusterView view = group == null ? all : all.of(group);
        PrintWriter out = spec.commandLine().getOut();
        List<String> troubles = new ArrayList<>(view.problems());
        if (group != null) {
            all.notFoundMessage(group).ifPresent(troubles::add);
        }
        List<String> remarks = remarks(raft.operations().certificates(), view);
        new GroupChecks(view).missingVoters(raft.operations().expectedVoters()).ifPresent(remarks::add);
        Set<Object> now = timeless(view);
        now.addAll(troubles);
        now.addAll(remarks);
        if (json) {
            Map<String, Instant> ends = raft.operations().certificates().ends();
            view.replicas().stream()
                    .filter(replica -> !printed.contains(timeless(replica)))
                    .forEach(replica -> out.println(StatusJson.of(
                            replica,
                            raft.operations().connections(),
                            Optional.ofNullable(ends.get(replica.contact())))));
            view.unresponsive().stream()
                    .filter(contact -> !printed.contains(contact))
                    .forEach(contact -> out.println(StatusJson.absent(contact)));
            Stream.concat(troubles.stream(), remarks.stream())
                    .filter(trouble -> !printed.contains(trouble))
                    .forEach(spec.commandLine().getErr()::println);
        } else if (!now.equals(printed)) {
            if (watch) {
                out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
            }
            StatusTable.of(view, raft.operations().connections(), troubles).forEach(out::println);
            remarks.forEach(out::println);
        }
        out.flush();
        printed = now;
        return troubles.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** What is to be said of certificates: why nodes can't be reached with them, and which end soon. */
    private static List<String> remarks(Certificates certificates, ClusterView view) {
        List<String> remarks = new ArrayList<>();
        view.unresponsive()
                .forEach(contact -> certificates
                        .obstacle(contact)
                        .ifPresent(reason -> remarks.add("No connection to " + contact + ": " + reason + ".")));
        remarks.addAll(certificates.notices());
        return remarks;
    }

    private static Set<Object> timeless(ClusterView view) {
        Set<Object> all = new HashSet<>(view.unresponsive());
        all.addAll(view.staleContacts());
        view.replicas().forEach(replica -> all.add(timeless(replica)));
        return all;
    }

    private static Object timeless(Replica replica) {
        return replica.status().withoutTimes();
    }
}
