package org.uitto.store.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/** The stores of one node, which share a disk and a memory budget. Thread-safe. */
public interface StoreProvider {
    /** Opens an empty working copy. May block. The group's name is used in messages and metrics. */
    KeyValueStore create(String group);

    /**
     * Opens a working copy of a checkpoint, which may be of another group, and may be deleted afterwards. A group may have several
     * working copies at a time. May block.
     *
     * @throws StoreException if a file is missing or corrupt. Corruption within a large file may only be found by a read
     */
    KeyValueStore open(String group, String folder, List<StoreFile> files);

    /** Returns the folders that hold the checkpoints. */
    StoreFiles files();

    /** Returns the executor for reads, which may block it. */
    Executor readExecutor();

    /** Returns the executor for all other blocking calls. It may run tasks concurrently. */
    Executor writeExecutor();

    /** Returns the executor for purges, which may block it for hours. */
    default Executor purgeExecutor() {
        return writeExecutor();
    }

    /** Returns the reason why stored state must not grow, if the disk is nearly full. Does not block. */
    Optional<String> diskShortage();

    /** Returns whether checkpoints now free the space of deleted data: the disk is nearly full, but has room for one. Does not block. */
    default boolean isReclaiming() {
        return false;
    }

    /** Returns the latest measurement, if this provider takes any. Does not block. */
    default Optional<StoreUsage> usage() {
        return Optional.empty();
    }

    /** Closes all stores and waits for that. */
    default void close() {}

    /** Returns the most heap that the changes of one group use before they are written. */
    default long maxChangeBytes() {
        return 16 << 20;
    }

    /** Returns whether the class path identifies the application's release. Simulated processes share it, whatever their releases. */
    default boolean runsClassPath() {
        return true;
    }

    /** Reports a bug: a replica's own thread reads {@code subject} from disk, because that was not loaded first. */
    default void onBlockingRead(String subject) {
        LoggerFactory.getLogger(StoreProvider.class).debug("A replica waits for the disk to read {}", subject);
    }
}
