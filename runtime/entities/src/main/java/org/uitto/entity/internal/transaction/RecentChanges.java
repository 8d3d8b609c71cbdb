package org.uitto.entity.internal.transaction;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/**
 * The entities of a part that its leader has recently changed, committed or not, with the keys of their new rows. It records them only while
 * transactions use queries. Whatever it cannot tell is a conflict. For one term; not thread-safe.
 */
public final class RecentChanges {
    /** The most changes and rows together. */
    private static final int CAPACITY = 100_000;

    /** It stops to record this long after the last query. */
    private static final long IDLE_MILLIS = 60_000;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Change(String entityId, byte[][] rowKeys) {}

    private final EntityTypeKey<?> type;
    private final ViewFunctions views;
    private final long term;
    private final long sinceMillis;
    private final LongSupplier clock;
    private final Deque<Change> changes = new ArrayDeque<>(0);
    private long endPosition;
    private int size;
    private boolean isRecording;
    private long lastWatchMillis;

    public RecentChanges(EntityTypeKey<?> type, ViewFunctions views, long term, LongSupplier clock) {
        this.type = type;
        this.views = views;
        this.term = term;
        this.clock = clock;
        this.sinceMillis = clock.getAsLong();
    }

    /** Takes the events of a proposed decision, with the state after them. */
    public void onProposed(List<?> events, EntityTable after) {
        if (!isRecording) {
            return;
        } else if (clock.getAsLong() - lastWatchMillis > IDLE_MILLIS) {
            forget();
            return;
        }
        String last = null;
        for (Object each : events) {
            if (each instanceof EntityEvent.Erased) {
                forget(); // Keys may be personal data.
                return;
            } else if ((each instanceof EntityEvent.Happened || each instanceof EntityEvent.Deleted)
                    && !((EntityEvent) each).entityId().equals(last)) {
                last = ((EntityEvent) each).entityId();
                add(last, after.find(type.sliceOf(last), last));
            }
        }
    }

    private void add(String entityId, @Nullable EntityRecord record) {
        EntityRows rows =
                record == null || views.views().isEmpty() ? EntityRows.NONE : record.viewRows(entityId, views);
        changes.add(new Change(entityId, rows.keys()));
        endPosition++;
        size += 1 + rows.keys().length;
        while (size > CAPACITY) {
            size -= 1 + changes.remove().rowKeys().length;
        }
    }

    /** Stops to record, and makes all marks conflict. */
    private void forget() {
        changes.clear();
        size = 0;
        endPosition++;
        isRecording = false;
    }

    public Decision<EntityEvent, EntityTable> handle(EntityTable table, RangeCommand<?> command) {
        if (command instanceof RangeCommand.Check<?> check) {
            String changed = findConflict(check);
            return Decision.of(
                    table,
                    List.of(new Step.Reply(
                            check.replyTo(), changed == null ? true : new RangeCommand.Changed(changed))));
        }
        isRecording = true;
        lastWatchMillis = clock.getAsLong();
        return Decision.of(
                table,
                List.of(new Step.Reply(
                        ((RangeCommand.Watch<?>) command).replyTo().unsafeUpcast(),
                        new RangeCommand.Mark(term, sinceMillis, endPosition))));
    }

    /** Returns the entity that conflicts; empty if it is unknown, and null if there is none. */
    private @Nullable String findConflict(RangeCommand.Check<?> check) {
        RangeCommand.Mark mark = check.mark();
        RangeCommand.Selection selection = check.view().orElse(null);
        long count = endPosition - mark.position();
        if (mark.term() != term
                || mark.sinceMillis() != sinceMillis
                || count < 0
                || count > changes.size()
                || (selection != null
                        && views.views().stream()
                                .noneMatch(view -> ViewKeys.of(view).id() == selection.viewId()))) {
            return "";
        }
        Set<String> found = count == 0 ? Set.of() : new HashSet<>(check.entityIds());
        for (Iterator<Change> latest = changes.descendingIterator(); count > 0; count--) {
            Change change = latest.next();
            if (selection == null || found.contains(change.entityId()) || hasRowIn(change, selection)) {
                return change.entityId();
            }
        }
        return null;
    }

    private static boolean hasRowIn(Change change, RangeCommand.Selection selection) {
        ViewKeys view = new ViewKeys(selection.viewId());
        for (byte[] row : change.rowKeys()) {
            if (view.contains(row) && (ViewKeys.isFailure(row) || selection.contains(ViewKeys.keyBytesOfRow(row)))) {
                return true;
            }
        }
        return false;
    }
}
