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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.CensusScope;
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

/** {@code status}: prints the status of a running cluster's groups, once or continuously. */
@Command(
        name = "status",
        description =
                "Prints the status of each replica of each group. Exits with 0 if all nodes respond, each group has a leader, every replica is participating, and neither data nor backups are at risk; otherwise with 1. Warnings, such as those about certificates, do not change the exit code.")
public final class StatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = AllGroupsArgument.LABEL,
            completionCandidates = AllGroupsArgument.class,
            description = "Only this group. Default: all.")
    private @Nullable GroupId named;

    @Option(names = "--json", description = "Print one line of JSON for each replica, instead of a table.")
    private boolean json;

    @Option(names = "--watch", description = "Poll until interrupted, and print the status whenever it changes.")
    private boolean watch;

    @Option(
            names = "--interval",
            defaultValue = "1",
            paramLabel = "SECONDS",
            description = "The polling interval of --watch. Default: ${DEFAULT-VALUE} s.")
    private double intervalSeconds = 1;

    @Option(
            names = "--times",
            defaultValue = "0",
            paramLabel = "COUNT",
            description = "The number of polls after which --watch exits. Default: unlimited.")
    private int times;

    private Set<Object> printed = Set.of();

    @Override
    public Integer call() {
        Duration interval = cluster.seconds("--interval", intervalSeconds);
        return cluster.withClient(raft -> {
            // Listing a database journal is too expensive for every poll.
            ClusterStatusQuery query =
                    ClusterStatusQuery.of(raft, watch || named != null ? CensusScope.STARTED : CensusScope.ALL);
            return watch ? watch(raft, query, interval) : printStatus(raft, query);
        });
    }

    private int watch(Raft raft, ClusterStatusQuery query, Duration interval) {
        int exitCode = printStatus(raft, query);
        for (int polls = 1; polls != times; polls++) {
            LinePrinter.checkOpen(spec.commandLine().getOut());
            try {
                TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return exitCode;
            }
            exitCode = printStatus(raft, query);
        }
        return exitCode;
    }

    private int printStatus(Raft raft, ClusterStatusQuery query) {
        ClusterView all = query.sample(_ -> cluster.timeout()).view();
        GroupId group = named == null || AllGroupsArgument.areMeantBy(named, all) ? null : all.groupOf(named);
        ClusterView view = group == null ? all : all.of(group);
        PrintWriter out = spec.commandLine().getOut();
        List<String> problems = new ArrayList<>(view.problems());
        problems.addAll(sliceProblems(raft, view, all));
        if (group != null) {
            all.notFoundMessage(group).ifPresent(problems::add);
        }
        List<String> warnings = warnings(raft, view);
        if (query.foundOnlyStartingNodes()) {
            problems.add("No responding node has started a group. If the nodes are starting, repeat the command.");
        } else {
            warnings.addAll(query.storedOnlyWarnings());
        }
        warnings.addAll(placementWarnings(raft, view, cluster.timeout()));
        warnings.addAll(MessagesCommand.callWarnings(raft, view, cluster.timeout()));
        Optional<BackupStatus> backups = raft.operations()
                .backups()
                .status(all.replies().keySet(), cluster.timeout())
                .toCompletableFuture()
                .join();
        backups.map(BackupText::problems).orElse(List.of()).forEach(problem -> problems.add(problem.text()));
        backups.map(BackupText::notices).ifPresent(warnings::addAll);
        Set<Object> now = withoutTimes(view);
        backups.flatMap(BackupStatus::lastPoint).ifPresent(now::add);
        now.addAll(problems);
        now.addAll(warnings);
        now.addAll(view.unservedTypes());
        if (json) {
            Map<String, Instant> expiries = raft.operations().certificates().ends();
            SharedTypes types = view.sharedTypes();
            view.replicas().stream()
                    .filter(replica -> !printed.contains(withoutTimes(replica)))
                    .forEach(replica -> out.println(StatusJson.of(
                                    replica,
                                    types,
                                    raft.operations().connections(),
                                    Optional.ofNullable(expiries.get(replica.contact())))
                            .put(
                                    "last_restore_point",
                                    backups.flatMap(BackupStatus::lastPoint)
                                            .map(Object::toString)
                                            .orElse(null))));
            view.unresponsive().stream()
                    .filter(contact -> !printed.contains(contact))
                    .forEach(contact -> out.println(StatusJson.unresponsive(contact)));
            Stream.of(problems, warnings, view.unservedTypes())
                    .flatMap(List::stream)
                    .filter(problem -> !printed.contains(problem))
                    .forEach(spec.commandLine().getErr()::println);
        } else if (!now.equals(printed)) {
            if (watch) {
                out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
            }
            StatusTable.of(view, raft.operations().connections(), problems).forEach(out::println);
            backups.map(BackupText::status).ifPresent(out::println);
            warnings.forEach(out::println);
        }
        out.flush();
        printed = now;
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns warnings about groups that tolerate too few failures. */
    static List<String> placementWarnings(Raft raft, ClusterView view, Duration timeout) {
        List<String> warnings = new ArrayList<>();
        new GroupHealthChecks(view)
                .missingVoters(raft.operations().expectedVoters())
                .ifPresent(warnings::add);
        raft.operations()
                .nodes()
                .status(view.replies().keySet(), timeout)
                .toCompletableFuture()
                .join()
                .map(new GroupHealthChecks(view)::placementWarnings)
                .ifPresent(warnings::addAll);
        return warnings;
    }

    /** Checks the entity types in {@code view}, except those with a group without a leader, which is reported anyway. */
    static List<String> sliceProblems(Raft raft, ClusterView view, ClusterView all) {
        Set<Optional<String>> leaderless = all.groups().stream()
                .filter(group -> all.leader(group).isEmpty())
                .map(group -> SliceOwners.typeOf(group.value()))
                .collect(Collectors.toSet());
        return raft.operations()
                .recovery()
                .checkSlices(
                        view.groups().stream()
                                .map(GroupId::value)
                                .filter(group -> !leaderless.contains(SliceOwners.typeOf(group)))
                                .toList(),
                        all.replicas().stream().map(Replica::contact).distinct().toList())
                .toCompletableFuture()
                .join();
    }

    /** Returns the known reasons why nodes do not respond, and warnings about certificates that expire. */
    static List<String> warnings(Raft raft, ClusterView view) {
        Certificates certificates = raft.operations().certificates();
        List<String> warnings = new ArrayList<>();
        view.unresponsive()
                .forEach(contact -> certificates
                        .obstacle(contact)
                        .or(() -> raft.misaddressing(contact))
                        .ifPresent(reason -> warnings.add("No connection to " + contact + ": " + reason + ".")));
        warnings.addAll(certificates.notices());
        return warnings;
    }

    private static Set<Object> withoutTimes(ClusterView view) {
        Set<Object> all = new HashSet<>(view.unresponsive());
        all.addAll(view.staleContacts());
        view.replicas().forEach(replica -> all.add(withoutTimes(replica)));
        return all;
    }

    private static Object withoutTimes(Replica replica) {
        return replica.status().withoutTimes();
    }
}
