package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.role.internal.RaftSetup;

/** Tests a group with its own initial members that has moved to another node of the cluster. */
@Tag("thorough")
@Timeout(180)
class SecondBootstrapOnLoopbackTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SETTINGS = "uitto.log.journal = \"pekko.persistence.journal.inmem\"";

    @Test
    void theFirstMemberDoesNotBootstrapItAgainOnAnEmptyDisk(@TempDir Path folder) throws Exception {
        ReplicatedActor<Counter.Command> one =
                ReplicatedActor.of("one", Counter::new).withInitialMembers("a");
        try (LoggedLines lines = new LoggedLines(RaftSetup.class);
                LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a", "b")) {
            Raft.get(cluster.startNode("a")).start(one);
            String onDisk = """
                    uitto.log.journal = uitto.journal
                    uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 0 }
                    """.formatted(folder);
            ActorSystem<Void> b = cluster.startNode("b", onDisk);
            Raft.get(b).start(one);
            LoopbackCluster.increment(b, "one", 100);
            MembershipChange move =
                    MembershipChange.NONE.replacing(new NodeId("a"), new NodeId("b"), Member.at(cluster.contact("b")));
            MembershipOutcome moved = Raft.get(b)
                    .operations()
                    .changeMembers("one", move, TIMEOUT)
                    .toCompletableFuture()
                    .join();
            assertEquals(MembershipOutcome.Result.DONE, moved.result(), moved::toString);
            cluster.stop("a");
            cluster.stop("b");

            ActorSystem<Void> a = cluster.startNode("a", "uitto.raft.bootstrap-delay = 2 s");
            Raft.get(a).start(one);

            lines.await("Node a does not bootstrap group one yet: .*" + cluster.contact("b"));
            Raft.get(cluster.startNode("b", onDisk)).start(one);
            lines.await("Node a does not bootstrap group one: the group already exists on node b");
            assertEquals(107, LoopbackCluster.increment(a, "one", 7));
        }
    }

    @Test
    void aNewGroupStartsOnceTheOtherNodesHaveReplied() {
        ReplicatedActor<Counter.Command> one =
                ReplicatedActor.of("one", Counter::new).withInitialMembers("a");
        String settings = SETTINGS + "\nuitto.raft.bootstrap-delay = 100 ms\nuitto.proxy.give-up-after = 50 s";
        try (LoggedLines lines = new LoggedLines(RaftSetup.class);
                LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(settings), "a", "b", "c")) {
            Raft.get(cluster.startNode("a")).start(one);
            Raft.get(cluster.startNode("b")).start(one);
            lines.await("Node a does not bootstrap group one yet: .*" + cluster.contact("c"));

            Raft.get(cluster.startNode("c")).start(ReplicatedActor.of("other", Counter::new));

            assertEquals(7, LoopbackCluster.increment(cluster.system("a"), "one", 7));
        }
    }
}
