package org.uitto.journal.segment.internal.index;

import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.SegmentHeader;

/**
 * The index file of a sealed segment, which lets the journal open without reading events. Layout: the tables of the
 * slices, a summary of each slice, the offset of the summary (4 bytes), and the checksum of summary and offset (4). A
 * missing or corrupt index is rebuilt from the segment.
 */
public final class SegmentIndex {
    private static final int MAGIC = 0x55494458; // "UIDX"
    private static final int TRAILER_BYTES = 2 * Integer.BYTES;
    private static final int ENTRY_BYTES = 5 * Long.BYTES + 6 * Integer.BYTES;

    private SegmentIndex() {}

    /** Writes the index of a sealed segment and then releases the in-memory tables. */
    public static void write(Directory directory, UUID journalId, Segment segment) throws IOException {
        List<RecordTable> tables = new ArrayList<>();
        long maxBytes = SegmentHeader.BYTES + TRAILER_BYTES;
        for (SegmentSlice slice : segment.slices) {
            RecordTable table = slice.stream.tablePart(slice, 0, Long.MAX_VALUE);
            tables.add(table == null ? new RecordTable() : table);
            maxBytes += tables.getLast().maxEncodedBytes() + ENTRY_BYTES + 3L * slice.stream.persistenceId.length();
        }
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(maxBytes));
        List<SegmentSlice.Block> blocks = new ArrayList<>();
        for (RecordTable table : tables) {
            int start = bytes.position();
            table.put(bytes);
            int length = bytes.position() - start;
            blocks.add(new SegmentSlice.Block(start, length, RecordFormat.crc32c(bytes.slice(start, length))));
        }
        putSummary(bytes, journalId, segment, tables, blocks);
        bytes.flip();
        try (DataFile file = directory.create(FileNames.index(segment.number), bytes.limit(), () -> true)) {
            file.write(bytes, 0);
            file.force();
        }
        for (int i = 0; i < blocks.size(); i++) {
            SegmentSlice slice = segment.slices.get(i);
            slice.stream.onTableIndexed(slice, blocks.get(i), tables.get(i).count());
        }
    }

    private static void putSummary(
            ByteBuffer bytes,
            UUID journalId,
            Segment segment,
            List<RecordTable> tables,
            List<SegmentSlice.Block> blocks) {
        int start = bytes.position();
        bytes.putInt(MAGIC).putInt(SegmentHeader.FORMAT_VERSION);
        bytes.putLong(journalId.getMostSignificantBits()).putLong(journalId.getLeastSignificantBits());
        bytes.putLong(segment.number).putInt(segment.end).putInt(segment.chain);
        bytes.putInt(segment.overheadBytes).putInt(segment.slices.size());
        for (int i = 0; i < blocks.size(); i++) {
            SegmentSlice slice = segment.slices.get(i);
            SegmentSlice.Block block = blocks.get(i);
            byte[] name = slice.stream.persistenceId.getBytes(StandardCharsets.UTF_8);
            bytes.putInt(name.length).put(name);
            bytes.putLong(slice.firstSequenceNr).putLong(slice.lastSequenceNr).putLong(slice.recordBytes);
            bytes.putInt(tables.get(i).count()).putLong(slice.stateHighest).putLong(slice.stateDeletedTo);
            bytes.putInt(block.offset()).putInt(block.bytes()).putInt(block.checksum());
        }
        bytes.putInt(start);
        bytes.putInt(RecordFormat.crc32c(bytes.slice(start, bytes.position() - start)));
    }

    /**
     * Loads the slices of {@code segment}, whose number, end and chain must be known.
     *
     * @return whether there is a valid index of exactly this segment
     */
    public static boolean readSummary(
            Directory directory, UUID journalId, Segment segment, Function<String, EventStream> streams)
            throws IOException {
        try (DataFile file = directory.open(FileNames.index(segment.number))) {
            int size = Math.toIntExact(file.sizeBytes());
            if (size < TRAILER_BYTES) {
                return false;
            }
            ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES);
            file.read(trailer, size - TRAILER_BYTES);
            int start = trailer.getInt(0);
            if (start < 0 || start > size - TRAILER_BYTES) {
                return false;
            }
            ByteBuffer summary = ByteBuffer.allocate(size - Integer.BYTES - start);
            file.read(summary, start);
            summary.flip();
            if (RecordFormat.crc32c(summary) != trailer.getInt(Integer.BYTES)) {
                return false;
            }
            return parse(summary, journalId, segment, streams);
        } catch (NoSuchFileException | EOFException | BufferUnderflowException _) {
            return false;
        }
    }

    private static boolean parse(
            ByteBuffer summary, UUID journalId, Segment segment, Function<String, EventStream> streams) {
        boolean matches = summary.getInt() == MAGIC
                && summary.getInt() == SegmentHeader.FORMAT_VERSION
                && new UUID(summary.getLong(), summary.getLong()).equals(journalId)
                && summary.getLong() == segment.number
                && summary.getInt() == segment.end
                && summary.getInt() == segment.chain;
        if (!matches) {
            return false;
        }
        segment.overheadBytes = summary.getInt();
        for (int left = summary.getInt(); left > 0; left--) {
            byte[] name = new byte[summary.getInt()];
            summary.get(name);
            SegmentSlice slice = segment.newSlice(streams.apply(new String(name, StandardCharsets.UTF_8)));
            slice.firstSequenceNr = summary.getLong();
            slice.lastSequenceNr = summary.getLong();
            slice.recordBytes = summary.getLong();
            slice.records = summary.getInt();
            slice.stateHighest = summary.getLong();
            slice.stateDeletedTo = summary.getLong();
            slice.block = new SegmentSlice.Block(summary.getInt(), summary.getInt(), summary.getInt());
        }
        return true;
    }

    /** Reads the table of a slice; empty if it is missing or corrupt. */
    public static Optional<RecordTable> readTable(Directory directory, SegmentSlice slice) throws IOException {
        SegmentSlice.Block block = slice.stream.block(slice);
        if (block == null) {
            return Optional.empty();
        }
        try (DataFile file = directory.open(FileNames.index(slice.segment.number))) {
            ByteBuffer bytes = ByteBuffer.allocate(block.bytes());
            file.read(bytes, block.offset());
            bytes.flip();
            return RecordFormat.crc32c(bytes) == block.checksum()
                    ? Optional.of(RecordTable.read(bytes, slice.records))
                    : Optional.empty();
        } catch (NoSuchFileException | EOFException _) {
            return Optional.empty();
        }
    }
}
