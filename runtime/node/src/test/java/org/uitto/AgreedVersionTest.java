package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.AgreedProtocolVersion;

/** Tests what changes on the nodes once their group has agreed on a protocol version. */
class AgreedVersionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");

    private static MembershipOutcome agree(ActorSystem<?> system, int version, Duration timeout) {
        return Raft.get(system)
                .operations()
                .changeMembers("one", MembershipChange.NONE.agreeingOn(version), timeout)
                .toCompletableFuture()
                .orTimeout(90, TimeUnit.SECONDS)
                .join();
    }

    /** Returns the serialized size of an ordinary message. */
    private static int messageBytes(ActorSystem<?> system) {
        ByteBuffer buffer = ByteBuffer.allocate(1_000);
        try {
            KryoCodec.get(system).write(new Counter.Incremented(7), buffer);
        } catch (KryoSerializationException e) {
            throw new AssertionError(e);
        }
        return buffer.position();
    }

    @Test
    void runsEachActionOnceWhenItsVersionIsReached() {
        AgreedProtocolVersion version = new AgreedProtocolVersion(() -> {});
        List<String> ran = new ArrayList<>();
        version.whenAtLeast(ProtocolVersion.NINTH, () -> ran.add("ninth"));
        version.whenAtLeast(ProtocolVersion.NINTH + 1, () -> ran.add("tenth"));
        assertEquals(List.of(), ran);

        version.advanceTo(ProtocolVersion.NINTH);
        assertEquals(List.of("ninth"), ran);
        assertFalse(version.isAtLeast(ProtocolVersion.NINTH + 1));

        version.advanceTo(ProtocolVersion.NINTH + 1);
        version.advanceTo(ProtocolVersion.OLDEST);
        version.whenAtLeast(ProtocolVersion.NINTH + 1, () -> ran.add("late"));
        assertEquals(List.of("ninth", "tenth", "late"), ran);
    }

    @Tag("thorough")
    @Test
    void allMembersAgreeAndOnlyTheirMessagesEmbedSchemas() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                        LoopbackCluster.BEFORE_UPGRADE + "uitto.log.journal = \"pekko.persistence.journal.inmem\""),
                NODES.toArray(String[]::new))) {
            NODES.forEach(node -> Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("one", Counter::new)));
            ActorSystem<Void> client = cluster.startClient("client");
            int before = messageBytes(client);

            MembershipOutcome tooFar = agree(client, ProtocolVersion.PRESENT + 1, TIMEOUT);
            assertEquals(Result.REFUSED, tooFar.result());
            assertTrue(
                    tooFar.reason().contains("supports only protocol version " + ProtocolVersion.PRESENT),
                    tooFar.reason());
            assertEquals(
                    Result.DONE, agree(client, ProtocolVersion.PRESENT, TIMEOUT).result());

            for (String node : NODES) {
                waitAtMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertTrue(messageBytes(cluster.system(node)) > before, node));
                GroupStatus status = Raft.get(client)
                        .operations()
                        .status("one", cluster.contact(node), TIMEOUT)
                        .toCompletableFuture()
                        .get(90, TimeUnit.SECONDS)
                        .group();
                assertEquals(ProtocolVersion.PRESENT, status.version());
                assertEquals(ProtocolVersion.PRESENT, status.configuration().version());
            }
            assertEquals(before, messageBytes(client), "a client is not a member, and uses its own settings");
        }
    }
}
