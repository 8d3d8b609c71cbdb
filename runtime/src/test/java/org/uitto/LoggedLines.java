package org.uitto;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/** Captures what a class logs at level INFO or above, until closed. */
final class LoggedLines implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger log;

    private final AppenderBase<ILoggingEvent> listener = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    LoggedLines(Class<?> writer) {
        log = (Logger) LoggerFactory.getLogger(writer);
        listener.start();
        log.addAppender(listener);
        log.setLevel(Level.INFO);
    }

    List<String> all() {
        return List.copyOf(lines);
    }

    void clear() {
        lines.clear();
    }

    /** Waits for a line whose start matches the regular expression {@code beginning}. */
    void await(String beginning) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (lines.stream().noneMatch(line -> line.matches(beginning + ".*"))) {
            assertTrue(System.nanoTime() - deadline < 0, () -> "No line begins with " + beginning + ": " + lines);
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    @Override
    public void close() {
        log.setLevel(null);
        log.detachAppender(listener);
    }
}
