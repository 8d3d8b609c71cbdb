package org.uitto.failure.internal;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Decides which throwables of application code are contained. Every call of a handler, callback or serializer is guarded like this:
 *
 * <pre>{@code
 * } catch (Throwable thrown) {
 *     reject(command, ApplicationExceptionPolicy.contain(thrown));
 * }
 * }</pre>
 *
 * <p>Differs from Scala's {@code NonFatal}: a {@link LinkageError}, an {@link InterruptedException} and a {@code ControlThrowable} are
 * contained too, because the next leader would run the same code on the same command.
 */
public final class ApplicationExceptionPolicy {
    /** Bounds the causes and suppressed throwables that are inspected, which may form a cycle. */
    private static final int MAX_THROWABLES = 1_000;

    private static final int MAX_DESCRIPTION_CHARS = 2_000;

    private ApplicationExceptionPolicy() {}

    /**
     * Returns a throwable that is safe to log and to print: {@code thrown} itself, or a substitute with its class name and stack trace if
     * printing it would throw or never end.
     *
     * @throws VirtualMachineError if {@code thrown} is one, except for a {@link StackOverflowError}, which affects only one call
     */
    public static Throwable contain(Throwable thrown) {
        rethrowIfFatal(thrown);
        try {
            return isPrintable(thrown) ? thrown : new UnprintableException(thrown);
        } catch (Throwable whilePrinting) {
            rethrowIfFatal(whilePrinting);
            return new UnprintableException(thrown);
        }
    }

    /** Contains {@code thrown} and returns its class and message, short enough for a reply or a status. */
    public static String describe(Throwable thrown) {
        String text = String.valueOf(contain(thrown).toString());
        return text.length() <= MAX_DESCRIPTION_CHARS ? text : text.substring(0, MAX_DESCRIPTION_CHARS) + "...";
    }

    private static void rethrowIfFatal(Throwable thrown) {
        if (thrown instanceof VirtualMachineError fatal && !(thrown instanceof StackOverflowError)) {
            throw fatal;
        }
    }

    /** Calls every overridable method that a logger calls. */
    private static boolean isPrintable(Throwable thrown) {
        Queue<Throwable> pending = new ArrayDeque<>(List.of(thrown));
        for (int count = 0; count < MAX_THROWABLES && !pending.isEmpty(); count++) {
            Throwable next = pending.remove();
            var _ = next.toString() + next.getMessage() + next.getStackTrace().length;
            pending.addAll(List.of(next.getSuppressed()));
            if (next.getCause() != null) {
                pending.add(next.getCause());
            }
        }
        return pending.isEmpty();
    }

    /** Substitute for a throwable that cannot be printed. */
    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnprintableException(Throwable original) {
            super(original.getClass().getName() + ", whose message or causes cannot be printed");
            try {
                setStackTrace(original.getStackTrace());
            } catch (Throwable whileCopying) { // The stack trace of the catch clause remains.
                rethrowIfFatal(whileCopying);
            }
        }
    }
}
