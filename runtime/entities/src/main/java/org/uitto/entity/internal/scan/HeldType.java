package org.uitto.entity.internal.scan;

import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The properties of an entity type on one node that the readers of its held states need. Thread-safe.
 *
 * @param behavior the class of its behaviors, as far as it is known
 * @param stateClass returns the declared class of the records, or else of the stored states; {@code Object} if it is unknown
 * @param behaviors creates a behavior that receives no command
 */
public record HeldType(
        EntityTypeKey<?> key,
        EntityNode node,
        Class<?> behavior,
        Supplier<Class<?>> stateClass,
        Function<String, ReplicatedBehavior<?, ?, ?>> behaviors) {
    public boolean hasRecords() {
        return RecordBehavior.class.isAssignableFrom(behavior);
    }

    /** Returns whether a record may be stored in another form. Its behavior extends {@link RecordBehavior} directly. */
    boolean hasSnapshotAdapter() {
        return Arrays.stream(behavior.getDeclaredMethods())
                .anyMatch(method -> method.getName().equals("snapshotAdapter"));
    }
}
