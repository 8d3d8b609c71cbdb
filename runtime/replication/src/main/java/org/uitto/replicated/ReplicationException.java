package org.uitto.replicated;

import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a command. An {@code ask} of a replicated actor fails with one of the subclasses, which indicates
 * whether the command may have taken effect.
 */
public abstract sealed class ReplicationException extends RuntimeException implements Cloneable {
    private static final long serialVersionUID = 1;

    private int errorNumber;

    private ReplicationException(String message) {
        super(message, null, false, true);
    }

    /** Records nothing, because the exception is created far from the cause. A blocking call throws it with the stack trace of its caller. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /** Returns a copy with the stack trace of this thread, to throw after waiting for a result. Several calls may fail with the original. */
    public final ReplicationException withCaller() {
        try {
            ReplicationException copy = (ReplicationException) clone();
            StackTraceElement[] frames = new Throwable().getStackTrace();
            copy.setStackTrace(Arrays.copyOfRange(frames, Math.min(1, frames.length), frames.length));
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Returns the number of the internal error code; 0 if there is none. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public final int errorNumber() {
        return errorNumber;
    }

    /**
     * Sets {@link #errorNumber}, before the exception is thrown. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public final void setErrorNumber(int number) {
        errorNumber = number;
    }

    /** Returns whether the command had no effect and never will, so that it is safe to retry. */
    public abstract boolean isWithoutEffect();

    /** No leader of the group is known. The command was not handled. */
    public static final class NotLeader extends ReplicationException {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message a description of what was attempted, and for how long
         */
        public NotLeader(String message) {
            super(message);
        }

        @Override
        public boolean isWithoutEffect() {
            return true;
        }
    }

    /** The command could not finish in time, because too many are pending. It was not handled; reduce the load or retry later. */
    public static final class Overloaded extends ReplicationException {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message the limit that was reached, and its setting
         */
        public Overloaded(String message) {
            super(message);
        }

        @Override
        public boolean isWithoutEffect() {
            return true;
        }
    }

    /**
     * The outcome is unknown: the command may have been handled, and its events may already be committed or may be
     * committed later.
     */
    public static final class UnknownOutcome extends ReplicationException {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message a description of what was lost, and when
         */
        public UnknownOutcome(String message) {
            super(message);
        }

        @Override
        public boolean isWithoutEffect() {
            return false;
        }
    }

    /**
     * The command was rejected, because its handler threw an exception or the command cannot be serialized or sent, or
     * for the reason of a subclass. It had no effect.
     */
    public static sealed class Rejected extends ReplicationException {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message the reason for the rejection
         */
        public Rejected(String message) {
            super(message);
        }

        @Override
        public boolean isWithoutEffect() {
            return true;
        }
    }

    /**
     * The command would have grown the state, and a member of the group has reached {@code uitto.memory.limit} or
     * {@code uitto.store.min-free-space}. It had no effect. Reads, and commands that shrink the state, still work.
     *
     * @see MemoryLimitExempt
     */
    public static final class MemoryLimitReached extends Rejected {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message the node and its limit
         */
        public MemoryLimitReached(String message) {
            super(message);
        }
    }

    /**
     * The command or read went to a group from which a split has moved its entity. It had no effect. {@code ClusterSharding}
     * retries at the new group by itself.
     */
    public static final class SlicesMoved extends Rejected {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message the group and the slices that it still has
         */
        public SlicesMoved(String message) {
            super(message);
        }
    }

    /**
     * The command would have sent a durable message, and its group has too many undelivered ones. It had no effect. Commands that send
     * nothing still work.
     */
    public static final class OutboxFull extends Rejected {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message the group, its backlog and the limits
         */
        public OutboxFull(String message) {
            super(message);
        }
    }

    /** The {@linkplain IdempotentRef idempotency key} was used with a different command, with other versions of its classes, or before an erasure. This one had no effect. */
    public static final class IdempotencyKeyReused extends Rejected {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public IdempotencyKeyReused(String message) {
            super(message);
        }
    }

    /** A repeat cannot be answered: the command has stored an effect with this {@linkplain IdempotentRef idempotency key}, but its reply is not available. */
    public static final class AlreadyHandled extends Rejected {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public AlreadyHandled(String message) {
            super(message);
        }

        @Override
        public boolean isWithoutEffect() {
            return false;
        }
    }

    /** No replica of some group can serve a query of a view: the view is being built, is disabled, or is not defined on the nodes. */
    public static final class ViewUnavailable extends Rejected {
        private static final long serialVersionUID = 1;

        private final boolean isBuilding;

        /**
         * Creates the exception.
         *
         * @param message the group, the view and the reason
         */
        public ViewUnavailable(String message, boolean isBuilding) {
            super(message);
            this.isBuilding = isBuilding;
        }

        /** Returns whether a replica is building the view, so that a later query will succeed without any intervention. */
        public boolean isBuilding() {
            return isBuilding;
        }
    }

    /**
     * The command would have given its entity a key that another has in a unique constraint. It had no effect. A lookup fails with it for a key
     * that several entities had before the constraint. The message contains neither the key nor its owner.
     */
    public static final class DuplicateKey extends Rejected {
        private static final long serialVersionUID = 1;

        private final String constraint;

        /** Creates the exception. */
        public DuplicateKey(String message, String constraint) {
            super(message);
            this.constraint = constraint;
        }

        /** Returns the name of the constraint. */
        public String constraint() {
            return constraint;
        }
    }

    /** The write would have left a reference of a table without its parent. It had no effect. The message names both records. */
    public static final class BrokenReference extends Rejected {
        private static final long serialVersionUID = 1;

        private final String reference;

        /** Creates the exception. */
        public BrokenReference(String message, String reference) {
            super(message);
            this.reference = reference;
        }

        /** Returns the child's table and field, such as {@code Pet.ownerId}. */
        public String reference() {
            return reference;
        }
    }

    /** A write of a transaction has not agreed: it has neither persisted nor sent anything, or has replied with an error. The transaction had no effect. */
    public static final class Refused extends Rejected {
        private static final long serialVersionUID = 1;

        private final int step;
        private final transient @Nullable Object reply;

        /** Creates the exception. */
        public Refused(String message, int step, Optional<Object> reply) {
            super(message);
            this.step = step;
            this.reply = reply.orElse(null);
        }

        /** Returns the position of that write among the writes of the transaction, from 0. */
        public int step() {
            return step;
        }

        /** Returns the reply of that write; empty if it has none. */
        public Optional<Object> reply() {
            return Optional.ofNullable(reply);
        }
    }

    /** In each attempt of a transaction until its timeout, something that it had read has changed before the commit. It had no effect. */
    public static final class Conflict extends Rejected {
        private static final long serialVersionUID = 1;

        /**
         * Creates the exception.
         *
         * @param message names the entity
         */
        public Conflict(String message) {
            super(message);
        }
    }

    /** A unique constraint or a reference cannot be checked at present, for example because its index is being built. The command had no effect. */
    public static final class UniqueUnavailable extends Rejected {
        private static final long serialVersionUID = 1;

        /** Creates the exception. */
        public UniqueUnavailable(String message) {
            super(message);
        }
    }
}
