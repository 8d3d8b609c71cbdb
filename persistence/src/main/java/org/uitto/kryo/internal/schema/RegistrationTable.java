package org.uitto.kryo.internal.schema;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.ThirdPartyCollectionType;

/** Maps classes to their ids and back. Thread-safe. */
public final class RegistrationTable {
    private final Map<Class<?>, RegisteredType> byClass;
    private final Map<Integer, RegisteredType> byId = new HashMap<>();
    private final Map<String, RegisteredType> byManifest = new HashMap<>();
    private final @Nullable Names names;

    /** The classes whose ids are derived from their names. */
    public interface Names {
        @Nullable
        RegisteredType of(Class<?> type);

        /** Also resolves the ids under which a class is only read. */
        @Nullable
        RegisteredType byId(int id);

        /** Returns why no class has this id although several claim it, or null. */
        @Nullable
        String conflictOf(int id);

        /** Finds all of these classes, unless that is done. */
        void search();

        /** Returns the classes that were found so far. */
        Collection<RegisteredType> found();
    }

    /** @param byClass the classes with explicit ids, and further classes that are serialized as one of them */
    public RegistrationTable(Map<Class<?>, RegisteredType> byClass, @Nullable Names names) {
        this.names = names;
        this.byClass = new HashMap<>(byClass);
        for (RegisteredType registered : byClass.values()) {
            byId.put(registered.id(), registered);
            byManifest.put(registered.manifest(), registered);
        }
    }

    /** Returns the classes with explicit ids, and the named ones that were found so far, by id. */
    public Stream<RegisteredType> allKnown() {
        return Stream.concat(all().stream(), names == null ? Stream.empty() : names.found().stream())
                .sorted(Comparator.comparingInt(RegisteredType::id));
    }

    /** Returns the classes with explicit ids. */
    public Collection<RegisteredType> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    public @Nullable RegisteredType byId(int id) {
        RegisteredType registered = byId.get(id);
        return registered != null || names == null ? registered : names.byId(id);
    }

    public @Nullable RegisteredType byManifest(String manifest) {
        RegisteredType registered = byManifest.get(manifest);
        if (registered != null) {
            return registered;
        }
        try {
            registered = byId(Integer.parseInt(manifest));
        } catch (NumberFormatException _) {
            return null;
        }
        return registered != null && registered.manifest().equals(manifest) ? registered : null;
    }

    /** Returns the registration for objects of exactly this class, or null if there is none. */
    public @Nullable RegisteredType of(Class<?> type) {
        RegisteredType registered = byClass.get(type);
        if (registered != null) {
            return registered;
        }
        Class<?> representative = representative(type);
        registered = byClass.get(representative);
        return registered != null || names == null ? registered : names.of(representative);
    }

    /** Like {@link #of}, but also finds a class that only a field of a class declares which this process has not used yet. */
    public @Nullable RegisteredType find(Class<?> type) {
        RegisteredType registered = of(type);
        if (registered == null && names != null) {
            names.search();
            return of(type);
        }
        return registered;
    }

    /** Returns why no class has this id although several claim it, or null. */
    public @Nullable String conflictOf(int id) {
        return names == null ? null : names.conflictOf(id);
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
