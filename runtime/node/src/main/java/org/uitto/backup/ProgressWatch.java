package org.uitto.backup;

import java.time.Duration;
import java.util.OptionalLong;
import org.uitto.platform.Platform;

/** Measures for how long one thread has worked without progress. Thread-safe. */
final class ProgressWatch {
    private final Platform platform;
    private volatile OptionalLong lastNanos = OptionalLong.empty();

    ProgressWatch(Platform platform) {
        this.platform = platform;
    }

    /** Records that the work has started or advanced. */
    void advance() {
        lastNanos = OptionalLong.of(platform.nanoTime());
    }

    /** Records that the thread is idle. */
    void stop() {
        lastNanos = OptionalLong.empty();
    }

    boolean isStalled(Duration limit) {
        OptionalLong last = lastNanos;
        return last.isPresent() && platform.nanoTime() - last.getAsLong() > limit.toNanos();
    }
}
