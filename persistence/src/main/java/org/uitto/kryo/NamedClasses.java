package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ReferencedClasses;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * The classes that are identified {@linkplain ClassNames by name}: tables and those that implement {@link KryoSerializable}, without having an id,
 * and those that they {@linkplain DeclaredClasses declare}. All are found together when the first is needed, so input can only select
 * among them. A class that no class loader lists is added when this process first uses it. Thread-safe.
 */
final class NamedClasses implements RegistrationTable.Names {
    /** Creates the serializer that Uitto derives from a class. */
    record DefaultFactory(Class<?> type) implements Function<Kryo, Serializer<?>> {
        @Override
        public Serializer<?> apply(Kryo kryo) {
            return kryo.getDefaultSerializer(type);
        }
    }

    /** @param byId also has the further ids under which a class is read */
    private record Known(Map<Class<?>, RegisteredType> byClass, Map<Integer, RegisteredType> byId) {}

    private static final String UITTO = "org.uitto.";

    /** Its jar may hold no class with an id, because only a simulation registers them. */
    private static final String TEST_KIT = "org.uitto.testkit.internal.";

    private final RegistrationTable explicit;
    private final List<RegisteredType> formerIds;
    private final ClassLoader loader;

    /** The classes that the configuration declares. */
    private final List<Class<?>> configured;

    /** The packages of Uitto's own messages, by their jar, which an application may share. */
    private final Map<Optional<CodeSource>, Set<String>> uittoPackages = new HashMap<>();

    private final Set<ClassLoader> searched = new HashSet<>();

    /** The classes that were passed to {@link #declare}, successfully or not. */
    private final Set<Class<?>> tried = ConcurrentHashMap.newKeySet();

    private final Map<Class<?>, List<Class<?>>> unlisted = new ConcurrentHashMap<>();
    private final Map<Class<?>, String> conflicts = new ConcurrentHashMap<>();
    private final Map<Integer, String> conflictsById = new ConcurrentHashMap<>();

    /** Replaced as a whole, because the schema of a class depends on the ids of its fields' types. */
    private volatile Known known = new Known(Map.of(), Map.of());

    private volatile boolean isSearched;

    /** @param withoutId the classes that the configuration declares without giving them an id */
    NamedClasses(
            RegistrationTable explicit, List<RegisteredType> formerIds, List<Class<?>> withoutId, ClassLoader loader) {
        this.explicit = explicit;
        this.formerIds = formerIds;
        this.loader = loader;
        explicit.all().stream()
                .filter(each -> each.id() >= RegisteredType.FIRST_UITTO_ID && each.id() < RegisteredType.FIRST_USER_ID)
                .forEach(each -> uittoPackages
                        .computeIfAbsent(sourceOf(each.type()), _ -> new HashSet<>())
                        .add(each.type().getPackageName()));
        this.configured = new ArrayList<>(withoutId);
        formerIds.forEach(former -> configured.add(former.type()));
        explicit.all().stream()
                .filter(each -> hasDefaultSerializer(each) && isMarked(each.type()))
                .forEach(each -> configured.add(each.type()));
        if (!DeclaredClasses.by(configured, explicit, false).isEmpty()) {
            search();
        }
        for (RegisteredType former : formerIds) {
            if (conflicts.containsKey(former.type())) {
                throw new ConfigurationException(former.origin() + ": " + conflicts.get(former.type()));
            }
        }
    }

    /** Returns whether the application has given the class an id, but no serializer. */
    static boolean hasDefaultSerializer(RegisteredType registered) {
        return registered.id() >= RegisteredType.FIRST_USER_ID
                && registered.serializerFactory() instanceof DefaultFactory;
    }

    boolean hasFormerIds() {
        return !formerIds.isEmpty();
    }

    /** Returns why the class cannot be identified by its name, if another class is the reason. */
    Optional<String> conflictOf(Class<?> type) {
        return Optional.ofNullable(conflicts.get(type));
    }

    @Override
    public @Nullable String conflictOf(int id) {
        return conflictsById.get(id);
    }

    @Override
    public @Nullable RegisteredType of(Class<?> type) {
        RegisteredType registered = known.byClass.get(type);
        if (registered != null || !isMarked(type)) {
            return registered;
        } else if (!tried.contains(type)) {
            declare(type);
        }
        return known.byClass.get(type);
    }

    @Override
    public @Nullable RegisteredType byId(int id) {
        if (RegisteredType.isInNamedRange(id)) {
            search();
        }
        return known.byId.get(id);
    }

    @Override
    public Collection<RegisteredType> found() {
        return known.byClass.values();
    }

    @Override
    public void search() {
        if (!isSearched) {
            search(loader);
            isSearched = true;
        }
    }

    private synchronized void search(@Nullable ClassLoader classes) {
        if (classes != null && searched.add(classes)) {
            List<Class<?>> roots = new ArrayList<>(ClassPathIndex.subtypesOf(KryoSerializable.class, classes));
            roots.addAll(ClassPathIndex.tablesOf(classes));
            roots.addAll(configured);
            add(roots);
        }
    }

