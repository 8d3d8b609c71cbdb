package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The results of one query, at ascending positions such as offsets or sequence numbers. One call runs at a time. */
interface Feed<T> {
    /** The number of events after which a batch ends. An atomic write is never split. */
    int BATCH_EVENTS = 1024;

    /** The size of the records after which a batch ends. */
    int BATCH_BYTES = 1 << 20;

    /**
     * Consecutive results; may be empty.
     *
     * @param position the position up to which the feed has been read, inclusive
     */
    record Batch<T>(List<T> items, long position) {}

    /** Returns the last position. It covers every write that was acknowledged before the call. */
    CompletionStage<Long> end();

    /** Reads the next results after position {@code after} and up to {@code end}, inclusive. Blocks. */
    Batch<T> read(long after, long end) throws IOException;

    /** Runs {@code listener} whenever {@link #end} may have grown. Returns an action that ends the subscription. */
    Runnable subscribe(Runnable listener);
}
