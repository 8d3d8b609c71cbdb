package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The writer's handle on the file of the {@link SyncCheckpoint}. Each opening of the journal writes its own id there,
 * so a writer that finds another id knows that the journal was taken over, even if the lock has failed.
 */
final class SyncCheckpointFile {
    private final DataFile file;
    private final int runId;
    private final ByteBuffer own = ByteBuffer.allocateDirect(SyncCheckpoint.BYTES);
    private final ByteBuffer found = ByteBuffer.allocateDirect(SyncCheckpoint.BYTES);

    /** @param runId distinguishes this opening of the journal from others */
    SyncCheckpointFile(DataFile file, int runId) {
        this.file = file;
        this.runId = runId;
    }

    void write(SyncCheckpoint checkpoint) throws IOException {
        write(checkpoint, runId);
    }

    private void write(SyncCheckpoint checkpoint, int writerId) throws IOException {
        checkpoint.put(own.clear(), writerId);
        file.write(own.flip().duplicate(), 0);
    }

    void force() throws IOException {
        file.force();
    }

    /** Throws if the file differs from what this writer wrote last. */
    void checkNotTakenOver() throws IOException {
        file.read(found.clear(), 0);
        if (!found.flip().equals(own)) {
            throw new JournalTakenOverException(SyncCheckpoint.read(found));
        }
    }

    /** Writes the final checkpoint and closes the file. */
    void close(SyncCheckpoint last) throws IOException {
        try (file) {
            write(last, 0);
            file.force();
        }
    }

    /** Closes the file without writing. */
    void abandon() throws IOException {
        file.close();
    }
}
