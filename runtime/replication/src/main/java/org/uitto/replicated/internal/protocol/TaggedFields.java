package org.uitto.replicated.internal.protocol;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.KryoLimits;

/**
 * The optional fields of a message. A reader ignores the tags that it does not know, so a field can be
 * added without a new version if it is safe to ignore. A tag may repeat, and never gets another meaning. Not thread-safe.
 *
 * <p>Layout: the count, and for each field its tag, its length and its bytes. Numbers are varints, and text is UTF-8.
 *
 * <p>Replies of public types have no such fields, because an application may embed them in its own objects.
 */
public final class TaggedFields {
    private record Field(int tag, ByteString value) {}

    private final List<Field> fields = new ArrayList<>();

    public TaggedFields addNumber(int tag, long number) {
        return add(tag, output -> output.writeVarLong(number, true));
    }

    public TaggedFields addText(int tag, String text) {
        return add(tag, output -> output.writeBytes(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Adds an empty field if {@code isSet}. */
    public TaggedFields addFlag(int tag, boolean isSet) {
        return isSet ? add(tag, _ -> {}) : this;
    }

    public TaggedFields addNested(int tag, TaggedFields nested) {
        return add(tag, nested::write);
    }

    private TaggedFields add(int tag, Consumer<Output> writer) {
        Output output = new Output(16, -1);
        writer.accept(output);
        fields.add(new Field(tag, ByteString.fromArrayUnsafe(output.toBytes())));
        return this;
    }

    public Optional<Long> number(int tag) {
        return values(tag).findFirst().map(value -> new Input(value.toArrayUnsafe()).readVarLong(true));
    }

    public Optional<String> text(int tag) {
        return values(tag).findFirst().map(ByteString::utf8String);
    }

    public List<String> texts(int tag) {
        return values(tag).map(ByteString::utf8String).toList();
    }

    public boolean flag(int tag) {
        return values(tag).findFirst().isPresent();
    }

    public List<TaggedFields> nested(int tag) {
        return values(tag).map(value -> read(new Input(value.toArrayUnsafe()))).toList();
    }

    private Stream<ByteString> values(int tag) {
        return fields.stream().filter(field -> field.tag() == tag).map(Field::value);
    }

    public void write(Output output) {
        output.writeVarInt(fields.size(), true);
        for (Field field : fields) {
            output.writeVarInt(field.tag(), true);
            output.writeVarInt(field.value().length(), true);
            output.writeBytes(field.value().toArrayUnsafe());
        }
    }

    /** Writes the fields at the end of a message. Without fields it writes nothing, so that every release can read the message. */
    public void writeTrailing(Output output) {
        if (!fields.isEmpty()) {
            write(output);
        }
    }

    /** Reads what {@link #write} wrote. */
    public static TaggedFields read(Input input) {
        TaggedFields read = new TaggedFields();
        for (int left = readSize(input); left > 0; left--) {
            int tag = input.readVarInt(true);
            read.fields.add(new Field(tag, ByteString.fromArrayUnsafe(input.readBytes(readSize(input)))));
        }
        return read;
    }

    /** Reads what {@link #writeTrailing} wrote. */
    public static TaggedFields readTrailing(Input input) {
        if (KryoLimits.bytesLeft(input) == 0) {
            return new TaggedFields();
        }
        TaggedFields read = read(input);
        if (read.fields.isEmpty()) {
            throw new KryoException("Invalid message: the bytes after its fixed part hold no tagged field");
        }
        return read;
    }

    private static int readSize(Input input) {
        int size = input.readVarInt(true);
        if (size < 0 || size > KryoLimits.bytesLeft(input)) {
            throw new KryoException("Invalid tagged fields: size " + size + " exceeds the rest of the message");
        }
        return size;
    }
}
