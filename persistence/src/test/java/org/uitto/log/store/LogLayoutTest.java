package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;
import org.uitto.log.store.internal.PartMarker;

/** Tests the encoding of journal events. These bytes exist on disks, so a changed encoding needs a new id. */
class LogLayoutTest {
    private static final int LOG_MUTATIONS = 100;
    private static final StorageRecord STORAGE = StorageRecord.initial(new StorageId(7))
            .withPeerIfAbsent(new NodeId("b"), new StorageId(8))
            .withAdmission(StorageRecord.Admission.BY_THE_LOG);
    private static final ActorTestKit KIT = ActorTestKit.create();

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

    private static EntriesAppended twoBatches() {
        Payloads ofTermTwo = new Payloads.Builder()
                .add(EntryKind.NO_OP, new byte[0])
                .add(EntryKind.EVENTS, new byte[] {0x41, 0x42, 0x43})
                .build();
        Payloads ofTermThree = Payloads.single(EntryKind.EVENTS, new byte[] {0x7f});
        return new EntriesAppended(
                new LogPosition(1, 299),
                List.of(
                        new EntryBatch(new LogPosition(2, 300), ofTermTwo),
                        new EntryBatch(new LogPosition(3, 302), ofTermThree)));
    }

    private static LogMutations everything() {
        return new LogMutations(List.of(
                new Started(7, 0x01020304),
                new StorageSaved(STORAGE),
                new TermAndVoteSaved(new TermAndVote(5, Optional.empty())),
                new TermAndVoteSaved(new TermAndVote(6, Optional.of(new NodeId("node-a")))),
                twoBatches()));
    }

    /**
     * A batch may contain the events of a thousand commands, so the collection size limit must not apply to its bytes.
     */
    @Test
    void readsBackMoreBytesThanACollectionMayHaveElements() {
        KryoLimits limits = new KryoLimits(1 << 20, 10, 10);
        List<EntryBatch> batches =
                List.of(new EntryBatch(new LogPosition(1, 1), Payloads.single(EntryKind.EVENTS, new byte[1_000])));
        Output output = new Output(2_000);

        LogLayout.writeBatches(output, limits, batches);

        assertEquals(batches, LogLayout.readBatches(new Input(output.toBytes()), limits));
    }

    static Stream<LogMutations> events() {
        return Stream.of(
                new LogMutations(List.of(new Started(1, 0x0a0b0c0d))),
                new LogMutations(List.of(new TermAndVoteSaved(new TermAndVote(1L << 40, Optional.empty())))),
                new LogMutations(List.of(twoBatches())),
                everything());
    }

    @Test
    @DisplayName("L4 the encoding of an event is stable")
    void eventEncodingIsStable() throws KryoSerializationException {
        check.golden(new LogMutations(List.of(new Started(1, 0x0a0b0c0d))), LOG_MUTATIONS, "0101010d0c0b0a");
        check.golden(
                everything(),
                LOG_MUTATIONS,
                "05"
                        + "01" + "07" + "04030201"
                        + "06" + "0700000000000000" + "01" + "01" + "8262" + "0800000000000000"
                        + "02" + "05" + "00"
                        + "02" + "06" + "01" + "6e6f64652de1"
                        + "03" + "01" + "ab02" + "02"
                        + "02" + "ac02" + "02" + "0d" + "0000000000" + "0000000301414243"
                        + "03" + "ae02" + "01" + "06" + "00000001017f");
    }

    @Test
    void thePartMarkerHasAnIdAndNoFields() throws KryoSerializationException {
        check.golden(new PartMarker(), 840, "00");
    }

    @Test
    @DisplayName("L4 the group identity is stored where version 0.1 preserves it without knowing it")
    void groupIdentityIsEncodedAsAPeer() throws KryoSerializationException {
        String name = "302e6964656e746974792e6f662e7468652e67726f75f0"; // "0.identity.of.the.group"

        check.golden(
                new LogMutations(List.of(new StorageSaved(STORAGE.withGroup(new GroupIdentity(9))))),
                LOG_MUTATIONS,
                "01" + "06" + "0700000000000000" + "01" + "02" + name + "0900000000000000" + "8262"
                        + "0800000000000000");
    }

    @Test
    void batchSliceIsEncodedLikeAWholeBatch() throws KryoSerializationException {
        EntryBatch slice = twoBatches().batches().getFirst().from(301);

        check.golden(
                new LogMutations(List.of(new EntriesAppended(new LogPosition(2, 300), List.of(slice)))),
                LOG_MUTATIONS,
                "01" + "03" + "02" + "ac02" + "01" + "02" + "ad02" + "01" + "08" + "0000000301414243");
    }

    @ParameterizedTest
    @MethodSource("events")
    void everyTruncationIsAnError(LogMutations event) throws KryoSerializationException {
        check.truncations(event);
    }

    @Tag(Seeds.TAG)
    @ParameterizedTest
    @MethodSource("events")
    void corruptBytesGiveAnErrorOrAnEvent(LogMutations event) throws KryoSerializationException {
        check.mutations(event, event.mutations().size());
    }

    @ParameterizedTest
    @org.junit.jupiter.params.provider.ValueSource(
            strings = {
                "0109", // A mutation of an unknown kind.
                "01010000000000", // Incarnation 0.
                "0103010102020200", // Batches that are not contiguous.
                "ffffffff0f", // More mutations than there can be.
                "010301010102010101ffffffff07" // More bytes than there are.
            })
    void rejectsMalformedEvents(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        org.junit.jupiter.api.Assertions.assertThrows(
                KryoSerializationException.class,
                () -> KryoCodec.get(KIT.system()).fromBytes(LOG_MUTATIONS, bytes, 0, bytes.length));
    }
}
