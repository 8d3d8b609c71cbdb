package org.uitto.laboratory.journalbench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.uitto.journal.segment.EventWrite;
import org.uitto.journal.segment.FileDirectory;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoreSettings;
import org.uitto.laboratory.internal.CpuClock;

/** Drives the embedded journal's engine without Pekko: appends one event per writer, commits, and repeats. */
final class SegmentStoreWriteLoad implements WriteLoadGenerator {
    private static final int SEGMENT_BYTES = 64 << 20;

    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private final SegmentStore store;
    private final BenchParameters work;
    private final List<String> persistenceIds;
    private final List<byte[]> event;
    private long sequenceNr;

    SegmentStoreWriteLoad(Path folder, BenchParameters work) throws IOException {
        this.work = work;
        persistenceIds = IntStream.range(0, work.writers())
                .mapToObj(writer -> "writer-" + writer)
                .toList();
        byte[] bytes = new byte[work.eventBytes()];
        ThreadLocalRandom.current().nextBytes(bytes);
        event = List.of(bytes);
        StoreSettings settings = new StoreSettings("", UUID.randomUUID(), SEGMENT_BYTES, 0);
        store = SegmentStore.open(new FileDirectory(folder), settings, background, System.err::println);
    }

    @Override
    public Measurement run(Duration duration) {
        Histogram latencyNanos = new Histogram(3);
        Duration cpuBefore = CpuClock.now();
        long startNanos = System.nanoTime();
        long nowNanos = startNanos;
        while (nowNanos - startNanos < duration.toNanos()) {
            sequenceNr++;
            for (int writer = 0; writer < work.writers(); writer++) {
                append(persistenceIds.get(writer));
            }
            store.commit();
            long doneNanos = System.nanoTime();
            latencyNanos.recordValueWithCount(doneNanos - nowNanos, work.writers());
            nowNanos = doneNanos;
        }
        return new Measurement(
                latencyNanos,
                Duration.ofNanos(nowNanos - startNanos),
                CpuClock.now().minus(cpuBefore));
    }

    private void append(String persistenceId) {
        store.append(new EventWrite(persistenceId, sequenceNr, sequenceNr, event))
                .ifPresent(refused -> {
                    throw refused;
                });
    }

    @Override
    public void stop() throws IOException {
        store.close();
        background.shutdown();
    }
}
