package org.uitto.replicated.internal.part;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Marks the threads that run the function of a transaction, so that a request which would bypass it is refused. */
public final class TransactionScope {
    public static final TransactionScope OUTSIDE = new TransactionScope(null);

    /** That of a function of {@code run} or {@code submit}, which may read outside of its transaction. */
    public static final TransactionScope CLOSURE = new TransactionScope(null);

    /** That of a thread in the application's code. {@link #OUTSIDE} is entered for Uitto's own requests, which are never refused. */
    private static final TransactionScope APPLICATION = new TransactionScope(null);

    private static final ThreadLocal<TransactionScope> CURRENT = ThreadLocal.withInitial(() -> APPLICATION);

    private static volatile @Nullable ForeignTransactions foreign;

    /** Saves the lookup in a process without transactions. */
    private static volatile boolean isUsed;

    /** Null unless this is the scope of a procedure. */
    private final @Nullable Consumer<RuntimeException> abort;

    /** The transactions of a framework, such as Spring, whose rollback cannot undo a command. */
    public interface ForeignTransactions {
        /** Returns the cause and the remedy if one is open on the calling thread. */
        Optional<String> refusal();

        /** Makes the commit of the one that is open on the calling thread throw {@code failure}. */
        void abort(RuntimeException failure);
    }

    private TransactionScope(@Nullable Consumer<RuntimeException> abort) {
        this.abort = abort;
    }

    /** Returns the scope of a procedure. {@code abort} prevents its commit, even if it does not notice a refusal. */
    public static TransactionScope ofProcedure(Consumer<RuntimeException> abort) {
        return new TransactionScope(abort);
    }

    @SuppressWarnings("ReferenceEquality")
    public static boolean isInside() {
        return isUsed && (CURRENT.get() == CLOSURE || isInProcedure());
    }

    /** Refuses commands during {@code transactions} from now on, in the whole process. */
    public static void refuseDuring(ForeignTransactions transactions) {
        foreign = transactions;
    }

    /** Returns why this thread may send no command to {@code receiver}, if it has a foreign transaction open. */
    @SuppressWarnings("ReferenceEquality")
    public static Optional<String> foreignRefusal(Object receiver) {
        ForeignTransactions transactions = foreign;
        return transactions == null || CURRENT.get() != APPLICATION
                ? Optional.empty()
                : transactions
                        .refusal()
                        .map(reason -> "A write or command for " + receiver + " had no effect, because " + reason);
    }

    /** Makes the open foreign transaction fail with its {@link #foreignRefusal}, for a caller that cannot throw. */
    public static void abortForeignTransaction(String refusal) {
        Objects.requireNonNull(foreign).abort(new IllegalStateException(refusal));
    }

    /** Throws the {@link #foreignRefusal}, if there is one. */
    public static void requireNoForeignTransaction(Object receiver) {
        foreignRefusal(receiver).ifPresent(message -> {
            throw new IllegalStateException(message);
        });
    }

    public static boolean isInProcedure() {
        return isUsed && CURRENT.get().abort != null;
    }

    /** Refuses a command for {@code receiver} inside the function of a transaction, or a foreign transaction. */
    public static void requireOutside(Object receiver) {
        if (isInside()) {
            throw refuse(
                    "A command for " + receiver
                            + " would bypass the transaction, and be repeated with each attempt. Use the methods of tx, or send it after the transaction.");
        }
        requireNoForeignTransaction(receiver);
    }

    /** Refuses any request inside a procedure, whose log could not serve it while the procedure waits. */
    public static void requireNoProcedure(String kind, String receiver) {
        if (isInProcedure()) {
            throw refuseInProcedure(kind, receiver);
        }
    }

    /** Like {@link #requireNoProcedure} inside a procedure, for a caller that cannot throw. */
    public static IllegalStateException refuseInProcedure(String kind, String receiver) {
        return refuse(
                "The procedure had no effect, because its request for " + kind + " " + receiver
                        + " bypasses tx, and its log handles nothing while it runs. Use the methods of tx, or make the request before the call, and pass the result as a field.");
    }

    /** Returns a refusal, which aborts the procedure that runs on this thread, if one does. */
    public static IllegalStateException refuse(String message) {
        IllegalStateException refusal = new IllegalStateException(message);
        Consumer<RuntimeException> own = CURRENT.get().abort;
        if (own != null) {
            own.accept(refusal);
        }
        return refusal;
    }

    /** Makes this the scope of the calling thread, and returns the one that it had. */
    @SuppressWarnings("ReferenceEquality")
    public TransactionScope enter() {
        if (this != OUTSIDE && this != APPLICATION && !isUsed) {
            isUsed = true;
        }
        TransactionScope before = CURRENT.get();
        CURRENT.set(this);
        return before;
    }
}
