package org.uitto.versions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus.Role;

/** Tests a rolling update of an application that is in use. */
class RollingUpdateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SHOP = "shop";

    private final LoopbackCluster cluster;
    private final Path folder;

    RollingUpdateTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        this.cluster = new LoopbackCluster(ConfigFactory.parseString("""
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.snapshot { after-log-bytes = 1 GiB, retained-log-bytes = 1 B }
                uitto.journal.segment-size = 1 MiB
                """), "a", "b", "c");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startBefore(String node) {
        start(node, ShopBefore.CLASSES);
        Raft.get(cluster.system(node)).start(ReplicatedActor.of(SHOP, ShopBefore::new));
    }

    private void startAfter(String node) {
        start(node, ShopAfter.CLASSES);
        Raft.get(cluster.system(node)).start(ReplicatedActor.of(SHOP, ShopAfter::new));
    }

    private void start(String node, String classes) {
        cluster.startNode(
                node,
                classes + "uitto.journal.directory = \"" + folder.resolve(node + "-journal")
                        + "\"\nuitto.snapshot-store.directory = \"" + folder.resolve(node + "-snapshots") + "\"");
    }

    private <C, R> R ask(String node, Class<C> commands, Function<ActorRef<R>, C> command) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        ActorRef<C> shop = Raft.get(system).ref(commands, SHOP);
        return joined(AskPattern.<C, R>ask(shop, command::apply, TIMEOUT, system.scheduler()));
    }

    private List<ShopBefore.Line> buyBefore(String node, String item) throws Exception {
        return this.<ShopBefore.Command, ShopBefore.Shown>ask(
                        node, ShopBefore.Command.class, replyTo -> new ShopBefore.Buy(item, 1, replyTo))
                .lines();
    }

    private List<ShopAfter.Line> buyAfter(String node, String item, String note) throws Exception {
        return this.<ShopAfter.Command, ShopAfter.Shown>ask(
                        node,
                        ShopAfter.Command.class,
                        replyTo -> new ShopAfter.Buy(item, Optional.of(note), 1, replyTo))
                .lines();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private ReplicaStatus status(String node) {
        try {
            return joined(Raft.get(cluster.system(node)).operations().status(SHOP, cluster.contact(node), TIMEOUT));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void awaitLeader(String node) throws Exception {
        TestProbe<Object> waiter = TestProbe.create(cluster.system(node));
        waiter.awaitAssert(TIMEOUT, () -> {
            if (status(node).group().role() != Role.LEADER) {
                Raft.get(cluster.system(node))
                        .operations()
                        .transferLeadership(SHOP, Optional.of(new NodeId(node)), TIMEOUT);
            }
            assertEquals(Role.LEADER, status(node).group().role());
            return null;
        });
    }

    /** Waits until all {@code nodes} have the same applied index and state. */
    private void awaitAgreement(String... nodes) {
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            ReplicaStatus first = status(nodes[0]);
            for (String node : nodes) {
                assertEquals(first.appliedIndex(), status(node).appliedIndex());
                assertEquals(first.stateDigest(), status(node).stateDigest());
            }
        });
    }

    private static ShopAfter.Line lineAfter(String item, String note) {
        return new ShopAfter.Line(item, Optional.of(note), Optional.of(ShopAfter.Colour.RED), 1);
    }

    private static ShopAfter.Line lineBefore(String item) {
        return new ShopAfter.Line(item, Optional.empty(), Optional.empty(), 1);
    }

    @Test
    void aReleaseStoresItsNewFieldsOnlyAfterTheLastOlderVoter() throws Exception {
        startBefore("a");
        startBefore("b");
        startAfter("c");
        awaitLeader("c");

        assertRefused("a value in the field note", () -> buyAfter("c", "tea", "green"));
        assertNotEquals(Role.LEADER, status("c").group().role());
        assertEquals(List.of(new ShopBefore.Line("milk", 1)), buyBefore("a", "milk"));

        for (String node : List.of("a", "b")) {
            cluster.stop(node);
            startAfter(node);
        }
        assertEquals(List.of(lineBefore("milk"), lineAfter("rice", "brown")), buyAfter("b", "rice", "brown"));
        awaitAgreement("a", "b", "c");
    }

    private static void assertRefused(String reason, Executable command) {
        Throwable refusal = assertThrows(ExecutionException.class, command).getCause();
        assertInstanceOf(ReplicationException.Rejected.class, refusal);
        assertTrue(refusal.toString().contains(reason), refusal::toString);
    }

    @Tag("thorough")
    @Test
    void aVoterThatReturnsWithTheOlderReleaseServesNothingUntilItsUpdate() throws Exception {
        startAfter("a");
        startAfter("b");
        startAfter("c");
        buyAfter("a", "milk", "fresh");
        cluster.stop("a");
        buyAfter("c", "tea", "green");
        this.<ShopAfter.Command, ShopAfter.Shown>ask(
                "c", ShopAfter.Command.class, replyTo -> new ShopAfter.Cancel("tea", replyTo));

        startBefore("a");
        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> status("a").release().skipsData());
        long term = status("a").group().term();
        waitAtMost(TIMEOUT).until(() -> {
            Raft.get(cluster.system("a")).operations().transferLeadership(SHOP, Optional.of(new NodeId("a")), TIMEOUT);
            return status("a").group().term() > term;
        });

        assertEquals(List.of(lineAfter("milk", "fresh"), lineAfter("rice", "brown")), buyAfter("b", "rice", "brown"));
        cluster.stop("a");
        startAfter("a");
        awaitAgreement("a", "b", "c");
    }
}
