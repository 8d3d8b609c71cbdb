package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
    void theFirstMemberDoesNotBootstrapItAgainOnAnEmptyDisk() throws Exception {
        ReplicatedActor<Counter.Command> one =
                ReplicatedActor.of("one", Counter::new).withInitialMembers("a");
        try (LoggedLines lines = new LoggedLines(RaftSetup.class);
                LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a", "b")) {
            Raft.get(cluster.startNode("a")).start(one);
            ActorSystem<Void> b = cluster.startNode("b");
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

            ActorSystem<Void> a = cluster.startNode("a", "uitto.raft.bootstrap-delay = 60 s");
            Raft.get(a).start(one);

            lines.await("Node a does not bootstrap group one: the group already exists on node b");
            assertEquals(107, LoopbackCluster.increment(a, "one", 7));
        }
    }
}
