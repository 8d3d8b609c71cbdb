package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.Quiescent;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.NodeHub.Merged;
import org.uitto.node.NodeHub.QuiescentGroup;
import org.uitto.node.NodeHub.QuiescentGroups;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.SenderGroupAndVersion;

/** Tests splitting messages for thousands of groups at Pekko's minimum frame size. */
class MessageSplitterTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int FRAME_BYTES = 32 * 1024;
    private static final int PAYLOAD_BYTES = 16 * 1024;
    private static final NodeId NODE = new NodeId("n".repeat(64));
    private static final Contact CONTACT = new Contact("h".repeat(250), 65535);
    private static final Config CONFIG = ConfigFactory.parseString(
                    "pekko.remote.artery.advanced.maximum-frame-size = " + FRAME_BYTES)
            .withFallback(ConfigFactory.load());

    private final MessageSplitter parts = new MessageSplitter(CONFIG);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static void assertFits(Object message) {
        try {
            int bytes = KryoCodec.get(KIT.system()).toBytes(message).length;
            assertTrue(bytes < PAYLOAD_BYTES + 1024, bytes + " bytes");
        } catch (java.io.NotSerializableException e) {
            throw new AssertionError(e);
        }
    }

    private static GroupId group(int number) {
        return new GroupId("g".repeat(90) + number);
    }

    @Test
    void eachPartFitsIntoAFrame() {
        NodeIncarnation start = new NodeIncarnation(new StorageId(-1), Long.MAX_VALUE, -1);
        List<PeerEnvelope> envelopes = IntStream.range(0, 3000)
                .mapToObj(i -> new PeerEnvelope(
                        group(i),
                        start,
                        CONTACT + "~1",
                        new HelloReply(Long.MAX_VALUE, NODE, start, new StorageId(-1), true),
                        SenderGroupAndVersion.UNAWARE))
                .toList();
        List<QuiescentGroup> quiescent = IntStream.range(0, 3000)
                .mapToObj(i -> new QuiescentGroup(group(i), new Quiescent(NODE, Long.MAX_VALUE, Long.MAX_VALUE)))
                .toList();
        List<PeerEnvelope> sentEnvelopes = new ArrayList<>();
        List<QuiescentGroup> sentGroups = new ArrayList<>();

        parts.forEachPart(envelopes, MessageSplitter::bytesOf, part -> {
            assertFits(new Merged(part));
            sentEnvelopes.addAll(part);
        });
        parts.forEachPart(quiescent, MessageSplitter::bytesOf, part -> {
            assertFits(new QuiescentGroups(CONTACT, CONTACT, -1, Integer.MAX_VALUE, part));
            sentGroups.addAll(part);
        });

        assertEquals(envelopes, sentEnvelopes);
        assertEquals(quiescent, sentGroups);
    }

    @Test
    void firstPartHasAsManyGroupNamesAsFit() {
        List<GroupId> all =
                IntStream.range(0, 3000).mapToObj(MessageSplitterTest::group).toList();

        List<GroupId> first = parts.firstPart(all, MessageSplitter::bytesOf);

        assertFits(new Groups(first, true));
        assertTrue(first.size() > 100, first.size() + " names");
        assertEquals(List.of(), parts.firstPart(List.<GroupId>of(), MessageSplitter::bytesOf));
    }
}
