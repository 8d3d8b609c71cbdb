package org.uitto.replicated.internal.shared;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.protocol.TaggedFields;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.replicated.internal.shared.SuspendedPart.Stored;

/**
 * Encodes a {@link SharedState} for a snapshot, so that it can be read without the classes of any part. Needs protocol version 7.
 *
 * <p>Layout: the number of parts. Then for each part: {@link TaggedFields} with its row of the catalog and the manifest of its state, if it has one; the bytes of that state in
 * chunks, the last of which is empty; its schemas; the number of further sets of schemas, and these; the number of events; and for each event its index, the number of its set of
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

    private SharedStateCodec(Catalog catalog, Consumer<ByteString> chunks) {
        this.catalog = catalog;
        this.chunks = chunks;
    }

    /** Returns the schemas of the parts that run. */
    static ClassShapes write(SharedState state, StateCodec codec, Consumer<ByteString> chunks) throws CodecException {
        SharedStateCodec writer = new SharedStateCodec(state.catalog, chunks);
        writer.output.writeVarInt(state.catalog.rows().size(), true);
        ClassShapes all = ClassShapes.NONE;
        for (Row row : state.catalog.rows()) {
            if (state.contentOf(row) instanceof SuspendedPart suspended) {
                writer.writeSuspended(row, suspended);
            } else {
                all = all.and(writer.writeRunning(row, state.contentOf(row), codec));
            }
        }
        writer.flush();
        return all;
    }

    private ClassShapes writeRunning(Row row, Object value, StateCodec codec) throws CodecException {
        writeRow(row, codec.writerOf(value).manifest());
        if (CanonicalForm.isActive()) { // A checksum must not depend on the chunks, or on the order of the schemas.
            flush();
            return codec.writeChunked(value, true, chunks);
        }
        ClassShapes schemas;
        try {
            schemas = codec.writeChunked(value, true, this::writeChunk);
        } catch (CodecException e) {
            throw new CodecException(row.name() + ": " + e.getMessage(), e);
        }
        writeRest(schemas, value instanceof StateStore.Checkpoint files ? files.schemas() : List.of(), List.of());
        return schemas;
    }

    private void writeSuspended(Row row, SuspendedPart part) {
        Stored stored = part.stored;
        writeRow(row, stored == null ? null : stored.manifest());
        for (ByteString rest = stored == null ? ByteString.emptyByteString() : stored.bytes();
                rest.nonEmpty();
                rest = rest.drop(BUFFER_BYTES)) {
            writeChunk(rest.take(BUFFER_BYTES));
        }
        writeRest(stored == null ? ClassShapes.NONE : stored.schemas(), part.schemas(), part.events());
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
            output.writeVarInt(chunk.length(), true);
            flush();
            chunks.accept(chunk);
        }
    }

    private void writeRest(ClassShapes ofState, List<ClassShapes> others, List<UnreadEvent> events) {
        output.writeVarInt(0, true);
        writeBytes(ofState.toBytes());
        output.writeVarInt(others.size(), true);
        others.forEach(schemas -> writeBytes(schemas.toBytes()));
        output.writeVarInt(events.size(), true);
        for (UnreadEvent event : events) {
            output.writeVarLong(event.index(), true);
            output.writeVarInt(others.indexOf(event.schemas()), true);
            writeBytes(event.bytes());
            if (output.position() >= BUFFER_BYTES) {
                flush();
            }
        }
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
     * Reads a state in which every part is suspended.
     *
     * @throws UncheckedIOException if {@code source} fails
     */
    public static SharedState read(InputStream source, ValueCodec codec) throws CodecException {
        Input input = new Input(source, BUFFER_BYTES);
        SharedState state = SharedState.EMPTY;
        try {
            for (int left = input.readVarInt(true); left > 0; left--) {
                TaggedFields row = TaggedFields.read(new Input(readBytes(input)));
                state = state.withPart(
                        row.text(NAME).orElseThrow(),
                        row.number(FIRST_INDEX).orElseThrow(),
                        readPart(input, row.text(MANIFEST), codec));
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

    private static SuspendedPart readPart(Input input, Optional<String> manifest, ValueCodec codec)
            throws CodecException {
        ByteStringBuilder bytes = ByteString.createBuilder();
        for (byte[] chunk = readBytes(input); chunk.length > 0; chunk = readBytes(input)) {
            bytes.append(ByteString.fromArrayUnsafe(chunk));
        }
        ClassShapes ofState = readSchemas(input, codec);
        List<ClassShapes> others = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            others.add(readSchemas(input, codec));
        }
        SuspendedPart part = new SuspendedPart(manifest.map(known -> new Stored(known, bytes.result(), ofState, others))
                .orElse(null));
        for (int left = input.readVarInt(true); left > 0; left--) {
            long index = input.readVarLong(true);
            ClassShapes schemas = others.get(input.readVarInt(true));
            part = part.with(new UnreadEvent(readBytes(input), schemas, index, null));
        }
        return part;
    }

    private static ClassShapes readSchemas(Input input, ValueCodec codec) throws CodecException {
        byte[] bytes = readBytes(input);
        return codec.readSchemas(bytes, 0, bytes.length);
    }

    private static byte[] readBytes(Input input) {
        return input.readBytes(input.readVarInt(true));
    }
}
