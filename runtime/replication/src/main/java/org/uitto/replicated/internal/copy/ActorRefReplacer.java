package org.uitto.replicated.internal.copy;

import java.io.Serializable;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ValueDiff;

/** Copies a message with other typed actor references in its fields, arrays and collections. Parts without one are shared. */
@SuppressWarnings("ReferenceEquality") // A part without references is the identical object.
public final class ActorRefReplacer {
    /** The nesting up to which a library's fields of open types, such as {@code Object}, are searched. In a local message they may lead to a service. */
    private static final int MAX_OPEN_DEPTH = 4;

    /** Protects the stack. */
    private static final int MAX_DEPTH = 500;

    /** The types of libraries that an application's messages have. */
    private static final Set<Class<?>> OPEN_TYPES =
            Set.of(Object.class, Record.class, Serializable.class, KryoSerializable.class, scala.Product.class);

    private static final Class<?> PLAIN_ENTRY = Map.entry(0, 0).getClass();

    /** The facts that the declaration of a field shows. */
    private enum Content {
        NO_REFS,
        OPEN_TYPE,
        REFS
    }

    private record Fields(List<Content> contents, Content highest) {}

    private static final ClassValue<Fields> FIELDS = new ClassValue<>() {
        @Override
        protected Fields computeValue(Class<?> type) {
            List<Content> contents = ClassModel.of(type).fields().stream()
                    .map(ActorRefReplacer::contentOf)
                    .toList();
            return new Fields(contents, contents.isEmpty() ? Content.NO_REFS : Collections.max(contents));
        }
    };

    private final UnaryOperator<ActorRef<?>> replacement;

    /** The results for deeply nested objects, which ends a cycle and costs ordinary messages nothing. */
    private @Nullable IdentityHashMap<Object, Object> results;

    private ActorRefReplacer(UnaryOperator<ActorRef<?>> replacement) {
        this.replacement = replacement;
    }

    /** Returns a copy of {@code message} with replaced references; the message itself if it has none. */
    public static Object replaceIn(Object message, UnaryOperator<ActorRef<?>> replacement) {
        return new ActorRefReplacer(replacement).replace(message, 0);
    }

    /** Returns whether a class declares a typed or classic reference, at any depth. */
    public static boolean declaresRef(Class<?> type) {
        return FIELDS.get(type).highest == Content.REFS;
    }

    private Object replace(Object value, int depth) {
        if (value instanceof ActorRef<?> ref) {
            return replacement.apply(ref);
        } else if (depth <= MAX_OPEN_DEPTH) {
            return replaceParts(value, Content.OPEN_TYPE, depth);
        }
        results = results == null ? new IdentityHashMap<>() : results;
        Object result = depth > MAX_DEPTH ? value : results.putIfAbsent(value, value);
        if (result == null) {
            result = replaceParts(value, isData(value) ? Content.OPEN_TYPE : Content.REFS, depth);
            results.put(value, result);
        }
        return result;
    }

    /** Returns whether it is an object of the application, or a wrapper such as Scala's {@code Option}. */
    private static boolean isData(Object value) {
        return value instanceof Record
                || value instanceof KryoSerializable
                || value.getClass().getTypeParameters().length > 0
                || !ClassPathIndex.isLibraryClass(value.getClass());
    }

