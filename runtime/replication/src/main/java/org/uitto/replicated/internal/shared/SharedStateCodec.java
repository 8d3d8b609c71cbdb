package org.uitto.replicated.internal.shared;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.protocol.TaggedFields;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.replicated.internal.shared.StoredPart.Range;
import org.uitto.replicated.internal.shared.StoredPart.Section;

/**
 * Encodes a {@link SharedState} for a snapshot, so that it can be read without the classes of any part.
 *
 * <p>Layout: the number of parts. Then for each part: {@link TaggedFields} with its row of the catalog and the manifest
 * of its state, if it has one; the bytes of that state in chunks, the last of which is empty; its schemas; the number
 * of further sets of schemas, and these; the number of events; and for each event its index, the number of its set of
 * schemas, and its bytes. Numbers are varints. Fields, chunks, schemas and events follow their lengths.
 */
public final class SharedStateCodec {
    private static final int NAME = 1;
    private static final int FIRST_INDEX = 2;
    private static final int MANIFEST = 3;
    private static final int IS_RETIRED = 8;

    private static final int BUFFER_BYTES = 64 << 10;

    private final Output output = new Output(256, -1);
    private final Consumer<ByteString> chunks;
    private final Catalog catalog;

    /** The number of bytes that have left {@link #output}. */
    private long flushedBytes;

    /** The size of the state that is being written. */
    private long stateBytes;

    private SharedStateCodec(Catalog catalog, Consumer<ByteString> chunks) {
        this.catalog = catalog;
        this.chunks = bytes -> {
            flushedBytes += bytes.length();
            chunks.accept(bytes);
        };
    }

    /**
     * Returns the schemas of the parts that run.
     *
     * @param sections receives where each part is; null to leave out the data of the suspended parts
     * @throws UncheckedIOException if that data cannot be read
     */
    static ClassShapes write(
            SharedState state, StateCodec codec, Consumer<ByteString> chunks, @Nullable Map<Row, Section> sections)
            throws CodecException {
        SharedStateCodec writer = new SharedStateCodec(state.catalog, chunks);
        writer.output.writeVarInt(state.catalog.rows().size(), true);
        ClassShapes all = ClassShapes.NONE;
        for (Row row : state.catalog.rows()) {
            Object content = state.contentOf(row);
            Section section;
            if (content instanceof SuspendedPart suspended) {
                section = writer.writeSuspended(row, sections == null ? new SuspendedPart(null) : suspended);
            } else if (CanonicalForm.isActive()) {
                // A checksum must not depend on the chunks, or on the order of the schemas.
                writer.writeRow(row, codec.writerOf(content).manifest());
                writer.flush();
                all = all.and(codec.writeChunked(content, chunks));
                continue;
            } else {
                section = writer.writeRunning(row, content, codec);
                all = all.and(section.state().schemas());
            }
            if (sections != null) {
                sections.put(row, section);
            }
        }
        writer.flush();
        return all;
    }

    private Section writeRunning(Row row, Object value, StateCodec codec) throws CodecException {
        String manifest = codec.writerOf(value).manifest();
        writeRow(row, manifest);
        long start = position();
        stateBytes = 0;
        ClassShapes schemas;
        try {
            schemas = codec.writeChunked(value, this::writeChunk);
        } catch (CodecException e) {
            throw new CodecException(row.name() + ": " + e.getMessage(), e);
        }
        return writeRest(
                new StoredPart.State(manifest, schemas, stateBytes, rangeFrom(start)),
                value instanceof StateStore.Checkpoint files ? files.schemas() : List.of(),
                new SuspendedPart(null));
    }

    private Section writeSuspended(Row row, SuspendedPart part) {
        StoredPart stored = part.stored;
        if (stored == null) {
            writeRow(row, null);
            return writeRest(new StoredPart.State(null, ClassShapes.NONE, 0, rangeFrom(position())), List.of(), part);
        }
        StoredPart.State state = stored.state;
        writeRow(row, state.manifest());
        long start = position();
        copy(stored.chunks());
        return writeRest(
                new StoredPart.State(state.manifest(), state.schemas(), state.lengthBytes(), rangeFrom(start)),
                stored.events.schemas(),
                part);
    }

