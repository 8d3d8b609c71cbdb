package org.uitto.replicated.internal.part;

import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.part.ProcedureCall.Interruption;

/**
 * Records why one run of a procedure has been ended early. The first cause holds, even if the procedure catches the
 * {@link Interruption}. Not thread-safe.
 */
public final class ProcedureRun {
    /** The reason for an interruption. */
    public sealed interface Cause {}

    /** The procedure uses an entity type whose part its call does not name. */
    public record NeedsType(String type) implements Cause {}

    /** The procedure streams, and so has to start again on another thread. */
    public record NeedsHeldState() implements Cause {}

    /** Only the caller can run the procedure. */
    public record NeedsCaller(String reason) implements Cause {}

    /** The call waits for a mailbox or for the disk store, and then runs again. */
    public record Waits(CallHandler.Result next) implements Cause {}

    /** The procedure has exceeded its CPU time, and its caller gets {@code reply}. */
    public record OutOfTime(TransactionOutcome reply) implements Cause {}

    /** The call fails like a command whose handler has thrown {@code failure}. */
    public record Failed(RuntimeException failure) implements Cause {}

    private @Nullable Cause cause;

    /** Returns the error that ends the run. */
    public Interruption interrupt(Cause next) {
        cause = cause == null ? next : cause;
        return new Interruption();
    }

    /** Throws again if the run has been interrupted. */
    public void requireRunning() {
        if (cause != null) {
            throw new Interruption();
        }
    }

    /** Returns null unless the run has been interrupted. */
    public @Nullable Cause cause() {
        return cause;
    }
}