    /** @param least what a field must declare to be searched */
    private Object replaceParts(Object value, Content least, int depth) {
        if (value instanceof Map.Entry<?, ?> entry && value.getClass() == PLAIN_ENTRY) {
            Object key = replace(entry.getKey(), depth + 1);
            Object content = replace(entry.getValue(), depth + 1);
            return key == entry.getKey() && content == entry.getValue() ? value : Map.entry(key, content);
        }
        ClassModel model = ClassModel.of(value.getClass());
        if (!model.builder().canBuild() && CollectionViews.isView(value)) {
            Object contents = CollectionViews.contentsOf(value);
            Object replaced = replaceParts(contents, least, depth);
            return replaced == contents ? value : CollectionViews.like(value, replaced);
        }
        if (model.kind() == ClassModel.Kind.OPAQUE && ClassModel.isCollection(value.getClass())) {
            return replaceInOtherCollection(value, model, depth);
        }
        Fields fields = model.isObject() ? FIELDS.get(value.getClass()) : null;
        if ((fields != null && fields.highest.compareTo(least) < 0)
                || !model.builder().canBuild()) {
            return value;
        }
        @Nullable Object[] parts = model.partsOf(value);
        boolean isChanged = false;
        for (int i = 0; i < (fields == null ? parts.length : fields.contents.size()); i++) {
            Object part = parts[i];
            if (part != null && (fields == null || fields.contents.get(i).compareTo(least) >= 0)) {
                parts[i] = replace(part, depth + 1);
                isChanged |= parts[i] != part;
            }
        }
        return isChanged ? model.builder().withParts(value, parts) : value;
    }

    /** Handles a subclass of a collection, or one that Uitto has no copy function for. Its own fields may hold references too. */
    private Object replaceInOtherCollection(Object value, ClassModel model, int depth) {
        List<FieldModel> fields = ValueDiff.extendsJdkContainer(value.getClass()) ? model.fields() : List.of();
        @Nullable Object[] elements = model.partsOf(value);
        @Nullable
        Object[] ofFields = fields.stream().map(field -> field.read(value)).toArray();
        boolean hasRefElements = replaceEach(elements, _ -> true, depth);
        boolean hasRefFields = replaceEach(ofFields, i -> fields.get(i).isSerialized(), depth);
        if (!hasRefElements && !hasRefFields) {
            return value;
        }
        return model.builder()
                .newOtherCollection(value, elements, ofFields)
                .orElseThrow(() -> new IllegalArgumentException("The command has an actor reference in a "
                        + value.getClass().getName()
                        + ", which cannot be copied, so a message to it would not wait for the commit."
                        + " Use a List, Set or Map of the JDK."));
    }

    private boolean replaceEach(@Nullable Object[] parts, IntPredicate isSearched, int depth) {
        boolean isChanged = false;
        for (int i = 0; i < parts.length; i++) {
            Object part = parts[i];
            if (part != null && isSearched.test(i)) {
                parts[i] = replace(part, depth + 1);
                isChanged |= parts[i] != part;
            }
        }
        return isChanged;
    }

    private static Content contentOf(FieldModel field) {
        if (!field.isSerialized()) {
            return Content.NO_REFS;
        }
        List<Class<?>> own = DeclaredType.candidatesOf(field.field())
                .flatMap(DeclaredType::classesWithBounds)
                .toList();
        Set<Class<?>> declared = new HashSet<>(own);
        ClassModel.reachable(own, ActorRefReplacer::partsOf)
                .forEach(type -> partsOf(type).forEach(declared::add));
        if (declared.stream().anyMatch(ActorRefReplacer::isRef)) {
            return Content.REFS;
        }
        boolean isRaw = ClassModel.isCollection(field.type())
                && field.declaredType().arguments().isEmpty();
        return isRaw || declared.stream().anyMatch(ActorRefReplacer::isOpen) ? Content.OPEN_TYPE : Content.NO_REFS;
    }

    private static Stream<Class<?>> partsOf(Class<?> type) {
        ClassModel model = ClassModel.of(type);
        return model.isObject() || (ClassModel.isCollection(type) && !ClassPathIndex.isLibraryClass(type))
                ? model.declaredClasses()
                : Stream.empty();
    }

    private static boolean isRef(Class<?> type) {
        return type == org.apache.pekko.actor.ActorRef.class
                || (type.isAssignableFrom(ActorRef.class) && !ClassModel.isJdk(type));
    }

    /** A value of an open type, such as the payload of an envelope, may be a command with a reference. */
    private static boolean isOpen(Class<?> type) {
        return OPEN_TYPES.contains(type)
                || (ClassModel.isCollection(type) && !ClassPathIndex.isLibraryClass(type))
                || (!Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !ClassPathIndex.isLibraryClass(type));
    }
}
