package org.uitto.store.internal;

import java.util.List;
import java.util.function.Consumer;

/**
 * The working copy of one replica's stored state. Only its checkpoints are durable.
 *
 * <p>All methods but {@link #view} and {@link #close} may block and are called by one thread at a time. They throw {@link StoreException}.
 */
public interface KeyValueStore extends AutoCloseable {
    /** The first byte of the keys that belong to no slice, and that {@link #clip} keeps. */
    byte SHARED = -1;

    /** The changes of one {@link #write}. They take effect in order; ascending keys are the fastest. */
    interface Batch {
        void put(byte[] key, byte[] value);

        void delete(byte[] key);
    }

    /** Returns a view that later writes do not change. One that is taken during a write may contain a part of it. */
    StoreView view();

    /** Applies the changes that {@code changes} adds to the batch, which may have any size. */
    void write(Consumer<Batch> changes);

    /** Saves the contents durably as the given folder of {@link StoreFiles}, which it replaces. Unchanged files are shared. */
    List<StoreFile> checkpoint(String folder);

    /** Deletes the keys in {@code [from, until)}, without reading them. What earlier views return for them is undefined. */
    void deleteRange(byte[] from, byte[] until);

    /** Deletes all keys outside {@code [from, until)}, except for the {@link #SHARED} ones. What earlier views return for those keys is undefined. */
    void clip(byte[] from, byte[] until);

    /**
     * Removes the overwritten and deleted values of these keys and of those that extend them by up to 32 bytes, and everything that was clipped, from the working copy's files and so
     * from later checkpoints. Views from before the last write or clip would retain that data, so they are closed. This rewrites
     * files: pass many keys at once.
     */
    default void purge(List<byte[]> keys) {
        startPurge(keys).run();
    }

    /**
     * Starts a {@link #purge}, and returns the rest of it, whose time grows with the data. Another thread may run that, during any
     * call but {@link #checkpoint} and the rest of another purge.
     */
    Runnable startPurge(List<byte[]> keys);

    /** Closes all views, and deletes the working copy once the calls in progress have returned. Idempotent, and does not block. */
    @Override
    void close();
}