    private void copy(InputStream source) {
        flush();
        try {
            for (byte[] bytes = source.readNBytes(BUFFER_BYTES);
                    bytes.length > 0;
                    bytes = source.readNBytes(BUFFER_BYTES)) {
                chunks.accept(ByteString.fromArrayUnsafe(bytes));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long position() {
        return flushedBytes + output.position();
    }

    private Range rangeFrom(long start) {
        return new Range(start, position() - start);
    }

    private void writeRow(Row row, @Nullable String manifest) {
        TaggedFields fields = new TaggedFields()
                .addText(NAME, row.name())
                .addNumber(FIRST_INDEX, row.firstIndex())
                .addFlag(IS_RETIRED, catalog.isRetired(row.name()));
        Output bytes = new Output(64, -1);
        (manifest == null ? fields : fields.addText(MANIFEST, manifest)).write(bytes);
        writeBytes(bytes.toBytes());
    }

    private void writeChunk(ByteString chunk) {
        if (chunk.nonEmpty()) {
            stateBytes += chunk.length();
            output.writeVarInt(chunk.length(), true);
            flush();
            chunks.accept(chunk);
        }
    }

    /** @param storedSchemas keep their numbers, to which the stored events of {@code part} refer */
    private Section writeRest(StoredPart.State state, List<ClassShapes> storedSchemas, SuspendedPart part) {
        List<ClassShapes> others = new ArrayList<>(storedSchemas);
        part.events().stream()
                .map(UnreadEvent::schemas)
                .distinct()
                .filter(schemas -> !storedSchemas.contains(schemas))
                .forEach(others::add);
        output.writeVarInt(0, true);
        writeBytes(state.schemas().toBytes());
        output.writeVarInt(others.size(), true);
        others.forEach(schemas -> writeBytes(schemas.toBytes()));
        int count = Math.addExact(
                part.stored == null ? 0 : part.stored.events.count(),
                part.events().size());
        output.writeVarInt(count, true);
        long start = position();
        if (part.stored != null) {
            copy(part.stored.eventBytes());
        }
        for (UnreadEvent event : part.events()) {
            output.writeVarLong(event.index(), true);
            output.writeVarInt(others.indexOf(event.schemas()), true);
            writeBytes(event.bytes());
            if (output.position() >= BUFFER_BYTES) {
                flush();
            }
        }
        return new Section(state, new StoredPart.Events(others, count, part.firstIndex, rangeFrom(start)));
    }

    private void writeBytes(byte[] bytes) {
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    private void flush() {
        if (output.position() > 0) {
            chunks.accept(ByteString.fromArrayUnsafe(output.toBytes()));
            output.reset();
        }
    }

    /**
     * Reads a state in which every part is suspended, and refers to its data in {@code snapshot}.
     *
     * @param offset that of the state
     * @throws UncheckedIOException if the disk fails
     */
    public static SharedState read(SnapshotBytes snapshot, long offset, ValueCodec codec) throws CodecException {
        Input input = new Input(snapshot.from(offset), BUFFER_BYTES);
        SharedState state = SharedState.EMPTY;
        try {
            for (int left = input.readVarInt(true); left > 0; left--) {
                TaggedFields row = TaggedFields.read(new Input(readBytes(input)));
                state = state.withPart(
                        row.text(NAME).orElseThrow(),
                        row.number(FIRST_INDEX).orElseThrow(),
                        new SuspendedPart(
                                new StoredPart(readSection(input, row.text(MANIFEST), codec), snapshot, offset)));
                state = row.flag(IS_RETIRED) ? state.withRetired(row.text(NAME).orElseThrow()) : state;
            }
        } catch (KryoException e) {
            if (e.getCause() instanceof IOException failure) {
                throw new UncheckedIOException(failure);
            }
            throw new CodecException("The snapshot of a shared log is corrupt: " + e.getMessage(), e);
        }
        return state;
    }

    private static Section readSection(Input input, Optional<String> manifest, ValueCodec codec) throws CodecException {
        long start = input.total();
        long end = start;
        long lengthBytes = 0;
        for (int chunk = input.readVarInt(true); chunk > 0; chunk = input.readVarInt(true)) {
            input.skip(chunk);
            lengthBytes += chunk;
            end = input.total();
        }
        var state = new StoredPart.State(
                manifest.orElse(null), readSchemas(input, codec), lengthBytes, new Range(start, end - start));
        List<ClassShapes> others = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            others.add(readSchemas(input, codec));
        }
        int count = input.readVarInt(true);
        start = input.total();
        long firstIndex = count == 0 ? 0 : readEvent(input, others).index();
        for (int i = 1; i < count; i++) {
            readEvent(input, others);
        }
        return new Section(
                state, new StoredPart.Events(others, count, firstIndex, new Range(start, input.total() - start)));
    }

    static UnreadEvent readEvent(Input input, List<ClassShapes> schemas) {
        long index = input.readVarLong(true);
        ClassShapes own = schemas.get(input.readVarInt(true));
        return new UnreadEvent(readBytes(input), own, index, null);
    }

    private static ClassShapes readSchemas(Input input, ValueCodec codec) throws CodecException {
        byte[] bytes = readBytes(input);
        return codec.readSchemas(bytes, 0, bytes.length);
    }

    private static byte[] readBytes(Input input) {
        return input.readBytes(input.readVarInt(true));
    }
}
