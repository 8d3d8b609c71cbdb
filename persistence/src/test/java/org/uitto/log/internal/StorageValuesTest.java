package org.uitto.log.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;

/** Tests storage ids, incarnations, and the encoding of a configuration in a log entry. */
class StorageValuesTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final StorageId ONE = new StorageId(1);
    private static final StorageId TWO = new StorageId(2);

    private static Configuration threeOfWhichBIsKnown() {
        return Configuration.of(List.of(A, B, C)).with(B, new StorageId(0x0102030405060708L));
    }

    @Test
    @DisplayName("L4 the encoding of a configuration is stable")
    void configurationEncodingIsStable() {
        String hex = "02" + "0003" + "0161" + "01" + "0000" + "0000000000000000" + "0162" + "01" + "0000"
                + "0102030405060708" + "0163" + "01" + "0000" + "0000000000000000";

        assertEquals(hex, HexFormat.of().formatHex(threeOfWhichBIsKnown().toBytes()));
        assertEquals(
                threeOfWhichBIsKnown(), Configuration.ofBytes(HexFormat.of().parseHex(hex)));
    }

    @Test
    @DisplayName("L4 an agreed protocol version uses a new encoding, which version 0.1 rejects")
    void agreedVersionUsesANewEncoding() {
        Configuration agreed = Configuration.of(List.of(A)).speaking(2);
        String hex = "03" + "02" + "0001" + "0161" + "01" + "0000" + "0000000000000000";

        assertEquals(hex, HexFormat.of().formatHex(agreed.toBytes()));
        assertEquals(agreed, Configuration.ofBytes(HexFormat.of().parseHex(hex)));
        assertThrows(IllegalArgumentException.class, () -> agreed.speaking(0));
        assertThrows(IllegalArgumentException.class, () -> agreed.speaking(256));
    }

    @Test
    void bytesThatAreNoConfigurationAreRefused() {
        byte[] whole = threeOfWhichBIsKnown().toBytes();
        for (int length = 0; length < whole.length; length++) {
            byte[] truncated = Arrays.copyOf(whole, length);
            assertThrows(IllegalArgumentException.class, () -> Configuration.ofBytes(truncated), length + " bytes");
        }
        assertThrows(
                IllegalArgumentException.class, () -> Configuration.ofBytes(Arrays.copyOf(whole, whole.length + 1)));
        byte[] newer = whole.clone();
        newer[0] = 4;
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> Configuration.ofBytes(newer));
        assertTrue(String.valueOf(refused.getMessage()).contains("update this node"));
    }

    @Test
    void aConfigurationHasVotersAndTheyAreMembers() {
        assertThrows(IllegalArgumentException.class, () -> Configuration.of(List.of()));
        assertThrows(
                IllegalArgumentException.class,
                () -> new Configuration(
                        new TreeSet<>(List.of(A)),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeMap<>(Map.of(B, Member.UNKNOWN)),
                        ProtocolVersion.FIRST));
        assertThrows(IllegalArgumentException.class, () -> new StorageId(0));
        assertEquals(new StorageId(1), StorageId.drawn(0));
    }

    @Test
    void aNodeIsOnOneStorageAtATime() {
        Configuration moved = Configuration.of(List.of(A, B)).with(A, ONE).with(A, TWO);

        assertEquals(Optional.of(TWO), moved.storageOf(A));
        assertEquals(Optional.empty(), moved.storageOf(B));
    }

    @Test
    @DisplayName("K1 a later incarnation of the same storage is distinguished from a rolled-back one")
    void distinguishesLaterFromRolledBackIncarnations() {
        NodeIncarnation first = new NodeIncarnation(ONE, 1, 10);
        NodeIncarnation second = new NodeIncarnation(ONE, 2, 20);
        NodeIncarnation secondAgain = new NodeIncarnation(ONE, 2, 21);

        assertTrue(second.isLaterThan(first));
        assertFalse(first.isLaterThan(second));
        assertFalse(second.isLaterThan(secondAgain));
        assertFalse(new NodeIncarnation(TWO, 3, 0).isLaterThan(first), "of other data");

        assertTrue(second.isRolledBackBy(secondAgain), "the same start cannot happen twice");
        assertTrue(second.isRolledBackBy(first));
        assertFalse(first.isRolledBackBy(second));
        assertFalse(second.isRolledBackBy(second));
        assertFalse(second.isRolledBackBy(new NodeIncarnation(TWO, 1, 0)), "other data knows nothing of it");
        assertThrows(IllegalArgumentException.class, () -> new NodeIncarnation(ONE, 0, 0));
    }

    @Test
    void keepsTheFirstStorageOfAPeer() {
        StorageRecord record =
                StorageRecord.initial(ONE).withPeerIfAbsent(B, ONE).withPeerIfAbsent(B, TWO);

        assertEquals(Map.of(B, ONE), record.peers());
        assertFalse(record.admitted());
        assertTrue(record.withAdmission(StorageRecord.Admission.FIRST).admitted());
        assertTrue(record.withAdmission(StorageRecord.Admission.BY_THE_LOG).admitted());
        assertEquals(record, record.withAdmission(StorageRecord.Admission.FIRST).withNewStorageId(ONE));
    }
}
