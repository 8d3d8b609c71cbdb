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

/** Which group and node a line of the log is about. */
class LogMarksTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Says in the log what it is told. */
    private static final class Talkative extends ReplicatedBehavior<ActorRef<Done>, String, String> {
        private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(Talkative.class);

        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<ActorRef<Done>, String, String> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onAnyCommand((state, replyTo) -> {
                        LOG.warn("asked");
                        return Effect().reply(replyTo, Done.getInstance());
                    })
                    .build();
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return newEventHandlerBuilder()
                    .forAnyState()
                    .onAnyEvent((state, event) -> event)
                    .build();
        }
    }

    /** Keeps what is logged. */
    private static final class Kept extends AppenderBase<ILoggingEvent> {
        private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            events.add(event);
        }
    }

    @Test
    void handlersLinesSayTheirGroupAndNode() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Talkative.class);
        Kept kept = new Kept();
        kept.start();
        logger.addAppender(kept);
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""), "a")) {
            ActorSystem<Void> a = cluster.startNode("a");
            ActorRef<ActorRef<Done>> actor = Raft.get(a).start(ReplicatedActor.of("talk", Talkative::new));

            AskPattern.<ActorRef<Done>, Done>ask(actor, replyTo -> replyTo, PATIENCE, a.scheduler())
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);

            Map<String, String> marks = kept.events.remove().getMDCPropertyMap();
            assertEquals("talk", marks.get(GroupMdc.GROUP));
            assertEquals("a", marks.get(GroupMdc.NODE));
            assertTrue(kept.events.isEmpty());
        } finally {
            logger.detachAppender(kept);
        }
    }
}
