package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.serialization.JSerializer;
import org.apache.pekko.serialization.Serialization;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** A node refuses values that it could not read back, and serves commands of another serializer. */
class StoredValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Order> KEY = EntityTypeKey.create(Order.class, "Notes");

    private static LoopbackCluster cluster;
    private static ActorSystem<Void> client;

    record Order(String text, ActorRef<Object> replyTo) {}

    record Noted(String text, Object attachment, ActorRef<Object> author) {}

    /** Not public, with a public constructor. */
    static final class Page {
        final int count;
        final Object attachment;

        public Page() {
            this(0, "");
        }

        Page(int count, Object attachment) {
            this.count = count;
            this.attachment = attachment;
        }
    }

    record Unchecked(Object attachment) {}

    static final class Lossy {
        transient int amount;
    }

    /** Depends on the transport information of the calling thread, as Pekko's Jackson module for actor references does. */
    public static final class OrderSerializer extends JSerializer {
        private static ActorRefResolver resolver() {
            return ActorRefResolver.get(Adapter.toTyped(
                    Serialization.getCurrentTransportInformation().system()));
        }

        @Override
        public int identifier() {
            return 9_417;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public byte[] toBinary(Object value) {
            Order order = (Order) value;
            return (order.text() + " " + resolver().toSerializationFormat(order.replyTo()))
                    .getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split(" ", 2);
            return new Order(parts[0], resolver().resolveActorRef(parts[1]));
        }
    }

    /** Puts a {@link Lossy} into the event, state or reply, as the command's text specifies. */
    static final class Notes extends ReplicatedBehavior<Order, Noted, Page> {
        @Override
        protected Page emptyState() {
            return new Page();
        }

        @Override
        protected CommandHandler<Order, Noted, Page> commandHandler() {
            return (page, order) -> order.text().startsWith("get")
                    ? Effect().reply(order.replyTo(), order.text().equals("get") ? page.count : attachment(true))
                    : Effect()
                            .persist(new Noted(
                                    order.text(), attachment(order.text().equals("event")), order.replyTo()))
                            .thenReply(
                                    order.replyTo(),
                                    after -> order.text().equals("reply") ? attachment(true) : after.count);
        }

        @Override
        protected EventHandler<Page, Noted> eventHandler() {
            return (page, noted) ->
                    new Page(page.count + 1, attachment(noted.text().equals("state")));
        }

        private static Object attachment(boolean isLossy) {
            Lossy lossy = new Lossy();
            lossy.amount = 5;
            return List.of(Optional.of(isLossy ? lossy : "plain"));
        }
    }

    static final class UncheckedNotes extends ReplicatedBehavior<Order, String, Unchecked> {
        @Override
        protected Unchecked emptyState() {
            return new Unchecked("");
        }

        @Override
        protected CommandHandler<Order, String, Unchecked> commandHandler() {
            return (_, order) -> Effect().persist(order.text()).thenReply(order.replyTo(), _ -> "ok");
        }

        @Override
        protected EventHandler<Unchecked, String> eventHandler() {
            return (_, text) -> new Unchecked(text.equals("lambda") ? (Supplier<String>) () -> text : text);
        }
    }

    @BeforeAll
    static void start() {
        cluster = new LoopbackCluster(
                ConfigFactory.parseString("""
                uitto.kryo.registrations { "X$Order" = 1101, "X$Noted" = 1102, "X$Page" = 1103, "X$Lossy" = 1104, "X$Unchecked" = 1105 }
                uitto.kryo.skip-round-trip-check = ["X$Unchecked"]
                pekko.actor { serializers.orders = "X$OrderSerializer", serialization-bindings { "X$Order" = orders } }
                """.replace("X$", StoredValuesTest.class.getName() + "$")), "a");
        ActorSystem<Void> node = cluster.startNode("a");
        Raft.get(node).start(ReplicatedActor.of("notes", Notes::new));
        Raft.get(node).start(ReplicatedActor.of("unchecked", UncheckedNotes::new));
        ClusterSharding.get(node).init(Entity.of(KEY, _ -> new Notes()));
        client = cluster.startClient("client");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesALossyClassWhereverItFirstAppearsAndPersistsNothing(boolean isEntity) {
        String target = isEntity ? KEY.name() : "notes";
        int count = (Integer) ask(target, "get");
        for (int i = 1; i <= 10; i++) {
            assertEquals(count + i, ask(target, "plain"));
        }

        for (String role : List.of("event", "state", "reply")) {
            String refusal = assertThrows(CompletionException.class, () -> ask(target, role))
                    .toString();
            assertTrue(refusal.contains("The " + role) && refusal.contains("Lossy.amount is transient"), refusal);
        }

        assertEquals(count + 10, ask(target, "get"));
        assertEquals(count + 11, ask(target, "plain"));
    }

    @Test
    void servesReadsOfAnotherSerializerAndRefusesALossyReply() {
        assertEquals(ask("notes", "get"), read("get"));

        for (Runnable lossy : List.<Runnable>of(() -> read("get-lossy"), () -> ask("notes", "get-lossy"))) {
            String refusal = assertThrows(CompletionException.class, lossy::run).toString();
            assertTrue(refusal.contains("Lossy.amount is transient"), refusal);
        }
    }

    @Test
    void aRehearsalAcceptsAndRefusesWhatALeaderDoes() {
        Rehearsal<Order, Noted, Page> rehearsal = Rehearsal.of(new Notes(), client);

        assertEquals(
                1,
                rehearsal
                        .handle(new Page(), new Order("plain", Rehearsal.asker()))
                        .reply());
        for (String role : List.of("event", "state", "reply")) {
            String refusal = assertThrows(
                            IllegalArgumentException.class,
                            () -> rehearsal.handle(new Page(), new Order(role, Rehearsal.asker())))
                    .toString();
            assertTrue(refusal.contains("The " + role) && refusal.contains("Lossy.amount"), refusal);
        }
    }

    @Tag("thorough")
    @Test
    void aReplicaIsUnhealthyWhileNoSnapshotOfItsStateCanBeTaken() {
        TestProbe<Object> probe = TestProbe.create(client);

        assertEquals("ok", ask("unchecked", "lambda"));
        String trouble = probe.awaitAssert(TIMEOUT, () -> trouble().orElseThrow());
        assertTrue(trouble.startsWith("No snapshot can be taken") && trouble.contains("attachment of"), trouble);

        assertEquals("ok", ask("unchecked", "text"));
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEquals(Optional.empty(), trouble()));
    }

    private static Optional<String> trouble() {
        return Raft.get(client)
                .operations()
                .status("unchecked", cluster.contact("a"), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group()
                .trouble();
    }

    private static Object read(String text) {
        return Raft.get(client)
                .<Order, Object>read("notes", Consistency.linearizable(), replyTo -> new Order(text, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private static Object ask(String target, String text) {
        var reply = target.equals(KEY.name())
                ? ClusterSharding.get(client)
                        .entityRefFor(KEY, "one")
                        .<Object>ask(replyTo -> new Order(text, replyTo), TIMEOUT)
                : AskPattern.<Order, Object>ask(
                        Raft.get(client).ref(Order.class, target),
                        replyTo -> new Order(text, replyTo),
                        TIMEOUT,
                        client.scheduler());
        return reply.toCompletableFuture().join();
    }
}
