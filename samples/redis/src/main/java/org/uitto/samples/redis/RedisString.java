package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What Redis calls a string.
 *
 * @param parts what it holds, for those who look at a part of it
 * @param isPatched whether it was changed in a part: then Redis holds it as it is, also if it is a number
 */
record RedisString(StringValue parts, boolean isPatched) implements Value {
    static final RedisType<RedisString> KIND =
            new RedisType<>(1, "string", RedisString.class, (output, text) -> text.write(output), RedisString::read);

    private static final int EMBEDDED_BYTES = 44;

    /** Long ones that were patched are in pieces, since that happens again. */
    RedisString {
        parts = isPatched && parts.length() > ChunkedString.CHUNK_BYTES ? ChunkedString.of(parts) : parts;
    }

    RedisString(Bytes content) {
        this(content, false);
    }

    /** One that has {@code part} from {@code offset} on, and else what {@code before} has. */
    static RedisString patched(StringValue before, int offset, Bytes part) {
        int length = Math.max(before.length(), offset + part.length());
        if (length > ChunkedString.CHUNK_BYTES) {
            return new RedisString(ChunkedString.of(before).with(offset, part), true);
        }
        byte[] changed = Arrays.copyOf(before.whole().shared(), length);
        System.arraycopy(part.shared(), 0, changed, offset, part.length());
        return new RedisString(Bytes.wrap(changed), true);
    }

    Bytes content() {
        return parts.whole();
    }

    /** What is there, or nothing. */
    static Bytes contentOf(@Nullable RedisString text) {
        return text == null ? Bytes.EMPTY : text.content();
    }

    /** The same for those who look at a part of it. */
    static StringValue partsOf(@Nullable RedisString text) {
        return text == null ? Bytes.EMPTY : text.parts;
    }

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public long bytes() {
        return parts.length();
    }

    @Override
    public String encoding() {
        return isPatched
                ? "raw"
                : Numbers.isInteger(content()) ? "int" : parts.length() <= EMBEDDED_BYTES ? "embstr" : "raw";
    }

    private void write(Output output) {
        output.writeBoolean(isPatched);
        output.writeVarInt(parts.length(), true);
        parts.pieces().forEach(each -> output.writeBytes(each.shared()));
    }

    private static RedisString read(Input input) {
        boolean isPatched = input.readBoolean();
        return new RedisString(Layout.read(input), isPatched);
    }
}
