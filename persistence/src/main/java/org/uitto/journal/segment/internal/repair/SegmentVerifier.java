package org.uitto.journal.segment.internal.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.index.RecordTable;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.recovery.SegmentTail;

/**
 * Reads one segment from its header to its end, skipping corrupt ranges. A record can be verified with just the
 * checksum before it, so the next intact record is found by trying every offset. Changes nothing.
 */
public final class SegmentVerifier {
    private final DataFile file;
    private final long number;
    private final int sizeBytes;
    private final SegmentTail tail;
    private final Visitor visitor;

    /** The known persistence ids, by their numbers in the segment. */
    final Map<Integer, String> names = new TreeMap<>();
    /** The locations of the intact event records, by the number of their persistence id. */
    final Map<Integer, RecordTable> tables = new TreeMap<>();
    /** The ranges that should contain records but have no intact one. */
    final List<ByteRange> corruptRanges = new ArrayList<>();
    /** The sealed segments of the journal, if the ROSTER record is intact. */
    Optional<List<Segment>> roster = Optional.empty();

    final Set<Long> removed = new HashSet<>();
    /** The offset after the last intact record that was read. */
    public int end;
    /** The checksum of that record. */
    public int chain;
    /** The offset of that record's group. */
    private int group;

    /** A range of a file, from {@code from} inclusive to {@code to} exclusive. */
    record ByteRange(int from, int to) {}

    /** Receives each intact record, in file order. */
    public interface Visitor {
        void visit(JournalRecord record) throws IOException;
    }

    /**
     * Creates a verifier for the segment {@code number} in {@code file}, which must be at least as long as a header.
     */
    public SegmentVerifier(Directory directory, DataFile file, long number, Visitor visitor) throws IOException {
        this.file = file;
        this.number = number;
        this.sizeBytes = (int) Math.min(file.sizeBytes(), Integer.MAX_VALUE);
        this.tail = new SegmentTail(directory, file, number);
        this.visitor = visitor;
        this.end = SegmentHeader.BYTES;
        this.chain = chainBefore(SegmentHeader.BYTES);
    }

    /** Reads up to the first invalid record, whose offset is then {@link #end}. */
    public void readIntact(int limit, BoundaryListener boundary) throws IOException {
        RecordScanner scanner = new RecordScanner(file, number, Math.min(limit, sizeBytes), end, chain);
        boundary.at(end, chain);
        while (scanner.next()) {
            process(scanner);
            end = scanner.end();
            chain = scanner.chain();
            group = scanner.group();
            boundary.at(end, chain);
        }
    }

    /** Reads all intact records up to {@code limit}, and records the corrupt ranges between them. */
    void readSkippingCorrupt(int limit, BoundaryListener boundary) throws IOException {
        readIntact(limit, boundary);
        while (end < Math.min(limit, sizeBytes)) {
            OptionalInt next = tail.nextIntact(end + 1, Math.min(limit, sizeBytes));
            if (next.isEmpty()) {
                break;
            }
            corruptRanges.add(new ByteRange(end, next.getAsInt()));
            end = next.getAsInt();
            chain = chainBefore(end);
            readIntact(limit, boundary);
        }
        if (end < limit) {
            corruptRanges.add(new ByteRange(end, limit));
        }
    }

    /** Receives the offset and checksum at each record boundary. */
    public interface BoundaryListener {
        void at(int end, int chain);
    }

    /**
     * Returns the end of the last intact record that starts at or after {@code from}; {@code from} if there is none.
     */
    int endOfRecords(int from) throws IOException {
        int found = from;
        OptionalInt next = tail.nextIntact(found, sizeBytes);
        while (next.isPresent()) {
            RecordScanner scanner =
                    new RecordScanner(file, number, sizeBytes, next.getAsInt(), chainBefore(next.getAsInt()));
            while (scanner.next()) {
                found = scanner.end();
            }
            next = tail.nextIntact(found, sizeBytes);
        }
        return found;
    }

    /** Returns how far a torn group that starts at {@code from} can reach; {@code from} if there seems to be none. */
    int endOfTorn(int from) throws IOException {
        return tail.isTorn(from, group) ? tail.endOfData(from) : from;
    }

    /** Returns the offset of a record that proves that data beyond {@code from} had been synced. */
    OptionalInt laterGroup(int from) throws IOException {
        return tail.laterGroup(from);
    }

    private int chainBefore(int offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(RecordFormat.CHAIN_BYTES);
        file.read(bytes, offset - RecordFormat.CHAIN_BYTES);
        return bytes.getInt(0);
    }

    private void process(RecordScanner scanner) throws IOException {
        ByteBuffer body = scanner.body();
        String owner = names.get(scanner.number());
        long first = 0;
        long last = 0;
        long deletedTo = 0;
        switch (scanner.type()) {
            case DEFINE -> {
                owner = StandardCharsets.UTF_8.decode(body.duplicate()).toString();
                names.put(scanner.number(), owner);
            }
            case EVENTS -> {
                first = body.getLong();
                last = first + body.getInt();
                tables.computeIfAbsent(scanner.number(), _ -> new RecordTable())
                        .add(first, last, scanner.offset(), scanner.length());
            }
            case STATE -> {
                last = body.getLong();
                deletedTo = body.getLong();
            }
            case ROSTER -> readRoster(body.duplicate());
            case REMOVED -> removed.add(body.getLong(0));
        }
        boolean isOwned = scanner.type() != RecordType.ROSTER && scanner.type() != RecordType.REMOVED;
        visitor.visit(new JournalRecord(
                number,
                scanner.offset(),
                scanner.type(),
                isOwned ? Optional.ofNullable(owner) : Optional.empty(),
                scanner.number(),
                first,
                last,
                deletedTo,
                body));
    }

    private void readRoster(ByteBuffer body) {
        List<Segment> members = new ArrayList<>();
        while (body.hasRemaining()) {
            Segment member = new Segment(body.getLong(), 0);
            member.end = body.getInt();
            member.chain = body.getInt();
            members.add(member);
        }
        roster = Optional.of(members);
    }

    /** Guesses the events of the possibly corrupt record at {@code offset} from its header. */
    Optional<JournalFinding.Range> guessEvents(int offset) throws IOException {
        if (sizeBytes < offset + RecordFormat.EVENTS_PAYLOAD) {
            return Optional.empty();
        }
        ByteBuffer head = ByteBuffer.allocate(RecordFormat.EVENTS_PAYLOAD);
        file.read(head, offset);
        String owner = names.get(head.getInt(RecordFormat.NUMBER));
        long first = head.getLong(RecordFormat.BODY);
        int more = head.getInt(RecordFormat.BODY + Long.BYTES);
        boolean isLikely = head.get(RecordFormat.TYPE) == RecordType.EVENTS.code() && first > 0 && more >= 0;
        return isLikely && owner != null
                ? Optional.of(new JournalFinding.Range(owner, first, first + more))
                : Optional.empty();
    }
}
