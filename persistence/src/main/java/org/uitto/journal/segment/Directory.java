package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The folder of a journal or a snapshot store: the interface between the storage engine and a real or simulated disk.
 * Thread-safe; a {@link DataFile} is written by one thread at a time.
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

    /** Throws if another process has taken over the folder despite the lock. */
    default void checkHeld() throws IOException {}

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
     * @throws NoSuchFileException if it does not exist
     */
    DataFile open(String name) throws IOException;

    /** Like {@link #open}, for a file that will not be written and need not be writable. */
    default DataFile openForReading(String name) throws IOException {
        return open(name);
    }

    /** Returns the text in the first 64 KiB of a file; empty if it does not exist. */
    default Optional<String> readText(String name) throws IOException {
        try (DataFile file = openForReading(name)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.sizeBytes(), 1 << 16));
            file.read(bytes, 0);
            return Optional.of(StandardCharsets.UTF_8.decode(bytes.flip()).toString());
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Writes a text file atomically and durably. A crash may leave a file whose name ends with {@code temporarySuffix}. */
    default void writeText(String name, String temporarySuffix, String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
        try (DataFile file = create(name + temporarySuffix, bytes.remaining())) {
            file.write(bytes, 0);
            file.force();
        }
        rename(name + temporarySuffix, name);
        force();
    }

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
