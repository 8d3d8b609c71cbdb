package org.uitto.journal.segment.internal.repair;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalFinding.Range;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.RecordTable;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentSlice;

/**
 * The readable contents of a possibly corrupt journal: the location of each event, and the events that are lost.
 * Changes nothing.
 */
public final class SalvagedJournal {
    private final Map<Long, Map<String, SegmentSlice>> slices = new HashMap<>();
    private LostEvents lostBefore = LostEvents.NONE;

    public final JournalVerifier verifier;
    /** The readable records of each persistence id. Their tables are in memory, 24 bytes per record. */
    public final TreeMap<String, EventStream> streams = new TreeMap<>();

    public SalvagedJournal(Directory directory) throws IOException {
        verifier = new JournalVerifier(directory, this::addRecord);
        verifier.run();
        verifier.states.forEach(this::addState);
    }

    private void addRecord(JournalRecord found) throws IOException {
        String owner = found.persistenceId().orElse("");
        if (owner.equals(LostEvents.PERSISTENCE_ID)) {
            if (found.type() == RecordType.EVENTS) {
                lostBefore = LostEvents.fromBytes(found.payload());
            }
        } else if (found.persistenceId().isPresent() && found.type() == RecordType.EVENTS) {
            EventStream stream = streams.computeIfAbsent(owner, EventStream::new);
            SegmentSlice slice = slices.computeIfAbsent(found.segment(), _ -> new HashMap<>())
                    .computeIfAbsent(
                            owner, _ -> new SegmentSlice(stream, new Segment(found.segment(), 0), found.number()));
            int length = RecordFormat.EVENTS_PAYLOAD + found.payload().remaining() + RecordFormat.CHAIN_BYTES;
            stream.add(slice, found.firstSequenceNr(), found.lastSequenceNr(), found.offset(), length);
        } else if (found.type() == RecordType.STATE) {
            addState(found);
        }
    }

    private void addState(JournalRecord found) {
        found.persistenceId()
                .ifPresent(owner -> streams.computeIfAbsent(owner, EventStream::new)
                        .raise(found.lastSequenceNr(), found.deletedTo()));
    }

    /** Returns the lost events, except those of {@code discard} and those that were deleted or copied elsewhere. */
    public LostEvents lost(Set<String> discard) {
        List<Range> missed = new ArrayList<>();
        boolean isNew = verifier.unattributed.isPresent();
        List<Range> candidates = new ArrayList<>(lostBefore.ranges());
        candidates.addAll(verifier.lost);
        for (Range range : candidates) {
            if (!discard.contains(range.persistenceId())) {
                missed.addAll(missing(range));
            }
        }
        Set<String> discarded = new TreeSet<>(discard);
        if (!isNew) {
            discarded.addAll(lostBefore.discarded());
        }
        boolean everyone = isNew || lostBefore.affectsAll();
        return new LostEvents(everyone, missed, everyone ? discarded : Set.of());
    }

    /** Returns the highest known sequence number of a persistence id, including lost events. */
    public long highest(String persistenceId) {
        EventStream stream = streams.get(persistenceId);
        long highest = stream == null ? 0 : stream.highest();
        for (Range range : verifier.lost) {
            highest = range.persistenceId().equals(persistenceId) ? Math.max(highest, range.lastSequenceNr()) : highest;
        }
        for (Range range : lostBefore.ranges()) {
            highest = range.persistenceId().equals(persistenceId) ? Math.max(highest, range.lastSequenceNr()) : highest;
        }
        return highest;
    }

    /** Returns the parts of the range that are neither deleted nor in an intact record. */
    private List<Range> missing(Range range) {
        EventStream stream = streams.get(range.persistenceId());
        long from = range.firstSequenceNr();
        List<long[]> held = new ArrayList<>();
        if (stream != null) {
            from = Math.max(from, stream.deletedTo() + 1);
            for (SegmentSlice slice : stream.liveSlices()) {
                RecordTable table = stream.tablePart(slice, from, range.lastSequenceNr());
                for (int row = 0; table != null && row < table.count(); row++) {
                    held.add(new long[] {table.first(row), table.last(row)});
                }
            }
        }
        held.sort(Comparator.comparingLong(bounds -> bounds[0]));
        List<Range> missing = new ArrayList<>();
        for (long[] bounds : held) {
            if (bounds[0] > from) {
                missing.add(new Range(range.persistenceId(), from, bounds[0] - 1));
            }
            from = Math.max(from, bounds[1] + 1);
        }
        if (from <= range.lastSequenceNr()) {
            missing.add(new Range(range.persistenceId(), from, range.lastSequenceNr()));
        }
        return missing;
    }
}
