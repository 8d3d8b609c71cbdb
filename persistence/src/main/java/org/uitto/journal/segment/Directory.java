package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The folder of a journal: the interface between the storage engine and a real or simulated disk. Thread-safe; a
 * {@link DataFile} is written by one thread at a time.
 */
public interface Directory extends Closeable {
    /** Returns the path of the folder, for messages. */
    String path();

    /**
     * Locks the folder for this journal until {@link #close}.
     *
     * @throws JournalRefusedException if another journal, in this or another process, holds the lock
     */
    void lock() throws IOException;

    /** Returns the names of all files in the folder, in no particular order. */
    List<String> list() throws IOException;

    /**
     * Creates a file of {@code sizeBytes} zeros. Its contents are durable on return, its name only after
     * {@link #force}.
     */
    default DataFile create(String name, long sizeBytes) throws IOException {
        return create(name, sizeBytes, () -> false);
    }

    /**
     * Creates a file of {@code sizeBytes} zeros. Its contents are durable on return, its name only after
     * {@link #force}.
     *
     * @param hurry polled during preallocation. Once it returns true, the rest of the file is left sparse, so that
     *     writes to it are slower and fail if the disk is full
     */
    DataFile create(String name, long sizeBytes, BooleanSupplier hurry) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws java.nio.file.NoSuchFileException if it does not exist
     */
    DataFile open(String name) throws IOException;

    /** Renames a file atomically, replacing any file named {@code to}. Durable after {@link #force}. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. Durable after {@link #force}. An open {@link DataFile} remains readable. */
    void delete(String name) throws IOException;

    /** Makes all file creations, renames and deletions so far durable. */
    void force() throws IOException;

    /** Returns the free space on the disk that this process can use. */
    long usableBytes() throws IOException;

    /** Releases the lock. */
    @Override
    void close() throws IOException;
}
