package org.uitto.logging.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;

/** Tests the rate limiting of log lines when the same event occurs in many groups. */
class RateLimitedLoggerTest {
    private record ScheduledTask(Duration delay, Runnable task) {}

    private final List<ScheduledTask> scheduled = new ArrayList<>();
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger target = new LoggerContext().getLogger("target");
    private long nowNanos;
    private final org.slf4j.Logger log = new RateLimitedLogger(
                    () -> nowNanos, (delay, task) -> scheduled.add(new ScheduledTask(delay, task)))
            .on(target);

    @BeforeEach
    void listen() {
        logged.start();
        target.addAppender(logged);
        target.setLevel(Level.INFO);
    }

    private List<String> lines() {
        return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private void logLines(int count) {
        for (int i = 1; i <= count; i++) {
            log.info("Node {} leads group {}, in term {}", "a", "g" + i, 7);
        }
    }

    @Test
    void logsTheFirstLinesAndCountsTheRest() {
        logLines(1000);
        log.info("Something else");
        scheduled.removeFirst().task().run();

        assertEquals(
                List.of(
                        "Node a leads group g1, in term 7",
                        "Node a leads group g2, in term 7",
                        "Node a leads group g3, in term 7",
                        "Something else",
                        "997 similar messages suppressed; the last was: Node a leads group g1000, in term 7"),
                lines());
    }

    @Test
    void aNoisyGroupSuppressesNoOther() {
        for (int i = 0; i < 10; i++) {
            log.info("Group {} has a leader", new GroupId("restless"));
        }
        log.info("Group {} has a leader", new GroupId("orders"));
        scheduled.removeFirst().task().run();

        assertEquals(5, lines().size());
        assertEquals(
                List.of(
                        "Group orders has a leader",
                        "7 similar messages suppressed; the last was: Group restless has a leader"),
                lines().subList(3, 5));
    }

    @Test
    void theLimitResetsInEachWindow() {
        logLines(3);
        nowNanos += Duration.ofSeconds(6).toNanos();
        logLines(3);

        assertEquals(6, lines().size());
        assertEquals(List.of(), scheduled);
    }

    @Test
    void summariesBackOffWhileTheLinesContinue() {
        logLines(5);
        Duration first = scheduled.getFirst().delay();
        scheduled.removeFirst().task().run();
        logLines(5);

        assertEquals(first.multipliedBy(2), scheduled.getFirst().delay());
    }

    @Test
    void allErrorsAreLogged() {
        for (int i = 0; i < 10; i++) {
            log.error("The disk of {} is lost", i);
        }

        assertEquals(10, lines().size());
    }
}
