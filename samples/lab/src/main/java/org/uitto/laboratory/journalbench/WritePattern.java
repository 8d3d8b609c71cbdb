package org.uitto.laboratory.journalbench;

/** The way events reach the journal. In every pattern, one event per writer is in flight. */
enum WritePattern {
    /** The embedded journal's engine alone; each commit has one event per writer, as in the baseline. */
    ENGINE,
    /** One persistent actor per writer, which persists one event per request. */
    PERSIST,
    /** A few persistent actors share the writers and use {@code persistAsync}, which batches events into requests. */
    PIPELINE,
    /** A few persistent actors share the writers, and store their events as one record with {@code persistAll}. */
    BATCH;

    private static final int SHARING_ACTORS = 4;

    /** Returns the number of persistent actors for {@code writers}. */
    int actors(int writers) {
        return this == PERSIST ? writers : Math.min(writers, SHARING_ACTORS);
    }
}
