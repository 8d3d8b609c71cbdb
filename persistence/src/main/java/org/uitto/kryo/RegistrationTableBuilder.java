package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.ThirdPartyCollectionType;
import org.uitto.kryo.internal.builtin.CollectionSerializer;
import org.uitto.kryo.internal.builtin.MapSerializer;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Collects the registrations while an actor system starts, and rejects conflicting ones. */
final class RegistrationTableBuilder implements KryoRegistrations {
    private static final String BUILT_IN = "Uitto's built-in types";
    private static final int MAX_ID = Integer.MAX_VALUE - 1;

    private final Map<Class<?>, RegisteredType> byClass = new LinkedHashMap<>();
    private final Map<Integer, RegisteredType> byId = new HashMap<>();

    /** The id of the runtime's {@code EntityRef}, for which an application may have a serializer of its own. */
    private static final int ENTITY_REF_ID = 499;

    /** The ids of built-in types that an application may register again under its own id. */
    private final Set<Integer> overridable = new HashSet<>(Set.of(ENTITY_REF_ID));

    private final List<RegisteredType> formerIds = new ArrayList<>();
    private final List<Class<?>> withoutId = new ArrayList<>();
    private final ActorRefSerializer actorRefs;
    private final KryoLimits limits;
    private String origin = BUILT_IN;
    private int maxUpcomingId;

    RegistrationTableBuilder(ExtendedActorSystem system, KryoLimits limits) {
        this.actorRefs = new ActorRefSerializer(system);
        this.limits = limits;
        new BuiltInTypes(this).register();
        builtIn(DelegatingSerializer.ID, DelegatingSerializer.class, new DelegatingSerializer());
        add(new RegisteredType(
                ByteStringSerializer.Content.class,
                ByteStringSerializer.ID,
                kryo -> new ByteStringSerializer((UittoKryo) kryo),
                BUILT_IN));
    }

    /** Sets the origin of the following registrations, for error messages. */
    RegistrationTableBuilder from(String newOrigin) {
        this.origin = newOrigin;
        return this;
    }

    /** Declares the ids of the registrations after the next one, so that none of them is proposed as free. */
    void reserveIds(IntStream ids) {
        maxUpcomingId = ids.filter(id -> id < MAX_ID).max().orElse(0);
    }

    /** Registers an id under which a class is only read. A class that cannot be identified by its name keeps the id. */
    void registerFormer(Class<?> type, int id) {
        register(type, id);
        if (ThirdPartyCollectionType.of(type) == null && DeclaredClasses.canBeNamed(type)) {
            formerIds.add(byClass.remove(type));
        }
    }

    /** Declares a class that is identified by its name. */
    void registerByName(Class<?> type) {
        withoutId.add(type);
    }

    NamedClasses buildNames(ClassLoader loader) {
        return new NamedClasses(build(null), formerIds, withoutId, loader);
    }

    RegistrationTable build(@Nullable NamedClasses names) {
        return new RegistrationTable(byClass, names);
    }

    @Override
    public void register(Class<?> type, int id) {
        requireConcrete(type, id);
        ThirdPartyCollectionType library = ThirdPartyCollectionType.of(type);
        if (library == null) {
            put(type, id, new NamedClasses.DefaultFactory(type));
        } else {
            put(type, id, new RegisteredLibrarySerializer.Factory(type, library));
        }
    }

    @Override
    public <T> void register(Class<T> type, int id, Serializer<? super T> serializer) {
        put(type, id, _ -> serializer);
    }

    @Override
    public <T> void register(Class<T> type, int id, Function<Kryo, ? extends Serializer<? super T>> factory) {
        put(type, id, factory);
    }

    @Override
    @SuppressWarnings("unchecked") // The elements that are read have the type of those that were written.
    public <E, C extends Collection<?>> void registerCollection(
            Class<C> type, int id, Function<List<E>, ? extends C> maker) {
        register(type, id, new CollectionSerializer<C>(limits.counts(), elements -> maker.apply((List<E>) elements)));
    }

