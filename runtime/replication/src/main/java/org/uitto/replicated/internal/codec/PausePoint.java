package org.uitto.replicated.internal.codec;

import java.util.function.Supplier;

/** The places at which a long computation in the background may be paused by the code that has started it. */
public final class PausePoint {
    private static final ScopedValue<Runnable> HANDLER = ScopedValue.newInstance();

    private PausePoint() {}

    /** Runs a task, and calls {@code handler} at each of its pause points. */
    public static <T> T callWith(Runnable handler, Supplier<T> task) {
        return ScopedValue.where(HANDLER, handler).call(task::get);
    }

    /** Marks a pause point. The caller must hold no lock. */
    public static void reach() {
        if (HANDLER.isBound()) {
            HANDLER.get().run();
        }
    }
}
