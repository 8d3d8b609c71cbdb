package org.uitto.replicated.internal.machine;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.Rejection;

/** A call that the leader of a shared log makes itself. It is never serialized, and ends with the leadership. */
public abstract class LeaderCall implements ProcedureCall {
    /** The {@link #name} of a call that runs no procedure of the application, or has not read it yet. */
    public static final String BOOKKEEPING = "scheduler";

    private final ActorSystem<?> system;
    private final String mailbox;

    /** @param id tells its mailbox from those of other calls */
    protected LeaderCall(ActorSystem<?> system, String id) {
        this.system = system;
        this.mailbox = InPart.keyOf("", "scheduled " + id);
    }

    /** Receives the outcome on the replica's thread, once it is committed or confirmed. */
    public void onOutcome(TransactionOutcome outcome) {}

    /** Receives the reason why the call had no effect, on the replica's thread. */
    public void onRejected(Rejection reason, boolean isTemporary) {}

    /** Returns whether the memory limit applies to its writes. */
    public boolean countsAsGrowth() {
        return false;
    }

    @Override
    public String name() {
        return BOOKKEEPING;
    }

    @Override
    public final String mailbox() {
        return mailbox;
    }

    @Override
    public final @Nullable Transact lookup() {
        return null;
    }

    @Override
    public final ActorRef<TransactionOutcome> replyTo() {
        return system.ignoreRef();
    }

    @Override
    public final TransactionOutcome startOnHeldState(Source source) {
        throw new IllegalStateException("Only a read runs on a held state");
    }
}
