package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** Tests over Artery, with its default lanes, that replies keep their order with an entity's other messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("thorough")
class ReplyOrderTest {
    private static final EntityTypeKey<Send> KEY = EntityTypeKey.create(Send.class, "Sender");

    /** Sends the numbers from {@code first} on, one for each letter: from the handler (h), from thenRun (s), or as a reply (r). */
    record Send(String steps, boolean persists, int first, ActorRef<Integer> replyTo) implements KryoSerializable {}

    record Sent() implements KryoSerializable {}

    private static final class Sender extends ReplicatedBehavior<Send, Sent, Sent> {
        @Override
        protected Sent emptyState() {
            return new Sent();
        }

        @Override
        protected CommandHandler<Send, Sent, Sent> commandHandler() {
            return (_, send) -> {
                var effect = send.persists()
                        ? Effect().persist(new Sent())
                        : Effect().none();
                for (int i = 0; i < send.steps().length(); i++) {
                    int number = send.first() + i;
                    switch (send.steps().charAt(i)) {
                        case 'h' -> send.replyTo().tell(number);
                        case 's' -> effect = effect.thenRun(() -> send.replyTo().tell(number));
                        default -> effect = effect.thenReply(send.replyTo(), _ -> number);
                    }
                }
                return effect;
            };
        }

        @Override
        protected EventHandler<Sent, Sent> eventHandler() {
            return (_, sent) -> sent;
        }
    }

    private static final List<String> STEPS = List.of("hs", "r", "s", "sr", "rs", "rr", "hhr", "srs", "h");

    private PurseCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new PurseCluster(folder, """
                uitto.comparison.interval = off
                uitto.kryo.registrations {
                  "org.uitto.entity.ReplyOrderTest$Send" = 1300
                  "org.uitto.entity.ReplyOrderTest$Sent" = 1301
                }
                """, List.of("a"));
        cluster.start("a");
        cluster.nodes.startClient("other");
        ClusterSharding.get(cluster.nodes.system("a")).init(Entity.of(KEY, _ -> new Sender()));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private EntityRef<Send> entity(String system, String id) {
        return ClusterSharding.get(cluster.nodes.system(system)).entityRefFor(KEY, id);
    }

    @ParameterizedTest
    @CsvSource({"a, a", "client, client", "client, a", "a, client", "client, other"})
    void anActorGetsAllMessagesInOrder(String sender, String recipient) {
        TestProbe<Integer> probe = TestProbe.create(cluster.nodes.system(recipient));
        ActorRef<Integer> replyTo = ActorRefResolver.get(cluster.nodes.system(sender))
                .resolveActorRef(
                        ActorRefResolver.get(cluster.nodes.system(recipient)).toSerializationFormat(probe.getRef()));

        int count = 0;
        for (int i = 0; i < 200; i++) {
            String steps = STEPS.get(i % STEPS.size());
            entity(sender, "one").tell(new Send(steps, i % 2 == 0, count, replyTo));
            count += steps.length();
        }

        assertEquals(IntStream.range(0, count).boxed().toList(), probe.receiveSeveralMessages(count, TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "client"})
    void anAskGetsTheFirstMessage(String sender) {
        IntStream.range(0, 200)
                .mapToObj(i -> ask(sender, "two", STEPS.get(i % STEPS.size()), i % 2 == 0))
                .toList()
                .forEach(reply -> assertEquals(0, joined(reply)));
    }

    private CompletionStage<Integer> ask(String sender, String id, String steps, boolean persists) {
        return entity(sender, id).ask(replyTo -> new Send(steps, persists, 0, replyTo), TIMEOUT);
    }

    @Test
    void readsBetweenWritesToOtherEntitiesAreNotLogged() {
        joined(ask("client", "written", "r", true));
        long before = commitIndex();

        IntStream.range(0, 200)
                .mapToObj(i -> ask("client", i % 2 == 0 ? "read" : "written", "r", i % 2 == 1))
                .toList()
                .forEach(PurseCluster::joined);

        assertEquals(100, commitIndex() - before);
    }

    private long commitIndex() {
        return joined(cluster.operations().status(KEY.group(), cluster.nodes.contact("a"), TIMEOUT))
                .group()
                .commitIndex();
    }

    @Test
    void aRecipientOnAnUnreachableSystemDoesNotBlockTheEntity() {
        ActorSystem<Void> stopped = cluster.nodes.startClient("stopped");
        String path = ActorRefResolver.get(stopped)
                .toSerializationFormat(TestProbe.create(stopped).getRef());
        cluster.nodes.stop("stopped");
        ActorRef<Integer> gone = ActorRefResolver.get(cluster.client()).resolveActorRef(path);

        IntStream.range(0, 200).forEach(i -> entity("client", "three").tell(new Send("sr", true, i, gone)));

        assertEquals(0, joined(ask("client", "three", "r", false)));
    }
}
