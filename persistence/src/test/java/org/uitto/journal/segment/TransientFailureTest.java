package org.uitto.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failure to create a segment rejects writes only while it lasts, because nothing has been written yet. */
final class TransientFailureTest {
    /** A temporary failure of the operating system. */
    enum Failure {
        /** A quota, a file size limit or a read-only disk. */
        CREATE("Disk quota exceeded"),
        RENAME("Read-only file system"),
        /** Out of file descriptors. */
        OPEN("Too many open files"),
        FORCE("Input/output error"),
        ROOM("Mount point not found"),
        MEMORY("Cannot reserve direct buffer memory");

        final String words;

        Failure(String words) {
            this.words = words;
        }
    }

    /** A simulated disk that fails while {@code now} is set. */
    private static final class FaultyDirectory implements Directory {
        final SimulatedDirectory disk = new SimulatedDirectory();
        Optional<Failure> now = Optional.empty();

        private void failIfActive(Failure failure) throws IOException {
            if (now.equals(Optional.of(failure))) {
                throw new FileSystemException(path(), null, failure.words);
            }
        }

        @Override
        public String path() {
            return disk.path();
        }

        @Override
        public void lock() {
            disk.lock();
        }

        @Override
        public List<String> list() {
            return disk.list();
        }

        @Override
        public DataFile create(String name, long sizeBytes, BooleanSupplier hurry) throws IOException {
            if (now.equals(Optional.of(Failure.MEMORY))) {
                throw new OutOfMemoryError(Failure.MEMORY.words);
            }
            failIfActive(Failure.CREATE);
            return disk.create(name, sizeBytes, hurry);
        }

        @Override
        public DataFile open(String name) throws IOException {
            failIfActive(Failure.OPEN);
            return disk.open(name);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            failIfActive(Failure.RENAME);
            disk.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            failIfActive(Failure.CREATE);
            disk.delete(name);
        }

        @Override
        public void force() throws IOException {
            failIfActive(Failure.FORCE);
            disk.force();
        }

        @Override
        public long usableBytes() throws IOException {
            failIfActive(Failure.ROOM);
            return disk.usableBytes();
        }

        @Override
        public void close() {
            disk.close();
        }
    }

    /** Tries to write an event, and returns the failure, if any. */
    private static Optional<JournalException> tryWrite(SegmentStore store, long sequenceNr) {
        try {
            Optional<JournalException> refused = store.append(Script.write("a", sequenceNr, sequenceNr));
            store.commit();
            return refused;
        } catch (JournalLatchedException e) {
            return Optional.of(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesResumeOnceASegmentCanBeCreatedAgain(Failure failure) throws IOException {
        FaultyDirectory directory = new FaultyDirectory();
        List<String> warnings = new ArrayList<>();
        long written = 0;
        try (SegmentStore store = Script.open(directory, warnings)) {
            for (int period = 0; period < 2; period++) {
                directory.now = Optional.of(failure);
                Optional<JournalException> refused = Optional.empty();
                while (refused.isEmpty()) {
                    refused = tryWrite(store, written + 1);
                    written += refused.isEmpty() ? 1 : 0;
                }
                String message = refused.get().getMessage();
                assertEquals(failure == Failure.FORCE, refused.get() instanceof JournalLatchedException, message);
                assertTrue(message.contains(failure.words) && message.contains("simulated"), message);
                assertEquals(written, store.highestSequenceNr("a"));

                directory.now = Optional.empty();
                for (int more = 0; more < 40; more++) {
                    written++;
                    assertEquals(Optional.empty(), store.append(Script.write("a", written, written)));
                    store.commit();
                }
            }
        }
        try (SegmentStore store = Script.open(directory, warnings)) {
            Script.checkEvents(store, "a", 1, written);
        }
    }
}
