package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file of the {@link SyncCheckpoint}, as the one who writes the journal has it. Whoever opens a journal puts a mark of their
 * own there. So a writer that finds another's mark knows that it is no longer alone, whatever became of the lock.
 */
final class SyncCheckpointFile {
    private final DataFile file;
    private final int run;
    private final ByteBuffer own = ByteBuffer.allocateDirect(SyncCheckpoint.BYTES);
    private final ByteBuffer found = ByteBuffer.allocateDirect(SyncCheckpoint.BYTES);

    /** @param run tells this opening of the journal from others */
    SyncCheckpointFile(DataFile file, int run) {
        this.file = file;
        this.run = run;
    }

    void write(SyncCheckpoint mark) throws IOException {
        write(mark, run);
    }

    private void write(SyncCheckpoint mark, int ofRun) throws IOException {
        mark.put(own.clear(), ofRun);
        file.write(own.flip().duplicate(), 0);
    }

    void force() throws IOException {
        file.force();
    }

    /** Throws if the mark is another than was written last. */
    void checkAlone() throws IOException {
        file.read(found.clear(), 0);
        if (!found.flip().equals(own)) {
            throw new TakenOverException(SyncCheckpoint.read(found));
        }
    }

    /** Leaves the last mark behind for whoever opens the journal next. */
    void close(SyncCheckpoint last) throws IOException {
        try (file) {
            write(last, 0);
            file.force();
        }
    }

    /** Closes the file as it is. */
    void abandon() throws IOException {
        file.close();
    }
}
