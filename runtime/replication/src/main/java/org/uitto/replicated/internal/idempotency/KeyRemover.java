package org.uitto.replicated.internal.idempotency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * Removes the keys that have expired, and empties those of an erased entity, for one term of a leader. It sweeps each slice a few times during the lifetime of a
 * key, which is cheaper than writing an index by time. Not thread-safe.
 */
final class KeyRemover {
    private static final long MAX_CHECK_INTERVAL_MILLIS = 60_000;
    private static final byte[] ALL = {};

    private final StateMachineContext context;
    private final Mailboxes<Object> mailboxes;
    private final RowScanner scanner;
    private final long sweepIntervalMillis;

    /** For each entity that waits for its erasure, the first row that is not emptied yet; empty if none is left. */
    private final Map<String, Optional<RowKey>> clearing = new HashMap<>();

    /** Whether a sweep is scheduled or in progress. */
    private boolean isSweeping;

    KeyRemover(StateMachineContext context, Mailboxes<Object> mailboxes, long sweepIntervalMillis) {
        this.context = context;
        this.mailboxes = mailboxes;
        this.scanner = new RowScanner(context, mailboxes);
        this.sweepIntervalMillis = sweepIntervalMillis;
    }

    /** Schedules the next sweep, if there are keys. */
    void scheduleSweep(Rows rows) {
        if (!isSweeping && rows.count(KeyRows.SCHEDULES) > 0) {
            isSweeping = true;
            scanner.after(
                    Duration.ofMillis(Math.min(sweepIntervalMillis, MAX_CHECK_INTERVAL_MILLIS)), () -> sweepFrom(0));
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
        scanner.scan(scanned, from, slice + 1, ALL, () -> sweepFrom(slice), page -> {
            List<RowKey> expired = page.stream()
                    .filter(row -> KeyOutcome.hasExpired(row.value(), nowMillis))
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
                        .filter(key -> KeyOutcome.hasExpired(rows.get(key), nowMillis))
                        .map(KeyRows::removal)
                        .toList());
                if (page.size() == scanner.pageSize) {
                    sweepPage(rows, page.getLast().key().next(), nowMillis);
                } else if (from.kind().equals(KeyRows.OUTCOMES)) {
                    sweepPage(rows, KeyRows.LINKS.first(slice), nowMillis); // An erasure needs them until now.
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

    /** Returns the task that empties the next keys of an entity, whose other commands wait meanwhile; null if none is left. */
    @Nullable
    KeyTask clear(Rows current, int slice, String entityId) {
        Optional<RowKey> from = clearing.getOrDefault(entityId, Optional.of(KeyRows.prefixOf(slice, entityId)));
        if (from.isEmpty() || Schedule.in(current, slice) == null) {
            clearing.remove(entityId);
            return null;
        }
        return new KeyTask(entityId, List.of(), scanned -> {
            mailboxes.hold(entityId);
            Runnable release = () -> mailboxes.release(entityId);
            scanner.scan(scanned, from.get(), slice + 1, KeyRows.prefixOf(entityId), release, page -> {
                mailboxes.addFirst(new KeyTask(entityId, List.of(), rows -> emptyPage(rows, slice, entityId, page)));
                release.run();
            });
            return List.of();
        });
    }

    /** The keys stay until they expire, so that a late repeat does not store the erased data again. */
    private List<Change> emptyPage(Rows rows, int slice, String entityId, List<Row> page) {
        clearing.put(
                entityId,
                page.size() == scanner.pageSize
                        ? Optional.of(page.getLast().key().next())
                        : Optional.empty());
        List<Change> changes = new ArrayList<>();
        for (Row row : Schedule.in(rows, slice) == null ? List.<Row>of() : page) {
            KeyOutcome outcome = KeyOutcome.of(row.value());
            if (!outcome.isErased()) {
                changes.add(new Change(row.key(), outcome.erased().toBytes()));
            }
        }
        return changes;
    }

    /** Records that an entity has a new key, which an interrupted {@link #clear} has not seen. */
    void onAdded(String entityId) {
        clearing.remove(entityId);
    }
}
