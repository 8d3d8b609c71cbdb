package org.uitto.replicated.internal.compatibility;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.NotedNumber;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.VersionRequest;

/** A varint whose padding, which Uitto 0.1 ignores, holds what 0.2 and 0.3 have added to a message. New data goes into tagged fields. */
public final class PaddedNumber {
    private static final int MAX_BYTES = 9;
    private static final int ACCEPTS_CHUNKS = 1;
    private static final int HAS_LINEAGE = 2;

    private final NotedNumber number;

    private PaddedNumber(NotedNumber number) {
        this.number = number;
    }

    public static void writeWithFlag(Output output, long value, boolean flag) {
        new NotedNumber(value, flag ? 1 : 0).write(output);
    }

    /** A reader of events does not know the protocol version of the replica. Any request but {@code NONE} implies the flag. */
    public static void writeWithRequest(Output output, long value, boolean flag, VersionRequest request) {
        int note = switch (request) {
            case NONE -> flag ? 1 : 0;
            case HASH -> 2;
            case CONTENT -> 3;
        };
        new NotedNumber(value, note).write(output);
    }

    public static void writeWithVersion(Output output, long value, int version) {
        new NotedNumber(value, version - ProtocolVersion.FIRST).write(output);
    }

    /** Returns whether the padding of {@code value} has no space for a version above {@code version}. */
    public static boolean isFull(long value, int version) {
        return Output.varLongLength(value, true) + version - ProtocolVersion.FIRST >= MAX_BYTES;
    }

    /** Writes the term of {@code info} with the flags {@link #acceptsChunks} and {@link #hasLineage}. */
    public static void writeTerm(Output output, LeaderInfo info) {
        int flags =
                (info.acceptsChunks() ? ACCEPTS_CHUNKS : 0) | (info.lineage().isPresent() ? HAS_LINEAGE : 0);
        new NotedNumber(info.term(), flags).write(output);
    }

    public static PaddedNumber read(Input input) {
        return new PaddedNumber(NotedNumber.read(input));
    }

    public long value() {
        return number.value();
    }

    public boolean flag() {
        return number.note() > 0;
    }

    public VersionRequest request() {
        return switch (number.note()) {
            case 0, 1 -> VersionRequest.NONE;
            case 2 -> VersionRequest.HASH;
            default -> VersionRequest.CONTENT;
        };
    }

    public int version() {
        return ProtocolVersion.FIRST + number.note();
    }

    public boolean acceptsChunks() {
        return (number.note() & ACCEPTS_CHUNKS) != 0;
    }

    public boolean hasLineage() {
        return (number.note() & HAS_LINEAGE) != 0;
    }
}
