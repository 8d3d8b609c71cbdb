package org.uitto.journal.segment;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** The type of a journal record. Its code is part of the storage format and never changes. */
public enum RecordType {
    /**
     * One atomic write: the first sequence number (8 bytes), the number of further events (4), then the opaque events.
     */
    EVENTS(1, 12),
    /**
     * The highest sequence number of a persistence id (8 bytes), and the one up to which its events are deleted (8).
     */
    STATE(2, 16),
    /** Assigns a persistence id, in UTF-8, the number that stands for it in the rest of this segment. */
    DEFINE(3, 0),
    /**
     * The list of the journal's sealed segments, at the start of each segment: number (8), end (4) and chain (4) of
     * each.
     */
    ROSTER(4, 0),
    /** The number (8 bytes) of a segment that was removed from the journal. */
    REMOVED(5, 8);

    private static final RecordType[] BY_CODE = {null, EVENTS, STATE, DEFINE, ROSTER, REMOVED};

    private final byte code;
    private final int minBodyBytes;

    RecordType(int code, int minBodyBytes) {
        this.code = (byte) code;
        this.minBodyBytes = minBodyBytes;
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public byte code() {
        return code;
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public int minBodyBytes() {
        return minBodyBytes;
    }

    /**
     * Returns the type with {@code code}, or null if there is none.
     *
     * @hidden
     */
    @InternalApi
    public static @Nullable RecordType of(byte code) {
        return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
