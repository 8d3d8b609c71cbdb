package org.uitto.samples.redis.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** The decoders of {@code cjson} and {@code cmsgpack}, outside a script. */
class DecodersTest {
    private static final ScriptLimits LIMITS = new ScriptLimits(Duration.ofSeconds(60), 1 << 20);

    private static void assertRefuses(BiFunction<byte[], ScriptLimits, ?> decoder, byte[] input, String reason) {
        String message = assertThrows(ScriptException.class, () -> decoder.apply(input, LIMITS))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    @Test
    void limitTheDepth() {
        assertEquals(
                1,
                MessagePackDecoder.decode(hex("91".repeat(1000) + "01"), LIMITS).size());
        assertRefuses(MessagePackDecoder::decode, hex("91".repeat(100_000)), "too many nested");
        assertRefuses(MessagePackDecoder::decode, hex("81".repeat(100_000)), "too many nested");
        assertRefuses(JsonDecoder::decode, "{\"a\":[".repeat(50_000).getBytes(ISO_8859_1), "too many nested");
    }

    @Test
    void limitTheMemory() {
        assertRefuses(MessagePackDecoder::decode, hex("dcffff" + "90".repeat(0xffff)), "memory limit");
        assertRefuses(JsonDecoder::decode, ("[" + "[],".repeat(0xffff) + "1]").getBytes(ISO_8859_1), "memory limit");
    }

    @Test
    void doNotTrustADeclaredLength() {
        assertRefuses(MessagePackDecoder::decode, hex("ddffffffff01"), "Missing bytes");
        assertRefuses(MessagePackDecoder::decode, hex("df7fffffff0101"), "Missing bytes");
        assertRefuses(MessagePackDecoder::decode, hex("db8000000061"), "Missing bytes");
        assertRefuses(MessagePackDecoder::decode, hex("81c001"), "table index is nil");
    }

    @Test
    void decodeOrRefuseCorruptInput() {
        corrupt(
                JsonDecoder::decode,
                "{\"a\":[1,-2.5e3,0x1f,true,null],\"b\":\"\\ud83d\\ude00\\n\",\"c\":{}}".getBytes(ISO_8859_1));
        corrupt(
                MessagePackDecoder::decode,
                hex("83a16195cd0100d1ff00cb3fb999999999999ac3c0a162d903616263a163de000101ca3f000000"));
    }

    /** Fails on any other exception than {@link ScriptException}. */
    private static void corrupt(BiFunction<byte[], ScriptLimits, ?> decoder, byte[] valid) {
        assertTrue(decoder.apply(valid, LIMITS) != null);
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 5000; i++) {
            byte[] input = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(valid.length));
            input[random.nextInt(input.length)] =
                    random.nextBoolean() ? (byte) random.nextInt() : valid[random.nextInt(valid.length)];
            try {
                assertTrue(decoder.apply(input, LIMITS) != null);
            } catch (ScriptException _) {
                refused++;
            }
        }
        assertTrue(refused > 1000 && refused < 5000, refused + " inputs were refused");
    }
}
