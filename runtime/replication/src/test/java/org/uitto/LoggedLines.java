package org.uitto;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Captures what a class logs at level INFO or above, until closed. */
public final class LoggedLines implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger log;

    private final AppenderBase<ILoggingEvent> listener = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    public LoggedLines(Class<?> writer) {
        log = (Logger) LoggerFactory.getLogger(writer);
        listener.start();
        log.addAppender(listener);
        log.setLevel(Level.INFO);
    }

    public List<String> all() {
        return List.copyOf(lines);
    }

    void clear() {
        lines.clear();
    }

    /** Waits for a line whose start matches the regular expression {@code beginning}. */
    public void await(String beginning) {
        waitAtMost(Duration.ofMinutes(1))
                .timeoutMessage(() -> "No line begins with " + beginning + ": " + lines)
                .until(() -> lines.stream().anyMatch(line -> line.matches(beginning + ".*")));
    }

    @Override
    public void close() {
        log.setLevel(null);
        log.detachAppender(listener);
    }
}
