package org.uitto.journal.segment.internal.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.internal.IdentityFile;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalFinding.Range;
import org.uitto.journal.segment.JournalFinding.Severity;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.recovery.JournalInitializer;
import org.uitto.journal.segment.internal.recovery.Recovery;
import org.uitto.journal.segment.internal.write.WriterConflictMarker;

/**
 * Verifies all files of a journal by the rules of {@link Recovery}, but continues after corruption. Changes nothing.
 * Visits the sealed segments in order, then the active one.
 */
public final class JournalVerifier {
    private final Directory directory;
    private final SegmentVerifier.Visitor visitor;
    private final Map<Long, Head> heads = new HashMap<>();

    public final List<JournalFinding> findings = new ArrayList<>();
    /** The lost events according to the indexes, including deleted and copied ones. */
    final List<Range> lost = new ArrayList<>();
    /** The deletions that the indexes of corrupt segments record: the highest and the deleted-to sequence number. */
    final List<JournalRecord> states = new ArrayList<>();
    /** The first finding that makes it unknown whose events were lost, if any. */
    Optional<JournalFinding> unattributed = Optional.empty();

    public Optional<IdentityFile> identity = Optional.empty();
    public Optional<SyncCheckpoint> checkpoint = Optional.empty();
    private UUID journalId = new UUID(0, 0);
    private List<Long> numbers = List.of();
    public int segmentCount;
    public long readBytes;
    /** The largest size with which a segment was created; 0 if no header is intact. */
    public int segmentSizeBytes;

    /** The header of a segment file, and the length of the file. */
    private record Head(SegmentHeader.Parsed parsed, long fileBytes) {}

    public JournalVerifier(Directory directory, SegmentVerifier.Visitor visitor) {
        this.directory = directory;
        this.visitor = visitor;
    }

    /**
     * Verifies the journal.
     *
     * @throws JournalRefusedException if the directory holds no journal, or one of a newer format
     */
    public void run() throws IOException {
        List<String> names = directory.list();
        FileNames.failIfRepairInterrupted(directory, names);
        if (!FileNames.withNonAsciiDigits(names).isEmpty()) {
            throw new JournalRefusedException("The files of the journal in " + directory.path()
                    + " have names with non-ASCII digits: " + FileNames.withNonAsciiDigits(names)
                    + ". Start the node, which renames them, or rename them yourself.");
        }
        numbers = FileNames.segmentNumbers(names);
        readIdentity();
        if (identity.isEmpty() && numbers.isEmpty() && findings.isEmpty()) {
            throw new JournalRefusedException("There is no journal in " + directory.path()
                    + ". Specify the folder that the node's `uitto.journal.directory` names.");
        }
        if (identity.isEmpty() && findings.isEmpty()) {
            report(Severity.DAMAGE, FileNames.IDENTITY, 0, "it is missing, but there are segments of a journal");
        }
        if (names.contains(WriterConflictMarker.FILE)) {
            unattributed(WriterConflictMarker.FILE, 0, WriterConflictMarker.DESCRIPTION);
        }
        readCheckpoint();
        readHeaders();
        long active = findActive();
        if (active < 0) {
            unattributed(
                    FileNames.segment(checkpoint.map(SyncCheckpoint::segment).orElse(1L)), 0, "no segment is in use");
            return;
        }
        checkNoneMissing(active);
        verifySealed(active);
        verifyActive(active);
        for (String name : names) {
            if (name.endsWith(FileNames.PREPARING)) {
                report(
                        Severity.NOTE,
                        name,
                        0,
                        "a temporary file left when the journal was stopped; removed when it is opened");
            }
        }
    }

    private void readIdentity() throws IOException {
        try {
            identity = JournalInitializer.readIdentity(directory);
        } catch (JournalDamagedException _) {
            report(Severity.DAMAGE, FileNames.IDENTITY, 0, "it is not a valid identity file");
        }
    }

    private void readCheckpoint() throws IOException {
        String name = FileNames.SYNCED;
        try (DataFile file = directory.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate(SyncCheckpoint.BYTES);
            if (file.sizeBytes() >= SyncCheckpoint.BYTES) {
                file.read(bytes, 0);
                checkpoint = SyncCheckpoint.read(bytes.flip());
            }
            boolean isClean = file.sizeBytes() == SyncCheckpoint.BYTES && SyncCheckpoint.isIntact(bytes);
            if (!isClean) {
                report(
                        Severity.HARMLESS,
                        name,
                        0,
                        "corrupt; the end of the journal is determined from its records alone");
            }
        } catch (NoSuchFileException _) {
            report(Severity.HARMLESS, name, 0, "missing; the end of the journal is determined from its records alone");
        }
    }

