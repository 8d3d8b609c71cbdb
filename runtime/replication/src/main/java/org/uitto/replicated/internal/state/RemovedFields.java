package org.uitto.replicated.internal.state;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Omission;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.codec.ValueCodec;

/**
 * Names the removed fields in a snapshot that must be taken before all members run the release. They are stored like skipped data, so a
 * release that still has such a field copies the state of a peer instead of reading the default. Thread-safe.
 */
public final class RemovedFields {
    private static final String CAUSE = " (declared with @Removed)";

    private final ValueCodec codec;
    private final KryoCodec kryo;

    /** The fields that were already missing when they were declared as removed, which is how an operator accepts their loss. */
    private final Set<Omission> givenUp = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isInSnapshot = new AtomicBoolean();
    private volatile boolean isRolledOut;

    RemovedFields(ValueCodec codec) {
        this.codec = codec;
        this.kryo = KryoCodec.get(codec.system());
    }

    public void onRolledOut() {
        isRolledOut = true;
    }

    /** Returns true once for a snapshot that names fields although the rollout is complete. */
    public boolean takeOutdated() {
        return isRolledOut && isInSnapshot.getAndSet(false);
    }

    static boolean hasNamed(Omission omission) {
        return omission.text().endsWith(CAUSE);
    }

    /** Records that a restored snapshot lacks a field that this release declares as removed. */
    void onRestored(Omission omission) {
        if (hasNamed(omission)) {
            isInSnapshot.set(true);
        } else {
            givenUp.add(omissionOf(omission.classId(), omission.part()));
        }
    }

    /** Returns the fields to name in a snapshot whose state was computed from data with these schemas. */
    List<Omission> forSnapshot(Collection<ClassSchema> schemas) {
        if (isRolledOut || codec.protocolVersion() < ProtocolVersion.SIXTH) {
            return List.of();
        }
        List<Omission> fields = schemas.stream()
                .map(ClassSchema::id)
                .distinct()
                .sorted()
                .flatMap(id -> kryo.versions().removedFieldsOf(id).stream().map(field -> omissionOf(id, field)))
                .filter(omission -> !givenUp.contains(omission) && !codec.canRepresent(omission))
                .toList();
        isInSnapshot.set(!fields.isEmpty());
        return fields;
    }

    private Omission omissionOf(int classId, String field) {
        return new Omission(classId, field, field + " of " + kryo.nameOf(classId) + CAUSE);
    }
}
