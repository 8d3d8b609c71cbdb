package org.uitto.laboratory.journalbench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.Histogram;
import org.uitto.laboratory.internal.CpuClock;

/** Measures the disk's limit: writes all events in flight, fsyncs, and repeats. Used by one thread. */
public final class FsyncBaseline {
    private static final int FILE_BYTES = 256 << 20;
    private static final int ZEROS_BYTES = 1 << 20;

    private final Path folder;
    private final Mode mode;

    /** The write mode. */
    public enum Mode {
        /**
         * Overwrites a preallocated file, so no disk blocks or cache pages are allocated. A log cannot do this
         * indefinitely.
         */
        OVERWRITE,
        /** Appends to a file, as a log that retains its data must. */
        APPEND
    }

    /** {@code folder} must exist; the files of each run are deleted afterwards. */
    public FsyncBaseline(Path folder, Mode mode) {
        this.folder = folder;
        this.mode = mode;
    }

    /** Writes groups of {@code writers} events of {@code eventBytes} for about {@code duration}. */
    public Measurement run(int writers, int eventBytes, Duration duration) throws IOException {
        List<Path> files = new ArrayList<>();
        FileChannel channel = next(files);
        try {
            if (mode == Mode.OVERWRITE) {
                fill(channel);
            }
            ByteBuffer group = randomBytes(Math.multiplyExact(writers, eventBytes));
            Histogram latencyNanos = new Histogram(3);
            Duration cpuBefore = CpuClock.now();
            long startNanos = System.nanoTime();
            long nowNanos = startNanos;
            int offset = 0;
            while (nowNanos - startNanos < duration.toNanos()) {
                if (offset + group.capacity() > FILE_BYTES) {
                    offset = 0;
                    if (mode == Mode.APPEND) {
                        channel.close();
                        channel = next(files);
                    }
                }
                writeAll(channel, group.duplicate(), offset);
                channel.force(false);
                offset += group.capacity();
                long doneNanos = System.nanoTime();
                latencyNanos.recordValueWithCount(doneNanos - nowNanos, writers);
                nowNanos = doneNanos;
            }
            return new Measurement(
                    latencyNanos,
                    Duration.ofNanos(nowNanos - startNanos),
                    CpuClock.now().minus(cpuBefore));
        } finally {
            channel.close();
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    private FileChannel next(List<Path> files) throws IOException {
        Path file = folder.resolve("loop-" + files.size());
        files.add(file);
        return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void fill(FileChannel channel) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        for (int offset = 0; offset < FILE_BYTES; offset += ZEROS_BYTES) {
            writeAll(channel, zeros.duplicate(), offset);
        }
        channel.force(true);
    }

    private static ByteBuffer randomBytes(int count) {
        byte[] bytes = new byte[count];
        ThreadLocalRandom.current().nextBytes(bytes);
        return ByteBuffer.allocateDirect(count).put(bytes).flip();
    }

    private static void writeAll(FileChannel channel, ByteBuffer bytes, int offset) throws IOException {
        int position = offset;
        while (bytes.hasRemaining()) {
            position += channel.write(bytes, position);
        }
    }
}
