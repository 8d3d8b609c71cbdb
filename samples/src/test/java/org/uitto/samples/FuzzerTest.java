package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.internal.testing.Seeds;
import org.uitto.samples.fuzz.FuzzTarget;

/** Runs each fuzz target on its seeds and on a fixed set of mutations. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FuzzerTest {
    private static final int MUTATIONS = Seeds.count(20, 300);
    private static final byte[] EDGE_VALUES = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

    static Stream<String> targets() {
        return Fuzzer.TARGETS.keySet().stream().sorted();
    }

    @Tag(Seeds.TAG)
    @ParameterizedTest
    @MethodSource("targets")
    void acceptsItsSeedsAndSurvivesMutations(String name) throws IOException {
        FuzzTarget target = Objects.requireNonNull(Fuzzer.TARGETS.get(name)).get();
        List<byte[]> seeds = target.seeds();
        for (byte[] seed : seeds) {
            assertTrue(
                    target.parse(seed.clone()),
                    () -> "Rejected the seed " + HexFormat.of().formatHex(seed));
        }

        Random random = new Random(1);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] input = mutate(seeds.get(i % seeds.size()), random);
            assertDoesNotThrow(
                    () -> Fuzzer.run(target, input), () -> HexFormat.of().formatHex(input));
        }
    }

    private static byte[] mutate(byte[] seed, Random random) {
        byte[] input = Arrays.copyOf(seed, random.nextInt(8) == 0 ? 1 + random.nextInt(seed.length) : seed.length);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            input[random.nextInt(input.length)] =
                    random.nextBoolean() ? EDGE_VALUES[random.nextInt(EDGE_VALUES.length)] : (byte) random.nextInt();
        }
        return input;
    }
}
