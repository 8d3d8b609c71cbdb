package org.uitto.metrics;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.uitto.journal.JournalRoom;

/** Looks how full a journal is, once at a time: however long a disk hangs, one thread waits for it. Thread-safe. */
final class DiskUsageProbe {
    private final Executor threads;
    private final Supplier<JournalRoom> disk;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();
    private volatile Optional<JournalRoom> last = Optional.empty();

    /** @param threads may be blocked by {@code disk} */
    DiskUsageProbe(Executor threads, Supplier<JournalRoom> disk) {
        this.threads = threads;
        this.disk = disk;
    }

    /** Begins one, unless the one before is not over. */
    void begin() {
        if (isUnderWay.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    last = Optional.of(disk.get());
                } finally {
                    isUnderWay.set(false);
                }
            });
        }
    }

    /** What was seen last; empty before that. */
    Optional<JournalRoom> last() {
        return last;
    }
}
