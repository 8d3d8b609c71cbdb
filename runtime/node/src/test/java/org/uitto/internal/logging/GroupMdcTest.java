package org.uitto.internal.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** Tests that log lines carry their group and node in the MDC. */
class GroupMdcTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Logs a line for each command. */
    private static final class LoggingBehavior extends ReplicatedBehavior<ActorRef<Done>, String, String> {
        private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(LoggingBehavior.class);

        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<ActorRef<Done>, String, String> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onAnyCommand((_, replyTo) -> {
                        LOG.warn("asked");
                        return Effect().reply(replyTo, Done.getInstance());
                    })
                    .build();
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return newEventHandlerBuilder()
                    .forAnyState()
                    .onAnyEvent((_, event) -> event)
                    .build();
        }
    }

    private static final class CapturingAppender extends AppenderBase<ILoggingEvent> {
        private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            events.add(event);
        }
    }

    @Test
    void linesLoggedByHandlersCarryTheirGroupAndNode() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(LoggingBehavior.class);
        CapturingAppender appender = new CapturingAppender();
        appender.start();
        logger.addAppender(appender);
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""), "a")) {
            ActorSystem<Void> a = cluster.startNode("a");
            ActorRef<ActorRef<Done>> actor = Raft.get(a).start(ReplicatedActor.of("talk", LoggingBehavior::new));

            AskPattern.<ActorRef<Done>, Done>ask(actor, replyTo -> replyTo, TIMEOUT, a.scheduler())
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);

            Map<String, String> mdc = appender.events.remove().getMDCPropertyMap();
            assertEquals("talk", mdc.get(GroupMdc.GROUP));
            assertEquals("a", mdc.get(GroupMdc.NODE));
            assertTrue(appender.events.isEmpty());
        } finally {
            logger.detachAppender(appender);
        }
    }
}
