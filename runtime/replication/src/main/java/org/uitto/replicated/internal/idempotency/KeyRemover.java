package org.uitto.replicated.internal.idempotency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.replicated.internal.idempotency.KeyRows.Outcome;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * Removes the keys that have expired or belong to an erased entity, for one term of a leader. It sweeps each slice a few times during the lifetime of a
 * key, which is cheaper than writing an index by time. Not thread-safe.
 */
final class KeyRemover {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRemover.class);
    private static final int MAX_PAGE_SIZE = 200;

    /** An upper bound for the removal of a row, with the longest entity id and key. */
    private static final int MAX_REMOVAL_BYTES = 4_096;

    private static final long MAX_CHECK_INTERVAL_MILLIS = 60_000;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final byte[] ALL = {};

    private final StateMachineContext context;
    private final Mailboxes<Object> mailboxes;

    private final long sweepIntervalMillis;

    /** The removals of one page fit into a log entry. */
    private final int pageSize;

    /** The entities that wait for their erasure, and have no keys any more. */
    private final Set<String> cleared = new HashSet<>();

    /** Whether a sweep is scheduled or in progress. */
    private boolean isSweeping;

    KeyRemover(StateMachineContext context, Mailboxes<Object> mailboxes, long sweepIntervalMillis) {
        this.context = context;
        this.mailboxes = mailboxes;

        this.sweepIntervalMillis = sweepIntervalMillis;
        long halfEntryBytes = KeyTask.maxChangeBytes(context);
        this.pageSize = (int) Math.min(MAX_PAGE_SIZE, 1 + halfEntryBytes / MAX_REMOVAL_BYTES);
    }

    /** Schedules the next sweep, if there are keys. */
    void scheduleSweep(Rows rows) {
        if (!isSweeping && rows.count(KeyRows.SCHEDULES) > 0) {
            isSweeping = true;
            after(Duration.ofMillis(Math.min(sweepIntervalMillis, MAX_CHECK_INTERVAL_MILLIS)), () -> sweepFrom(0));
        }
    }

    private void sweepFrom(int firstSlice) {
        mailboxes.addFirst(new KeyTask("", List.of(), rows -> {
            long nowMillis = context.clock().getAsLong();
            Optional<Row> due = rows.range(
                            KeyRows.SCHEDULES.first(firstSlice), KeyRows.SCHEDULES.first(Integer.MAX_VALUE))
                    .filter(row -> Schedule.of(row.value()).sweepAtMillis() <= nowMillis)
                    .findFirst();
            due.ifPresent(
                    row -> sweepPage(rows, KeyRows.OUTCOMES.first(row.key().slice()), nowMillis));
            isSweeping = due.isPresent();
            scheduleSweep(rows);
            return List.of();
        }));
    }

    private void sweepPage(Rows scanned, RowKey from, long nowMillis) {
        int slice = from.slice();
        scan(scanned, from, ALL, () -> sweepFrom(slice), page -> {
            List<RowKey> expired = page.stream()
                    .filter(row -> hasExpired(row.value(), nowMillis))
                    .map(Row::key)
                    .toList();
            mailboxes.addFirst(new KeyTask("", expired, rows -> {
                Schedule schedule = Schedule.in(rows, slice);
                if (schedule == null) { // A split has moved the slice.
                    sweepFrom(slice + 1);
                    return List.of();
                }
                // A key may have been used again since the scan.
                List<Change> changes = new ArrayList<>(expired.stream()
                        .filter(key -> hasExpired(rows.get(key), nowMillis))
                        .map(KeyRows::removal)
                        .toList());
                if (page.size() == pageSize) {
                    sweepPage(rows, page.get(pageSize - 1).key().next(), nowMillis);
                } else {
                    changes.add(
                            schedule.emptyAtMillis() <= nowMillis
                                    ? KeyRows.removal(KeyRows.SCHEDULES.first(slice))
                                    : new Schedule(nowMillis + sweepIntervalMillis, schedule.emptyAtMillis())
                                            .toRow(slice));
                    sweepFrom(slice + 1);
                }
                return changes;
            }));
        });
    }

    static boolean hasExpired(byte @Nullable [] outcome, long nowMillis) {
        return outcome != null && Outcome.expiryIn(outcome) <= nowMillis;
    }

    /** Returns the task that removes the next keys of an entity, whose other commands wait meanwhile; null if it has none. */
    @Nullable
    KeyTask clear(Rows current, int slice, String entityId) {
        if (cleared.remove(entityId) || Schedule.in(current, slice) == null) {
            return null;
        }
        byte[] prefix = KeyRows.prefixOf(entityId);
        return new KeyTask(entityId, List.of(), scanned -> {
            mailboxes.hold(entityId);
            scan(scanned, KeyRows.OUTCOMES.key(slice, prefix), prefix, () -> mailboxes.release(entityId), page -> {
                if (page.isEmpty()) {
                    cleared.add(entityId);
                }
                mailboxes.addFirst(new KeyTask(
                        entityId,
                        List.of(),
                        rows -> Schedule.in(rows, slice) == null
                                ? List.of()
                                : page.stream()
                                        .map(Row::key)
                                        .map(KeyRows::removal)
                                        .toList()));
                mailboxes.release(entityId);
            });
            return List.of();
        });
    }

    /** Returns the change of a slice's schedule for a new key. It covers some later keys too, so that most need none. */
    Optional<Change> onAdded(Rows rows, int slice, String entityId, long expiresAtMillis) {
        cleared.remove(entityId);
        long latestMillis = expiresAtMillis + sweepIntervalMillis;
        Schedule before =
                Objects.requireNonNullElse(Schedule.in(rows, slice), new Schedule(Long.MAX_VALUE, Long.MIN_VALUE));
        return before.sweepAtMillis() <= latestMillis && before.emptyAtMillis() >= expiresAtMillis
                ? Optional.empty()
                : Optional.of(new Schedule(
                                Math.min(before.sweepAtMillis(), latestMillis),
                                Math.max(before.emptyAtMillis(), latestMillis))
                        .toRow(slice));
    }

    private void scan(Rows rows, RowKey from, byte[] prefix, Runnable retry, Consumer<List<Row>> onPage) {
        rows.scan(from.kind(), from.slice(), from.slice() + 1, from.bytes(), KeyRows.endOf(prefix), pageSize)
                .whenComplete((page, failure) -> {
                    if (failure == null) {
                        mailboxes.execute(() -> onPage.accept(page));
                    } else {
                        LOG.warn("Cannot read the idempotency keys of slice {}; retrying", from.slice(), failure);
                        after(RETRY_DELAY, retry);
                    }
                });
    }

    private void after(Duration delay, Runnable task) {
        ReplicaScheduler.scheduleOnce(context.system(), delay, () -> mailboxes.execute(task));
    }
}
