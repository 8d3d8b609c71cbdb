package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.AllDeadLetters;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.role.GroupStatus.Role;

/**
 * Tests a restarted node that receives messages before its replicas have started. Artery advertises a compression table
 * for frequently addressed actors, once a minute by default. The table also includes an actor that did not exist when
 * it was first addressed, and all later messages to that actor are lost.
 */
class RestartedNodeTest extends LoopbackGroups {
    private static final int MESSAGES = 30;

    RestartedNodeTest() throws Exception {
        super(ConfigFactory.parseString("""
                uitto.log.journal = "pekko.persistence.journal.inmem"
                pekko.remote.artery.advanced.compression.actor-refs.advertisement-interval = 200 ms
                """));
    }

    @Test
    @Tag("thorough")
    @DisplayName("K1 messages sent to a node before its replica has started do not make the replica unreachable")
    void aReplicaAddressedBeforeItsStartStaysReachable() throws Exception {
        startCounter("one");
        assertEquals(1, increment("a", "one"));
        String follower = NODES.stream()
                .filter(node -> statusOf(node, "one").group().role() != Role.LEADER)
                .findFirst()
                .orElseThrow();
        String other = NODES.stream()
                .filter(node -> !node.equals(follower))
                .findFirst()
                .orElseThrow();
        cluster.stop(follower);

        ActorSystem<Void> again = cluster.startNode(follower);
        TestProbe<AllDeadLetters> lost = TestProbe.create(AllDeadLetters.class, again);
        again.eventStream().tell(new EventStream.Subscribe<>(AllDeadLetters.class, lost.getRef()));
        for (int i = 0; i < MESSAGES; i++) {
            lost.receiveMessage(TIMEOUT);
        }
        raft(follower).start(ReplicatedActor.of("one", Counter::new));

        for (int count = 2; count < MESSAGES; count++) {
            assertEquals(count, increment(other, "one"));
            long index = statusOf(other, "one").appliedIndex();
            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertTrue(statusOf(follower, "one").appliedIndex() >= index));
        }
    }
}
