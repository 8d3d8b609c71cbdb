package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.internal.testing.Waiting;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;

/** A shared log has left its initial members, which return with empty disks. They must not create its type again. */
@Tag("thorough")
class MovedSharedLogTest {
    private static final String LINE = "uitto.entities.shared-log = main\n";
    private static final String LOG = "shared-main";

    /** Longer than an unhindered bootstrap takes. */
    private static final Duration BOOTSTRAP_TIME = Duration.ofSeconds(8);

    @TempDir
    private Path emptyDisks = Path.of("");

    @SuppressWarnings("NullAway.Init") // Each test creates it.
    private LoopbackCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void create(List<String> initial, String... joining) {
        cluster = new LoopbackCluster(
                        ConfigFactory.parseString(
                                        "uitto.raft.bootstrap-delay = 2 s, uitto.auto-balance.repair-after = 5 s")
                                .withFallback(Purse.REGISTRATIONS),
                        Stream.concat(initial.stream(), Stream.of(joining)).toArray(String[]::new))
                .withJoining(joining);
        initial.forEach(node -> init(cluster.startNode(node, LINE)));
        joined(purse("a").<Long>ask(replyTo -> new Purse.Put(7, replyTo), TIMEOUT));
    }

    private static void init(ActorSystem<?> system) {
        ClusterSharding.get(system).init(Purse.entity());
    }

    private EntityRef<Purse.Command> purse(String node) {
        return ClusterSharding.get(cluster.system(node)).entityRefFor(Purse.KEY, "anna");
    }

    private CompletionStage<Long> balance(String node) {
        return purse(node).ask(Purse.Look::new, TIMEOUT);
    }

    private void replace(String leaving, String... added) {
        MembershipChange change = MembershipChange.NONE.removing(new NodeId(leaving));
        for (String node : added) {
            ActorSystem<Void> system = cluster.startNode(node, LINE);
            init(system);
            Waiting.await().until(() -> Raft.get(system).groups().contains(new GroupId(LOG)));
            change = change.adding(new NodeId(node), Member.at(cluster.contact(node)));
        }
        assertEquals(
                MembershipOutcome.Result.DONE,
                joined(Raft.get(cluster.system("a")).operations().changeMembers(LOG, change, TIMEOUT))
                        .result());
    }

    private ActorSystem<Void> startEmpty(String node, String settings, String... contacts) {
        return cluster.startNode(
                node,
                settings + "\nuitto.data-directory = "
                        + ConfigUtil.quoteString(emptyDisks.resolve(node).toString()) + "\nuitto.contact-points = "
                        + Stream.of(contacts)
                                .map(cluster::contact)
                                .map(ConfigUtil::quoteString)
                                .toList());
    }

    /** Requires that the type does not serve on node a before node b runs the log again. */
    private void assertWaitsForTheLog(Runnable startLog) {
        CompletableFuture<Long> early = balance("a").toCompletableFuture();
        assertThrows(
                TimeoutException.class,
                () -> fail("The balance is " + early.get(BOOTSTRAP_TIME.toSeconds(), TimeUnit.SECONDS)));
        startLog.run();
        assertEquals(7, joined(early));
    }

    @Test
    void aNodeStoresTheLogAndHasNotStartedIt() {
        create(List.of("a"), "b");
        replace("a", "b");
        cluster.stop("a");
        cluster.stop("b");
        Raft.get(cluster.startNode("b"));

        init(startEmpty("a", "", "b"));

        assertWaitsForTheLog(() -> init(cluster.system("b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "other"})
    void theNodeOfTheLogHasListedItsGroupsAndIsDown(String setting) {
        create(List.of("a"), "b", "c");
        replace("a", "b");
        cluster.stop("a");
        Raft.get(cluster.startNode("c")).start(ReplicatedActor.of("first", Counter::new));
        Raft empty = Raft.get(startEmpty("a", "uitto.entities.shared-log = " + setting, "b", "c"));
        empty.start(ReplicatedActor.of("first", Counter::new));
        LoopbackCluster.increment(cluster.system("a"), "first", 1);
        cluster.stop("b");
        empty.start(ReplicatedActor.of("second", Counter::new));
        assertEquals(
                1, LoopbackCluster.increment(cluster.system("a"), "second", 1), "the silence of b delays no new group");

        init(cluster.system("a"));

        assertWaitsForTheLog(() -> init(cluster.startNode("b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "other"})
    void onlyTheLeaderOfTheLogKnowsOneOfThem(String setting) {
        create(List.of("a", "b"), "c", "d");
        replace("b", "c", "d");
        List<String> initial = List.of("a", "b");
        initial.forEach(cluster::stop);
        assertEquals(7, joined(balance("c")));

        initial.forEach(node ->
                init(startEmpty(node, "uitto.raft.bootstrap-delay = 8 s, uitto.entities.shared-log = " + setting)));

        initial.forEach(node -> assertEquals(7, joined(balance(node))));
    }
}
