package org.uitto.store.internal;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a {@link KeyValueStore} at one moment. Keys are ordered as unsigned bytes. Thread-safe. Reads may block, and throw
 * {@link StoreException} if they fail or the view or its store is closed.
 */
public interface StoreView extends AutoCloseable {
    /** Returns the value, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns the values in the order of the keys, with null for an absent key. */
    List<byte @Nullable []> getAll(List<byte[]> keys);

    /** Passes the keys in {@code [from, until)} and their values to the visitor, in order, while it returns true. */
    void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor);

    /** Like {@link #scan}, starting with the highest key. */
    void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor);

    /** Scans in either direction, and need not read the values. */
    default void scanKeys(byte[] from, byte[] until, boolean isDescending, Predicate<byte[]> visitor) {
        if (isDescending) {
            scanDescending(from, until, (key, _) -> visitor.test(key));
        } else {
            scan(from, until, (key, _) -> visitor.test(key));
        }
    }

    /** Runs a query that makes many short scans, one after another on this thread. They may share an iterator of the view that it receives. */
    default <T> T withSharedIterator(Function<StoreView, T> query) {
        return query.apply(this);
    }

    /** Releases the data that only this view retains. Idempotent, and does not wait for reads in progress. */
    @Override
    void close();
}