    private void readHeaders() throws IOException {
        journalId = identity.map(IdentityFile::id).orElse(journalId);
        for (long number : numbers) {
            try (DataFile file = directory.open(FileNames.segment(number))) {
                SegmentHeader.Parsed parsed = new SegmentHeader.Invalid();
                if (file.sizeBytes() >= SegmentHeader.BYTES) {
                    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
                    file.read(bytes, 0);
                    parsed = SegmentHeader.read(bytes.flip());
                }
                if (parsed instanceof SegmentHeader.Newer newer) {
                    throw new JournalRefusedException(directory.path() + "/" + file.name() + " has format version "
                            + newer.version() + ", but this version of Uitto reads up to "
                            + SegmentHeader.FORMAT_VERSION + ". Use the version that wrote it.");
                }
                if (parsed instanceof SegmentHeader.Valid begun) {
                    segmentSizeBytes = Math.max(segmentSizeBytes, begun.header().sizeBytes());
                    if (identity.isEmpty()) {
                        journalId = begun.header().journalId();
                    }
                }
                heads.put(number, new Head(parsed, file.sizeBytes()));
            }
        }
    }

    private boolean isOurs(long number) {
        Head head = heads.get(number);
        return head != null
                && (!(head.parsed instanceof SegmentHeader.Valid begun)
                        || (begun.header().journalId().equals(journalId)
                                && begun.header().number() == number));
    }

    private SegmentHeader.Parsed parsed(long number) {
        Head head = heads.get(number);
        return head == null ? new SegmentHeader.Invalid() : head.parsed;
    }

    /** Returns the number of the last segment in use; -1 if there is none. */
    private long findActive() throws IOException {
        for (int i = numbers.size() - 1; i >= 0; i--) {
            long number = numbers.get(i);
            String name = FileNames.segment(number);
            if (!isOurs(number)) {
                unattributed(name, 0, "it belongs to another journal, or has the name of another segment");
                continue;
            }
            if (isTruncated(number)) {
                unattributed(name, 0, "the file is truncated within its header");
                continue;
            }
            try (DataFile file = directory.open(name)) {
                SegmentVerifier verifier = new SegmentVerifier(directory, file, number, _ -> {});
                verifier.readIntact(Integer.MAX_VALUE, (_, _) -> {});
                boolean isStarted = parsed(number) instanceof SegmentHeader.Valid && verifier.roster.isPresent();
                boolean isProven = checkpoint.isPresent() && checkpoint.get().segment() >= number;
                if (isStarted || isProven || verifier.laterGroup(0).isPresent()) {
                    return number;
                }
                int torn = verifier.endOfTorn(0);
                if (torn > 0) {
                    report(
                            Severity.NOTE,
                            name,
                            0,
                            "a torn first write that was never acknowledged, up to offset " + torn);
                }
            }
        }
        return -1;
    }

    private boolean isTruncated(long number) {
        Head head = heads.get(number);
        return head == null || head.fileBytes < SegmentHeader.BYTES;
    }

    private void checkNoneMissing(long active) {
        boolean isStarted = checkpoint.isPresent() && checkpoint.get().segment() > active;
        boolean isSkipped = numbers.getLast() > active && !numbers.contains(active + 1);
        if (isStarted || isSkipped) {
            unattributed(FileNames.segment(active + 1), 0, "the segment is missing");
        }
    }

    private void verifySealed(long active) throws IOException {
        List<Segment> sealed = roster(active);
        TreeMap<Long, Segment> byNumber = new TreeMap<>();
        for (Segment segment : sealed) {
            byNumber.put(segment.number, segment);
        }
        SealedSegmentVerifier verifier = new SealedSegmentVerifier(directory, this, journalId, visitor);
        for (Segment segment : byNumber.values()) {
            boolean isPresent = isOurs(segment.number) && !isTruncated(segment.number);
            if (!isPresent) {
                verifier.reportMissing(segment, heads.containsKey(segment.number));
            } else {
                checkHeader(segment.number, byNumber.get(segment.number - 1));
                verifier.run(segment, parsed(segment.number));
            }
        }
        checkHeader(active, byNumber.get(active - 1));
        List<String> names = directory.list();
        for (long number : FileNames.segmentNumbers(names)) {
            if (number < active && !byNumber.containsKey(number)) {
                report(
                        Severity.NOTE,
                        FileNames.segment(number),
                        0,
                        "no longer part of the journal; removed when it is opened");
            }
        }
        for (long number : FileNames.indexNumbers(names)) {
            if (!byNumber.containsKey(number)) {
                report(
                        Severity.NOTE,
                        FileNames.index(number),
                        0,
                        "an index without a sealed segment; removed when the journal is opened");
            }
        }
    }

