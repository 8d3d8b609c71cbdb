package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.MoveDetails;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.storage.CopyState;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.EntityTimerDeadline;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.entity.internal.storage.MovePage;
import org.uitto.entity.internal.storage.MovePageReader;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.internal.testing.LayoutCheck;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;

/** Golden bytes of the entity host's commands, replies, events and snapshots. A changed format needs a new Kryo id. */
class EntitySerializationTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(LayoutCheck.REMOTING)
            .withFallback(Purse.REGISTRATIONS)
            .withFallback(ConfigFactory.load()));

    /** The reference pekko://s@h:1/user/p#1. */
    private static final String REF = "5170656b6b6f3a2f2f7340683a312f757365722f7023b1";

    private static KryoCodec codec;
    private static LayoutCheck check;

    @BeforeAll
    static void start() {
        codec = KryoCodec.get(KIT.system());
        check = new LayoutCheck(codec::idOf, codec::toBytes, codec::fromBytes);
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    static Stream<Arguments> values() {
        ActorRef<Object> ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        return Stream.of(
                Arguments.of(new ShardingEnvelope<>("a", new Purse.Look(ref.narrow())), 220, "028261b30901" + REF),
                Arguments.of(new EntityCommand.Delete<>("a", ref.narrow()), 221, "028261" + REF),
                Arguments.of(new EntityCommand.Count<>(ref.narrow()), 222, "01" + REF),
                Arguments.of(
                        new EntityCommand.ListIds<>(Optional.of("a"), 300, ref.narrow()), 223, "03290a8261d804" + REF),
                Arguments.of(new EntityPage(List.of("a", "b"), Optional.of("b")), 224, "0233020a82610a8262290a8262"),
                Arguments.of(new EntityEvent.Happened("a", new Purse.Changed(3)), 225, "028261b6090106"),
                Arguments.of(new EntityEvent.Deleted("a"), 226, "018261"),
                Arguments.of(new EntityEvent.TimersSet("a", List.of(1L, 2L)), 229, "028261330207020704"),
                Arguments.of(new EntityCommand.Ring<>("a", 3), 230, "02826106"),
                Arguments.of(new EntityEvent.Divided(3), 231, "0106"),
                Arguments.of(new EntityCommand.GetGroups<>(true, ref.narrow()), 232, "0201" + REF),
                Arguments.of(
                        new EntityCommand.Import<>(
                                "a",
                                "A|",
                                2,
                                List.of(new OldEvent(3, List.of(new Purse.Changed(3)))),
                                true,
                                ref.narrow()),
                        233,
                        "06826141fc043301eb0102063301b609010601" + REF),
                Arguments.of(new OldEvent(3, List.of(new Purse.Changed(3))), 234, "02063301b6090106"),
                Arguments.of(new ImportAnswer(3, Optional.of("a")), 235, "0206290a8261"),
                Arguments.of(new EntityCommand.ForgetImport<>("a", ref.narrow()), 236, "028261" + REF),
                Arguments.of(new EntityEvent.Imported("a", "A|", 3), 237, "03826141fc06"),
                Arguments.of(new ImportedState(new Purse.Changed(3)), 239, "01b6090106"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void matchesTheGoldenBytes(Object value, int id, String hex) throws KryoSerializationException {
        check.golden(value, id, hex);
    }

    private static final Split MOVE =
            new Split(1, 0, 0, 1024, Split.Phase.CUTTING, Map.of("a", "h:1"), new MoveDetails(3, "lg", 4, 5, "no"));
    private static final String MOVE_HEX = "010000800841" + "01" + "8261" + "683ab1" + "0300000000000000" + "6ce7"
            + "0400000000000000" + "0500000000000000" + "6eef";

    static Stream<Arguments> valuesOfAMove() {
        ActorRef<Object> ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://s@h:1/user/p#1");
        MoveCommand.Progress progress = new MoveCommand.Progress(3, new byte[] {7}, 4, 5, true, 6);
        String progressHex = "06" + "06" + "0b0107" + "080a010c";
        MoveCommand.Chunk chunk = new MoveCommand.Chunk(new byte[] {7}, 4, 5, new byte[] {8, 9}, true, List.of(6));
        String chunkHex = "06" + "0b0107" + "080a" + "0b020809" + "01" + "3301060c";
        return Stream.of(
                Arguments.of(MOVE, 480, MOVE_HEX),
                Arguments.of(new GroupLayout(1, List.of(MOVE)), 481, "0202" + "3301" + "e103" + MOVE_HEX),
                Arguments.of(new EntityEvent.SplitUpdated(MOVE), 488, "01" + "e103" + MOVE_HEX),
                Arguments.of(new MoveCommand.Measure<>(ref.narrow()), 860, "01" + REF),
                Arguments.of(new MoveCommand.Size(1, 2, 3), 861, "03020406"),
                Arguments.of(new MoveCommand.GetProgress<>(ref.narrow()), 862, "01" + REF),
                Arguments.of(progress, 863, progressHex),
                Arguments.of(
                        new MoveCommand.SendChunk<>(1, 3, progress, ref.narrow()),
                        864,
                        "040206" + "e006" + progressHex + REF),
                Arguments.of(chunk, 865, chunkHex),
                Arguments.of(
                        new MoveCommand.WriteChunk<>(3, chunk, ref.narrow()), 866, "0306" + "e206" + chunkHex + REF),
                Arguments.of(new EntityEvent.ChunkCopied(3, chunk), 867, "0206" + "e206" + chunkHex));
    }

    /** Some have arrays, so what was read is compared by its bytes. */
    @ParameterizedTest
    @MethodSource("valuesOfAMove")
    void aValueOfAMoveMatchesTheGoldenBytes(Object value, int id, String hex) throws KryoSerializationException {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertEquals(hex, hexOf(value));
        assertEquals(id, codec.idOf(value));
        assertEquals(hex, hexOf(codec.fromBytes(id, bytes, 0, bytes.length)));
        check.truncations(value);
    }

    private static String hexOf(Object value) throws KryoSerializationException {
        return HexFormat.of().formatHex(codec.toBytes(value));
    }

    /** The state of the new group of a move, before any entity, without its {@link CopyState}. */
    private static final String NEW_GROUP_HEX = "8108" + "0101008008" + "00" + "00".repeat(2 * 1024) + "00";

    private static EntityTable newGroup() {
        return EntityTable.none(codec, new SliceRange(1, 1, 0, 1024));
    }

    @Test
    void theProgressOfACopyPrecedesTheState() {
        CopyState copy = new CopyState(3, ByteString.fromInts(7), 4, ByteString.fromInts(8, 9), true, List.of(6));

        check.golden(
                newGroup().withSplitState(SplitState.NONE.withCopy(copy)),
                227,
                "8708" + "0300000000000000" + "0107" + "0400000000000000" + "020809" + "01" + "0106000000"
                        + NEW_GROUP_HEX);
    }

    @Test
    void aVacatedGroupHasOnlyTheLayoutAndTheHandover() {
        EntityTable vacated = EntityTable.none(codec, new SliceRange(0, 1, 0, 0))
                .withSplitState(new SplitState(List.of(MOVE), newGroup(), null));

        check.golden(vacated, 227, "8108" + "00010000" + "01" + MOVE_HEX + "01" + NEW_GROUP_HEX);
    }

    @Test
    void aPageOfAMoveMatchesTheGoldenBytes() throws KryoSerializationException {
        int slice = Purse.KEY.sliceOf("a");
        EntityTable entities = newGroup()
                .with(slice, "a", null, new EntityRecord(new Purse.Coins("a", 1, false)))
                .withMailboxAfter(new EntityEvent.Remembered("a", true))
                .withMailboxAfter(new EntityEvent.Stashed("a", 2, StoredValue.of(codec.rest(new Purse.Changed(3)))));
        String hex = "00" + "01" + "1a01b7090003086f776e65f205616d6f756ef40069734275726ef4" // Schemas
                + "01" + "0401a40061" + "0b01000000b8090382610200" // Rows
                + "02" + "82610000" + "826102" + "0d0801b50900010562f9b6090106" // Mailbox items
                + "00" + "01";

        MovePage page = MovePageReader.read(entities, entities, new byte[0], codec)
                .toCompletableFuture()
                .join();

        assertEquals(hex, HexFormat.of().formatHex(page.toBytes()));
        EntityTable copy = MovePage.ofBytes(HexFormat.of().parseHex(hex))
                .addTo(newGroup(), codec, new VersionDifferences(), (table, _) -> table);
        assertEquals(hexOf(entities), hexOf(copy));
    }

    /** Two entities in slice {@code 1}, one active and one passivated. */
    private static EntityTable two() throws KryoSerializationException {
        return EntityTable.NONE
                .with(1, "b", null, new EntityRecord(codec.rest(new Purse.Coins("b", 2, false))))
                .with(1, "a", null, new EntityRecord(new Purse.Coins("a", 1, false)));
    }

    @Test
    void aStateMatchesTheGoldenBytes() throws KryoSerializationException {
        String hex = HexFormat.of().formatHex(codec.toBytes(two()));

        assertEquals("00800800028261b8090382610200" + "8262b80903826204" + "00" + "00".repeat(1022), hex);
        assertEquals(227, codec.idOf(two()));
    }

    @Tag(Seeds.TAG)
    @Test
    void aStateEncodesItsSliceRange() throws KryoSerializationException {
        EntityTable third = EntityTable.none(codec, new SliceRange(2, 3));
        String hex = HexFormat.of().formatHex(codec.toBytes(third));

        assertEquals("aa05d60203" + "00".repeat(342), hex);
        assertEquals("0000", HexFormat.of().formatHex(codec.toBytes(EntityTable.NONE)));
        for (String wrong :
                List.of("aa05d502", "aa05d60200", "aa05d60204", "ffffffff0f0101", "00800803", "0001ffffffff0f")) {
            byte[] bytes = HexFormat.of().parseHex(wrong + "00".repeat(1024));
            assertThrows(KryoSerializationException.class, () -> codec.fromBytes(227, bytes, 0, bytes.length), wrong);
        }
        check.truncations(third);
        check.mutations(third, 1);
    }

    @Test
    void timersPrecedeTheStateOfTheirEntity() throws KryoSerializationException {
        EntityTable timed = two().with(
                        1,
                        "a",
                        two().find(1, "a"),
                        EntityRecord.of(new Purse.Coins("a", 1, false), new long[] {7, 5, 8, 3}, 0));
        byte[] bytes = codec.toBytes(timed);
        EntityTable read = (EntityTable) codec.fromBytes(227, bytes, 0, bytes.length);

        assertEquals(
                "00800800028261e50102" + "07000000000000000500000000000000" + "08000000000000000300000000000000"
                        + "b8090382610200",
                HexFormat.of().formatHex(bytes).substring(0, 98));
        assertEquals(List.of(new EntityTimerDeadline(3, 2, "a")), read.nextTimers(2));
        assertEquals(timed, read);
        assertNotEquals(two(), read);
        check.truncations(timed);
    }

    @Tag(Seeds.TAG)
    @Test
    void importOffsetsFollowTheEntities() throws KryoSerializationException {
        EntityTable imported = two().withImport(1, "a", new ImportOffset("A|", 3, true))
                .withImport(1, "c", new ImportOffset("A|", 4, false))
                .withImport(2, "d", new ImportOffset("B|", 5, false));
        byte[] bytes = codec.toBytes(imported);

        assertEquals(
                "8008" + HexFormat.of().formatHex(codec.toBytes(two())) + "00" + "02" + "8261" + "41fc" + "07" + "8263"
                        + "80" + "08" + "01" + "8264" + "42fc" + "0a" + "00".repeat(1021),
                HexFormat.of().formatHex(bytes));
        assertEquals(imported, codec.fromBytes(227, bytes, 0, bytes.length));
        assertNotEquals(two(), imported);
        check.truncations(imported);
        check.mutations(imported, 1);
    }

    @Tag(Seeds.TAG)
    @Test
    void rejectsACorruptState() throws KryoSerializationException {
        check.truncations(two());
        check.mutations(two(), 1);
    }
}
