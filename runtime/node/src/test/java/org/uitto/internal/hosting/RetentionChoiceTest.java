package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.uitto.internal.settings.EventSettings.Scope;
import org.uitto.log.GroupId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

class RetentionChoiceTest {
    private static final GroupId GROUP = new GroupId("first");

    private final Logger logger = (Logger) LoggerFactory.getLogger(RetentionChoice.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    private static class Undecided extends ReplicatedBehavior<String, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<String, String, String> commandHandler() {
            return (_, command) -> Effect().persist(command);
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, event) -> event;
        }
    }

    @KeepEvents
    private static class Keeping extends Undecided {}

    @KeepEvents(false)
    private static final class Discarding extends Keeping {}

    @BeforeEach
    void listen() {
        logged.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(logged);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(logged);
        logger.setLevel(null);
    }

    @ParameterizedTest
    @EnumSource(Scope.class)
    void theAnnotationDecidesSilently(Scope scope) {
        RetentionChoice choice = new RetentionChoice(scope);

        assertTrue(choice.retains(GROUP, new Keeping()));
        assertTrue(choice.retains(GROUP, new Keeping() {}));
        assertFalse(choice.retains(GROUP, new Discarding()));
        assertEquals(List.of(), logged.list);
    }

    @Test
    void anExplicitSettingDecidesSilently() {
        assertTrue(new RetentionChoice(Scope.ALL).retains(GROUP, new Undecided()));
        assertFalse(new RetentionChoice(Scope.NONE).retains(GROUP, new Undecided()));
        assertEquals(List.of(), logged.list);
    }

    @Test
    void theDefaultOfSingleActorsIsReportedOnceForAClass() {
        RetentionChoice choice = new RetentionChoice(Scope.AUTO);

        assertFalse(choice.retains(GROUP, new Undecided()));
        assertFalse(choice.retains(new GroupId("second"), new Undecided()));

        assertEquals(1, logged.list.size());
        String message = logged.list.getFirst().getFormattedMessage();
        assertTrue(message.contains(Undecided.class.getName()) && message.contains("@KeepEvents"), message);
    }
}
