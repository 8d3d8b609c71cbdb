package org.uitto.kryo.internal.release;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/** Finds the code that gives stored data another value each time it is read, and so on each replica. Thread-safe. */
public final class RepeatedReads {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_PAUSES = 20;

    /** Whether all reads of a subject have agreed so far. */
    private final Map<String, Boolean> isRepeatable = new ConcurrentHashMap<>();

    /** Returns whether two reads of {@code subject} have differed. */
    public boolean hasDiffered(String subject) {
        return !isRepeatable.getOrDefault(subject, true);
    }

    /**
     * Reads a value that its class changes twice, and returns why it must be refused. After one difference, that holds for all such values.
     *
     * @param subject names the field or the class
     */
    public <T> Optional<String> refusal(String subject, Callable<T> read, BiPredicate<T, T> isSame) {
        if (!hasDiffered(subject)) {
            try {
                T first = read.call();
                if (!isRepeatable.containsKey(subject)) {
                    awaitNextMillisecond();
                }
                isRepeatable.merge(subject, isSame.test(first, read.call()), Boolean::logicalAnd);
            } catch (Throwable e) {
                ApplicationExceptionPolicy.contain(e); // A failed copy shows no difference.
            }
        }
        return hasDiffered(subject)
                ? Optional.of("Reading the stored data twice gives two values for " + subject
                        + ", so the replicas would differ. Let its constructor use a constant or the other fields,"
                        + " not a clock or a random value; see docs/reference/class-changes.md")
                : Optional.empty();
    }

    /** This is the clock of the application's code, which cannot be injected. */
    private static void awaitNextMillisecond() {
        long start = System.currentTimeMillis();
        for (int i = 0; i < MAX_PAUSES && System.currentTimeMillis() == start; i++) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
