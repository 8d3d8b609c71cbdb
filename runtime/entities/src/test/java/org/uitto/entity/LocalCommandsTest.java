package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.uitto.LoopbackCluster;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** What a handler and a caller see does not depend on whether they are in the same process. */
@Tag("thorough")
class LocalCommandsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Echo");
    private static final ZonedDateTime NOON = ZonedDateTime.parse("2026-07-01T12:00+03:00[Europe/Helsinki]");

    public interface Json {}

    public interface Command {}

    public record Zoned(ZonedDateTime time, ActorRef<Seen> replyTo) implements Command, Json {}

    public record Seen(String text, ZonedDateTime time) implements Json {}

    static final class Draft {
        transient int hidden = 0;
    }

    record Drafted(List<Draft> drafts, ActorRef<Seen> replyTo) implements Command, KryoSerializable {}

    record Unserializable(Runnable task, ActorRef<Seen> replyTo) implements Command {}

    record Mirror(int number, ActorRef<Object> replyTo) implements Command, KryoSerializable {}

    record Unbound() {}

    record Element() {}

    record OfARead() {}

    private static final List<Object> REPLIES = List.of(
            new Seen("", NOON),
            1L,
            List.of(),
            StatusReply.error("no"),
            new Unbound(),
            StatusReply.success(List.of(new Element())),
            new OfARead());

    private static final class Echo extends ReplicatedBehavior<Command, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Command, String, String> commandHandler() {
            return (_, command) -> switch (command) {
                case Zoned zoned ->
                    Effect().reply(zoned.replyTo(), new Seen(zoned.time().toString(), NOON));
                case Mirror mirror -> Effect().reply(mirror.replyTo(), REPLIES.get(mirror.number()));
                case Drafted drafted ->
                    Effect()
                            .reply(
                                    drafted.replyTo(),
                                    new Seen("" + drafted.drafts().getFirst().hidden, NOON));
                default -> Effect().reply(((Unserializable) command).replyTo(), new Seen("handled", NOON));
            };
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, event) -> event;
        }
    }

    @Test
    void commandsReadsAndRepliesAreTheSameOnTheLeaderAndOnAClient() {
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                        "pekko.actor.serialization-bindings.\"" + Json.class.getName() + "\" = jackson-cbor"),
                "a")) {
            ClusterSharding leader = ClusterSharding.get(cluster.startNode("a"));
            ClusterSharding client = ClusterSharding.get(cluster.startClient("client"));
            leader.init(Entity.of(KEY, _ -> new Echo()));
            client.init(Entity.of(KEY, _ -> new Echo()));

            assertEquals(repliesOf(client, "remote"), repliesOf(leader, "local"));
            assertEquals(
                    "handled",
                    join(leader.entityRefFor(KEY, "local")
                                    .<Seen>ask(replyTo -> new Unserializable(() -> {}, replyTo), TIMEOUT))
                            .text());
        }
    }

    @Test
    void aReplyWithoutASerializerIsDeliveredLocallyWithOneWarningForItsClass() {
        Logger logger = (Logger) LoggerFactory.getLogger("org.uitto.replicated.internal.codec.LocalReplyCheck");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                        "pekko.actor.serialization-bindings.\"" + Json.class.getName() + "\" = jackson-cbor"),
                "a")) {
            ClusterSharding leader = ClusterSharding.get(cluster.startNode("a"));
            leader.init(Entity.of(KEY, _ -> new Echo()));
            EntityRef<Command> echo = leader.entityRefFor(KEY, "local");

            for (int number : List.of(0, 1, 2, 3, 4, 4, 5, 5)) {
                assertEquals(
                        REPLIES.get(number).getClass(),
                        join(echo.ask(replyTo -> new Mirror(number, replyTo), TIMEOUT))
                                .getClass());
            }
            assertEquals(
                    new OfARead(),
                    join(echo.read(Consistency.linearizable(), replyTo -> new Mirror(6, replyTo), TIMEOUT)));

            assertEquals(
                    List.of(Unbound.class.getName(), Element.class.getName(), OfARead.class.getName()),
                    logged.list.stream()
                            .map(event -> event.getArgumentArray()[0])
                            .toList());
        } finally {
            logger.detachAppender(logged);
        }
    }

    private static List<Seen> repliesOf(ClusterSharding sharding, String id) {
        EntityRef<Command> echo = sharding.entityRefFor(KEY, id);
        Draft draft = new Draft();
        draft.hidden = 7;
        return List.of(
                join(echo.<Seen>ask(replyTo -> new Zoned(NOON, replyTo), TIMEOUT)),
                join(echo.withIdempotencyKey("key").<Seen>ask(replyTo -> new Zoned(NOON, replyTo), TIMEOUT)),
                join(echo.<Seen>read(Consistency.linearizable(), replyTo -> new Zoned(NOON, replyTo), TIMEOUT)),
                join(echo.<Seen>ask(replyTo -> new Drafted(List.of(draft), replyTo), TIMEOUT)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
