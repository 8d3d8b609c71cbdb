package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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

/**
 * Anyone who can reach a node's remoting port can stop its actors. The node must not be left unresponsive: a critical
 * actor is restarted, or the node terminates.
 */
@Timeout(120)
@Tag("thorough")
class RemotelyStoppedActorsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private final LoopbackCluster cluster;
    private final ActorSystem<?> node;
    private final ActorRef<Counter.Command> counter;

    RemotelyStoppedActorsTest() throws Exception {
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
        return AskPattern.<Counter.Command, Long>ask(counter, Counter.GetValue::new, TIMEOUT, system.scheduler())
                .toCompletableFuture()
                .get();
    }

    /** Equivalent to a message from another system, because a message does not reveal its origin. */
    private static void sendPoisonPill(ActorSystem<?> system, String path) {
        Adapter.toClassic(system)
                .actorSelection(path)
                .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
    }

    private void sendPoisonPill(String path) {
        sendPoisonPill(node, path);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/user",
                "/system",
                "/system/*",
                "/system/uitto-hub",
                "/system/uitto-turns",
                "/system/uitto-groups",
                "/system/uitto-lasting",
                "/system/uitto-leaders",
                "/system/uitto-group-counter",
                "/system/uitto-proxy-counter~*",
                "/system/pekko.persistence.journal.inmem",
                "/system/pekko.persistence.no-snapshot-store",
                "/system/Materializers",
                "/system/Materializers/*",
                "/system/IO-TCP",
            })
    void terminatesTheNodeWhenACriticalActorStops(String path) throws Exception {
        sendPoisonPill(path);

        node.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Remoting may start a stream just after its materializer was stopped, and then wait for that stream during
     * shutdown.
     */
    @Test
    void terminatesTheNodeEvenIfARemotingStreamHangs() throws Exception {
        ExtendedActorSystem all = (ExtendedActorSystem) Adapter.toClassic(node);
        ArteryTransport transport = (ArteryTransport) ((RemoteActorRefProvider) all.provider()).transport();
        transport.updateStreamMatValues(
                Integer.MAX_VALUE,
                new ArteryTransport.InboundStreamMatValues<>(
                        NotUsed.getInstance(), Promise$.MODULE$.<Done>apply().future()));

        sendPoisonPill("/system/uitto-hub");

        node.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Briefly empty during a restart. */
    private Optional<org.apache.pekko.actor.ActorRef> replica() throws Exception {
        return Adapter.toClassic(node)
                .actorSelection("/system/uitto-group-counter~*")
                .resolveOne(TIMEOUT)
                .handle((found, _) -> Optional.ofNullable(found))
                .toCompletableFuture()
                .get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/raft", "/raft/log-1", "/raft/snapshots"})
    void restartsAStoppedReplica(String part) throws Exception {
        Optional<org.apache.pekko.actor.ActorRef> first = replica();

        sendPoisonPill("/system/uitto-group-counter~*" + part);

        waitAtMost(TIMEOUT)
                .alias("the first replica is replaced")
                .until(this::replica, present -> !present.isEmpty() && !present.equals(first));
        assertEquals(0, value(node, counter));
    }

    @Test
    void aClientReplacesAStoppedProxy() throws Exception {
        ActorSystem<?> client = cluster.startClient("client");
        ActorRef<Counter.Command> first = Raft.get(client).ref(Counter.Command.class, "counter");
        assertEquals(0, value(client, first));

        sendPoisonPill(client, "/system/uitto-proxy-counter~*");

        waitAtMost(TIMEOUT)
                .alias("another proxy is returned")
                .until(() -> !first.equals(Raft.get(client).ref(Counter.Command.class, "counter")));
        assertEquals(0, value(client, Raft.get(client).ref(Counter.Command.class, "counter")));
    }

    @Test
    void doesNotRestartADeliberatelyStoppedReplica() throws Exception {
        Raft.get(node).stop("counter").toCompletableFuture().get();

        assertEquals(List.of(), Raft.get(node).groups());
    }
}
