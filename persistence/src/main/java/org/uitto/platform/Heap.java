package org.uitto.platform;

import org.apache.pekko.annotation.InternalApi;

/** The heap of the process. Thread-safe. */
@InternalApi
public interface Heap {
    /** Returns the maximum size. */
    long maxBytes();

    /** Returns the maximum size of the old generation; {@link #maxBytes()} if that can take the whole heap. */
    long maxOldBytes();

    /** Returns the size of the objects that have survived a collection, including those that have become garbage since. Cheap. */
    long occupiedBytes();

    /** Runs a full garbage collection and returns the size of the live objects. Blocks, and may pause all threads. */
    long measureLiveBytes();
}
