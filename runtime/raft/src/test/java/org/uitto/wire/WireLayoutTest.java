package org.uitto.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.esotericsoftware.kryo.io.Input;
import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.Quiescent;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogLayout;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.GroupDirectory.ListGroups;
import org.uitto.node.NodeHub.ClockMessage;
import org.uitto.node.NodeHub.Merged;
import org.uitto.node.NodeHub.QuiescentGroup;
import org.uitto.node.NodeHub.QuiescentGroups;
import org.uitto.node.NodeHub.QuiescentGroupsHeard;
import org.uitto.node.NodeHub.StillQuiescent;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.SenderGroupAndVersion;

/** Tests the wire format. Nodes of other versions read and write these bytes, so a changed encoding needs a new id. */
class WireLayoutTest {
    private static final int PEER_ENVELOPE = 110;
    private static final int MERGED = 111;
    private static final int LIST_GROUPS = 112;
    private static final int GROUPS = 113;
    private static final int QUIESCENT_GROUPS = 114;
    private static final int STILL_QUIESCENT = 115;
    private static final int QUIESCENT_GROUPS_HEARD = 116;
    private static final NodeId N1 = new NodeId("n1");
    private static final LogPosition LAST = new LogPosition(4, 300);

    private static final NodeIncarnation START = new NodeIncarnation(new StorageId(0x55), 7, 0x0a0b0c0d);
    private static final String START_BYTES = "5500000000000000" + "07" + "0d0c0b0a";

