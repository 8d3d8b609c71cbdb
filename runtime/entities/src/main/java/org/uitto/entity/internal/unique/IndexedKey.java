package org.uitto.entity.internal.unique;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Key;

/** The key of an entity in one constraint, or the reason why it is unknown. Null stands for no key. */
record IndexedKey(Kind kind, Key key) {
    static final IndexedKey FUNCTION_FAILED = new IndexedKey(Kind.FUNCTION_FAILED, Key.of());
    static final IndexedKey UNREADABLE = new IndexedKey(Kind.UNREADABLE, Key.of());

    enum Kind {
        KEY(0, "duplicate key"),
        FUNCTION_FAILED(1, "the function throws"),
        UNREADABLE(2, "unreadable state");

        /** Stored; also its position among the constants. */
        final int number;

        /** Why an entity with such a key is listed for the operator. */
        final String problem;

        Kind(int number, String problem) {
            this.number = number;
            this.problem = problem;
        }
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    static IndexedKey of(Key key) {
        return new IndexedKey(Kind.KEY, key);
    }

    static boolean isUnknown(@Nullable IndexedKey key) {
        return key != null && key.kind != Kind.KEY;
    }

    /** Layout: the kind (1 byte), the length of the key (varint), and its bytes. */
    void write(Output output) {
        byte[] bytes = key.toBytes();
        output.writeByte(kind.number);
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    static IndexedKey read(Input input) {
        return new IndexedKey(KINDS.get(input.readByte()), Key.ofBytes(input.readBytes(input.readVarInt(true))));
    }
}