    /**
     * Returns the sealed segments that the active segment lists, or those that have files if that list is unreadable.
     */
    private List<Segment> roster(long active) throws IOException {
        try (DataFile file = directory.open(FileNames.segment(active))) {
            SegmentVerifier verifier = new SegmentVerifier(directory, file, active, _ -> {});
            verifier.readSkippingCorrupt(verifier.endOfRecords(SegmentHeader.BYTES), (_, _) -> {});
            if (verifier.roster.isPresent()) {
                return verifier.roster.get().stream()
                        .filter(member -> !verifier.removed.contains(member.number))
                        .toList();
            }
        }
        unattributed(FileNames.segment(active), SegmentHeader.BYTES, "the list of sealed segments is corrupt");
        return numbers.stream()
                .filter(number -> number < active)
                .map(number -> new Segment(number, 0))
                .toList();
    }

    private void checkHeader(long number, @Nullable Segment before) {
        String name = FileNames.segment(number);
        Head head = heads.get(number);
        if (head == null || !(head.parsed instanceof SegmentHeader.Valid begun)) {
            report(Severity.DAMAGE, name, 0, "the header of the segment is corrupt");
            return;
        }
        if (head.fileBytes != begun.header().sizeBytes()) {
            String sizes = "the file has " + head.fileBytes + " bytes, but was created with "
                    + begun.header().sizeBytes();
            report(Severity.DAMAGE, name, head.fileBytes, sizes);
        }
        if (before != null && before.end > 0 && begun.header().seed() != before.chain) {
            report(Severity.DAMAGE, name, 0, "it does not continue " + FileNames.segment(before.number));
        }
    }

    private void verifyActive(long active) throws IOException {
        String name = FileNames.segment(active);
        try (DataFile file = directory.open(name)) {
            SegmentVerifier verifier = new SegmentVerifier(directory, file, active, visitor);
            boolean[] isCheckpointReached = {
                checkpoint.isEmpty() || checkpoint.get().segment() != active
            };
            SegmentVerifier.BoundaryListener boundary = (end, chain) -> isCheckpointReached[0] |= checkpoint.isPresent()
                    && checkpoint.get().end() == end
                    && checkpoint.get().chain() == chain;
            Head head = heads.get(active);
            boolean isHeaderIntact = head != null
                    && head.parsed instanceof SegmentHeader.Valid begun
                    && begun.header().sizeBytes() == head.fileBytes;
            verifier.readIntact(Integer.MAX_VALUE, boundary);
            int torn = verifier.end;
            int syncedEnd = isCheckpointReached[0]
                    ? 0
                    : checkpoint.map(SyncCheckpoint::end).orElse(0);
            if (isHeaderIntact
                    && isCheckpointReached[0]
                    && verifier.laterGroup(torn).isEmpty()) {
                int used = verifier.endOfTorn(torn);
                if (used > torn) {
                    report(
                            Severity.NOTE,
                            name,
                            torn,
                            "a torn tail of up to " + (used - torn)
                                    + " bytes that was never acknowledged; truncated when the journal is opened");
                }
            } else {
                verifier.readSkippingCorrupt(Math.max(verifier.endOfRecords(torn), syncedEnd), boundary);
                reportActive(verifier, name, syncedEnd);
                if (head != null && verifier.corruptRanges.isEmpty() && parsed(active) instanceof SegmentHeader.Valid) {
                    unattributed(name, head.fileBytes, "the missing part of the file may have contained records");
                }
            }
            segmentCount++;
            readBytes += verifier.end;
        }
    }

    private void reportActive(SegmentVerifier verifier, String name, int syncedEnd) throws IOException {
        for (SegmentVerifier.ByteRange stretch : verifier.corruptRanges) {
            String what = "no complete record is there, up to offset " + stretch.to()
                    + (syncedEnd >= stretch.to()
                            ? ", but everything up to offset " + syncedEnd + " was acknowledged"
                            : "")
                    + verifier.guessEvents(stretch.from())
                            .map(range -> "; it looks like " + range)
                            .orElse("");
            unattributed(name, stretch.from(), what);
        }
        if (verifier.corruptRanges.isEmpty() && syncedEnd > 0) {
            unattributed(name, verifier.end, "the records differ from those that were acknowledged");
        }
    }

    public void report(Severity severity, String file, long offset, String what) {
        findings.add(JournalFinding.of(severity, file, offset, what));
    }

    /** Reports corruption for which it is unknown whose events were lost. */
    void unattributed(String file, long offset, String what) {
        JournalFinding finding = JournalFinding.of(Severity.DAMAGE, file, offset, what);
        findings.add(finding);
        unattributed = unattributed.or(() -> Optional.of(finding));
    }
}
