package org.uitto.replicated.internal.idempotency;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.FirstCommand.Match;
import org.uitto.replicated.internal.idempotency.StoredResults.Place;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.store.internal.rows.Rows;

/** The rows of idempotency keys, as releases have stored them. */
class StoredKeysTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());
    private static final KryoCodec KRYO = KryoCodec.get(KIT.system());
    private static final HexFormat HEX = HexFormat.of();
    private static final long EXPIRY_MILLIS = 1L << 61;

    /** Written by Uitto 0.8. It contains its command, the set of "secret" and "other", and the reply "done". */
    private static final String COMMAND_OF_08 = "a000000000000000a1d735dfb55b4eda0101ee385441d6bbb5090000000000000000"
            + "7e00000100000000100040020a6f746865f20a7365637265f401140000008104000000646f6e65";

    /** Written by Uitto 0.8 for the fingerprint "body" of a call, with the reply "receipt". */
    private static final String TRANSACTION_OF_08 =
            "a00000000000000050dea83155445ea4000100000000000000000000000000000000"
                    + "01010000000063746955812b000000c60200003831b21000000004ae0652455045415445c401810b010214000000810700000072"
                    + "65636569707401ac060004096b696ee4ad060004737465f008656e7469747949e40962797465f30a00ad0602";

    private static final String ROW_OF_TRANSACTION = "7db4a8761c251f1459a06a3efadd52ae60d7f6721aa030a3";

    private final StoredResults results = new StoredResults(StateMachineContext.standalone(KIT.system(), () -> 0));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static KeyedCommand command(String... words) {
        Object message = new HashSet<>(List.of(words));
        return new KeyedCommand.Described(
                "key", StructuralChecksum.ofCommand(message), CommandDescription.of(KRYO, message, false), message);
    }

    private static Match compare(KeyOutcome stored, KeyedCommand repeat) {
        return stored.command().compare(KRYO, repeat, stored.salt(repeat.key()));
    }

    private static KeyOutcome first(int version, String key, long expiresAtMillis) {
        FirstCommand command = FirstCommand.of(KRYO, command("secret", "other"));
        return KeyOutcome.first(version, key, expiresAtMillis, command, true, KeyOwner.ANY, KeyOutcome.NO_REPLY);
    }

    @Test
    void aKeyThatContainsItsCommandAnswersARepeat() throws Exception {
        KeyOutcome stored = KeyOutcome.of(HEX.parseHex(COMMAND_OF_08));

        assertEquals(EXPIRY_MILLIS, stored.expiresAtMillis());
        assertEquals(Match.SAME, compare(stored, command("secret", "other")));
        assertEquals(Match.DIFFERENT, compare(stored, command("guess", "other")));
        assertEquals("done", new ValueCodec(KIT.system()).readReply(ByteString.fromArray(stored.reply())));
    }

    @Test
    void aKeyOfVersion4AnswersARepeatByItsChecksum() throws Exception {
        String row = "2000000000000000" + "a1d735dfb55b4eda" + "140000008104000000646f6e65";
        KeyOutcome stored = KeyOutcome.of(HEX.parseHex(row));

        assertEquals(EXPIRY_MILLIS, stored.expiresAtMillis());
        assertEquals(Match.SAME, compare(stored, command("secret", "other")));
        assertEquals(Match.UNRECOGNIZED, compare(stored, command("guess", "other")));
        assertEquals("done", new ValueCodec(KIT.system()).readReply(ByteString.fromArray(stored.reply())));
        assertEquals(row, HEX.formatHex(stored.toBytes()));
    }

    @Test
    void beforeTheUpgradeAKeyHasTheOldLayoutWithoutItsCommand() {
        KeyOutcome stored = first(ProtocolVersion.EIGHTH, "key", EXPIRY_MILLIS);

        assertEquals(COMMAND_OF_08.substring(0, 72) + "0000" + "0000", HEX.formatHex(stored.toBytes()));
        assertEquals(
                "a000000000000000" + "0000000000000000" + "00" + "00" + "0000",
                HEX.formatHex(stored.erased().toBytes()));
    }

    @Test
    void theHashesOfEqualCommandsDifferForEachUseOfAKey() {
        KeyOutcome stored = first(ProtocolVersion.NINTH, "key", EXPIRY_MILLIS);

        for (KeyOutcome other : List.of(
                first(ProtocolVersion.EIGHTH, "key", EXPIRY_MILLIS),
                first(ProtocolVersion.NINTH, "other", EXPIRY_MILLIS),
                first(ProtocolVersion.NINTH, "key", EXPIRY_MILLIS + 1))) {
            assertNotEquals(stored.command().fingerprint(), other.command().fingerprint());
            assertNotEquals(stored.command().digest(), other.command().digest());
        }
        assertEquals(
                "e0000000000000004c8c9a884f6bff94010197088bfc26eb5e4b00000000000000007e000000000000",
                HEX.formatHex(stored.toBytes()));
    }

    private static Transact call(KeyOwner owner, String fingerprint) {
        Transact.Header header = new Transact.Header(
                Transact.Mode.COMMIT,
                List.of(),
                "key",
                KeyedCommand.hashOfFingerprint("call " + fingerprint),
                Transact.NO_STEP,
                new byte[0],
                KIT.system().ignoreRef());
        return new Transact(header, List.of(), Transact.NO_MARK, owner, ResultSources.NONE);
    }

    private static KeyOwner owner(long hash, long... procedure) {
        return new KeyOwner(hash, procedure);
    }

    private @Nullable Object replyTo(Rows rows, Transact request) {
        TransactionOutcome stored = results.find(rows, Place.of(EntityAddressing.NONE, request), request);
        return stored == null
                ? null
                : assertInstanceOf(TransactionOutcome.Repeated.class, stored)
                        .values()
                        .getFirst();
    }

    private Rows with(Rows rows, Transact request, String reply) {
        TransactionOutcome outcome = new TransactionOutcome.Repeated(new byte[] {2}, List.of(reply));
        return new RowsChanged(results.add(rows, Place.of(EntityAddressing.NONE, request), request, outcome, false))
                .applyTo(rows);
    }

    @Test
    void aTransactionOfTheLastReleaseMatchesAnyOwnerAndProcedure() {
        Rows rows = Rows.EMPTY.with(
                KeyRows.OUTCOMES.key(0, HEX.parseHex(ROW_OF_TRANSACTION)), HEX.parseHex(TRANSACTION_OF_08));

        for (KeyOwner owner : List.of(KeyOwner.ANY, owner(1, 5), owner(3, 6))) {
            assertEquals("receipt", replyTo(rows, call(owner, "body")));
            assertThrows(ReplicationException.IdempotencyKeyReused.class, () -> replyTo(rows, call(owner, "other")));
        }
    }

    @Test
    void eachOwnerHasItsOwnResultAndAClientWithoutOwnersFindsTheFirst() {
        Rows ofFirst = with(Rows.EMPTY, call(owner(1, 5), "body"), "first");
        assertNull(replyTo(ofFirst, call(owner(3, 5), "body")));
        Rows rows = with(ofFirst, call(owner(3, 5), "other"), "second");

        assertEquals("first", replyTo(rows, call(owner(1, 5), "body")));
        assertEquals("second", replyTo(rows, call(owner(3, 5), "other")));
        assertEquals("first", replyTo(rows, call(KeyOwner.ANY, "body")));
        assertNull(replyTo(rows, call(owner(7, 5), "body")));
    }

    @Test
    void anOwnerSurvivesTheErasureOfItsResult() {
        KeyOutcome stored = KeyOutcome.first(
                ProtocolVersion.NINTH, "key", 1, new FirstCommand(2, null), true, owner(3, 4), new byte[] {5});

        byte[] erased = KeyOutcome.of(stored.toBytes()).erased().toBytes();

        assertArrayEquals(
                HEX.parseHex("c000000000000001" + "0000000000000000" + "00" + "000000" + "01" + "0300000000000000"
                        + "01" + "0400000000000000"),
                erased);
        assertThrows(ReplicationException.IdempotencyKeyReused.class, KeyOutcome.of(erased)::requireNotErased);
    }
}
