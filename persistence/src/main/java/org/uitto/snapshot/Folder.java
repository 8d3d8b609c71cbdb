package org.uitto.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The folder of a snapshot store: the interface between the store and a real or simulated disk. Thread-safe. */
interface Folder extends Closeable {
    /** Returns the path of the folder, for messages. */
    String path();

    /**
     * Locks the folder for this store until {@link #close}.
     *
     * @throws SnapshotRefusedException if another store, in this or another process, holds the lock
     */
    void lock() throws IOException;

    /** Throws if another process has taken over the folder despite the lock. */
    default void checkHeld() throws IOException {}

    /** Returns the names of all files in the folder, in no particular order. */
    List<String> list() throws IOException;

    /** Creates an empty file, replacing any file of that name. */
    NewFile create(String name) throws IOException;

    /**
     * Opens a file for reading. It remains readable if it is deleted meanwhile.
     *
     * @throws java.nio.file.NoSuchFileException if it does not exist
     */
    StoredFile open(String name) throws IOException;

    /** Renames a file atomically, replacing any file named {@code to}. Durable after {@link #force}. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. Durable after {@link #force}. */
    void delete(String name) throws IOException;

    /** Makes all file creations, renames and deletions so far durable. */
    void force() throws IOException;

    /** Returns the free space on the disk that this process can use. */
    long usableBytes() throws IOException;

    /** Releases the lock. */
    @Override
    void close() throws IOException;

    /** A file that is written sequentially. */
    interface NewFile extends Closeable {
        /** Appends all of {@code source}. Durable only after {@link #force}. */
        void write(ByteBuffer source) throws IOException;

        /** Makes the written data durable (fsync). After a failure its state is unknown. */
        void force() throws IOException;
    }

    /** A file that is read sequentially. */
    interface StoredFile extends Closeable {
        /** The length of the file in bytes. */
        long sizeBytes() throws IOException;

        /**
         * Fills {@code target} with the next bytes.
         *
         * @throws java.io.EOFException if the file ends before the buffer is full
         */
        void read(ByteBuffer target) throws IOException;
    }
}
