package org.uitto.entity.internal.transaction;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.transaction.ChangedKeys.Change;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewKeys.Kind;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.part.Transact;

/**
 * The entities of a part that its leader has recently changed, committed or not, with the keys of their new rows and of their {@linkplain RangeCommand#movesOf moves}. It records them only while
 * transactions use queries. Whatever it cannot tell is a conflict. For one term; not thread-safe.
 */
public final class RecentChanges {
    /** The most changes and rows together. */
    private static final int CAPACITY = 150_000;

    /** A conflict that may be none. It stays on the leader, which puts its text into the outcome. */
    private record Doubt(String entityId, String doubt) implements Transact.Outdated {}

    /** It stops to record this long after the last query. */
    private static final long IDLE_MILLIS = 60_000;

    private final EntityTypeKey<?> type;
    private final ViewFunctions views;
    private final long term;
    private final long sinceMillis;
    private final LongSupplier clock;
    private final Deque<Change> changes = new ArrayDeque<>(0);
    private final ChangedKeys byRowKey = new ChangedKeys();

    /** The position of each entity's latest change. */
    private final Map<String, Long> positions = new HashMap<>();

    /** The last change of a record that it has seen; null for a type without views. */
    private @Nullable RecordChange lastSeen;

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
                add(last, after.find(type.sliceOf(last), last), after.lastChange());
            }
        }
        lastSeen = after.lastChange();
    }

    private byte[][] keysOf(String entityId, @Nullable EntityRecord record) {
        return (record == null || views.views().isEmpty() ? EntityRows.NONE : record.viewRows(entityId, views)).keys();
    }

    /** Returns the record of an entity before the changes that follow {@link #lastSeen}. */
    @SuppressWarnings("ReferenceEquality") // A link stands for one version of the state.
    private @Nullable EntityRecord formerOf(
            String entityId, @Nullable EntityRecord present, @Nullable RecordChange last) {
        EntityRecord former = present;
        for (RecordChange link = last;
                link != null && link != lastSeen && link.previous != null;
                link = link.previous) {
            former = link.entityId.equals(entityId) ? link.replaced : former;
        }
        return former;
    }

    /** Streams the moves for those of {@code keys} that the ascending {@code others} lack. */
    private static Stream<byte[]> movesOf(byte[][] keys, byte[][] others) {
        return Arrays.stream(keys)
                .filter(key -> Arrays.binarySearch(others, key, Arrays::compareUnsigned) < 0)
                .map(key -> RangeCommand.movesOf(ViewKeys.ofKey(key)).relabeled(key));
    }

    private void add(String entityId, @Nullable EntityRecord record, @Nullable RecordChange last) {
        byte[][] present = keysOf(entityId, record);
        byte[][] former = keysOf(entityId, formerOf(entityId, record, last));
        byte[][] keys = Stream.of(Arrays.stream(present), movesOf(present, former), movesOf(former, present))
                .flatMap(Function.identity())
                .map(ViewKeys::withoutEntity)
                .toArray(byte[][]::new);
        Change change = new Change(++endPosition, entityId, keys);
        changes.add(change);
        byRowKey.add(change);
        positions.put(entityId, endPosition);
        size += 1 + keys.length;
        while (size > CAPACITY) {
            Change oldest = changes.remove();
            size -= 1 + oldest.keys().length;
            byRowKey.remove(oldest);
            positions.remove(oldest.entityId(), oldest.position());
        }
    }

    /** Stops to record, and makes all marks conflict. */
    private void forget() {
        changes.clear();
        byRowKey.clear();
        positions.clear();
        size = 0;
        lastSeen = null;
        endPosition++;
        isRecording = false;
    }

    public Decision<EntityEvent, EntityTable> handle(EntityTable table, RangeCommand<?> command) {
        if (command instanceof RangeCommand.Check<?> check) {
            Transact.Outdated conflict = findConflict(check);
            return Decision.of(table, List.of(new Step.Reply(check.replyTo(), conflict == null ? true : conflict)));
        }
        lastSeen = isRecording ? lastSeen : table.lastChange();
        isRecording = true;
        lastWatchMillis = clock.getAsLong();
        return Decision.of(
                table,
                List.of(new Step.Reply(
                        ((RangeCommand.Watch<?>) command).replyTo().unsafeUpcast(),
                        new RangeCommand.Mark(term, sinceMillis, endPosition))));
    }

    /** Returns null if there is none. Takes logarithmic time for each prefix, however many changes have followed the query. */
    private Transact.@Nullable Outdated findConflict(RangeCommand.Check<?> check) {
        RangeCommand.Mark mark = check.mark();
        long count = endPosition - mark.position();
        if (mark.term() != term || mark.sinceMillis() != sinceMillis || count < 0) {
            return new Doubt("", "the leader has changed since its query");
        } else if (count > changes.size()) {
            return new Doubt("", "an erasure, too many changes or too much time have followed its query");
        } else if (count == 0) {
            return null;
        }
        RangeCommand.Selection selection = check.view().orElse(null);
        if (selection == null) {
            return new RangeCommand.Changed(changes.getLast().entityId());
        } else if (views.views().stream()
                .map(ViewKeys::of)
                .noneMatch(view -> view.id() == selection.viewId()
                        || RangeCommand.movesOf(view).id() == selection.viewId())) {
            return new Doubt("", RangeCommand.LACKS_VIEW);
        }
        for (String entityId : check.entityIds()) {
            if (positions.getOrDefault(entityId, 0L) > mark.position()) {
                return new RangeCommand.Changed(entityId);
            }
        }
        Change entered = findRowIn(selection, mark.position());
        return entered == null ? null : new RangeCommand.Changed(entered.entityId());
    }

    /** Returns a change after {@code position} that has a row in the selection, or whose rows are unknown. */
    private @Nullable Change findRowIn(RangeCommand.Selection selection, long position) {
        ViewKeys view = new ViewKeys(selection.viewId());
        Change found = byRowKey.findAfter(position, view.key(Kind.FAILURE), view.key(Kind.END));
        for (Iterator<byte[]> prefixes = selection.prefixes().iterator(); found == null && prefixes.hasNext(); ) {
            byte[] prefix = prefixes.next();
            found = byRowKey.findAfter(
                    position, view.key(Kind.ROW, selection.lowest(prefix)), view.key(Kind.ROW, selection.end(prefix)));
        }
        return found;
    }
}
