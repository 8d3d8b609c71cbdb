package org.uitto.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.uitto.tls.internal.HandshakeFailureLog;

class RefusalsTest {
    @Test
    void eachNodeIsNamedOnceWithItsReason() {
        Logger log = (Logger) LoggerFactory.getLogger(NodeKeys.class);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        log.addAppender(said);
        try {
            HandshakeFailureLog refusals = new HandshakeFailureLog();
            for (String node : List.of("a", "b", "a")) {
                refusals.log("No connection to " + node, "it has ended");
            }
        } finally {
            log.detachAppender(said);
        }

        assertEquals(
                List.of("No connection to a: it has ended", "No connection to b: it has ended"),
                said.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }
}