    private synchronized void declare(Class<?> type) {
        if (DeclaredClasses.canBeNamed(type) && !isOfUitto(type)) {
            search();
            search(type.getClassLoader());
            if (!known.byClass.containsKey(type)) {
                add(serializableNestMatesOf(type));
            }
        }
        tried.add(type);
    }

    /** Returns the serializable classes that {@code code} uses and that a search may miss. */
    List<Class<?>> unlistedClassesOf(Class<?> code) {
        return unlisted.computeIfAbsent(code, _ -> {
            List<Class<?>> found = new ArrayList<>(serializableNestMatesOf(code));
            if (!ClassPathIndex.lists(code)) {
                ReferencedClasses referenced = new ReferencedClasses();
                referenced.scanApplicationOf(code);
                found.addAll(referenced.subclassesOf(KryoSerializable.class));
            }
            return found;
        });
    }

    private static boolean isMarked(Class<?> type) {
        return KryoSerializable.class.isAssignableFrom(type) || ClassPathIndex.isTable(type);
    }

    /** Returns the serializable classes within the same top-level class as {@code type}. */
    private static List<Class<?>> serializableNestMatesOf(Class<?> type) {
        return List.of(type.getNestHost().getNestMembers()).stream()
                .filter(NamedClasses::isMarked)
                .toList();
    }

    /** Uitto's own messages have ids. Those without are local, and must not be created from input. */
    private boolean isOfUitto(Class<?> type) {
        String name = type.getName();
        return name.startsWith(UITTO)
                && KryoSerializable.class.isAssignableFrom(type)
                && (name.startsWith(TEST_KIT)
                        || uittoPackages.getOrDefault(sourceOf(type), Set.of()).stream()
                                .anyMatch(own -> name.contains(".internal.") || own.equals(type.getPackageName())));
    }

    private static Optional<CodeSource> sourceOf(Class<?> type) {
        return Optional.ofNullable(type.getProtectionDomain().getCodeSource());
    }

    private void add(Collection<Class<?>> roots) {
        Map<Class<?>, RegisteredType> byClass = new HashMap<>(known.byClass);
        List<Class<?>> ofApplication =
                roots.stream().filter(type -> !isOfUitto(type)).toList();
        Map<Integer, List<RegisteredType>> added = DeclaredClasses.by(ofApplication, explicit, true).stream()
                .filter(type -> !byClass.containsKey(type) && !conflicts.containsKey(type) && !isOfUitto(type))
                .sorted(Comparator.comparing(Class::getName))
                .map(type -> named(type, ClassNames.of(type).getFirst()))
                .collect(Collectors.groupingBy(RegisteredType::id));
        Map<Integer, RegisteredType> byId = new HashMap<>();
        formerIds.forEach(former -> byId.put(former.id(), former));
        byClass.values().forEach(each -> byId.put(each.id(), each));
        added.forEach((id, rivals) -> {
            RegisteredType owner = explicit.byId(id) == null ? byId.get(id) : explicit.byId(id);
            if (owner == null && rivals.size() == 1 && !conflictsById.containsKey(id)) {
                byId.put(id, rivals.get(0));
                byClass.put(rivals.get(0).type(), rivals.get(0));
            } else {
                String conflict = conflictsById.computeIfAbsent(
                        id, _ -> describe(owner == null ? rivals.get(1) : owner, rivals.get(0)));
                rivals.forEach(rival -> conflicts.put(rival.type(), conflict));
            }
        });
        addOtherNames(byClass.keySet(), byId);
        // These have no schemas, so skipping a value needs its class even if no field declares that anymore.
        DeclaredClasses.JDK_VALUES.stream()
                .map(type -> named(type, type.getName()))
                .filter(each -> !conflictsById.containsKey(each.id()))
                .forEach(each -> byId.putIfAbsent(each.id(), each));
        known = new Known(byClass, byId);
    }

    /** Lets each class also be read under its other names, unless another class has one of them too. */
    private void addOtherNames(Set<Class<?>> named, Map<Integer, RegisteredType> byId) {
        Set<Class<?>> classes = new HashSet<>(named);
        explicit.all().stream()
                .filter(each -> hasDefaultSerializer(each) && DeclaredClasses.canBeNamed(each.type()))
                .forEach(each -> classes.add(each.type()));
        classes.stream()
                .flatMap(type -> ClassNames.of(type).stream()
                        .skip(named.contains(type) ? 1 : 0)
                        .map(name -> named(type, name)))
                .collect(Collectors.groupingBy(RegisteredType::id))
                .forEach((id, rivals) -> {
                    if (rivals.size() == 1 && !conflictsById.containsKey(id)) {
                        byId.putIfAbsent(id, rivals.getFirst());
                    }
                });
    }

    private static RegisteredType named(Class<?> type, String name) {
        ClassNames.Hash hash = ClassNames.hash(name);
        return new RegisteredType(
                type, hash.id(), Integer.toString(hash.id()), new DefaultFactory(type), name, hash.check());
    }

    private static String describe(RegisteredType one, RegisteredType other) {
        return one.type().getTypeName() + " and " + other.type().getTypeName()
                + (one.origin().equals(other.origin())
                        ? " are both stored under the name " + other.origin()
                        : " happen to have the same id " + other.id())
                + ". Annotate the one that has no stored data with @Formerly and a name that no class has ever had.";
    }
}
