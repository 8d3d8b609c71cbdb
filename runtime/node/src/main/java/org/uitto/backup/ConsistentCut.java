package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import org.uitto.backup.internal.Relays;
import org.uitto.log.GroupId;
import org.uitto.platform.Platform;

/**
 * Extends the groups in a backup, which were copied one after another, to end indexes that agree on durable messages: a message that its receiver
 * has stored was sent, and one that has left its outbox was stored. Relays are the only link between groups, so commit indexes that are read while
 * all relays pause have this property. Blocks its thread.
 *
 * <p>An erasure during the backup needs a cut too. It removes events from the histories that are copied after it, also from those of the entity's former
 * groups, so a log that ends before it would restore the entity without them.
 */
final class ConsistentCut {
    private static final int MAX_ATTEMPTS = 8;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final long FOLLOW_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    /** The longest pause of the first attempt, and its increase with each further one. It is short, because outboxes fill up if this process dies. */
    private static final Duration PAUSE_STEP = Duration.ofSeconds(1);

    /** Copies the groups that have appeared since its last call, as by a split. */
    interface NewGroups {
        /** Returns a value that changes whenever a group is added or a split advances. */
        Object copy() throws IOException;
    }

    /** Writes a further section of a group whose next entries are compacted. */
    interface SnapshotCopier {
        void copy(GroupId group) throws IOException;
    }

    /** The time in which the commit indexes of a cut were read. */
    record Span(long startNanos, long durationNanos) {}

    private final Platform platform;
    private final BackupCluster cluster;
    private final Relays relays;
    private final BackupWriter writer;
    private final Duration timeout;
    private final Set<String> unresponsive;
    private final Set<GroupId> senders = new ConcurrentSkipListSet<>();

    /** The groups that need a new snapshot before the cut. */
    private final Set<GroupId> compacted = new TreeSet<>();

    private boolean hasAskedForSenders;
    private long followAtNanos;

    /** Whether the cut is made even without durable messages, because its time is needed, or after an erasure. */
    private boolean isRequired;

    private Span span = new Span(0, 0);

    ConsistentCut(
            Platform platform,
            BackupCluster cluster,
            Relays relays,
            BackupWriter writer,
            Duration timeout,
            Set<String> unresponsive,
            boolean isRequired) {
        this.isRequired = isRequired;
        this.platform = platform;
        this.cluster = cluster;
        this.relays = relays;
        this.writer = writer;
        this.timeout = timeout;
        this.unresponsive = new HashSet<>(unresponsive);
        this.followAtNanos = platform.nanoTime() + FOLLOW_INTERVAL_NANOS;
    }

    /** Copies the new entries of the finished groups from time to time, before they are compacted, if any of {@code all} groups sends messages. */
    void follow(Collection<GroupId> all) throws IOException {
        long startNanos = platform.nanoTime();
        if (startNanos - followAtNanos < 0) {
            return;
        }
        if (!isRequired && !hasAskedForSenders && !writer.ends().isEmpty()) {
            hasAskedForSenders = true;
            all.forEach(this::askIfSender);
        } else if (isRequired || !senders.isEmpty()) {
            try {
                extend(Map.of());
            } catch (UnusableBackupException _) {
                followAtNanos = startNanos + Long.MAX_VALUE / 2; // The cut reports it if it lasts.
                return;
            }
        }
        long nowNanos = platform.nanoTime();
        followAtNanos = nowNanos + Math.max(FOLLOW_INTERVAL_NANOS, nowNanos - startNanos);
    }

    /**
     * Waits until the previous point is uploaded and this one is due. Meanwhile copies new entries before they are compacted: during the upload those
     * of all groups, and then those of the busy ones.
     */
    void followUntilDue(PointPlan plan) throws IOException {
        long pauseNanos = FOLLOW_INTERVAL_NANOS;
        while (plan.isUploading().getAsBoolean()
                || (plan.dueNanos() - platform.nanoTime() > pauseNanos
                        && !plan.isRequested().getAsBoolean())) {
            platform.sleep(Duration.ofNanos(pauseNanos));
            plan.check().poll();
            long startNanos = platform.nanoTime();
            for (GroupId group : writer.ends().keySet()) {
                if (plan.isUploading().getAsBoolean() || plan.busy().contains(group.value())) {
                    extend(group, Long.MAX_VALUE);
                }
            }
            pauseNanos = Math.max(FOLLOW_INTERVAL_NANOS, plan.busy().isEmpty() ? platform.nanoTime() - startNanos : 0);
        }
        if (!plan.isRequested().getAsBoolean()) {
            platform.sleep(Duration.ofNanos(plan.dueNanos() - platform.nanoTime()));
        }
    }

    Span span() {
        return span;
    }

