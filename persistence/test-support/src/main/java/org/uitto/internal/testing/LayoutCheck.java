package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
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

/** Checks a serializer against golden bytes, every truncation of them, and random corruption. */
public final class LayoutCheck {
    /** The settings of an actor system that can serialize the references of remote actors. */
    public static final String REMOTING = """
            pekko.actor.provider = remote
            pekko.remote.warn-about-direct-use = off
            pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = 0 } }
            """;

    private static final int MUTATIONS = Seeds.count(1_000, 20_000);
    private static final long ALLOWED_BYTES = 256 * 1024;

    /** A function of the codec, whose module this one cannot depend on. */
    public interface Writer<T> {
        T apply(Object value) throws Exception;
    }

    /** Reads a value, or rejects the bytes with a checked exception. */
    public interface Reader {
        Object read(int id, byte[] bytes, int offset, int length) throws Exception;
    }

    private final Writer<Integer> ids;
    private final Writer<byte[]> writer;
    private final Reader reader;
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    public LayoutCheck(Writer<Integer> ids, Writer<byte[]> writer, Reader reader) {
        this.ids = ids;
        this.writer = writer;
        this.reader = reader;
    }

    /** Asserts that {@code value} is serialized as {@code hex} under {@code id}, and can be read back. */
    public void golden(Object value, int id, String hex) {
        assertEquals(hex, HexFormat.of().formatHex(assertDoesNotThrow(() -> writer.apply(value))));
        assertEquals(id, assertDoesNotThrow(() -> ids.apply(value)));
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertEquals(value, assertDoesNotThrow(() -> reader.read(id, bytes, 0, bytes.length)));
    }

    /** Asserts that every truncation of the serialized {@code value} is rejected. */
    public void truncations(Object value) {
        byte[] bytes = assertDoesNotThrow(() -> writer.apply(value));
        for (int length = 0; length < bytes.length; length++) {
            assertTrue(isRefused(value, Arrays.copyOf(bytes, length)), length + " of " + bytes.length + " bytes");
        }
        assertTrue(isRefused(value, Arrays.copyOf(bytes, bytes.length + 1)), "one byte too many");
    }

    /** Asserts that corrupt bytes of {@code value} give an error or a value, with bounded allocation. */
    public void mutations(Object value, long seed) {
        // On a new thread, whose short stack makes the exceptions several times cheaper.
        assertTimeoutPreemptively(Duration.ofMinutes(10), () -> readMutations(value, seed));
    }

    private void readMutations(Object value, long seed) {
        byte[] bytes = assertDoesNotThrow(() -> writer.apply(value));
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

    private long allocatedByReading(Object value, byte[] bytes) {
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

    private boolean isRefused(Object value, byte[] bytes) {
        try {
            Object read = reader.read(ids.apply(value), bytes, 0, bytes.length);
            assertEquals(value.getClass(), read.getClass());
            return false;
        } catch (RuntimeException e) {
            throw new AssertionError("Not a clear error for " + HexFormat.of().formatHex(bytes), e);
        } catch (Exception e) {
            assertNotNull(e.getMessage());
            return true;
        }
    }
}
