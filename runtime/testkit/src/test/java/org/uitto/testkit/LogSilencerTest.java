package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.uitto.testkit.Tallies.Note;

/** A successful run prints one line, even with all logging enabled. */
@Tag("thorough")
class LogSilencerTest {
    private static final List<String> LOGGERS = List.of(org.slf4j.Logger.ROOT_LOGGER_NAME, "org.uitto.role");

    /** Collects the log lines of this thread. */
    private static final class CollectingAppender extends AppenderBase<ILoggingEvent> {
        private final Thread thread = Thread.currentThread();
        private final Queue<String> lines = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            if (Thread.currentThread() == thread) {
                lines.add(event.getLoggerName() + ": " + event.getFormattedMessage());
            }
        }
    }

    private static void checkATally() {
        ReplicatedTestKit.of("tally", Tallies::new)
                .config(Tallies.REGISTRATIONS)
                .commands((random, replyTo) -> new Note(random.between(1, 1_000), replyTo.narrow()))
                .faults(Faults.random())
                .seeds(1, 10)
                .check(Models.sequential());
    }

    @Test
    void successfulRunPrintsOneLineEvenAtTraceLevel() {
        CollectingAppender appender = new CollectingAppender();
        appender.start();
        List<Logger> loggers = LOGGERS.stream()
                .map(name -> (Logger) LoggerFactory.getLogger(name))
                .toList();
        List<Level> levels = loggers.stream().map(Logger::getLevel).toList();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        loggers.forEach(logger -> logger.setLevel(Level.TRACE));
        loggers.getFirst().addAppender(appender);
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            checkATally();
        } finally {
            System.setOut(out);
            loggers.getFirst().detachAppender(appender);
            for (int i = 0; i < levels.size(); i++) {
                loggers.get(i).setLevel(levels.get(i));
            }
        }

        assertEquals(List.of(), List.copyOf(appender.lines));
        String line = printed.toString(StandardCharsets.UTF_8);
        assertTrue(
                line.matches(
                        "tally: nothing is wrong in 10 runs, with \\d+ commands and \\d+ faults, in \\d+\\.\\d s\\R"),
                line);
    }
}
