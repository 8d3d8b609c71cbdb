package org.uitto.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The contents of a lock file: one line, {@code pid startedAtMillis key}.
 *
 * @param pid the holder's process id
 * @param startedAtMillis the start time of that process, since the epoch; 0 if unknown
 * @param key the file key of the lock file, so that a copy of the folder is not locked; empty if unknown
 */
record LockOwner(long pid, long startedAtMillis, String key) {
    private static final int MAX_BYTES = 256;
    /** Each process derives the start times of others from its own estimate of the boot time. */
    private static final Duration START_TIME_TOLERANCE = Duration.ofSeconds(2);

    static LockOwner own(String key) {
        ProcessHandle self = ProcessHandle.current();
        return new LockOwner(
                self.pid(),
                self.info().startInstant().map(Instant::toEpochMilli).orElse(0L),
                key);
    }

    private ByteBuffer bytes() {
        return StandardCharsets.US_ASCII.encode(pid + " " + startedAtMillis + " " + key + "\n");
    }

    /** Overwrites the file in place, which needs no free space on a full disk. */
    void write(FileChannel file) throws IOException {
        ByteBuffer bytes = bytes();
        int length = bytes.remaining();
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
        file.truncate(length);
    }

    /** Returns whether the file contains exactly this owner. */
    boolean isIn(FileChannel file) throws IOException {
        return read(file).equals(bytes());
    }

    private static ByteBuffer read(FileChannel file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        int count = 0;
        while (count >= 0 && bytes.hasRemaining()) {
            count = file.read(bytes, bytes.position());
        }
        return bytes.flip();
    }

    /** Reads the owner; empty if the file has none, or only a pid as earlier releases wrote it. */
    static Optional<LockOwner> of(FileChannel file) throws IOException {
        String[] words =
                StandardCharsets.US_ASCII.decode(read(file)).toString().strip().split(" ", 3);
        try {
            return words.length < 3
                    ? Optional.empty()
                    : Optional.of(new LockOwner(Long.parseLong(words[0]), Long.parseLong(words[1]), words[2]));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Reads the pid, ignoring the rest of the file. */
    static Optional<Long> pidIn(FileChannel file) throws IOException {
        String word =
                StandardCharsets.US_ASCII.decode(read(file)).toString().strip().split(" ", 2)[0];
        try {
            return Optional.of(Long.parseLong(word));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether this owner is another running process and refers to the file with {@code keyOfFile}. Returns
     * false in doubt, since the operating system's lock has already been checked.
     */
    boolean isOtherLiveProcess(String keyOfFile) {
        if (pid == ProcessHandle.current().pid() || key.isEmpty() || !key.equals(keyOfFile)) {
            return false;
        }
        // A zombie process still has a start time, but no command.
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .map(ProcessHandle::info)
                .filter(info -> info.command().isPresent())
                .flatMap(ProcessHandle.Info::startInstant)
                .filter(started -> Duration.between(started, Instant.ofEpochMilli(startedAtMillis))
                                .abs()
                                .compareTo(START_TIME_TOLERANCE)
                        <= 0)
                .isPresent();
    }
}
