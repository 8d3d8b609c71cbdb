package org.uitto.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/** Tests recovery after most of five nodes were declared permanently lost. */
@Tag("thorough")
@Timeout(180)
class RecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
    private static final String ADDED = "f";
    private static final String NAME = "one";

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
                    ConfigFactory.parseString(LoopbackCluster.BEFORE_UPGRADE + """
                    uitto.log.snapshot-store = "uitto.snapshot-store"
                    uitto.proxy.give-up-after = 60 s
                    """), "a", "b", "c", "d", "e", ADDED)
            .withJoining(ADDED);

    private void start(String node) {
        start(node, node);
    }

    private void start(String node, String data) {
        ActorSystem<Void> system = cluster.startNode(
                node, """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(data + "/journal"), folder.resolve(data + "/snapshots")));
        Raft.get(system).start(ReplicatedActor.of(NAME, Counter::new));
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static long ask(ActorSystem<?> system, Function<ActorRef<Long>, Counter.Command> command) throws Exception {
        return joined(AskPattern.<Counter.Command, Long>ask(
                Raft.get(system).ref(Counter.Command.class, NAME), command::apply, TIMEOUT, system.scheduler()));
    }

    private GroupStatus status(ActorSystem<?> client, String node) throws Exception {
        return joined(Raft.get(client).operations().status(NAME, cluster.contact(node), TIMEOUT))
                .group();
    }

    private void awaitStatus(ActorSystem<?> client, String node, Predicate<GroupStatus> wanted) {
        waitAtMost(TIMEOUT).alias("the status of " + node).until(() -> status(client, node), wanted);
    }

    /** Starts the initial members, and returns a client that has written the value 5 to all of them. */
    private ActorSystem<Void> startAndWriteFive() throws Exception {
        NODES.forEach(this::start);
        ActorSystem<Void> client = cluster.startClient("client");
        ask(client, replyTo -> new Counter.Increment(5, replyTo));
        awaitFullyReplicated(client, NODES);
        return client;
    }

    /** Waits until {@code nodes} have all entries and know that they are committed, so that any of them can be lost. */
    private void awaitFullyReplicated(ActorSystem<?> client, List<String> nodes) throws Exception {
        long last = 0;
        for (String node : nodes) {
            last = Math.max(last, status(client, node).lastLog().index());
        }
        long written = last;
        for (String node : nodes) {
            awaitStatus(client, node, status -> status.log().commitIndex() >= written);
        }
    }

    /**
     * Retries until the plan's obstacle matches {@code expected}, because on a busy machine a node may reply too late
     * at first.
     */
    private static RecoveryPlan plan(ActorSystem<?> system, Predicate<String> expected, String... lost)
            throws Exception {
        Collection<NodeId> nodes = Set.of(lost).stream().map(NodeId::new).toList();
        return waitAtMost(TIMEOUT)
                .until(
                        () -> joined(Raft.get(system).operations().recovery().plan(NAME, nodes, Duration.ofSeconds(3))),
                        plan -> expected.test(plan.obstacle().orElse("")));
    }

    private static void assertObstacle(String words, ActorSystem<?> system, String... lost) throws Exception {
        plan(system, obstacle -> obstacle.contains(words), lost);
    }

    @Test
    void survivorsContinueAndReturningLostNodesHalt() throws Exception {
        try (cluster) {
            ActorSystem<Void> client = startAndWriteFive();
            assertEquals(
                    MembershipOutcome.Result.DONE,
                    joined(Raft.get(client)
                                    .operations()
                                    .changeMembers(
                                            NAME, MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT), TIMEOUT))
                            .result());
            awaitFullyReplicated(client, NODES);
            assertObstacle("nothing is lost", client, "c");
            List.of("c", "d", "e").forEach(cluster::stop);

            assertObstacle("[e] did not reply", client, "c", "d");
            assertObstacle("not lost", client, "b", "c", "d", "e");
            assertObstacle("not members", client, "c", "d", "e", "x");
            start("d", "d-anew"); // With an empty disk, as an orchestrator would restart it.
            RecoveryPlan plan = plan(client, String::isEmpty, "c", "d", "e");
            assertEquals(Optional.empty(), plan.obstacle());
            assertTrue(plan.lastWritten().isPresent());
            RecoveryOutcome outcome =
                    joined(Raft.get(client).operations().recovery().carryOut(plan, TIMEOUT));

            assertEquals(new RecoveryOutcome(RecoveryOutcome.Result.DONE, ""), outcome);
            assertEquals(6, ask(client, replyTo -> new Counter.Increment(1, replyTo)));
            assertEquals(
                    ProtocolVersion.PRESENT,
                    status(client, "a").configuration().version(),
                    "the agreed protocol version is kept");

            List.of("c", "e").forEach(this::start);
            for (String node : List.of("c", "e")) {
                awaitStatus(client, node, status -> status.role() == Role.HALTED);
            }
            assertEquals(7, ask(client, replyTo -> new Counter.Increment(1, replyTo)));

            cluster.stop("c");
            start("c", "c-anew");
            add(client, "c");
            add(client, "d");
            assertEquals(8, ask(client, replyTo -> new Counter.Increment(1, replyTo)));
        }
    }

    @Test
    void aSurvivorJoinsOneThatWasAddedWhileItWasDown() throws Exception {
        try (cluster) {
            ActorSystem<Void> client = startAndWriteFive();
            cluster.stop("b");
            start(ADDED);
            add(client, ADDED);
            ask(client, replyTo -> new Counter.Increment(1, replyTo));
            awaitFullyReplicated(client, List.of("a", "c", "d", "e", ADDED));
            List.of("a", "c", "d", "e").forEach(cluster::stop);
            start("b");

            ActorSystem<Void> operator = cluster.system(ADDED); // Neither b nor the client's settings know this node.
            RecoveryPlan plan = plan(operator, String::isEmpty, "a", "c", "d", "e");
            RecoveryOutcome outcome =
                    joined(Raft.get(operator).operations().recovery().carryOut(plan, TIMEOUT));

            assertEquals(new RecoveryOutcome(RecoveryOutcome.Result.DONE, ""), outcome);
            assertEquals(7, ask(cluster.system("b"), replyTo -> new Counter.Increment(1, replyTo)));
        }
    }

    private void add(ActorSystem<?> client, String node) throws Exception {
        MembershipOutcome added = joined(Raft.get(client)
                .operations()
                .changeMembers(
                        NAME,
                        MembershipChange.NONE.adding(new NodeId(node), Member.at(cluster.contact(node))),
                        TIMEOUT));
        assertEquals(MembershipOutcome.Result.DONE, added.result(), added::toString);
    }
}
