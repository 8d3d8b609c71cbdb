package org.uitto.replicated.internal.release;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.schema.ClassSchema;

/** Finds the application's classes in the data of one group. Kryo's schemas list theirs; those of other serializers are collected. Thread-safe. */
public final class GroupClasses {
    /** The id of a class that another serializer writes. Its name identifies it. */
    static final int NO_ID = -2;

    /** A class of this release, and its Kryo id. */
    public record Used(int id, Class<?> type) {}

    private final KryoCodec kryo;
    private final ClassLoader loader;
    private final Set<String> seen = new HashSet<>();
    private final Set<String> names = new TreeSet<>();

    public GroupClasses(ActorSystem<?> system) {
        this.kryo = KryoCodec.get(system);
        this.loader = system.dynamicAccess().classLoader();
    }

    /** Adds the class of a state or an event, and those that its fields can hold, unless Kryo writes it. */
    public synchronized void add(String nameOrManifest) {
        if (seen.add(nameOrManifest)) {
            find(NO_ID, nameOrManifest.replaceFirst("#.*", ""))
                    .filter(type -> isOfApplication(type)
                            && !type.isEnum()
                            && kryo.bindings().boundTo(type) != null)
                    .ifPresent(root -> ClassModel.reachable(List.of(root), GroupClasses::heldBy)
                            .forEach(type -> names.add(type.getName())));
        }
    }

    private static Stream<Class<?>> heldBy(Class<?> type) {
        return declaredBy(type).orElse(List.of()).stream()
                .flatMap(declared -> Stream.concat(
                        Stream.of(declared),
                        ClassModel.subtypesOf(declared).stream().filter(ClassModel::isConcrete)))
                .filter(held -> declaredBy(held).isPresent());
    }

    private static Optional<List<Class<?>>> declaredBy(Class<?> type) {
        try {
            return Optional.of(ClassModel.of(type)
                    .declaredClasses()
                    .filter(GroupClasses::isOfApplication)
                    .toList());
        } catch (LinkageError | TypeNotPresentException _) {
            return Optional.empty(); // It needs an absent library, so no value has this class.
        }
    }

    private static boolean isOfApplication(Class<?> type) {
        return !type.isPrimitive()
                && !type.isArray()
                && !ClassModel.isJdk(type)
                && (type.isRecord() || !ClassPathIndex.isLibraryClass(type));
    }

    /** Adds a class without an id that a snapshot or another group has recorded. */
    public synchronized void restore(String name) {
        names.add(name);
    }

    /** Returns the classes without ids. */
    public synchronized Set<String> names() {
        return new TreeSet<>(names);
    }

    /** Returns the number of classes without ids. */
    public synchronized int nameCount() {
        return names.size();
    }

    /** Returns this release's classes for {@code schemas}, and those without ids. */
    public List<Used> with(Collection<ClassSchema> schemas) {
        List<Used> all = new ArrayList<>();
        schemas.stream()
                .map(ClassSchema::id)
                .distinct()
                .sorted()
                .forEach(id -> find(id, "").ifPresent(type -> all.add(new Used(id, type))));
        names().forEach(name -> find(NO_ID, name).ifPresent(type -> all.add(new Used(NO_ID, type))));
        return all;
    }

    /** Describes the migrations of these classes that may have been skipped, whether or not a stored value needs them. */
    public List<String> skippedMigrations(Collection<ClassSchema> schemas) {
        return Stream.concat(
                        kryo.versions().removals().skippedMigrations(schemas).stream(),
                        with(List.of()).stream().flatMap(each -> kryo.bindings().skippedMigrations(each.type).stream()))
                .distinct()
                .toList();
    }

    /** Returns this release's version of a recorded class. */
    Optional<Class<?>> find(int id, String name) {
        try {
            return id == NO_ID
                    ? Optional.of(Class.forName(name, false, loader))
                    : kryo.versions().classOf(id);
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.empty();
        }
    }
}
