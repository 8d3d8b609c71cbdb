package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.StringValue;

/**
 * A Redis string.
 *
 * @param parts the contents, with random access
 * @param isPatched whether it was modified in place; Redis then uses the raw encoding even for a number
 */
public record RedisString(StringValue parts, boolean isPatched) implements Value {
    static final RedisType<RedisString> KIND =
            new RedisType<>(1, "string", RedisString.class, (output, text) -> text.write(output), RedisString::read);

    private static final int EMBEDDED_BYTES = 44;

    /** Stores a long patched string in chunks, because it is likely to be patched again. */
    public RedisString {
        parts = isPatched && parts.length() > ChunkedString.CHUNK_BYTES ? ChunkedString.of(parts) : parts;
    }

    public RedisString(Bytes content) {
        this(content, false);
    }

    /** Returns {@code before} overwritten with {@code part} at {@code offset}. */
    public static RedisString patched(StringValue before, int offset, Bytes part) {
        int length = Math.max(before.length(), offset + part.length());
        if (length > ChunkedString.CHUNK_BYTES) {
            return new RedisString(ChunkedString.of(before).with(offset, part), true);
        }
        byte[] changed = Arrays.copyOf(before.whole().shared(), length);
        System.arraycopy(part.shared(), 0, changed, offset, part.length());
        return new RedisString(Bytes.wrap(changed), true);
    }

    public Bytes content() {
        return parts.whole();
    }

    /** Returns the contents; empty for a missing key. */
    public static Bytes contentOf(@Nullable RedisString text) {
        return text == null ? Bytes.EMPTY : text.content();
    }

    /** Like {@link #contentOf}, without joining the chunks. */
    public static StringValue partsOf(@Nullable RedisString text) {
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
        parts.chunks().forEach(each -> output.writeBytes(each.shared()));
    }

    private static RedisString read(Input input) {
        boolean isPatched = input.readBoolean();
        return new RedisString(BytesCodec.read(input), isPatched);
    }
}
