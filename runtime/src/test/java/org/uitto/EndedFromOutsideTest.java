package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.Promise$;

/** Whoever reaches the port of a node can end its actors, but not silence it: what it needs starts again, or the node ends. */
@Timeout(120)
class EndedFromOutsideTest {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final LoopbackCluster cluster;
    private final ActorSystem<?> node;
    private final ActorRef<Counter.Command> counter;

    EndedFromOutsideTest() throws Exception {
        cluster = new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""), "a");
        node = cluster.startNode("a");
        counter = Raft.get(node).start(ReplicatedActor.of("counter", Counter::new));
    }

    @BeforeEach
    void awaitLeader() throws Exception {
        assertEquals(0, value(node, counter));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static long value(ActorSystem<?> system, ActorRef<Counter.Command> counter) throws Exception {
        return AskPattern.<Counter.Command, Long>ask(counter, Counter.GetValue::new, PATIENCE, system.scheduler())
                .toCompletableFuture()
                .get();
    }

    /** As if it had come from another system: nothing tells where a message is from. */
    private static void end(ActorSystem<?> system, String path) {
        Adapter.toClassic(system)
                .actorSelection(path)
                .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
    }

    private void end(String path) {
        end(node, path);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/user",
                "/system",
                "/system/*",
                "/system/uitto-hub",
                "/system/uitto-turns",
                "/system/uitto-groups",
                "/system/uitto-hosted",
                "/system/uitto-lasting",
                "/system/uitto-leaders",
                "/system/uitto-group-counter",
                "/system/uitto-proxy-counter~v3",
                "/system/pekko.persistence.journal.inmem",
                "/system/pekko.persistence.no-snapshot-store",
                "/system/Materializers",
                "/system/Materializers/*",
                "/system/IO-TCP",
            })
    void theNodeEndsWithoutAnActorThatItNeeds(String path) throws Exception {
        end(path);

        node.getWhenTerminated().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Remoting may start one when what runs its streams has just been ended, and wait for it when the node ends. */
    @Tag("thorough")
    @Test
    void theNodeEndsWhenRemotingWaitsForAStreamThatNeverDoes() throws Exception {
        ExtendedActorSystem all = (ExtendedActorSystem) Adapter.toClassic(node);
        ArteryTransport transport = (ArteryTransport) ((RemoteActorRefProvider) all.provider()).transport();
        transport.updateStreamMatValues(
                Integer.MAX_VALUE,
                new ArteryTransport.InboundStreamMatValues<>(
                        NotUsed.getInstance(), Promise$.MODULE$.<Done>apply().future()));

        end("/system/uitto-hub");

        node.getWhenTerminated().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Empty for a moment, while there is none. */
    private Optional<org.apache.pekko.actor.ActorRef> replica() throws Exception {
        return Adapter.toClassic(node)
                .actorSelection("/system/uitto-group-counter~*")
                .resolveOne(PATIENCE)
                .handle((found, failure) -> Optional.ofNullable(found))
                .toCompletableFuture()
                .get();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"", "/raft", "/raft/log-1", "/raft/snapshots"})
    void aReplicaStartsAgain(String part) throws Exception {
        Optional<org.apache.pekko.actor.ActorRef> first = replica();

        end("/system/uitto-group-counter~*" + part);

        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        for (var present = first; present.isEmpty() || present.equals(first); present = replica()) {
            assertFalse(System.nanoTime() - deadlineNanos > 0, "the first replica is still there");
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        assertEquals(0, value(node, counter));
    }

    @Test
    void aClientGoesOnWithAnotherProxy() throws Exception {
        ActorSystem<?> client = cluster.startClient("client");
        ActorRef<Counter.Command> first = Raft.get(client).ref(Counter.Command.class, "counter");
        assertEquals(0, value(client, first));

        end(client, "/system/uitto-proxy-counter~v3");

        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (first.equals(Raft.get(client).ref(Counter.Command.class, "counter"))) {
            assertFalse(System.nanoTime() - deadlineNanos > 0, "the first proxy is still given out");
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        assertEquals(0, value(client, Raft.get(client).ref(Counter.Command.class, "counter")));
    }

    @Test
    void aReplicaThatIsStoppedStaysSo() throws Exception {
        Raft.get(node).stop("counter").toCompletableFuture().get();

        assertEquals(List.of(), Raft.get(node).groups());
    }
}
