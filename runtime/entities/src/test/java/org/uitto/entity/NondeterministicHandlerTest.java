package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A node with the default settings rejects the commands whose event handler uses the clock or a random value. */
class NondeterministicHandlerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Persist> KEY = EntityTypeKey.create(Persist.class, "Tickets");
    private static final LoopbackCluster CLUSTER = new LoopbackCluster(ConfigFactory.empty(), "a");

    record Persist(Event event, ActorRef<Integer> replyTo) implements KryoSerializable {}

    sealed interface Event extends KryoSerializable {}

    record Numbered(int count) implements Event {}

    record Drawn() implements Event {}

    record Stamped() implements Event {}

    record Codes(PMap<Integer, String> byNumber) implements KryoSerializable {
        Codes plus(String code) {
            return new Codes(byNumber.plus(byNumber.size(), code));
        }
    }

    static final class Tickets extends ReplicatedBehavior<Persist, Event, Codes> {
        @Override
        protected Codes emptyState() {
            return new Codes(HashTreePMap.empty());
        }

        @Override
        protected CommandHandler<Persist, Event, Codes> commandHandler() {
            return (_, command) -> Effect()
                    .persist(command.event())
                    .thenReply(command.replyTo(), codes -> codes.byNumber().size());
        }

        @Override
        protected EventHandler<Codes, Event> eventHandler() {
            return (codes, event) -> switch (event) {
                case Drawn _ -> codes.plus("secret-" + UUID.randomUUID());
                case Stamped _ -> codes.plus("secret-" + System.currentTimeMillis());
                case Numbered numbered -> {
                    Codes all = codes;
                    for (int i = 0; i < numbered.count(); i++) {
                        all = all.plus("code-" + i);
                    }
                    yield all;
                }
            };
        }
    }

    @BeforeAll
    static void start() {
        ActorSystem<Void> node = CLUSTER.startNode("a", "uitto.entities.shared-log = main");
        ClusterSharding.get(node).init(Entity.of(KEY, _ -> new Tickets()));
        Raft.get(node).start(ReplicatedActor.of("single", Tickets::new));
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static EntityRef<Persist> entity(String id) {
        return ClusterSharding.get(CLUSTER.system("a")).entityRefFor(KEY, id);
    }

    private static int persist(RecipientRef<Persist> ref, Event event) throws Exception {
        return joined(AskPattern.<Persist, Integer>ask(
                ref,
                replyTo -> new Persist(event, replyTo),
                TIMEOUT,
                CLUSTER.system("a").scheduler()));
    }

    private static void assertNamesHandler(Exception failure, Event event) {
        String message = failure.toString();
        assertTrue(
                message.contains("The event handler of " + Tickets.class.getName() + " is not deterministic"), message);
        assertTrue(message.contains(event.getClass().getName()) && message.contains("in the command handler"), message);
        assertFalse(message.contains("secret"), message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsEachSuchCommandWithASmallOrALargeState(boolean isEntity) throws Exception {
        RecipientRef<Persist> ref =
                isEntity ? entity("anna") : Raft.get(CLUSTER.system("a")).ref(Persist.class, "single");

        for (int count = 0; count <= 4_000; count += 2_000) {
            for (Event event : new Event[] {new Drawn(), new Stamped(), new Stamped(), new Stamped()}) {
                assertNamesHandler(assertThrows(ExecutionException.class, () -> persist(ref, event)), event);
            }
            assertEquals(count + 2_000, persist(ref, new Numbered(2_000)));
        }
    }

    @Test
    void rejectsTheWholeTransaction() throws Exception {
        persist(entity("bert"), new Numbered(1));

        Exception failure = assertThrows(
                ExecutionException.class,
                () -> joined(Transactions.of(CLUSTER.system("a")).submit(tx -> {
                    tx.<Persist, Integer>write(entity("bert"), replyTo -> new Persist(new Numbered(1), replyTo));
                    return tx.<Persist, Integer>write(entity("cleo"), replyTo -> new Persist(new Drawn(), replyTo));
                })));

        assertNamesHandler(failure, new Drawn());
        assertEquals(1, persist(entity("bert"), new Numbered(0)));
    }
}
