package org.uitto.kryo.internal.schema;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.ThirdPartyCollectionType;

/** Maps classes to their ids and back. Immutable. */
public final class RegistrationTable {
    private final Map<Class<?>, RegisteredType> byClass;
    private final Map<Integer, RegisteredType> byId = new HashMap<>();
    private final Map<String, RegisteredType> byManifest = new HashMap<>();

    /** @param byClass the registered classes, and further classes that are serialized as one of them */
    public RegistrationTable(Map<Class<?>, RegisteredType> byClass) {
        this.byClass = new HashMap<>(byClass);
        for (RegisteredType registered : byClass.values()) {
            byId.put(registered.id(), registered);
            byManifest.put(registered.manifest(), registered);
        }
    }

    public Collection<RegisteredType> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    public @Nullable RegisteredType byId(int id) {
        return byId.get(id);
    }

    public @Nullable RegisteredType byManifest(String manifest) {
        return byManifest.get(manifest);
    }

    /** Returns the registration for objects of exactly this class, or null if there is none. */
    public @Nullable RegisteredType of(Class<?> type) {
        RegisteredType registered = byClass.get(type);
        return registered != null ? registered : byClass.get(representative(type));
    }

    /** Returns an unused id: one more than the largest. */
    public int freeId() {
        int largest = RegisteredType.FIRST_USER_ID - 1;
        for (RegisteredType registered : byId.values()) {
            largest = Math.max(largest, registered.id());
        }
        return largest + 1;
    }

    /**
     * Maps classes that an application cannot name to their registered representative: implementations of actor
     * references, enum constants with a body, and library collections.
     */
    private static Class<?> representative(Class<?> type) {
        if (ActorRef.class.isAssignableFrom(type)) {
            return ActorRef.class;
        }
        if (org.apache.pekko.actor.ActorRef.class.isAssignableFrom(type)) {
            return org.apache.pekko.actor.ActorRef.class;
        }
        if (ThirdPartyCollectionType.of(type) != null) {
            return ThirdPartyCollectionType.class;
        }
        if (ScalaClasses.isEnumConstant(type)) {
            return type.getSuperclass();
        }
        if (EnumSet.class.isAssignableFrom(type)) {
            return EnumSet.class;
        }
        return Enum.class.isAssignableFrom(type) && type.getSuperclass() != Enum.class ? type.getSuperclass() : type;
    }
}
