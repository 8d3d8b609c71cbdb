package org.uitto.samples.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.uitto.samples.redis.scripting.JsonDecoder;
import org.uitto.samples.redis.scripting.MessagePackDecoder;
import org.uitto.samples.redis.scripting.ScriptException;
import org.uitto.samples.redis.scripting.ScriptLimits;

/** Runs a decoder that Lua scripts call. It must return a value or fail the script. */
public final class LuaDecoderFuzzTarget implements FuzzTarget {
    private static final ScriptLimits LIMITS = new ScriptLimits(Duration.ofMinutes(1), 1 << 20);

    private final BiConsumer<byte[], ScriptLimits> decoder;
    private final List<byte[]> seeds;

    private LuaDecoderFuzzTarget(BiConsumer<byte[], ScriptLimits> decoder, Stream<byte[]> seeds) {
        this.decoder = decoder;
        this.seeds = seeds.toList();
    }

    /** Returns the target for {@code cjson.decode}. */
    public static FuzzTarget json() {
        return new LuaDecoderFuzzTarget(
                JsonDecoder::decode,
                Stream.of(
                                "{\"id\":7,\"tags\":[\"a\",null,true,false],\"more\":{}}",
                                " [-0.5e+10,0x1F,[[]]] ",
                                "\"\\u00e4\\ud834\\udd1e\\t\\\\\"")
                        .map(text -> text.getBytes(UTF_8)));
    }

    /** Returns the target for {@code cmsgpack.unpack}. */
    public static FuzzTarget messagePack() {
        return new LuaDecoderFuzzTarget(
                MessagePackDecoder::decode,
                Stream.of(
                                "82a2696407a47461677394a161c0c3c2",
                                "dc0003cc80d2ffffff00cf0000010000000000ca3fc00000cb400921fb54442d18",
                                "df00000001da00016bdd00000001e0")
                        .map(HexFormat.of()::parseHex));
    }

    @Override
    public List<byte[]> seeds() {
        return seeds;
    }

    @Override
    public boolean parse(byte[] input) {
        try {
            decoder.accept(input, LIMITS);
            return true;
        } catch (ScriptException _) {
            return false;
        }
    }
}
