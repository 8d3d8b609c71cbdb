package org.uitto.versions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.InvalidSettings;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** Tests which types may be events, states and replies, and what is checked at startup. */
class PlainValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static List<String> ask(ActorSystem<Void> system, Function<ActorRef<List<String>>, Basket.Command> command)
            throws Exception {
        ActorRef<Basket.Command> basket = Raft.get(system).ref(Basket.Command.class, "basket");
        return AskPattern.<Basket.Command, List<String>>ask(basket, command::apply, TIMEOUT, system.scheduler())
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    @Tag("thorough")
    @Test
    void jdkValuesWorkEvenWithSerializeMessagesOn() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(Basket.CLASSES + """
                        pekko.actor.serialize-messages = on
                        uitto.log.journal = "pekko.persistence.journal.inmem"
                        """), "a", "b")) {
            for (String node : List.of("a", "b")) {
                Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("basket", Basket::new));
            }
            ActorSystem<Void> client = cluster.startClient("client");

            assertEquals(List.of("tea"), ask(client, replyTo -> new Basket.Put(List.of("tea"), replyTo)));
            assertEquals(
                    List.of("milk", "tea"),
                    ask(cluster.system("a"), replyTo -> new Basket.Put(List.of("milk", "tea"), replyTo)));
            for (String system : List.of("client", "a", "b")) {
                assertEquals(List.of("milk", "tea"), ask(cluster.system(system), Basket.Show::new));
            }
        }
    }

    /** Its event class is serializable, but the classes of its state are not. */
    static final class Forgetful extends ReplicatedBehavior<Basket.Command, Forgetful.Noted, Forgetful.State> {
        record Noted() implements KryoSerializable {}

        record State(Map<String, List<Entry>> entries) {}

        record Entry(int count) {}

        @Override
        protected State emptyState() {
            return new State(Map.of());
        }

        @Override
        protected CommandHandler<Basket.Command, Noted, State> commandHandler() {
            return (_, _) -> Effect().none();
        }

        @Override
        protected EventHandler<State, Noted> eventHandler() {
            return (state, _) -> state;
        }
    }

    @Test
    void refusesUnregisteredClassesAtStartupWithTheFix() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(Basket.CLASSES + """
                        uitto.log.journal = "pekko.persistence.journal.inmem"
                        uitto.kryo.registrations."org.uitto.versions.PlainValuesTest$Forgetful$Noted" = 3100
                        """), "a")) {
            Raft raft = Raft.get(cluster.startNode("a"));

            String refusal = Objects.requireNonNull(assertThrows(
                            InvalidSettings.class, () -> raft.start(ReplicatedActor.of("forgetful", Forgetful::new)))
                    .getMessage());

            assertTrue(
                    refusal.contains("uitto.kryo.registrations { \"" + Forgetful.State.class.getName() + "\" = 3101, \""
                            + Forgetful.Entry.class.getName() + "\" = 3102 }"),
                    refusal);
        }
    }
}
