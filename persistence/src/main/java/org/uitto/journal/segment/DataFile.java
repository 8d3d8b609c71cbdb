package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Directory}. A journal's files have a fixed length; a snapshot starts empty and grows. */
public interface DataFile extends Closeable {
    /** The name of the file within its directory. */
    String name();

    /** The length of the file in bytes. */
    long sizeBytes() throws IOException;

    /**
     * Fills {@code target} from {@code offset} on.
     *
     * @throws java.io.EOFException if the file ends before the buffer is full
     */
    void read(ByteBuffer target, long offset) throws IOException;

    /**
     * Writes all of {@code source} at {@code offset}, within the file or at its end. Durable only after {@link #force}.
     */
    void write(ByteBuffer source, long offset) throws IOException;

    /**
     * Makes everything written so far durable (fsync). After a failure, the state of all writes since the last
     * successful call is unknown.
     */
    void force() throws IOException;
}
