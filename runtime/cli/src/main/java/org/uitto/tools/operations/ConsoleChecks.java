package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.log.GroupId;
import org.uitto.replicated.MessageStatus;
import org.uitto.tools.console.ConsoleServer;
import org.uitto.tools.operations.Finding.Kind;

/**
 * The console's checks that need requests beyond the status of the nodes. In an outage these take several timeouts, so they
 * run beside the {@linkplain ConsoleMonitor samples} of the status. Thread-safe; blocks.
 */
final class ConsoleChecks {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Longer than that of the other checks, because it takes a request for each group. */
    private static final Duration MESSAGES_INTERVAL = Duration.ofSeconds(15);

    private static final int MESSAGES_PER_KIND = 20;

    /** @param formerGroups see {@link ConsoleOverview} */
    record Results(
            List<Finding> findings, Optional<BackupStatus> backups, Set<String> formerGroups, List<String> names) {}

    private record Backlog(List<ObjectNode> groups, List<Finding> findings, Set<GroupId> led, long nanos) {}

    private final Raft raft;
    private final Duration timeout;
    private final Duration readTimeout;
    private final Map<String, List<String>> formerGroupsByType = new ConcurrentHashMap<>();
    private volatile List<String> clusterNames = List.of();
    private CompletableFuture<Void> checking = CompletableFuture.completedFuture(null);
    private long startNanos;
    private volatile @Nullable Results latest;
    private volatile @Nullable Backlog latestBacklog;
    private volatile CompletableFuture<Void> readingBacklog = CompletableFuture.completedFuture(null);

    ConsoleChecks(Raft raft, Duration timeout, Duration readTimeout) {
        this.raft = raft;
        this.timeout = timeout;
        this.readTimeout = readTimeout;
    }

    ObjectNode messages(ClusterView view) {
        return jsonObject().putPOJO("groups", readBacklog(view).groups()).put("limit", MESSAGES_PER_KIND);
    }

