package org.uitto.testkit.internal.released;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.ReplicatedBehavior;

/** Finds the classes whose values a behavior, or a value of some type, may store or send. */
final class StoredClasses {
    private StoredClasses() {}

    /** @param hasKryoSchema whether the classes of a class's fields have schemas of their own; otherwise only those of its replies do */
    static List<Class<?>> of(Class<?> root, Predicate<Class<?>> hasKryoSchema) {
        return ClassModel.reachable(List.of(root), type -> next(type, hasKryoSchema)).stream()
                .filter(ClassModel::isConcrete)
                .toList();
    }

    private static Stream<Class<?>> next(Class<?> type, Predicate<Class<?>> hasKryoSchema) {
        if (ReplicatedBehavior.class.isAssignableFrom(type)) {
            return Stream.of(DeclaredType.argumentsOf(type, ReplicatedBehavior.class))
                    .map(DeclaredType::of)
                    .flatMap(DeclaredType::classesWithBounds);
        } else if (type.isEnum() || (ClassPathIndex.isLibraryClass(type) && !isOfApplication(type))) {
            return Stream.empty();
        }
        Stream<Class<?>> parts = hasKryoSchema.test(type)
                ? ClassModel.of(type).declaredClasses()
                : ClassModel.of(type).serializedFields().stream()
                        .flatMap(field -> DeclaredType.candidatesOf(field.field()))
                        .filter(declared -> declared.raw() == ActorRef.class)
                        .flatMap(DeclaredType::classesWithBounds);
        return Stream.concat(parts, ClassModel.subtypesOf(type).stream());
    }

    /** An application may have its classes in a package of a library. */
    private static boolean isOfApplication(Class<?> type) {
        return type.isRecord() || KryoSerializable.class.isAssignableFrom(type);
    }
}