    /** Extends all groups to the cut, if it is required, or if one has ever sent a message or lacks an erasure. */
    void complete(NewGroups newGroups, SnapshotCopier snapshots) throws IOException {
        Object groups = null;
        String problem = "";
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            try {
                if (!isRequired
                        && senders.isEmpty()
                        && (writer.ends().size() < 2 || currentSenders().isEmpty())) {
                    if (!mayLackErasure()) {
                        return;
                    }
                    isRequired = true;
                }
                Object before = groups == null ? newGroups.copy() : groups;
                Set<GroupId> paused = currentSenders();
                for (GroupId group : List.copyOf(compacted)) {
                    compacted.remove(group);
                    if (writer.ends().containsKey(group)) {
                        snapshots.copy(group);
                    }
                }
                Optional<Map<GroupId, Long>> indexes = readIndexes(paused, PAUSE_STEP.multipliedBy(attempt));
                extend(indexes.orElse(Map.of()));
                groups = newGroups.copy();
                if (indexes.isPresent()
                        && compacted.isEmpty()
                        && groups.equals(before)
                        && currentSenders().equals(paused)) {
                    return;
                }
                problem = compacted.isEmpty()
                        ? "a leader has changed or was slow, or a group was added"
                        : "the logs of " + compacted + " were compacted too early (uitto.snapshot.retained-log-bytes)";
            } catch (CompletionException e) {
                problem = String.valueOf(e.getCause());
                groups = null; // A group may have stopped.
            }
            platform.sleep(RETRY_DELAY.multipliedBy(attempt));
        }
        throw new UnusableBackupException("Cannot make the backup consistent for durable messages and erasures in "
                + MAX_ATTEMPTS + " attempts: " + problem + ". Run it again when the cluster is stable.");
    }

    private boolean mayLackErasure() {
        return askAll(writer.ends().keySet(), cluster::committedIndex).entrySet().stream()
                .anyMatch(committed -> mayLackErasure(committed.getKey(), committed.getValue()));
    }

    private boolean mayLackErasure(GroupId group, long commitIndex) {
        SnapshotAndLogCopier copier = copierOf(group);
        boolean mayLack = copier.mayHaveErasure(writer.endOf(group).after().index(), commitIndex);
        unresponsive.addAll(copier.silent);
        return mayLack;
    }

    private SnapshotAndLogCopier copierOf(GroupId group) {
        return new SnapshotAndLogCopier(platform, cluster, group, timeout, unresponsive);
    }

    /** Returns the commit index of each group; empty if a pause has ended early. */
    private Optional<Map<GroupId, Long>> readIndexes(Set<GroupId> paused, Duration maxPause) {
        long id = platform.randomLong();
        Map<GroupId, Long> indexes;
        boolean hasLasted;
        try {
            askAll(paused, group -> relays.pause(group, id, maxPause));
            long startNanos = platform.nanoTime();
            indexes = askAll(writer.ends().keySet(), cluster::committedIndex);
            span = new Span(startNanos, platform.nanoTime() - startNanos);
        } finally {
            hasLasted = !askAll(paused, group -> relays.resume(group, id)).containsValue(false);
        }
        return hasLasted ? Optional.of(indexes) : Optional.empty();
    }

    private Set<GroupId> currentSenders() {
        askAll(List.copyOf(writer.ends().keySet()), this::askIfSender);
        Set<GroupId> copied = new TreeSet<>(senders);
        copied.retainAll(writer.ends().keySet());
        return copied;
    }

    private CompletionStage<Boolean> askIfSender(GroupId group) {
        return relays.hasEverSent(group).thenApply(hasSent -> hasSent && senders.add(group));
    }

    private <T> Map<GroupId, T> askAll(Collection<GroupId> groups, Function<GroupId, CompletionStage<T>> request) {
        Map<GroupId, CompletionStage<T>> asked = new TreeMap<>();
        groups.forEach(group -> asked.put(group, request.apply(group)));
        Map<GroupId, T> replies = new TreeMap<>();
        asked.forEach((group, reply) -> replies.put(group, platform.join(reply)));
        return replies;
    }

    /** Extends each group up to its index, or else as far as possible. */
    private void extend(Map<GroupId, Long> indexes) throws IOException {
        for (GroupId group : writer.ends().keySet()) {
            long lastIndex = indexes.getOrDefault(group, Long.MAX_VALUE);
            try {
                extend(group, lastIndex);
            } catch (UnusableBackupException _) { // Its source may have failed, and an unresponsive node may be back.
                unresponsive.clear();
                extend(group, lastIndex);
            }
        }
    }

    private void extend(GroupId group, long lastIndex) throws IOException {
        SnapshotAndLogCopier copier = copierOf(group);
        if (!compacted.contains(group)
                && writer.endOf(group).after().index() != lastIndex
                && !copier.extend(writer, writer.endOf(group), lastIndex)) {
            compacted.add(group);
        }
        unresponsive.addAll(copier.silent);
    }
}
