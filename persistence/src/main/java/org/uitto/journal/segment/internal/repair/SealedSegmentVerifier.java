package org.uitto.journal.segment.internal.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalFinding.Range;
import org.uitto.journal.segment.JournalFinding.Severity;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentSlice;

/** The part of {@link JournalVerifier} for sealed segments, whose indexes can show which events are lost. */
record SealedSegmentVerifier(
        Directory directory, JournalVerifier journal, UUID journalId, SegmentVerifier.Visitor visitor) {

    /** Reports a segment that cannot be used at all. */
    void reportMissing(Segment sealed, boolean isOther) throws IOException {
        String name = FileNames.segment(sealed.number);
        String what = isOther
                ? "the segment was replaced by another file, or is truncated"
                : "the segment is missing, and events in it were acknowledged";
        report(name, new SegmentVerifier.ByteRange(0, Integer.MAX_VALUE), what, index(sealed), Optional.empty());
    }

    /**
     * Verifies a segment.
     *
     * @param sealed its number, and its end and last checksum, which are 0 if unknown
     */
    public void run(Segment sealed, SegmentHeader.Parsed parsed) throws IOException {
        String name = FileNames.segment(sealed.number);
        try (DataFile file = directory.open(name)) {
            if (sealed.end > 0 && isDifferentSegment(file, sealed)) {
                reportMissing(sealed, true);
                return;
            }
            Optional<IndexedEvents> index = index(sealed);
            SegmentVerifier verifier = new SegmentVerifier(directory, file, sealed.number, visitor);
            index.ifPresent(known -> known.segment.slices.forEach(
                    slice -> verifier.names.put(slice.number, slice.stream.persistenceId)));
            int limit = sealed.end > 0 ? sealed.end : verifier.endOfRecords(SegmentHeader.BYTES);
            verifier.readSkippingCorrupt(limit, (_, _) -> {});
            journal.segmentCount++;
            journal.readBytes += verifier.end;
            for (SegmentVerifier.ByteRange bytes : verifier.corruptRanges) {
                String what = "no complete record is there, up to offset " + bytes.to();
                report(name, bytes, what, index, verifier.guessEvents(bytes.from()));
            }
            boolean isRead = verifier.corruptRanges.isEmpty() && parsed instanceof SegmentHeader.Valid;
            if (isRead && index.isPresent() && !index.get().agreesWith(verifier)) {
                journal.report(
                        Severity.DAMAGE, FileNames.index(sealed.number), 0, "the index does not match the segment");
            }
        }
    }

    /**
     * Returns whether the file is a different segment: its records are valid up to the end, but the last checksum is
     * not the sealed one.
     */
    private boolean isDifferentSegment(DataFile file, Segment sealed) throws IOException {
        if (file.sizeBytes() < sealed.end) {
            return false;
        }
        ByteBuffer chain = ByteBuffer.allocate(RecordFormat.CHAIN_BYTES);
        file.read(chain, sealed.end - RecordFormat.CHAIN_BYTES);
        if (chain.getInt(0) == sealed.chain) {
            return false;
        }
        SegmentVerifier verifier = new SegmentVerifier(directory, file, sealed.number, _ -> {});
        verifier.readIntact(sealed.end, (_, _) -> {});
        return verifier.end == sealed.end;
    }

    private Optional<IndexedEvents> index(Segment sealed) throws IOException {
        String name = FileNames.index(sealed.number);
        Optional<IndexedEvents> index =
                sealed.end > 0 ? IndexedEvents.read(directory, journalId, sealed) : Optional.empty();
        if (index.isEmpty()) {
            boolean exists = directory.list().contains(name);
            journal.report(
                    exists ? Severity.HARMLESS : Severity.NOTE,
                    name,
                    0,
                    (exists ? "corrupt" : "missing") + "; rebuilt from its segment when the journal is opened");
        }
        return index;
    }

    private void report(
            String name,
            SegmentVerifier.ByteRange bytes,
            String what,
            Optional<IndexedEvents> index,
            Optional<Range> guess) {
        if (index.isEmpty()) {
            journal.unattributed(
                    name,
                    bytes.from(),
                    what + guess.map(range -> "; it looks like " + range).orElse(""));
            return;
        }
        List<Range> ranges = index.get().within(bytes);
        for (Range range : ranges) {
            journal.findings.add(JournalFinding.damage(name, bytes.from(), range, what));
        }
        if (ranges.isEmpty()) {
            journal.report(Severity.DAMAGE, name, bytes.from(), what + "; no events are affected");
        }
        journal.lost.addAll(ranges);
        for (SegmentSlice slice : index.get().segment.slices) {
            if (slice.stateHighest > 0) {
                journal.states.add(new JournalRecord(
                        slice.segment.number,
                        0,
                        RecordType.STATE,
                        Optional.of(slice.stream.persistenceId),
                        slice.number,
                        0,
                        slice.stateHighest,
                        slice.stateDeletedTo,
                        ByteBuffer.allocate(0)));
            }
        }
    }
}
