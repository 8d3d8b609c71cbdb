package org.uitto.entity.internal.unique;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.table.Reference;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Enforces the unique constraints of one replica; see {@code docs/internals/mechanisms/transactions.md#unique-keys}. Not thread-safe. */
public final class UniqueKeys {
    /** The access to the states of entities. */
    public interface States {
        /** Calls {@code function} with the state of {@code record}, which it cannot change. Throws if that cannot be read. */
        Object compute(String entityId, EntityRecord record, Function<Object, Object> function)
                throws KryoSerializationException;
    }

    private final Declarations declarations;
    private final States states;
    private final UniqueRequests requests;
    private final IndexCheck check;

    /** Null unless this node leads. */
    private @Nullable Indexer indexer;

    /** Whether this replica has compared all rows with its functions in an earlier term. */
    private boolean isVerified;

    public UniqueKeys(
            EntityTypeKey<?> type,
            List<Unique<?>> declared,
            StateMachineContext context,
            States states,
            EntityStore store) {
        this.declarations = new Declarations(type, declared, context);
        this.states = states;
        this.check = new IndexCheck(declarations, states, store);
        this.requests = new UniqueRequests(declarations, check);
    }

    public UniqueRequests requests() {
        return requests;
    }

    /** Adds the changes of an entity's keys to {@code decision}, or throws a {@link RejectionException}. */
    public Decision<EntityEvent, EntityTable> complete(
            EntityTable before, Decision<EntityEvent, EntityTable> decision) {
        if (declarations.isUnused(before)) {
            return decision;
        }
        for (EntityEvent event : decision.events()) {
            if (changesState(event)) {
                return declarations.hasOnlyReferences(before)
                        ? decision
                        : update(before, decision.state(), event.entityId(), true)
                                .appendTo(decision);
            } else if (event instanceof EntityEvent.SplitUpdated updated
                    && updated.split().phase() == Split.Phase.PLANNED
                    && !updated.split().isMove()
                    && !Declarations.isSplit(before)) {
                throw new RejectionException(Rejection.of("Entity type " + declarations.type.name()
                        + " cannot be split: a unique constraint " + Declarations.ONE_GROUP
                        + ". See \"Split types\" in docs/guide/unique-keys.md."));
            }
        }
        return decision;
    }

    /** Returns whether the group has stored a reference. If it has not, that starts now. */
    public boolean hasStored(EntityTable table, Reference reference) {
        List<Constraint> stored = declarations.storedIn(table);
        int number = Declarations.numberOf(stored, reference.constraintName(), 1);
        if (number >= 0 && stored.get(number).isActive()) {
            return true;
        }
        indexIfDue(table); // The protocol version may have advanced since the last entry of this type.
        return false;
    }

    /** Returns the name of a stored reference from or to another type. */
    public Optional<String> referenceWith(EntityTable table, String type) {
        return declarations.storedIn(table).stream()
                .filter(each -> each.isActive() && Reference.involves(each.name(), type))
                .map(Constraint::name)
                .findFirst();
    }

    /** Returns {@code after} with the rows that follow from {@code event}, for a test kit without a log. */
    public EntityTable follow(EntityTable before, EntityEvent event, EntityTable after) {
        return declarations.isUnused(before) || !changesState(event)
                ? after
                : update(before, after, event.entityId(), false)
                        .appendTo(Decision.none(after))
                        .state();
    }

    /** Returns whether an event creates, changes or deletes its entity. */
    public static boolean changesState(EntityEvent event) {
        return event instanceof EntityEvent.Happened || event instanceof EntityEvent.Deleted;
    }

    private IndexUpdate update(EntityTable before, EntityTable after, String id, boolean checks) {
        IndexUpdate update = new IndexUpdate(before.rows(), declarations.storedIn(before));
        List<Constraint> constraints = update.constraints;
        if (indexer == null && constraints.isEmpty()) { // In a test kit.
            constraints.addAll(declarations.plan(before));
        }
        EntityRecord record = after.findOwned(declarations.type, id);
        // A deletion can only free keys, but it can break a reference.
        requireDeclared(
                record != null
                        ? constraints
                        : constraints.stream().filter(Constraint::isReference).toList());
        if (declarations.withKeys.isEmpty()
                && constraints.stream().allMatch(each -> !each.hasKeys() && each.isFinished())) {
            return update;
        }
        @Nullable IndexedKey[] stored = update.keysOf(id);
        @Nullable IndexedKey[] keys = new IndexedKey[stored.length];

        KeyFunctions functions = new KeyFunctions(states, id, record);
        boolean areAllKnown = true;
        for (Unique<?> declared : declarations.withKeys) {
            int number = Declarations.numberOf(constraints, declared.name(), declared.version());
            Constraint active = number >= 0 && constraints.get(number).isActive() ? constraints.get(number) : null;
            IndexedKey key = functions.keyIn(declared);
            // A stored key of another function says nothing about the entity's former key.
            boolean isTrusted = active != null && !active.isBuilding() && !declarations.isUnconfirmed(active);
            if (checks && key != null && (!isTrusted || !key.equals(stored[number]))) {
                boolean wasKnown = active != null && active.isKnown(stored[number]);
                requireCheckable(before, id, declared, active, key, wasKnown, functions.error);
            }
            if (active != null) {
                keys[number] = active.keyToStore(stored[number], key);
            }
            areAllKnown &= !IndexedKey.isUnknown(key);
        }
        for (int number : update.replace(id, stored, keys)) {
            Constraint shared = constraints.get(number);
            Unique<?> declared = Objects.requireNonNull(declarations.find(shared.name(), shared.version()));
            if (checks && !Objects.equals(keys[number], keyBefore(before, id, declared))) {
                throw new RejectionException(Rejection.duplicateKey(
                        shared.name(),
                        "of " + declarations.type.name() + ": another entity has this key. Nothing was persisted."));
            }
        }
        if (areAllKnown) {
            check.onCorrected(id);
        }
        return update;
    }

    private void requireDeclared(List<Constraint> constraints) {
        for (Constraint each : constraints) {
            if (declarations.lacks(each)) {
                throw new RejectionException(new Rejection(
                        ErrorCode.UNIQUE_UNDECLARED,
                        declarations
                                .unavailable(each.name(), each.version(), declarations.undeclared(each))
                                .message()));
            }
        }
    }

    /**
     * A command that leaves the key as it was is always accepted, even if the index does not have that key yet.
     *
     * @param wasKnown whether an earlier function has computed the entity's key, or that it has none
     */
    private void requireCheckable(
            EntityTable before,
            String id,
            Unique<?> declared,
            @Nullable Constraint active,
            IndexedKey key,
            boolean wasKnown,
            String error) {
        String gap = declarations.gapForWrite(before, active);
        boolean isKnown = key.kind() == IndexedKey.Kind.KEY;
        if (isKnown && gap == null) {
            return;
        }
        IndexedKey earlier = keyBefore(before, id, declared);
        if (!isKnown && !key.equals(earlier)) {
            throw new RejectionException(Rejection.of("Nothing was persisted, because " + declared
                    + " cannot compute the new key of entity \"" + id + "\": " + error
                    + ". Correct the command, or the constraint's function."));
        } else if (!isKnown
                && wasKnown) { // Whether the command changes the key is unknown, so the index could neither keep nor
            // free it.
            declarations.context.onRejectedWrite().run();
            throw new RejectionException(declarations.unavailable(
                    declared.name(),
                    declared.version(),
                    "cannot compute the key of stored entity \"" + id + "\", which was therefore not changed: " + error
                            + ". Correct its function"));
        } else if (gap != null && !key.equals(earlier) && !correctsEntity(earlier, active)) {
            if (indexer != null) {
                indexer.onKeyRefused(id);
            }
            throw new RejectionException(declarations.unavailable(declared.name(), declared.version(), gap));
        }
    }

    /** An entity whose key is missing from a finished index must be able to get one. */
    private boolean correctsEntity(@Nullable IndexedKey earlier, @Nullable Constraint active) {
        return IndexedKey.UNREADABLE.equals(earlier)
                || (IndexedKey.FUNCTION_FAILED.equals(earlier)
                        && active != null
                        && active.isFinished()
                        && active.count(IndexedKey.Kind.UNREADABLE) == 0
                        && !declarations.isUnconfirmed(active));
    }

    private @Nullable IndexedKey keyBefore(EntityTable before, String id, Unique<?> declared) {
        return new KeyFunctions(states, id, before.findOwned(declarations.type, id)).keyIn(declared);
    }

    /** Returns the task that makes the commands of an entity wait for the index; null if they need not. */
    public <Command> @Nullable EntityCommand<Command> prerequisite(
            EntityTable table, @Nullable String id, boolean isFromStash) {
        return indexer == null
                        || id == null
                        || id.isEmpty()
                        || declarations.isUnused(table)
                        || declarations.hasOnlyReferences(table)
                ? null
                : indexer.prerequisite(table, id, isFromStash);
    }

    /** Takes the mailboxes of a new term; null if this node no longer leads. */
    @SuppressWarnings("unchecked") // A task fits any type of entity.
    public void onLeadership(@Nullable Mailboxes<?> mailboxes) {
        isVerified |= indexer != null && indexer.isVerified;
        indexer =
                mailboxes == null ? null : new Indexer(declarations, states, (Mailboxes<Object>) mailboxes, isVerified);
        if (indexer == null) {
            check.onLeadershipLost();
        } else {
            check.onElected(indexer::onChecked);
        }
    }

    /** Takes an event from the log. */
    public void onApplied(EntityEvent event) {
        check.onApplied(event);
    }

    /** Must be called when the committed state is replaced or released. */
    public void onStateDiscarded() {
        check.reset();
    }

    public void onCommitted(EntityTable table) {
        check.onCommitted(table);
        indexIfDue(table);
    }

    public void indexIfDue(EntityTable table) {
        if (indexer != null && !declarations.isUnused(table)) {
            indexer.startIfDue(table);
        }
    }

    public void onTaskRejected(Rejection reason) {
        Objects.requireNonNull(indexer).retry(reason.message());
    }
}
