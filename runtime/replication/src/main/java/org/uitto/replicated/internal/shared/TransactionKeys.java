package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.KeyedAttempt;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;

/**
 * The idempotency keys of a log's transactions. They are ordinary keys of the entities in {@link Transact#KEYS_PART}, which have no state. The log gets
 * that part with its first key, and does not list it.
 */
final class TransactionKeys {
    /** Spreads the rows over the slices, without an entity for each key. Stored keys depend on it. */
    private static final int ENTITY_COUNT = 256;

    private static final CommandDescription ONLY_FINGERPRINT =
            new CommandDescription(0, 0, -1, true, List.of(), List.of());

    /** Adds the part. It precedes the first transaction with a key in the mailbox of that key. */
    record AddPart(String mailbox) {}

    /** The reply to a lookup of a key that has no outcome. */
    enum Unused implements KeyedAttempt.Provisional {
        INSTANCE
    }

    private TransactionKeys() {}

    /** Returns the step that gets the outcome of the request's key, and that stores {@code reply} if there is none, unless that is {@link Unused}. */
    static InPart step(PartRunner keys, Transact request, Object reply, ActorRef<Object> replyTo) {
        String key = request.header().key();
        var keyed = new KeyedCommand.Described(
                key, request.header().fingerprint(), ONLY_FINGERPRINT, new Transact.Echo(reply, replyTo));
        String entityId = Integer.toString(Math.floorMod(key.hashCode(), ENTITY_COUNT));
        return new InPart(Transact.KEYS_PART, keys.definition.addressing().commandFor(entityId, keyed, null));
    }

    /** Returns the steps whose data the stores have to load for a request. */
    static List<InPart> stepsToLoad(Transact request, PartRunners runners) {
        PartRunner keys = request.hasKey() ? runners.running(Transact.KEYS_PART) : null;
        if (keys == null) {
            return request.values();
        }
        List<InPart> all = new ArrayList<>(request.values());
        all.add(step(keys, request, Unused.INSTANCE, request.replyTo().unsafeUpcast()));
        return all;
    }
}
