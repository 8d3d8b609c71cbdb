package org.uitto.entity.transactions;

import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/** The message of a call whose idempotency key has an owner. Its class name and its components are part of protocol version 9. */
record OwnedCall(CallRequest call, KeyOwner owner) implements ProcedureCall, KryoSerializable {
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
        return call.lookup(owner);
    }

    @Override
    public ActorRef<TransactionOutcome> replyTo() {
        return call.replyTo();
    }

    @Override
    public Expansion expand(Source source) {
        return call.expand(source, owner);
    }

    @Override
    public TransactionOutcome startOnHeldState(Source source) {
        return call.startOnHeldState(source);
    }

    @Override
    public ProcedureCall withoutOwner() {
        return call;
    }
}
