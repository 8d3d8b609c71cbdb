package org.uitto.replicated.internal.part;

import org.uitto.replicated.internal.effect.KeyedCommand;

/** The hashes by which a transaction names the entities whose erasure drops its stored result. They are stored, and so must not change. */
public final class ResultSources {
    public static final long[] NONE = {};

    /** Stands for all entities of the log. */
    public static final long ALL = 0;

    /** A result with more sources has {@link #ALL} instead, because each takes a row. */
    public static final int MAX_COUNT = 1_000;

    private ResultSources() {}

    public static long of(String entityType, String entityId) {
        return KeyedCommand.hashOfFingerprint(entityType + " " + entityId);
    }
}
