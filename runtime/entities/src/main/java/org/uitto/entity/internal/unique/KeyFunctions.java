package org.uitto.entity.internal.unique;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.table.Reference;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/** Calls the functions of the constraints for one version of one entity. Not thread-safe. */
final class KeyFunctions {
    private final UniqueKeys.States states;
    private final String entityId;
    private final @Nullable EntityRecord record;

    /** Why the last key that was unknown is so. */
    String error = "";

    KeyFunctions(UniqueKeys.States states, String entityId, @Nullable EntityRecord record) {
        this.states = states;
        this.entityId = entityId;
        this.record = record;
    }

    @Nullable
    IndexedKey keyIn(Unique<?> constraint) {
        if (record == null || Reference.isConstraintName(constraint.name())) {
            return null;
        } else if (record instanceof FailedEntityRecord failed) {
            error = failed.failure().text();
            return IndexedKey.UNREADABLE;
        }
        try {
            return (IndexedKey)
                    ((Optional<?>) states.compute(entityId, record, state -> call(constraint, state))).orElse(null);
        } catch (Throwable e) {
            error = ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(e));
            return IndexedKey.UNREADABLE;
        }
    }

    @SuppressWarnings("unchecked") // A function throws a ClassCastException for another state.
    private Optional<IndexedKey> call(Unique<?> constraint, @Nullable Object state) {
        try {
            return state == null
                    ? Optional.empty()
                    : ((Unique<Object>) constraint).keyOf(state).map(IndexedKey::of);
        } catch (Throwable e) {
            error = ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(e));
            return Optional.of(IndexedKey.FUNCTION_FAILED);
        }
    }
}