    /**
     * Returns the latest results, and starts the next checks if they are due.
     *
     * @param isFirst whether the earlier results are outdated, so that this waits up to one timeout for new ones
     */
    synchronized Results results(ClusterView view, boolean isFirst) {
        if (isFirst) {
            latest = null;
        }
        if (checking.isDone() && (isFirst || since(startNanos).compareTo(INTERVAL) >= 0)) {
            startNanos = System.nanoTime();
            checking = CompletableFuture.supplyAsync(
                            () -> check(view),
                            task -> Thread.ofPlatform()
                                    .daemon()
                                    .name("console-checks")
                                    .start(task))
                    .exceptionally(failure ->
                            unchecked("Backups and messages are unknown: " + ConsoleServer.describe(failure)))
                    .thenAccept(results -> latest = results);
        }
        if (isFirst) {
            checking.copy()
                    .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return Objects.requireNonNullElseGet(latest, () -> unchecked("Backups and messages are still being read."));
    }

    private Results unchecked(String reason) {
        return new Results(List.of(Kind.UNCHECKED.of(reason)), Optional.empty(), Set.of(), clusterNames);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private Results check(ClusterView view) {
        List<Finding> findings = new ArrayList<>();
        findings.addAll(Kind.SLICE_OWNER.ofAll(StatusCommand.sliceProblems(raft, view, view)));
        findings.addAll(Kind.CONNECTION.ofAll(StatusCommand.warnings(raft, view)));
        findings.addAll(Kind.PLACEMENT.ofAll(StatusCommand.placementWarnings(raft, view, timeout)));
        Optional<BackupStatus> backups = raft.operations()
                .backups()
                .status(view.replies().keySet(), timeout)
                .toCompletableFuture()
                .join();
        backups.map(BackupText::problems).ifPresent(findings::addAll);
        backups.map(BackupText::notices).map(Kind.ADVICE::ofAll).ifPresent(findings::addAll);
        findings.addAll(messageFindings(view));
        return new Results(findings, backups, formerGroups(view), clusterNames(view));
    }

    /** Reads the layouts of the types that have several groups. Keeps the last one of a type that does not reply. */
    private Set<String> formerGroups(ClusterView view) {
        EntitySplitting splitting = EntitySplitting.of(raft.environment().system());
        Set<String> types = view.groupsAndParts().stream()
                .filter(group -> !SliceOwners.firstGroupOf(group).equals(group))
                .flatMap(group -> SliceOwners.typeOf(group.value()).stream())
                .collect(Collectors.toSet());
        formerGroupsByType.keySet().retainAll(types);
        formerGroupsByType.putAll(StageResults.successful(
                        types,
                        type -> CompletableFuture.completedFuture(type)
                                .thenApply(name -> EntityTypeKey.create(Object.class, name))
                                .thenCompose(key -> splitting
                                        .layout(key, timeout)
                                        .thenApply(layout -> layout.vacated().stream()
                                                .map(range -> range.groupOf(key))
                                                .toList())))
                .toCompletableFuture()
                .join());
        return formerGroupsByType.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /** Asks the nodes, because the console's own settings may name any cluster. Keeps the last names while no node reports one. */
    private List<String> clusterNames(ClusterView view) {
        Set<String> nodes = new TreeSet<>();
        view.replicas().forEach(replica -> nodes.add(replica.contact()));
        List<String> names = StageResults.successful(
                        nodes, node -> raft.operations().census().runningClusterName(node, timeout))
                .toCompletableFuture()
                .join()
                .values()
                .stream()
                .flatMap(Optional::stream)
                .distinct()
                .sorted()
                .toList();
        clusterNames = names.isEmpty() ? clusterNames : names;
        return clusterNames;
    }

    /** Waits only briefly for the backlog, so that many groups, or a slow one, do not delay the rest of the checks. */
    private List<Finding> messageFindings(ClusterView view) {
        if (readingBacklog.isDone() && backlogWithin(MESSAGES_INTERVAL, view).isEmpty()) {
            readingBacklog = CompletableFuture.runAsync(
                    () -> readBacklog(view),
                    task -> Thread.ofPlatform()
                            .daemon()
                            .name("console-messages")
                            .start(task));
            readingBacklog.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
        }
        return backlogWithin(MESSAGES_INTERVAL.multipliedBy(2), view)
                .map(Backlog::findings)
                .orElse(List.of(Kind.UNCHECKED.of("The messages of the groups are still being read.")));
    }

    private static Set<GroupId> ledGroups(ClusterView view) {
        SharedTypes types = view.sharedTypes();
        return view.groupsAndParts().stream()
                .filter(group -> view.leader(types.logOf(group).orElse(group)).isPresent())
                .collect(Collectors.toSet());
    }

    /** A backlog says nothing about a group that has got its leader since. */
    private Optional<Backlog> backlogWithin(Duration age, ClusterView view) {
        return Optional.ofNullable(latestBacklog)
                .filter(backlog -> since(backlog.nanos()).compareTo(age) < 0
                        && backlog.led().containsAll(ledGroups(view)));
    }

    /** Lists the problems only if there may be any, because that request opens a session. */
    private CompletableFuture<MessageStatus> backlogOf(String group) {
        DurableMessages messages = raft.operations().messages().perGroup();
        return messages.status(group, readTimeout)
                .thenCompose(status -> status.outboxCount() + status.inboxCount() + status.gapCount() == 0
                        ? CompletableFuture.completedFuture(status)
                        : messages.list(group, MESSAGES_PER_KIND, readTimeout))
                .toCompletableFuture();
    }

    private Backlog readBacklog(ClusterView view) {
        List<ObjectNode> groups = new ArrayList<>();
        List<Finding> findings = new ArrayList<>();
        Map<String, CompletableFuture<MessageStatus>> replies = new TreeMap<>();
        SharedTypes types = view.sharedTypes();
        for (GroupId group : view.groupsAndParts()) {
            GroupId holder = types.logOf(group).orElse(group);
            if (view.leader(holder).isEmpty()) {
                groups.add(jsonObject().put("group", group.toString()).put("error", "It has no leader."));
            } else if (types.isUnserved(group)) {
                groups.add(
                        jsonObject().put("group", group.toString()).put("error", "No responding node runs this type."));
            } else {
                replies.put(group.value(), backlogOf(group.value()));
            }
        }
        List<GroupId> logs = MessagesCommand.logsWithCalls(view);
        DurableMessages messages = raft.operations().messages();
        logs.forEach(log -> replies.put(
                log.value(),
                messages.scheduledCalls(log.value(), MESSAGES_PER_KIND, readTimeout)
                        .toCompletableFuture()));
        replies.forEach((group, reply) -> {
            try {
                MessageStatus status = reply.join();
                if (status.inboxCount() > 0 || !logs.contains(new GroupId(group))) {
                    groups.add(MessagesCommand.toJson(group, status));
                }
                if (status.parkedCount() + status.gapCount() > 0) {
                    findings.add(Kind.PARKED_MESSAGE.of(group + ": " + status.parkedCount() + " parked"
                            + (status.gapCount() == 0 ? "" : ", gaps: " + status.gapCount())));
                } else if (!status.problems().isEmpty()) {
                    findings.add(Kind.DELAYED_MESSAGE.of(
                            group + ": " + status.problems().getFirst().error()));
                }
            } catch (CompletionException e) {
                groups.add(jsonObject().put("group", group).put("error", ConsoleServer.describe(e)));
                findings.add(
                        Kind.UNCHECKED.of("The messages of " + group + " are unknown: " + ConsoleServer.describe(e)));
            }
        });
        Backlog backlog = new Backlog(groups, findings, ledGroups(view), System.nanoTime());
        latestBacklog = backlog;
        return backlog;
    }
}
