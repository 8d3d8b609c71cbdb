package org.uitto.replicated.internal.part;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * A procedure on its way to a replica of a shared log; see {@code docs/internals/mechanisms/transactions.md#procedures}. Needs
 * protocol version 8.
 */
public interface ProcedureCall {
    /** Returns the class name of the procedure. */
    String name();

    /** Returns the class name of a command, or of the procedure that it calls. */
    static String classNameOf(Object command) {
        return command instanceof ProcedureCall call
                ? call.name()
                : command.getClass().getName();
    }

    /** Returns a mailbox of its own, because a call is independent of all other commands until it is expanded. */
    String mailbox();

    /** Returns the request that looks up its idempotency key; null if it has none. */
    @Nullable
    Transact lookup();

    ActorRef<TransactionOutcome> replyTo();

    /** Returns the form that protocol version 8 has. */
    default ProcedureCall withoutOwner() {
        return this;
    }

    /**
     * Runs the procedure on one state. That changes nothing, so it can always be repeated.
     *
     * @throws Interruption if the {@linkplain Source#run run} was interrupted, even if the procedure has caught that
     */
    Expansion expand(Source source);

    /** Starts a procedure that streams on another thread, and returns the reply that names that run. */
    TransactionOutcome startOnHeldState(Source source);

    /**
     * The result of one run of a procedure.
     *
     * @param request its writes; null if there is nothing to commit
     * @param reply turns the outcome of the request, or else an empty one, into that of the call
     */
    record Expansion(@Nullable Transact request, UnaryOperator<TransactionOutcome> reply) {
        public static Expansion of(TransactionOutcome reply) {
            return new Expansion(null, _ -> reply);
        }
    }

    /** One state of a log, for one run. A method that cannot serve the procedure now interrupts that run. */
    interface Source {
        ActorSystem<?> system();

        ProcedureRun run();

        /** Returns whether the procedure runs on another thread, only to find out what the disk store has to load. */
        boolean isRehearsal();

        /** Returns the objects of the replica. Only for a read, and not in a rehearsal. */
        ReplicaLocals replica();

        /** Returns the state of a part. */
        Object stateOf(String part);

        /** Returns the reply to a command that persists nothing. */
        Object read(InPart step);

        /** Returns the replies of the running parts other than these to a command that needs no load. Omits each part that rejects it. */
        Map<String, Object> readOtherParts(List<String> parts, Object command);

        /** Makes sure that the disk store has loaded what these commands need. A rehearsal only notes them. */
        void load(List<InPart> steps);

        /** Precedes a query of rows that are on disk. */
        void beforeStoredQuery();

        /** Ends the expansion, and fails the call as a command whose handler has thrown {@code cause}. */
        default Interruption fail(RuntimeException cause) {
            return run().interrupt(new ProcedureRun.Failed(cause));
        }
    }

    /** Ends a run of a procedure. It is no exception, so that the usual catch clauses let it pass. */
    final class Interruption extends Error {
        private static final long serialVersionUID = 1;

        public Interruption() {
            super("Uitto has ended this run of the procedure. Do not catch this error.", null, false, false);
        }
    }
}
