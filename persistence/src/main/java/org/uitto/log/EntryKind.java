package org.uitto.log;

import org.apache.pekko.annotation.InternalApi;

/** The type of a log entry. Its code is part of the storage format and never changes. */
@InternalApi
public enum EntryKind {
    /**
     * Written by a new leader so that it can commit earlier entries (paper §8), or to carry {@link EntryMetadata}.
     * Changes no state.
     */
    NO_OP((byte) 0),
    /** A command's events and related data, opaque to the log. */
    EVENTS((byte) 1),
    /**
     * A {@link Configuration} of the group. Always alone in its {@link EntryBatch}, so that it is found without a scan.
     */
    CONFIGURATION((byte) 2),
    /** Opens a client session, in which commands are deduplicated (thesis §6.3). */
    SESSION_OPENED((byte) 3);

    private final byte code;

    EntryKind(byte code) {
        this.code = code;
    }

    /** The code of this kind on disk and on the wire. */
    public byte code() {
        return code;
    }

    /** Returns the kind for a {@code code} from disk or from a peer. */
    public static EntryKind of(byte code) {
        return switch (code) {
            case 0 -> NO_OP;
            case 1 -> EVENTS;
            case 2 -> CONFIGURATION;
            case 3 -> SESSION_OPENED;
            default ->
                throw new IllegalArgumentException("Unknown kind of log entry " + code
                        + ". It was written by a newer version of Uitto: update this node.");
        };
    }
}
