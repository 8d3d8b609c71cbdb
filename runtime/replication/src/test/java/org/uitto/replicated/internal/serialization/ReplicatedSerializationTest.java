package org.uitto.replicated.internal.serialization;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.history.EventPage;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.Lineages;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.compatibility.StatusText;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.ReplyLost;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseQuery;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseReply;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ViewReport;
import org.uitto.replicated.internal.protocol.StateOffer;
import org.uitto.replicated.internal.protocol.StoredReply;
import org.uitto.replicated.internal.protocol.TaggedStatus;
import org.uitto.replicated.internal.protocol.VersionRequest;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** Golden bytes of the messages between proxies and replicas. A changed fixed part needs a new Kryo id. */
class ReplicatedSerializationTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString(LayoutCheck.REMOTING).withFallback(ConfigFactory.load()));

    /** The reference pekko://s@h:1/user/p#1. */
    private static final String REF = "70656b6b6f3a2f2f7340683a312f757365722f7023b1";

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

    private static <T> ActorRef<T> ref() {
        return ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
    }

    private static ActorRef<ProxyInput> proxy(String suffix) {
        return ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p" + suffix + "#1");
    }

    /** Returns the bytes of a string in Kryo's format. */
    private static String ascii(String text) {
        Output output = new Output(256);
        output.writeString(text);
        return HexFormat.of().formatHex(output.toBytes());
    }

    private static String hexOf(Object message) throws KryoSerializationException {
        return HexFormat.of().formatHex(KryoCodec.get(KIT.system()).toBytes(message));
    }

    private static Object read(int id, String hex) throws KryoSerializationException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return KryoCodec.get(KIT.system()).fromBytes(id, bytes, 0, bytes.length);
    }

    private static CommandResults rejected(ErrorCode code, String message) {
        return new CommandResults(List.of(new Rejection(code, message).toResult(3, 7)), 0);
    }

    private static String rejectedHex(String kind, String message) {
        return "0001" + "0307" + kind + ascii("REJECTED") + ascii(message);
    }

    private static ReplicaStatus troubled(String error, boolean isConflict) {
        FailedEntities failed = new FailedEntities(70, List.of(new FailedEntities.Failure("a", "", "e")));
        return new ReplicaStatus(
                halted(4, 1).group().withTrouble(error, isConflict),
                0,
                false,
                0,
                "",
                failed,
                Optional.of("m"),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final Participant HERE = new Participant(N1, "h:1~7");

    private static ReplicaStatus leading() {
        PeerStatus peer =
                new PeerStatus(N2, 299, 302, PeerStatus.Mode.REPLICATE, PeerStatus.Standing.COUNTS, 2, 130, 1, 1000);
        GroupStatus group = new GroupStatus(
                new GroupId("group"),
                N1,
                7,
                Role.LEADER,
                5,
                Optional.of(N1),
                Optional.of(N1),
                new LogStatus(
                        new LogPosition(3, 100),
                        new LogPosition(5, 301),
                        300,
                        299,
                        Optional.of(new LogPosition(4, 200)),
                        1000,
                        2000),
                new DiskStatus(2, 9, 300),
                Configuration.of(List.of(N1)),
                200,
                List.of(peer),
                Optional.of(N2),
                true,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
        return new ReplicaStatus(
                group,
                299,
                true,
                3,
                "1a2b3c4d",
                FailedEntities.NONE,
                Optional.empty(),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    /**
     * Returns the status of a halted node that supports {@code version}, in a group that has agreed on {@code agreed}.
     */
    private static ReplicaStatus halted(int version, int agreed) {
        GroupStatus group = new GroupStatus(
                new GroupId("group"),
                N1,
                0,
                Role.HALTED,
                0,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                Configuration.of(List.of(N1)).speaking(agreed),
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.of("disk"),
                version,
                false);
        return ReplicaStatus.of(group, 0);
    }

    static Stream<Arguments> messages() {
        String n1 = "01" + "6eb1";
        String none = "00";
        String configuration = "11" + "02" + "0001" + "026e31" + "01" + "0000" + "0000000000000000";
        String here = "6eb1" + "683a317eb7";
        ByteString bytes = ByteString.fromArray(new byte[] {1, 2, 3});
        return Stream.of(
                Arguments.of(
                        new CommandBatch(
                                ref(), new BatchHeader(9, 5, 7, 300, 299, true), new SerializedCommands(2, bytes)),
                        153,
                        REF + "09" + "05" + "07" + "ac02" + "01" + "01" + "02" + "03" + "010203"),
                Arguments.of( // Version 0.1 reads this like the previous message.
                        new CommandBatch(
                                ref(),
                                new BatchHeader(9, 5, 7, 300, 299, true, true, false, BatchHeader.NO_MARK),
                                new SerializedCommands(2, bytes)),
                        153,
                        REF + "09" + "05" + "8700" + "ac02" + "01" + "01" + "02" + "03" + "010203"),
                Arguments.of( // Versions 0.2 and 0.3 read this like the previous message.
                        new CommandBatch(
                                proxy(OlderPeers.NAME_SUFFIX),
                                new BatchHeader(9, 5, 7, 300, 299, true, true, true, BatchHeader.NO_MARK),
                                new SerializedCommands(2, bytes)),
                        153,
                        ascii("pekko://s@h:1/user/p~v4~v3#1") + "09" + "05" + "8700" + "ac02" + "01" + "01" + "02"
                                + "03" + "010203"),
                Arguments.of(new ProxyInput.RequestAcknowledgement(5, 9, 300, true), 497, "05" + "09" + "ac02" + "01"),
                Arguments.of(
                        new ReplicaInput.Acknowledgement(9, 300, BitSet.valueOf(new long[] {6})),
                        498,
                        "09" + "ac02" + "0106"),
                Arguments.of(new GetReadIndex(ref(), 7), 157, REF + "07"),
                Arguments.of(new ReadIndexReply(7, 300), 158, "07ac02"),
                Arguments.of(
                        new ReadBatch(ref(), 7, 9, 300, new SerializedCommands(2, bytes), false, false),
                        159,
                        REF + "07" + "09" + "ac02" + "02" + "03" + "010203"),
                Arguments.of( // Version 0.1 reads this as a batch without the flag.
                        new ReadBatch(ref(), 7, 9, 300, new SerializedCommands(2, bytes), true, false),
                        159,
                        REF + "8700" + "09" + "ac02" + "02" + "03" + "010203"),
                Arguments.of(
                        new ReadResults(List.of(new Done(300, 7)), 9, Lineage.UNKNOWN),
                        161,
                        "09" + "01" + "ac02" + "07" + "02"),
                Arguments.of(new OpenSession(ref()), 150, REF),
                Arguments.of(new SessionOpened(300), 151, "ac02"),
                Arguments.of(new SessionUnknown(7), 152, "07"),
                Arguments.of(new GetLeader(ref()), 121, REF),
                Arguments.of(new GetReplicaStatus(ref()), 140, REF + "01"),
                Arguments.of(new GetReplicaStatus(ref(), false), 140, REF + "00"),
                Arguments.of(
                        leading(),
                        155,
                        "67726f75f0" + "6eb1" + "07" + "4c45414445d2" + "05" + n1 + n1
                                + "0364" + "05ad02" + "ac02" + "ab02" + "01" + "04c801" + "e807" + "d00f"
                                + "02" + "09" + "ac02" + configuration + "c801"
                                + "01" + "6eb2" + "ab02" + "ae02" + "5245504c49434154c5" + "434f554e54d3"
                                + "02" + "8201" + "01" + "e807"
                                + "01" + "6eb2" + "01" + none + "ab02" + "01" + "03" + "31613262336334e4"),
                Arguments.of(
                        halted(1, 1),
                        155,
                        "67726f75f0" + "6eb1" + "00" + "48414c5445c4" + "00" + none + none
                                + "0000" + "0000" + "00" + "00" + none + "00" + "00"
                                + "00" + "00" + "00" + configuration + "00"
                                + "00" + none + "00" + "01" + "646973eb" + "00" + "00" + "00" + "81"),
                Arguments.of( // Version 0.1 reads this like the previous message.
                        halted(3, 2),
                        155,
                        "67726f75f0" + "6eb1" + "808000" + "48414c5445c4" + "00" + none + none
                                + "0000" + "0000" + "00" + "00" + none + "00" + "00"
                                + "00" + "00" + "00" + configuration + "8000"
                                + "00" + none + "00" + "01" + "646973eb" + "00" + "00" + "00" + "81"),
                Arguments.of(new TakeSnapshot(ref()), 142, REF),
                Arguments.of(new GetEvents(300, ref()), 163, "ac02" + REF),
                Arguments.of(
                        new EventPage(300, 302, 7, ByteString.fromArray(new byte[] {1, 2})), 164, "01ac020307020102"),
                Arguments.of(
                        new SnapshotOutcome(SnapshotOutcome.Result.TAKEN, 300, Optional.empty()),
                        143,
                        "54414b45ce" + "ac02" + none),
                Arguments.of(
                        new SnapshotOutcome(SnapshotOutcome.Result.FAILED, 0, Optional.of("disk")),
                        143,
                        "4641494c45c4" + "00" + "01" + "646973eb"),
                Arguments.of(
                        new CommandResults(
                                List.of(
                                        new Replied(1, 0, bytes),
                                        new Done(300, 7),
                                        new Failed(3, 7, Failure.OVERLOADED, "full")),
                                300),
                        156,
                        "ac02" + "03" + "0100" + "01" + "03010203" + "ac0207" + "02" + "0307" + "03"
                                + "4f5645524c4f414445c4" + "66756cec"),
                Arguments.of(new CommandResults(List.of(), 0), 156, "0000"),
                Arguments.of(
                        rejected(ErrorCode.OTHER, "Memory limit reached: "),
                        156,
                        rejectedHex("04", "Memory limit reached: ") + "01" + "010101"),
                Arguments.of(rejected(ErrorCode.SLICES_MOVED, "no"), 156, rejectedHex("04", "no") + "01" + "010102"),
                Arguments.of(rejected(ErrorCode.MEMORY_LIMIT, "no"), 156, rejectedHex("04", "no") + "01" + "010103"),
                Arguments.of(new CommandResults(List.of(new ReplyLost(3, 0)), 0), 156, "0001" + "0300" + "01" + "0100"),
                Arguments.of(
                        new MemoryReport("n1", Optional.of("no"), true, false), 510, "6eb1" + "016eef" + "01" + "00"),
                Arguments.of(
                        new TaggedStatus(troubled("t", true)),
                        511,
                        "67726f75f0" + "6eb1" + "80808000" + "48414c5445c4" + "00".repeat(15) + configuration
                                + "00000000" + "05" + "010174" + "0200" + "03016d" + "040146" + "0509" + "03" + "010161"
                                + "0200" + "030165" + "00000081"),
                Arguments.of(
                        new LeaderInfo(5, Optional.of("h:7351"), List.of("h:7351", "i:1")),
                        144,
                        "05" + "01" + "683a373335b1" + "02" + "683a373335b1" + "693ab1"),
                Arguments.of(new LeaderInfo(0, Optional.empty(), List.of()), 144, "00" + "00" + "00"),
                Arguments.of(
                        new ChangeMembers(
                                MembershipChange.NONE
                                        .replacing(N1, N2, Member.at("h:1"))
                                        .addingLearner(
                                                new NodeId("n3"),
                                                new Member(Optional.empty(), Optional.of(new StorageId(5))))
                                        .byForce(),
                                ref()),
                        145,
                        "01" + "6eb2" + "01683ab1" + "00" + "01" + "6eb3" + none + "010500000000000000" + n1 + "01"
                                + REF),
                Arguments.of(
                        new ChangeMembers(MembershipChange.NONE.agreeingOn(2), ref()),
                        145,
                        "00" + "00" + "00" + "02" + "02" + REF),
                Arguments.of(
                        new MembershipOutcome(
                                MembershipOutcome.Result.DONE, Optional.of(Configuration.of(List.of(N1))), ""),
                        146,
                        "444f4ec5" + "01" + configuration + "81"),
                Arguments.of(
                        new MembershipOutcome(MembershipOutcome.Result.REFUSED, Optional.empty(), "no"),
                        146,
                        "524546555345c4" + none + "6eef"),
                Arguments.of(
                        new Comparison(new ChecksumReport(HERE, 300, new StateChecksum("ab", "cd"))),
                        162,
                        "01" + here + "ac02" + "61e2" + "63e4"),
                Arguments.of(
                        new Comparison(new ChecksumReport(HERE, 300, new StateChecksum("ab", "cd"), "e")),
                        162,
                        "01" + here + "ac02" + "61e2" + "636440e5"),
                Arguments.of(
                        new Comparison(new ComparisonResult(300, Verdict.DIFFERS, List.of(HERE))),
                        162,
                        "02" + "ac02" + "444946464552d3" + "01" + here),
                Arguments.of(
                        new Comparison(new ComparisonResult(300, Verdict.DIFFERS, List.of(HERE), List.of("ab"))),
                        162,
                        "07" + "ac02" + "444946464552d3" + "01" + here + "01" + "61e2"),
                Arguments.of(
                        new Comparison(new ViewReport(
                                new ChecksumReport(HERE, 300, new StateChecksum("ab", "cd")),
                                ByteString.fromInts(7, 8),
                                true)),
                        162,
                        "05" + here + "ac0261e263e4" + "020708" + "01"),
                Arguments.of(
                        new Comparison(
                                new ReleaseReport(HERE, 7, 300, new StateOffer(StateOffer.Kind.ORDINARY, 5), true)),
                        162,
                        "06" + here + "0700000000000000" + "ac02" + "05" + "01"),
                Arguments.of(
                        new Comparison(new ReleaseReport(
                                HERE, 7, 300, new StateOffer(StateOffer.Kind.OF_SOLE_VOTER, 5), true)),
                        162,
                        "06" + here + "0700000000000000" + "ac02" + "fbffffffffffffffff" + "01"),
                Arguments.of(
                        new Comparison(new ReleaseReport(HERE, 7, 300, StateOffer.NONE, true)),
                        162,
                        "06" + here + "0700000000000000" + "ac02" + "ffffffffffffffff7f" + "01"),
                Arguments.of(
                        new Comparison(new UseQuery(HERE, 7, 2, 300, List.of(ByteString.fromInts(9)))),
                        162,
                        "08" + here + "0700000000000000" + "02ac02" + "010109"),
                Arguments.of(
                        new Comparison(new UseReply(HERE, 7, 2, "", 300, true)),
                        162,
                        "09" + here + "0700000000000000" + "0281ac0201"),
                Arguments.of(new Comparison(new SnapshotRequest(HERE, 300)), 162, "03" + here + "ac02"),
                Arguments.of(
                        new Comparison(new SnapshotOffer(
                                N1, new SnapshotInfo(new LogPosition(5, 300), Configuration.of(List.of(N1)), 10, 7))),
                        162,
                        "04" + "6eb1" + "05ac02" + configuration + "0a" + "07"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    @DisplayName("L4 a message matches its golden bytes")
    void matchesTheGoldenBytes(Object message, int id, String hex) throws KryoSerializationException {
        check.golden(message, id, hex);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void everyTruncationIsAnError(Object message, int id, String hex) throws KryoSerializationException {
        check.truncations(message);
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("messages")
    void corruptBytesYieldAnErrorOrAMessage(Object message, int id, String hex) throws KryoSerializationException {
        check.mutations(message, id);
    }

    @Test
    void localCommandsAreNeverSerialized() {
        CommandBatch local =
                new CommandBatch(ref(), new BatchHeader(1, 1, 1, 1, 1, false), new LocalCommands(List.of("command")));

        assertThrows(
                KryoSerializationException.class,
                () -> KryoCodec.get(KIT.system()).toBytes(local));
    }

    @Test
    void marksFollowTheLayoutOfVersion7() throws KryoSerializationException {
        BatchHeader marked = new BatchHeader(9, 5, 7, 300, 299, true, false, false, 4);

        check.golden(
                new CommandBatch(ref(), marked, new SerializedCommands(1, ByteString.fromInts(3))),
                153,
                REF + "09" + "05" + "07" + "ac02" + "01" + "01" + "01" + "0103" + "01" + "010104");
        check.golden(
                new ProxyInput.CommandResults(List.of(new ProxyInput.Fenced(3, 7, 4), new ProxyInput.Delayed(4, 7)), 9),
                156,
                "09" + "02" + "0307" + "05" + "04" + "0407" + "06");
        check.golden(
                new LeaderInfo(0, Optional.empty(), List.of(), false, Optional.empty(), 8),
                144,
                "000000" + "03" + "0100" + "0200" + "0300");
    }

    @Test
    void aLineageFollowsTheLayoutOfVersion2() throws KryoSerializationException {
        String lineage = "2c" + "0000006f" + "00".repeat(40);
        LeaderInfo leader = new LeaderInfo(0, Optional.empty(), List.of(), false, Optional.of(Lineages.ORIGINAL));
        EventPageWithSender page =
                new EventPageWithSender(EventPage.empty(1), new EventPageSenderInfo(Lineages.ORIGINAL, true));

        check.golden(leader, 144, "808000" + "0000" + lineage);
        check.golden(new ReadResults(List.of(), 9, Lineages.ORIGINAL), 161, "8900" + "00" + lineage);
        check.golden(page, 169, "0101000000" + lineage + "0101");
        check.golden(
                new EventPageWithSender(page.page(), page.origin(), -1, ByteString.fromInts(7)),
                169,
                "0101000000" + lineage + "0103" + "ff".repeat(8) + "0107");
        check.golden(new GetEvents(1, ref(), true, VersionRequest.HASH), 163, "818000" + REF);
        check.truncations(leader);
        check.truncations(page);
    }

    @ParameterizedTest
    @MethodSource("extensibleMessages")
    void skipsUnknownTrailingFields(Object message, int id, String hex) throws KryoSerializationException {
        assertEquals(message, read(id, hex + "02" + "6302abcd" + "6400"));
    }

    static Stream<Arguments> extensibleMessages() {
        return messages().filter(each -> each.get()[0] instanceof ProxyInput || each.get()[0] instanceof ReplicaInput);
    }

    @Test
    void anUnknownCodeIsAnOrdinaryRejection() throws KryoSerializationException {
        assertEquals(rejected(ErrorCode.OTHER, "no"), read(156, rejectedHex("04", "no") + "02" + "6301ff" + "010163"));
    }

    @Test
    void aStoredRejectionKeepsItsCodeWhenAnOlderLeaderSendsIt() throws KryoSerializationException {
        String stored = HexFormat.of().formatHex(StoredReply.ofRejection(new Rejection(ErrorCode.SLICES_MOVED, "no")));

        assertEquals("00000080" + "6eef" + "04000000" + "01010102", stored);
        assertEquals(rejected(ErrorCode.SLICES_MOVED, "no"), read(156, "0001" + "0307" + "01" + "0e" + stored));
    }

    @Test
    void aRequestForStatusFieldsHasATrailingTag() throws KryoSerializationException {
        check.golden(GetReplicaStatus.tagged(ref(), false), 140, REF + "00" + "01" + "0100");
    }

    /** Returns the status of a leader whose node and group both have protocol {@code version}. */
    private static ReplicaStatus leading(int version, long incarnation, long configurationIndex) {
        GroupStatus group = leading().group();
        return ReplicaStatus.of(
                new GroupStatus(
                        group.group(),
                        group.node(),
                        incarnation,
                        group.role(),
                        group.term(),
                        group.votedFor(),
                        group.leader(),
                        group.log(),
                        group.disk(),
                        group.configuration().speaking(version),
                        configurationIndex,
                        group.peers(),
                        group.transferTarget(),
                        group.quiescent(),
                        Optional.empty(),
                        version,
                        false),
                1);
    }

    @Test
    void theSupportedVersionSurvivesManyRestarts() throws KryoSerializationException {
        ReplicaStatus status = leading(9, 128, 1);

        ReplicaStatus untagged = (ReplicaStatus) read(155, hexOf(status));

        assertEquals(8, untagged.group().version());
        assertEquals(new TaggedStatus(status), read(511, hexOf(new TaggedStatus(status))));
    }

    @Test
    void theAgreedVersionSurvivesALongLog() throws KryoSerializationException {
        ReplicaStatus status = leading(5, 1, 1L << 35);

        ReplicaStatus untagged = (ReplicaStatus) read(155, hexOf(status));

        assertEquals(4, untagged.group().configuration().version());
        assertEquals(new TaggedStatus(status), read(511, hexOf(new TaggedStatus(status))));
    }

    @Test
    void onlyTheTaggedStatusHasOldVersions() throws KryoSerializationException {
        OldVersions versions = new OldVersions(true, List.of(new OldVersions.Use("Paid", OldVersions.Place.STASH)));
        ReplicaStatus status = new ReplicaStatus(
                leading().group(),
                0,
                false,
                0,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                versions,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());

        assertEquals(new TaggedStatus(status), read(511, hexOf(new TaggedStatus(status))));
        assertEquals(OldVersions.UNKNOWN, ((ReplicaStatus) read(155, hexOf(status))).oldVersions());
    }

    @Test
    void theTaggedStatusHasTheCheckOfTheRelease() throws KryoSerializationException {
        TaggedStatus status = new TaggedStatus(new ReplicaStatus(
                leading().group(),
                0,
                false,
                0,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                OldVersions.NONE,
                List.of(),
                new ReleaseStatus(true, 3, true, List.of("first", "second"), List.of("third")),
                List.of()));

        assertEquals(status, read(511, hexOf(status)));
    }

    @Test
    void theOlderStatusKeepsItsDetailsApart() throws KryoSerializationException {
        ReplicaStatus all = troubled("The disk\nis full", false);
        GroupStatus healthy = leading().group();

        assertEquals(
                Optional.of("The disk\nis full\nFailed entities: 70\na\t\te\nMemory limit: m"), StatusText.encode(all));
        for (ReplicaStatus status : List.of(
                all,
                troubled("another group of this name is running on node b", true),
                new ReplicaStatus(
                        healthy,
                        0,
                        false,
                        0,
                        "",
                        new FailedEntities(
                                1, List.of(new FailedEntities.Failure("a\tb\n", "E", "x\r\nFailed entities: 3"))),
                        Optional.empty(),
                        OldVersions.UNKNOWN,
                        List.of(),
                        ReleaseStatus.COMPATIBLE,
                        List.of()),
                new ReplicaStatus(
                        healthy,
                        0,
                        false,
                        0,
                        "",
                        FailedEntities.NONE,
                        Optional.of("m"),
                        OldVersions.UNKNOWN,
                        List.of(),
                        ReleaseStatus.COMPATIBLE,
                        List.of()))) {
            assertEquals(status, read(155, hexOf(status)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x\nMemory limit: m", "x\nFailed entities: 3", "another group of this name is running"})
    void anErrorIsNeverMistakenForOtherDetails(String error) throws KryoSerializationException {
        ReplicaStatus status = ReplicaStatus.of(leading().group().withTrouble(error), 0);

        ReplicaStatus older = (ReplicaStatus) read(155, hexOf(status));

        assertEquals(new TaggedStatus(status), read(511, hexOf(new TaggedStatus(status))));
        assertEquals(FailedEntities.NONE, older.failedEntities());
        assertEquals(Optional.empty(), older.memoryLimit());
        assertFalse(older.group().nameConflict());
    }
}
