package org.uitto.log.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.EntryMetadata;

/** Remarks: their bytes, which are part of the durable format, and what is passed over. */
class RemarksTest {
    private static final HexFormat HEX = HexFormat.of();

    private static EntryMetadata read(String hex) {
        byte[] bytes = HEX.parseHex("ff" + hex + "ff");
        return EntryMetadata.ofBytes(bytes, 1, bytes.length - 2);
    }

    @Test
    void noRemarkTakesNoBytes() {
        assertEquals(0, EntryMetadata.NONE.toBytes().length);
        assertEquals(Optional.empty(), read("").get(EntryMetadata.CLASS_SCHEMAS));
    }

    @Test
    void eachRemarkHasItsTagAndItsLength() {
        EntryMetadata remarks = EntryMetadata.NONE
                .with(3, new byte[] {7, 8})
                .with(2, new byte[] {1})
                .with(1, new byte[0])
                .with(2, new byte[] {9});

        assertEquals("0100000000" + "020000000109" + "03000000020708", HEX.formatHex(remarks.toBytes()));
    }

    @Test
    void remarksOfUnknownTagsArePassedOverAndKept() {
        String written = "020000000109" + "ff00000003010203";

        EntryMetadata remarks = read(written);

        assertArrayEquals(
                new byte[] {9}, remarks.get(EntryMetadata.CLASS_SCHEMAS).orElseThrow());
        assertEquals(Optional.empty(), remarks.get(EntryMetadata.GROUP_IDENTITY));
        assertEquals(written, HEX.formatHex(remarks.toBytes()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"02", "02000000", "020000000209", "02ffffffff09", "00000000010a", "027fffffff09"})
    void whatIsNoRemarkIsRefused(String hex) {
        assertThrows(IllegalArgumentException.class, () -> read(hex));
    }

    @Test
    void aTagFitsIntoAByte() {
        assertThrows(IllegalArgumentException.class, () -> EntryMetadata.NONE.with(0, new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> EntryMetadata.NONE.with(256, new byte[0]));
    }
}
