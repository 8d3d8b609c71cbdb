package org.uitto.entity.transactions;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/**
 * The message of a call. Its class name and its components are part of protocol version 8.
 *
 * @param number tells its mailbox from those of other calls
 * @param procedure see {@link ProcedureCodec}
 * @param parts those of the entity types that the procedure may use. The caller has checked that they are in this log
 * @param key the idempotency key; empty for none
 * @param mark see {@link Transact#mark}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record CallRequest(
        long number,
        String name,
        byte[] procedure,
        boolean isRead,
        List<String> parts,
        String key,
        long fingerprint,
        long mark,
        ActorRef<TransactionOutcome> replyTo)
        implements ProcedureCall, KryoSerializable {
    @Override
    public String mailbox() {
        return InPart.keyOf("", Long.toString(number));
    }

    /** Returns the part of an entity type; null if the call names none. */
    @Nullable
    String partOf(String type) {
        for (String part : parts) {
            if (part.length() - type.length() == part.indexOf('-') + 1 && part.endsWith(type)) {
                return part;
            }
        }
        return null;
    }

    @Override
    public @Nullable Transact lookup() {
        return lookup(KeyOwner.ANY);
    }

    @Nullable
    Transact lookup(KeyOwner owner) {
        return key.isEmpty()
                ? null
                : new TransactionKey(key, fingerprint, owner)
                        .reading(Transact.Mode.CHECK, List.of())
                        .create(List.of(), mark, replyTo);
    }

    @Override
    public Expansion expand(Source source) {
        return expand(source, KeyOwner.ANY);
    }

    Expansion expand(Source source, KeyOwner owner) {
        TransactionClient client = TransactionClient.ID.apply(source.system());
        return new CallExpansion(client, this, new TransactionKey(key, fingerprint, owner), source).run(reads -> reads);
    }

    @Override
    public TransactionOutcome startOnHeldState(Source source) {
        return HeldCall.start(TransactionClient.ID.apply(source.system()), this, source);
    }
}
