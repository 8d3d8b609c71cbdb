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

/** Tests the encoding of entry metadata, which is part of the durable format, and the handling of unknown tags. */
class EntryMetadataTest {
    private static final HexFormat HEX = HexFormat.of();

    private static EntryMetadata read(String hex) {
        byte[] bytes = HEX.parseHex("ff" + hex + "ff");
        return EntryMetadata.ofBytes(bytes, 1, bytes.length - 2);
    }

    @Test
    void emptyMetadataTakesNoBytes() {
        assertEquals(0, EntryMetadata.NONE.toBytes().length);
        assertEquals(Optional.empty(), read("").get(EntryMetadata.CLASS_SCHEMAS));
    }

    @Test
    void encodesEachItemWithTagAndLength() {
        EntryMetadata metadata = EntryMetadata.NONE
                .with(3, new byte[] {7, 8})
                .with(2, new byte[] {1})
                .with(1, new byte[0])
                .with(2, new byte[] {9});

        assertEquals("0100000000" + "020000000109" + "03000000020708", HEX.formatHex(metadata.toBytes()));
    }

    @Test
    void preservesUnknownTags() {
        String written = "020000000109" + "ff00000003010203";

        EntryMetadata metadata = read(written);

        assertArrayEquals(
                new byte[] {9}, metadata.get(EntryMetadata.CLASS_SCHEMAS).orElseThrow());
        assertEquals(Optional.empty(), metadata.get(EntryMetadata.GROUP_IDENTITY));
        assertEquals(written, HEX.formatHex(metadata.toBytes()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"02", "02000000", "020000000209", "02ffffffff09", "00000000010a", "027fffffff09"})
    void rejectsMalformedMetadata(String hex) {
        assertThrows(IllegalArgumentException.class, () -> read(hex));
    }

    @Test
    void aTagFitsIntoAByte() {
        assertThrows(IllegalArgumentException.class, () -> EntryMetadata.NONE.with(0, new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> EntryMetadata.NONE.with(256, new byte[0]));
    }
}
