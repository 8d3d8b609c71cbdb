package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;

/** Checks a serializer against golden bytes, every truncation of them, and random corruption. */
final class LayoutCheck {
    private static final int MUTATIONS = Seeds.count(1_000, 20_000);
    private static final long ALLOWED_BYTES = 256 * 1024;

    private final KryoCodec codec;
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    LayoutCheck(KryoCodec codec) {
        this.codec = codec;
    }

    /** Asserts that {@code value} is serialized as {@code hex} under {@code id}, and can be read back. */
    void golden(Object value, int id, String hex) throws KryoSerializationException {
        assertEquals(hex, HexFormat.of().formatHex(codec.toBytes(value)));
        assertEquals(id, codec.idOf(value));
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertEquals(value, codec.fromBytes(id, bytes, 0, bytes.length));
    }

    /** Asserts that every truncation of the serialized {@code value} is rejected. */
    void truncations(Object value) throws KryoSerializationException {
        byte[] bytes = codec.toBytes(value);
        for (int length = 0; length < bytes.length; length++) {
            assertTrue(isRefused(value, Arrays.copyOf(bytes, length)), length + " of " + bytes.length + " bytes");
        }
        assertTrue(isRefused(value, Arrays.copyOf(bytes, bytes.length + 1)), "one byte too many");
    }

    /** Asserts that corrupt bytes of {@code value} give an error or a value, with bounded allocation. */
    void mutations(Object value, long seed) {
        // On a new thread, whose short stack makes the exceptions several times cheaper.
        assertTimeoutPreemptively(Duration.ofMinutes(10), () -> readMutations(value, seed));
    }

    private void readMutations(Object value, long seed) throws KryoSerializationException {
        byte[] bytes = codec.toBytes(value);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] damaged = corrupt(bytes, random);
            long first = allocatedByReading(value, damaged);
            // The first use of an error path loads its classes, which counts as allocation too.
            long allocatedBytes = first < ALLOWED_BYTES ? first : allocatedByReading(value, damaged);
            assertTrue(
                    allocatedBytes < ALLOWED_BYTES,
                    () -> allocatedBytes + " bytes allocated for "
                            + HexFormat.of().formatHex(damaged));
        }
    }

    private long allocatedByReading(Object value, byte[] bytes) throws KryoSerializationException {
        long before = threads.getCurrentThreadAllocatedBytes();
        isRefused(value, bytes);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private static byte[] corrupt(byte[] bytes, SplittableRandom random) {
        byte[] damaged = bytes.clone();
        int changes = 1 + random.nextInt(3);
        for (int change = 0; change < changes; change++) {
            int at = random.nextInt(damaged.length);
            damaged[at] =
                    random.nextBoolean() ? (byte) (damaged[at] ^ 1 << random.nextInt(8)) : (byte) random.nextInt(256);
        }
        return damaged;
    }

    private boolean isRefused(Object value, byte[] bytes) throws KryoSerializationException {
        try {
            Object read = codec.fromBytes(codec.idOf(value), bytes, 0, bytes.length);
            assertEquals(value.getClass(), read.getClass());
            return false;
        } catch (KryoSerializationException e) {
            assertNotNull(e.getMessage());
            return true;
        } catch (RuntimeException e) {
            throw new AssertionError("Not a clear error for " + HexFormat.of().formatHex(bytes), e);
        }
    }
}