    @Override
    @SuppressWarnings("unchecked") // The entries that are read have the type of those that were written.
    public <K, V, M extends Map<?, ?>> void registerMap(Class<M> type, int id, Function<Map<K, V>, ? extends M> maker) {
        MapSerializer layout = new MapSerializer(limits.counts(), LinkedHashMap::new, entries ->
                (Map<Object, Object>) maker.apply((Map<K, V>) (Map<?, ?>) entries));
        put(type, id, _ -> layout);
    }

    @Override
    public ActorRefSerializer actorRefs() {
        return actorRefs;
    }

    @Override
    public KryoLimits limits() {
        return limits;
    }

    /** Registers a type of the JDK or of Pekko under an id below {@link RegisteredType#FIRST_UITTO_ID}. */
    void builtIn(int id, Class<?> type, Serializer<?> serializer) {
        add(new RegisteredType(type, id, _ -> serializer, BUILT_IN));
    }

    /**
     * Registers a built-in type that earlier releases lacked. An application that has registered it keeps its own id
     * for it.
     */
    void builtInUnlessRegistered(int id, Class<?> type, Serializer<?> serializer) {
        builtIn(id, type, serializer);
        overridable.add(id);
    }

    /** Serializes objects of class {@code type} as objects of class {@code registered}. */
    void alias(Class<?> type, Class<?> registered) {
        byClass.putIfAbsent(type, byClass.get(registered));
    }

    /** Returns an id that no registration uses. */
    int freeId() {
        return Math.max(build(null).freeId(), maxUpcomingId + 1);
    }

    private void put(Class<?> type, int id, Function<Kryo, ? extends Serializer<?>> layout) {
        requireAllowed(type, id);
        add(new RegisteredType(type, id, layout, origin));
    }

    private void add(RegisteredType added) {
        RegisteredType sameId = byId.get(added.id());
        if (sameId != null) {
            throw refused(
                    added,
                    "the id belongs to " + sameId.type().getName() + " (" + sameId.origin()
                            + "). Give it another id, such as " + freeId() + ".");
        }
        RegisteredType sameClass = byClass.get(added.type());
        if (sameClass != null && overridable.contains(added.id())) {
            return; // The application's registrar was called first.
        } else if (sameClass != null && !overridable.contains(sameClass.id())) {
            throw refused(
                    added,
                    "the class has the id " + sameClass.id() + " already (" + sameClass.origin()
                            + "). Remove one of the two lines.");
        }
        byId.put(added.id(), added);
        byClass.put(added.type(), added);
    }

    private void requireAllowed(Class<?> type, int id) {
        boolean isUittoClass = type.getName().startsWith("org.uitto.");
        int first = isUittoClass && origin.startsWith(ConfiguredRegistrations.REGISTRARS)
                ? RegisteredType.FIRST_UITTO_ID
                : RegisteredType.FIRST_USER_ID;
        if (id < first || id > MAX_ID) {
            throw new ConfigurationException(origin + ": " + type.getName() + " = " + id + " is refused: ids below "
                    + RegisteredType.FIRST_USER_ID + " are reserved for Uitto, and the largest is " + MAX_ID + "."
                    + " Give it another id, such as " + freeId() + ".");
        }
    }

    private void requireConcrete(Class<?> type, int id) {
        boolean abstractClass = Modifier.isAbstract(type.getModifiers())
                && !type.isArray()
                && !type.isEnum()
                && !ScalaClasses.hasConstants(type);
        if (abstractClass || type.isPrimitive()) {
            throw new ConfigurationException(origin + ": " + type.getName() + " = " + id
                    + " is refused: the class has no direct instances. Register the classes that extend it"
                    + (type.isSealed()
                            ? ", together as \"" + type.getName() + "\" { " + PermittedClasses.example(type, freeId())
                                    + " }."
                            : "."));
        }
    }

    private ConfigurationException refused(RegisteredType type, String reason) {
        return new ConfigurationException(
                origin + ": " + type.type().getName() + " = " + type.id() + " is refused: " + reason);
    }
}
