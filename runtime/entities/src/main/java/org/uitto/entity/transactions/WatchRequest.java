package org.uitto.entity.transactions;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.live.WatchMessage.Caller;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/**
 * A read that leaves its read set on the replica. Its class name and its components are part of protocol version 9.
 *
 * @param query unique in its caller
 * @param read grows with each read of the query
 * @param isFirst whether the query has had no result
 * @param isSlow whether its last two runs were
 * @param isOnReplica whether it has to run on the replica's thread
 */
record WatchRequest(
        CallRequest call, Caller caller, long query, long read, boolean isFirst, boolean isSlow, boolean isOnReplica)
        implements ProcedureCall, KryoSerializable {
    @Override
    public String name() {
        return call.name();
    }

    @Override
    public String mailbox() {
        return call.mailbox();
    }

    @Override
    public @Nullable Transact lookup() {
        return null;
    }

    @Override
    public ActorRef<TransactionOutcome> replyTo() {
        return call.replyTo();
    }

    @Override
    public Expansion expand(Source source) {
        if (source.isRehearsal()) { // A held state needs no loads.
            return isOnReplica ? call.expand(source) : Expansion.of(new TransactionOutcome.Done(List.of()));
        }
        return Expansion.of(WatchHandler.of(source).handle(this, source));
    }

    @Override
    public TransactionOutcome startOnHeldState(Source source) {
        return WatchHandler.of(source).startOnHeldState(this, source);
    }
}
