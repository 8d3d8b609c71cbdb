package org.uitto.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What the holder of a folder writes into its lock file: one line, {@code pid startedAtMillis key}.
 *
 * @param pid of the holder
 * @param startedAtMillis when its process began, since 1970; 0 if that is not known
 * @param key of the lock file, so that the claim does not go with a copy of the folder; empty if it is not known
 */
record LockOwner(long pid, long startedAtMillis, String key) {
    private static final int MOST_BYTES = 256;
    /** Each process reckons the beginnings of others from its own idea of when the machine was started. */
    private static final Duration SAME = Duration.ofSeconds(2);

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

    /** Puts it into the file; in place of what is there, so that it needs no room on a full disk. */
    void write(FileChannel file) throws IOException {
        ByteBuffer bytes = bytes();
        int length = bytes.remaining();
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
        file.truncate(length);
    }

    /** Whether the file says just this. */
    boolean isIn(FileChannel file) throws IOException {
        return read(file).equals(bytes());
    }

    private static ByteBuffer read(FileChannel file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
        int count = 0;
        while (count >= 0 && bytes.hasRemaining()) {
            count = file.read(bytes, bytes.position());
        }
        return bytes.flip();
    }

    /** The claim in the file; empty if there is none, or one of a version that noted the pid alone. */
    static Optional<LockOwner> of(FileChannel file) throws IOException {
        String[] words =
                StandardCharsets.US_ASCII.decode(read(file)).toString().strip().split(" ", 3);
        try {
            return words.length < 3
                    ? Optional.empty()
                    : Optional.of(new LockOwner(Long.parseLong(words[0]), Long.parseLong(words[1]), words[2]));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The pid that the file names, whatever else is in it. */
    static Optional<Long> pidIn(FileChannel file) throws IOException {
        String word =
                StandardCharsets.US_ASCII.decode(read(file)).toString().strip().split(" ", 2)[0];
        try {
            return Optional.of(Long.parseLong(word));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether another process that runs has made this claim on the file of that {@code key}. In doubt it has not: the
     * operating system's own lock has been asked before.
     */
    boolean isOfALivingOther(String keyOfFile) {
        if (pid == ProcessHandle.current().pid() || key.isEmpty() || !key.equals(keyOfFile)) {
            return false;
        }
        // A process that has ended and waits for its parent to notice still has a beginning, but no command.
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .map(ProcessHandle::info)
                .filter(info -> info.command().isPresent())
                .flatMap(ProcessHandle.Info::startInstant)
                .filter(began -> Duration.between(began, Instant.ofEpochMilli(startedAtMillis))
                                .abs()
                                .compareTo(SAME)
                        <= 0)
                .isPresent();
    }
}
