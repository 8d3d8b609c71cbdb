package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.idempotency.KeyFences;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.idempotency.ResultEraser;
import org.uitto.replicated.internal.idempotency.StoredResults;
import org.uitto.replicated.internal.idempotency.StoredResults.Place;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/**
 * The idempotency keys of a log's transactions, and their fences. The keys are rows of {@link Transact#KEYS_PART}, which has no entities. The
 * log gets that part with its first key, and does not list it. Used on the replica's thread.
 */
final class TransactionKeys {
    /** The fence that the requests of one owner raise, or those that have none. */
    private record OfOwner(String key, long owner) {}

    /** The fence that all requests with an owner raise, for those that have none. */
    private record OfAllOwners(String key) {}

    private final TransactionHandler.Parts parts;
    private final StateMachineContext context;
    private @Nullable StoredResults results;

    /** Those of this term; null before its first request with a key. */
    private @Nullable KeyFences fences;

    /** That of this term; null before the first. */
    private @Nullable ResultEraser eraser;

    TransactionKeys(TransactionHandler.Parts parts, StateMachineContext context) {
        this.parts = parts;
        this.context = context;
    }

    /** Another leader may have seen requests since this one's last term. */
    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    void onElected(ReplicaNotice.Elected elected) {
        fences = null;
        eraser = new ResultEraser(context, (Mailboxes<Object>) elected.mailboxes());
    }

    ResultEraser eraser() {
        return Objects.requireNonNull(eraser);
    }

    /** Returns the steps whose data the stores have to load for a request. */
    static List<InPart> stepsToLoad(Transact request, PartRunners runners) {
        PartRunner keys = request.hasKey() ? runners.running(Transact.KEYS_PART) : null;
        if (keys == null) {
            return request.values();
        }
        List<InPart> all = new ArrayList<>(request.values());
        all.add(new InPart(Transact.KEYS_PART, placeOf(keys, request).toLoad()));
        return all;
    }

    private static Place placeOf(PartRunner keys, Transact request) {
        return Place.of(keys.definition.addressing(), request);
    }

    /** Returns the runner of the keys, or rejects the request. */
    PartRunner runnerFor(SharedState state, Object request) {
        return parts.runnerFor(state, new InPart(Transact.KEYS_PART, request));
    }

    private StoredResults results() {
        results = results == null ? new StoredResults(context) : results;
        return results;
    }

    /** Returns the outcome that the key of a request has stored, or that it is fenced out; null if it can be handled. */
    @Nullable
    TransactionOutcome lookUp(SharedState state, Transact request) {
        if (state.catalog.find(Transact.KEYS_PART) != null) {
            PartRunner keys = runnerFor(state, request);
            TransactionOutcome stored =
                    results().find(StoredValues.rowsOf(keys.stateIn(state)), placeOf(keys, request), request);
            if (stored != null) {
                return stored;
            }
        }
        return request.mark() == Transact.NO_MARK || admits(request) ? null : new TransactionOutcome.FencedOut(mark());
    }

    /** Returns the decision of {@code keys} that stores the outcome of a request. */
    Decision<Object, Object> store(SharedState state, PartRunner keys, Transact request, TransactionOutcome outcome) {
        boolean isErased = eraser().isErasing(request.sources());
        return parts.decide(
                state,
                keys,
                new KeyTask(
                        "",
                        List.of(),
                        rows -> results().add(rows, placeOf(keys, request), request, outcome, isErased)));
    }

    /** A request without an owner may be a repeat of any other, but the owners of a key do not delay each other. */
    private boolean admits(Transact request) {
        String key = request.header().key();
        KeyOwner owner = request.owner();
        Object other = owner.isAny() ? new OfAllOwners(key) : new OfOwner(key, KeyOwner.ANY.hash());
        return fences().admits(KeyFences.NO_SESSION, new OfOwner(key, owner.hash()), request.mark())
                && fences().admits(KeyFences.NO_SESSION, other, request.mark());
    }

    /** However this request ends, no commit with its key that was sent before passes after it. */
    void raiseFence(Transact request) {
        String key = request.header().key();
        fences().raise(KeyFences.NO_SESSION, new OfOwner(key, request.owner().hash()));
        if (!request.owner().isAny()) {
            fences().raise(KeyFences.NO_SESSION, new OfAllOwners(key));
        }
    }

    private KeyFences fences() {
        fences = fences == null ? new KeyFences(context) : fences;
        return fences;
    }

    long mark() {
        return fences().mark();
    }
}
