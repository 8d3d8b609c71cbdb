package org.uitto.testkit.internal.support;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Seeds the calling thread's {@link ThreadLocalRandom}. Pekko takes each actor's uid from it, and an {@code ActorRef}'s
 * hash code is its uid, so hash maps of actors would otherwise have a different order in each run.
 *
 * <p>{@code ThreadLocalRandom} cannot be seeded through its API, so the field is written with {@code sun.misc.Unsafe},
 * which Pekko uses too. On a JVM that forbids this, runs are still deterministic except for such orders.
 */
public final class RandomSeeder {
    private static final @Nullable MethodHandle PUT_SEED = findPutSeed();

    private RandomSeeder() {}

    /** Returns whether this JVM allows setting the seed. */
    public static boolean isSettable() {
        return PUT_SEED != null;
    }

    /** Determines the next random number. Later ones also depend on the thread, because each draw adds twice its id to the seed. */
    public static void seed(long seed) {
        MethodHandle putSeed = PUT_SEED;
        if (putSeed == null) {
            return;
        }
        ThreadLocalRandom
                .current(); // Triggers the thread's own lazy seeding first, which would overwrite the seed later.
        try {
            putSeed.invokeExact(
                    Thread.currentThread(), seed - 2 * Thread.currentThread().threadId());
        } catch (Throwable e) {
            throw new IllegalStateException("Cannot seed the thread's random numbers", e);
        }
    }

    private static @Nullable MethodHandle findPutSeed() {
        try {
            Class<?> unsafeClass = Class.forName("sun.misc.Unsafe");
            Field instance = unsafeClass.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            Object unsafe = instance.get(null);
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            Field seed = Thread.class.getDeclaredField("threadLocalRandomSeed");
            long offset = (long)
                    lookup.findVirtual(unsafeClass, "objectFieldOffset", MethodType.methodType(long.class, Field.class))
                            .invoke(unsafe, seed);
            MethodHandle putLong = lookup.findVirtual(
                            unsafeClass,
                            "putLong",
                            MethodType.methodType(void.class, Object.class, long.class, long.class))
                    .bindTo(unsafe);
            return MethodHandles.insertArguments(putLong, 1, offset)
                    .asType(MethodType.methodType(void.class, Thread.class, long.class));
        } catch (Throwable _) {
            return null;
        }
    }
}
