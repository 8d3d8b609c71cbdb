package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MessageStatus;
import org.uitto.tools.console.ConsoleServer;
import org.uitto.tools.operations.Finding.Kind;

/** Samples the health of a cluster while a page of the console asks for it. All pages share the samples. Thread-safe; blocks. */
final class ConsoleMonitor {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A younger sample is served at once, so that an unreachable node delays no page. */
    private static final Duration MAX_AGE = Duration.ofSeconds(15);

    /** Longer than that of the status, because it takes a request for each group. */
    private static final Duration MESSAGES_INTERVAL = Duration.ofSeconds(15);

    private static final int MESSAGES_PER_KIND = 20;

    private record Sample(TimestampedClusterView cluster, ObjectNode json, long nanos) {}

    private record Backlog(List<ObjectNode> groups, List<Finding> findings, Set<GroupId> led, long nanos) {}

    private final Raft raft;
    private final Duration timeout;
    private final ClusterStatusQuery query;
    private final Map<String, List<String>> formerGroupsByType = new ConcurrentHashMap<>();
    private volatile List<String> clusterNames = List.of();
    private @Nullable CompletableFuture<Sample> sampling;
    private volatile @Nullable Sample latest;
    private volatile @Nullable Backlog latestBacklog;
    private volatile CompletableFuture<Void> readingBacklog = CompletableFuture.completedFuture(null);

    ConsoleMonitor(Raft raft, Duration timeout) {
        this.raft = raft;
        this.timeout = timeout;
        this.query = ClusterStatusQuery.of(raft);
    }

    /** Returns the timeout of a read, which may have to find a leader and log in first. */
    Duration readTimeout() {
        return timeout.multipliedBy(3);
    }

    /** Returns a recent view of the cluster; throws an {@link IllegalStateException} if no node responds. */
    ClusterView view() {
        ClusterView view = recent().join().cluster().view();
        if (view.replies().isEmpty()) {
            throw new IllegalStateException("No node responds at " + view.unresponsiveAddresses() + ".");
        }
        return view;
    }

    ObjectNode status() {
        Sample sample = recent().join();
        return jsonObject().put("age_ms", since(sample.nanos()).toMillis()).putPOJO("cluster", sample.json());
    }

    ObjectNode messages() {
        return jsonObject().putPOJO("groups", readBacklog(view()).groups()).put("limit", MESSAGES_PER_KIND);
    }

    private synchronized CompletableFuture<Sample> recent() {
        Sample known = latest;
        Duration age = known == null ? MAX_AGE : since(known.nanos());
        if (sampling == null || (sampling.isDone() && age.compareTo(INTERVAL) >= 0)) {
            sampling = CompletableFuture.supplyAsync(
                    this::sample, Thread.ofPlatform().daemon().name("console-sample")::start);
        }
        return known != null && age.compareTo(MAX_AGE) < 0 ? CompletableFuture.completedFuture(known) : sampling;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private Sample sample() {
        TimestampedClusterView now = query.sample(_ -> timeout);
        long nanos = System.nanoTime();
        ClusterView view = now.view();
        List<Finding> findings = new ArrayList<>(view.findings());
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
        if (view.groups().isEmpty() && !view.replies().isEmpty()) {
            findings.add(Kind.UNCHECKED.of("The nodes that respond have not started any group."));
        }
        Sample before = latest;
        TimestampedClusterView earlier =
                before != null && since(before.nanos()).compareTo(MAX_AGE) < 0 ? before.cluster() : now;
        ObjectNode json = new ConsoleOverview(view, formerGroups(view))
                .toJson(findings, GroupRates.of(now, earlier), backups)
                .putPOJO("names", clusterNames(view))
                .put("connections", raft.operations().connections().text());
        Sample sample = new Sample(now, json, nanos);
        latest = sample;
        return sample;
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
        Map<String, Integer> versions = new TreeMap<>();
        view.replicas()
                .forEach(replica ->
                        versions.put(replica.contact(), replica.status().group().version()));
        List<String> names = StageResults.successful(
                        versions.keySet(),
                        node -> raft.operations().census().clusterName(node, versions.getOrDefault(node, 0), timeout))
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

    /** Waits only briefly for the backlog, so that many groups, or a slow one, do not delay the rest of a sample. */
    private List<Finding> messageFindings(ClusterView view) {
        if (readingBacklog.isDone() && backlogWithin(MESSAGES_INTERVAL, view).isEmpty()) {
            readingBacklog = CompletableFuture.runAsync(
                    () -> readBacklog(view), Thread.ofPlatform().daemon().name("console-messages")::start);
            readingBacklog
                    .copy()
                    .completeOnTimeout(null, INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return backlogWithin(MESSAGES_INTERVAL.plus(MAX_AGE), view)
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
        return messages.status(group, readTimeout())
                .thenCompose(status -> status.outboxCount() + status.inboxCount() + status.gapCount() == 0
                        ? CompletableFuture.completedFuture(status)
                        : messages.list(group, MESSAGES_PER_KIND, readTimeout()))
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
            } else if (UpgradePlan.agreedVersion(view, holder) >= ProtocolVersion.FOURTH) {
                replies.put(group.value(), backlogOf(group.value()));
            }
        }
        replies.forEach((group, reply) -> {
            try {
                MessageStatus status = reply.join();
                groups.add(MessagesCommand.toJson(group, status));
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