    /** Group "group", the incarnation, contact "n1:7". */
    private static final String HEAD = "67726f75f0" + START_BYTES + "6e313ab7";

    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("""
                pekko.actor.provider = remote
                pekko.remote.warn-about-direct-use = off
                pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = 0 } }
                """).withFallback(ConfigFactory.load()));

    private static LayoutCheck check;

    @BeforeAll
    static void start() {
        KryoCodec codec = KryoCodec.get(KIT.system());
        check = new LayoutCheck(codec::idOf, codec::toBytes, codec::fromBytes);
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static PeerEnvelope envelope(PeerMessage message) {
        return new PeerEnvelope(new GroupId("group"), START, "n1:7", message, SenderGroupAndVersion.UNAWARE);
    }

    private static EntryBatch noOp() {
        return new EntryBatch(new LogPosition(5, 301), Payloads.single(EntryKind.NO_OP, new byte[0]));
    }

    private static EntryBatch events() {
        Payloads payloads = new Payloads.Builder()
                .add(EntryKind.EVENTS, new byte[] {0x41})
                .add(EntryKind.EVENTS, new byte[] {0x42, 0x43})
                .build();
        return new EntryBatch(new LogPosition(5, 302), payloads);
    }

    static Stream<Arguments> messages() {
        return Stream.of(
                Arguments.of(new RequestPreVote(5, N1, LAST), "01" + "05" + "6eb1" + "04ac02"),
                Arguments.of(new RequestPreVoteReply(5, N1, 4, true), "02" + "05" + "6eb1" + "04" + "01"),
                Arguments.of(new RequestVote(5, N1, LAST, false), "03" + "05" + "6eb1" + "04ac02" + "00"),
                Arguments.of(new RequestVote(5, N1, LAST, true), "03" + "05" + "6eb1" + "04ac02" + "01"),
                Arguments.of(new TimeoutNow(5, N1), "0e" + "05" + "6eb1"),
                Arguments.of(new RequestVoteReply(5, N1, false), "04" + "05" + "6eb1" + "00"),
                Arguments.of(
                        new AppendEntries(5, N1, LAST, List.of(), 299),
                        "05" + "05" + "6eb1" + "04ac02" + "ab02" + "00"),
                Arguments.of(
                        new AppendEntries(5, N1, LAST, List.of(noOp(), events()), 299),
                        "05" + "05" + "6eb1" + "04ac02" + "ab02" + "02"
                                + "05ad02" + "01" + "05" + "0000000000"
                                + "05ae02" + "02" + "0d" + "000000010141" + "00000002014243"),
                Arguments.of(new AppendEntriesReply(5, N1, new Matched(301)), "06" + "05" + "6eb1" + "ad02"),
                Arguments.of(
                        new AppendEntriesReply(5, N1, new Conflict(300, new LogPosition(3, 200))),
                        "07" + "05" + "6eb1" + "ac02" + "03c801"),
                Arguments.of(new Heartbeat(5, N1, 2, 3, true), "08" + "05" + "6eb1" + "02" + "03" + "01"),
                Arguments.of(new AppendEntriesReply(5, N1, new Stored(301)), "0b" + "05" + "6eb1" + "ad02"),
                Arguments.of(new Hello(5, N1, START), "0c" + "05" + "6eb1" + START_BYTES),
                Arguments.of(
                        new HelloReply(5, N1, START, new StorageId(0x56), true),
                        "0d" + "05" + "6eb1" + START_BYTES + "5600000000000000" + "01"),
                Arguments.of(
                        new InstallSnapshot(5, N1, new SnapshotInfo(LAST, Configuration.of(List.of(N1)), 1_000, 0x80)),
                        "0a" + "05" + "6eb1" + "04ac02" + "11" + "02" + "0001" + "026e31" + "01" + "0000"
                                + "0000000000000000" + "e807" + "8001"),
                Arguments.of(new HeartbeatReply(5, N1, 3, false), "09" + "05" + "6eb1" + "03" + "00"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    @DisplayName("L4 the encoding of a message is stable")
    void messageEncodingIsStable(PeerMessage message, String hex) throws KryoSerializationException {
        check.golden(envelope(message), PEER_ENVELOPE, HEAD + hex);
    }

    @Test
    @DisplayName("L4 the sender's group identity is ignored by version 0.1, or not sent to it")
    void senderInfoEncodingIsStable() throws KryoSerializationException {
        Heartbeat heartbeat = new Heartbeat(5, N1, 2, 3, true);
        GroupId group = new GroupId("group");
        GroupIdentity identity = new GroupIdentity(0x77);
        String rest = "6e313ab7" + "08" + "05" + "6eb1" + "02" + "03" + "01";

        check.golden(
                new PeerEnvelope(group, START, "n1:7", heartbeat, SenderGroupAndVersion.SILENT),
                PEER_ENVELOPE,
                "67726f75f0" + "5500000000000000" + "8700" + "0d0c0b0a" + rest);
        check.golden(
                new PeerEnvelope(
                        group, START, "n1:7", heartbeat, SenderGroupAndVersion.declaring(Optional.of(identity))),
                PEER_ENVELOPE,
                "67726f75f0" + "5500000000000000" + "878000" + "0d0c0b0a" + "7700000000000000" + "09" + rest);
        check.golden(
                new PeerEnvelope(group, START, "n1:7", heartbeat, SenderGroupAndVersion.declaring(Optional.empty())),
                PEER_ENVELOPE,
                "67726f75f0" + "5500000000000000" + "878000" + "0d0c0b0a" + "0000000000000000" + "09" + rest);
        Input asVersion01 = new Input(HexFormat.of().parseHex("5500000000000000" + "8700" + "0d0c0b0a"));
        assertEquals(START, LogLayout.readStart(asVersion01));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 127, 128, 16_383, 16_384, 1L << 40})
    void anyIncarnationNumberRoundTrips(long incarnation) throws KryoSerializationException {
        NodeIncarnation start = new NodeIncarnation(new StorageId(0x55), incarnation, 1);
        for (SenderGroupAndVersion senderInfo : List.of(
                SenderGroupAndVersion.UNAWARE,
                SenderGroupAndVersion.SILENT,
                SenderGroupAndVersion.declaring(Optional.of(new GroupIdentity(-1)))
                        .withVersion(200))) {
            PeerEnvelope envelope =
                    new PeerEnvelope(new GroupId("g"), start, "n1:7", new HeartbeatReply(5, N1, 3, false), senderInfo);
            KryoCodec codec = KryoCodec.get(KIT.system());
            byte[] bytes = codec.toBytes(envelope);

            assertEquals(envelope, codec.fromBytes(PEER_ENVELOPE, bytes, 0, bytes.length));
        }
    }

    @Tag(Seeds.TAG)
    @Test
    @DisplayName("L4 heartbeats of several groups are encoded consecutively")
    void mergedHeartbeatsAreEncodedConsecutively() throws KryoSerializationException {
        Merged two = new Merged(
                List.of(envelope(new Heartbeat(5, N1, 2, 3, false)), envelope(new HeartbeatReply(5, N1, 3, false))));

        check.golden(two, MERGED, "02" + HEAD + "08056eb1020300" + HEAD + "09056eb10300");
        check.golden(new Merged(List.of()), MERGED, "00");
        check.truncations(two);
        check.mutations(two, MERGED);
    }

    @Tag(Seeds.TAG)
    @Test
    @DisplayName("L4 the encoding of quiescence messages is stable")
    void quiescenceMessageEncodingIsStable() throws KryoSerializationException {
        Contact b = new Contact("b", 1);
        QuiescentGroup group = new QuiescentGroup(new GroupId("group"), new Quiescent(N1, 5, 300));
        QuiescentGroups list = new QuiescentGroups(b, new Contact("c", 1), 0x0102, 2, List.of(group));
        StillQuiescent still = new StillQuiescent(b, new Contact("c", 1), -1);
        QuiescentGroupsHeard heard = new QuiescentGroupsHeard(b, 0x0102, true, List.of(new GroupId("group")));

        check.golden(
                list,
                QUIESCENT_GROUPS,
                "623ab1" + "633ab1" + "0201000000000000" + "02" + "01" + "67726f75f0" + "6eb1" + "05" + "ac02");
        check.golden(still, STILL_QUIESCENT, "623ab1" + "633ab1" + "ffffffffffffffff");
        check.golden(heard, QUIESCENT_GROUPS_HEARD, "623ab1" + "0201000000000000" + "01" + "01" + "67726f75f0");
        check.truncations(list);
        check.mutations(list, QUIESCENT_GROUPS);
        check.truncations(still);
        check.mutations(still, STILL_QUIESCENT);
        check.truncations(heard);
        check.mutations(heard, QUIESCENT_GROUPS_HEARD);
    }

    @Tag(Seeds.TAG)
    @Test
    void clockMessageEncodingIsStable() throws KryoSerializationException {
        ClockMessage reply = new ClockMessage(new Contact("b", 1), -1, Map.of(new Contact("c", 1), 0x0102L));

        check.golden(reply, 119, "623ab1" + "ffffffffffffffff" + "01" + "633ab1" + "0201000000000000");
        check.truncations(reply);
        check.mutations(reply, 119);
    }

    @Tag(Seeds.TAG)
    @Test
    @DisplayName("L4 the encoding of the group list request and its reply is stable")
    void groupListEncodingIsStable() throws KryoSerializationException {
        ActorRef<Groups> asker = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        String ref = "70656b6b6f3a2f2f7340683a312f757365722f7023b1";
        ListGroups first = new ListGroups(Optional.empty(), asker);
        ListGroups next = new ListGroups(Optional.of(new GroupId("group")), asker);
        Groups groups = new Groups(List.of(new GroupId("group"), new GroupId("b")), true);

        check.golden(first, LIST_GROUPS, "00" + ref);
        check.golden(next, LIST_GROUPS, "01" + "67726f75f0" + ref);
        check.golden(groups, GROUPS, "02" + "67726f75f0" + "82" + "62" + "01");
        check.golden(new Groups(List.of(), false), GROUPS, "00" + "00");
        check.golden(new Groups(List.of(), false, OptionalInt.of(0)), GROUPS, "00" + "02");
        check.golden(new Groups(List.of(), false, OptionalInt.of(4)), GROUPS, "00" + "06");
        check.truncations(next);
        check.mutations(next, LIST_GROUPS);
        check.truncations(groups);
        check.mutations(groups, GROUPS);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void everyTruncationIsAnError(PeerMessage message, String hex) throws KryoSerializationException {
        check.truncations(envelope(message));
    }

    @Tag(Seeds.TAG)
    @ParameterizedTest
    @MethodSource("messages")
    void corruptBytesGiveAnErrorOrAMessage(PeerMessage message, String hex) throws KryoSerializationException {
        check.mutations(envelope(message), hex.hashCode());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HEAD + "0f056eb1", // A message of an unknown kind.
                "af" + START_BYTES + "6e313ab7" + "09056eb10300", // A group without a name.
                HEAD + "0505" + "6eb1" + "04ac02" + "ab02" + "ffffffff0f", // More batches than there can be.
                HEAD + "0505" + "6eb1" + "04ac02" + "ab02" + "01" + "0000" + "01" + "05" + "0000000000" // Entry 0/0.
            })
    void rejectsMalformedMessages(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertThrows(
                KryoSerializationException.class,
                () -> KryoCodec.get(KIT.system()).fromBytes(PEER_ENVELOPE, bytes, 0, bytes.length));
    }
}
