package org.uitto.kryo.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one description of what the objects of a class consist of, for all code that copies, compares, hashes, sizes or exports values. It
 * initializes no class. Thread-safe.
 */
public final class ClassModel {
    /** The ways in which an instance is copied. */
    public enum Kind {
        /** Never copied. */
        VALUE,
        /** A class of the application, or an exception. Its parts are its fields, followed by the cause of an exception. */
        OBJECT,
        /** An array of primitives, or a mutable value of the JDK without parts, such as a {@code Date}. */
        FLAT,
        OBJECT_ARRAY,
        /** A mutable collection or map of the JDK. The parts of a map are its keys and values, alternating. */
        COLLECTION,
        /** An unmodifiable collection or map of the JDK, or an {@code Optional}. */
        UNMODIFIABLE,
        /** An immutable collection of a library. */
        PERSISTENT,
        /** A mutable collection of a library that is rebuilt from its items. */
        LIBRARY,
        /** Anything else. It counts as mutable, and only its serializer can build one. */
        OPAQUE
    }

    private static final ClassValue<ClassModel> MODELS = new ClassValue<>() {
        @Override
        protected ClassModel computeValue(Class<?> type) {
            return new ClassModel(type);
        }
    };

    /** A {@code ClassValue} of a JDK class would keep Uitto's class loader alive. */
    private static final Map<Class<?>, ClassModel> JDK_MODELS = new ConcurrentHashMap<>();

    final Class<?> type;
    final @Nullable ThirdPartyCollectionType library;
    private final List<FieldModel> fields;
    private final List<FieldModel> serializedFields;
    private final Kind kind;
    private final boolean isObject;
    private final boolean isMutable;
    private final Map<String, Boolean> overridden = new ConcurrentHashMap<>();
    private @Nullable ValueBuilder builder;
    private @Nullable Boolean isAlwaysImmutable;

    private ClassModel(Class<?> type) {
        this.type = type;
        fields = ScalaClasses.isSingleton(type) ? List.of() : fieldsOf(type);
        serializedFields = fields.stream().filter(FieldModel::isSerialized).toList();
        Kind structure = kindOf(type, fields);
        library = structure == Kind.LIBRARY || structure == Kind.PERSISTENT ? ThirdPartyCollectionType.of(type) : null;
        kind = LibraryTypeClassifier.isDeclaredImmutable(type, fields) ? Kind.VALUE : structure;
        isObject = structure == Kind.OBJECT;
        isMutable = switch (kind) {
            case VALUE, UNMODIFIABLE, PERSISTENT -> false;
            case OBJECT -> !fields.stream().allMatch(FieldModel::isFinal);
            default -> true;
        };
    }

    public static ClassModel of(Class<?> type) {
        if (!isJdk(type)) {
            return MODELS.get(type);
        }
        ClassModel known = JDK_MODELS.get(type);
        return known != null ? known : JDK_MODELS.computeIfAbsent(type, ClassModel::new);
    }

    /** Returns whether the class proves each of its objects deeply immutable. */
    public boolean isAlwaysImmutable() {
        Boolean known = isAlwaysImmutable;
        if (known == null) {
            known = DeclaredType.of(type).isImmutable();
            isAlwaysImmutable = known;
        }
        return known;
    }

    private static List<FieldModel> fieldsOf(Class<?> type) {
        List<FieldModel> fields = new ArrayList<>();
        for (Class<?> holder = type; holder != null && !isJdk(holder); holder = holder.getSuperclass()) {
            for (Field field : holder.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())
                        && !ScalaClasses.isLazyVal(field)
                        && field.trySetAccessible()) {
                    fields.add(new FieldModel(type, field));
                }
            }
        }
        return !type.isRecord()
                ? List.copyOf(fields)
                : Arrays.stream(type.getRecordComponents())
                        .flatMap(component ->
                                fields.stream().filter(field -> field.name().equals(component.getName())))
                        .toList();
    }

    private static Kind kindOf(Class<?> type, List<FieldModel> fields) {
        if (LibraryTypeClassifier.isValue(type)) {
            return Kind.VALUE;
        } else if (Throwable.class.isAssignableFrom(type)) {
            // That of a library may refer to a connection or a parser.
            return isJdk(type) || !ClassPathIndex.isLibraryClass(type) ? Kind.OBJECT : Kind.VALUE;
        } else if (type.isArray()) {
            return type.getComponentType().isPrimitive() ? Kind.FLAT : Kind.OBJECT_ARRAY;
        } else if (LibraryTypeClassifier.flatCopyOf(type) != null) {
            return Kind.FLAT;
        } else if (LibraryTypeClassifier.shallowCopyOf(type) != null) {
            return Kind.COLLECTION;
        } else if (LibraryTypeClassifier.isPersistentCollection(type)) {
            return Kind.PERSISTENT;
        } else if (LibraryTypeClassifier.isUnmodifiable(type)) {
            boolean canBeBuilt = !SortedSet.class.isAssignableFrom(type) && !SortedMap.class.isAssignableFrom(type);
            return canBeBuilt ? Kind.UNMODIFIABLE : Kind.PERSISTENT;
        }
        boolean isAccessible =
                type.getModule().isOpen(type.getPackageName(), ClassModel.class.getModule()) && !isJdk(type);
        if (isAccessible && !inheritsJdkState(type) && !LibraryTypeClassifier.hasInternalFields(type, fields)) {
            return Kind.OBJECT;
        }
        return ThirdPartyCollectionType.of(type) != null ? Kind.LIBRARY : Kind.OPAQUE;
    }

    /**
     * Returns the accessible instance fields of the class and its superclasses, except those that the JDK declares. The lazy values of
     * Scala and the fields of its singletons are left out too, because they do not distinguish one value from another.
     */
    public List<FieldModel> fields() {
        return fields;
    }

    /** Returns the {@link #fields} that Kryo serializes. */
    public List<FieldModel> serializedFields() {
        return serializedFields;
    }

    /** Returns the constants of an enum, without initializing it. They cannot be read. */
    public List<FieldModel> constants() {
        return Arrays.stream(type.getDeclaredFields())
                .filter(Field::isEnumConstant)
                .map(field -> new FieldModel(type, field))
                .toList();
    }

    /** Returns the classes in the declarations of the serialized fields, the permitted subclasses, and the element types of a collection. */
    public Stream<Class<?>> declaredClasses() {
        if (type.isEnum()) {
            return Stream.empty();
        }
        Stream<DeclaredType> ofFields =
                serializedFields.stream().flatMap(field -> DeclaredType.candidatesOf(field.field()));
        Stream<Type> ofElements = Stream.ofNullable(isCollection(type) ? type.getGenericSuperclass() : null);
        return Stream.concat(
                        ofFields,
                        Stream.<Type>concat(permittedBy(type), ofElements).map(DeclaredType::of))
                .flatMap(DeclaredType::classesWithBounds)
                .distinct();
    }

    public Kind kind() {
        return kind;
    }

    /** Returns whether an instance can change, apart from changes to its parts. */
    public boolean isMutable() {
        return isMutable;
    }

    /** Returns whether the parts are fields, as they also are in a class that is annotated as immutable. */
    public boolean isObject() {
        return isObject;
    }

    /** Returns whether the class overrides {@code equals}, {@code hashCode} or {@code toString}, itself or in a superclass. */
    public boolean overrides(String method) {
        return overridden.computeIfAbsent(
                method,
                name -> Arrays.stream(type.getMethods())
                        .noneMatch(each -> each.getName().equals(name) && each.getDeclaringClass() == Object.class));
    }

    public ValueBuilder builder() {
        ValueBuilder known = builder;
        if (known == null) {
            known = new ValueBuilder(this);
            builder = known;
        }
        return known;
    }

    /** Returns the fields or elements of {@code value} in a new array. */
    public @Nullable Object[] partsOf(Object value) {
        if (isObject) {
            @Nullable Object[] parts = new Object[fields.size() + (value instanceof Throwable ? 1 : 0)];
            for (int i = 0; i < parts.length; i++) {
                parts[i] = i < fields.size() ? fields.get(i).read(value) : ((Throwable) value).getCause();
            }
            return parts;
        } else if (type == TreeMap.class || type == HashMap.class || type == LinkedHashMap.class) {
            return partsOfPlain((Map<?, ?>) value);
        } else if (library == null && value instanceof Collection<?> collection) {
            return collection.toArray();
        } else if (value instanceof Object[] array) {
            return Arrays.copyOf(array, array.length, Object[].class);
        }
        List<Object> parts = new ArrayList<>();
        CollectionContents contents = CollectionContents.of(value);
        if (contents != null) {
            contents.addPartsTo(parts, Integer.MAX_VALUE);
        } else if (value instanceof Iterable<?> iterable) {
            iterable.forEach(parts::add);
        } else if (value instanceof scala.collection.Iterable<?> iterable) {
            iterable.foreach(parts::add);
        }
        return parts.toArray();
    }

    /** The size of these maps is exact, unlike that of a concurrent or weak one. */
    private static @Nullable Object[] partsOfPlain(Map<?, ?> map) {
        @Nullable Object[] parts = new Object[2 * map.size()];
        int count = 0;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            parts[count++] = entry.getKey();
            parts[count++] = entry.getValue();
        }
        return parts;
    }

    /** Returns the field that holds a part; null if no field does. */
    public @Nullable FieldModel fieldAt(int index) {
        return isObject && index < fields.size() ? fields.get(index) : null;
    }

    /** Returns whether a part is derived from the others: it is a transient field. */
    public boolean isCacheAt(int index) {
        FieldModel field = fieldAt(index);
        return field != null && field.isTransient();
    }

    /** Returns the declared type of a part of {@code value}, which is itself declared as {@code declared}. */
    public DeclaredType typeAt(int index, Object value, DeclaredType declared) {
        FieldModel field = fieldAt(index);
        if (field != null) {
            return field.isSynthetic() ? DeclaredType.NOT_COPIED : field.declaredType();
        }
        int count = value instanceof Map || (library != null && library.form().isMap()) ? 2 : 1;
        return declared.argument(index % count, count);
    }

    /**
     * Returns the {@code roots} and all classes that {@code next} leads to from them. An array stands for its elements. Classes of the JDK are
     * omitted, and so are those that need an absent library.
     */
    public static Set<Class<?>> reachable(Collection<Class<?>> roots, Function<Class<?>, Stream<Class<?>>> next) {
        Set<Class<?>> found = new LinkedHashSet<>();
        Deque<Class<?>> open = new ArrayDeque<>(roots);
        for (Class<?> type = open.poll(); type != null; type = open.poll()) {
            try {
                if (type.isArray()) {
                    open.add(type.getComponentType());
                } else if (!isJdk(type) && found.add(type)) {
                    open.addAll(next.apply(type).toList());
                }
            } catch (NoClassDefFoundError | TypeNotPresentException _) {
                found.remove(type);
            }
        }
        return found;
    }

    /** Returns the direct subclasses of a sealed class, and none for any other. */
    public static Stream<Class<?>> permittedBy(Class<?> type) {
        return type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()) : Stream.empty();
    }

    /** Returns the direct superclass and interfaces. */
    public static Stream<Class<?>> supertypesOf(Class<?> type) {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    }

    /** Returns whether the class is a {@code Collection} or a {@code Map}. */
    public static boolean isCollection(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** Returns whether the class is part of the JDK. */
    public static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Returns the nearest class of the JDK among {@code type} and its superclasses. */
    public static Class<?> jdkBase(Class<?> type) {
        Class<?> base = type;
        while (!isJdk(base)) {
            base = base.getSuperclass();
        }
        return base;
    }

    /** Returns whether a superclass of the JDK has fields, which reflection cannot reach. */
    static boolean inheritsJdkState(Class<?> type) {
        for (Class<?> base = type; base != null; base = base.getSuperclass()) {
            if (isJdk(base)
                    && Arrays.stream(base.getDeclaredFields())
                            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the direct and indirect subtypes of an application's class. */
    public static List<Class<?>> subtypesOf(Class<?> type) {
        if (type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses())
                    .flatMap(permitted -> Stream.concat(Stream.of(permitted), subtypesOf(permitted).stream()))
                    .toList();
        }
        return Modifier.isFinal(type.getModifiers())
                ? List.of()
                : ClassPathIndex.subtypesOf(type, type.getClassLoader());
    }

    /** Returns whether values can have exactly this class, under a name that does not change by chance. */
    public static boolean isConcrete(Class<?> type) {
        return !type.isAnonymousClass()
                && !type.isLocalClass()
                && (type.isEnum() || ScalaClasses.hasConstants(type) || !Modifier.isAbstract(type.getModifiers()));
    }

    /** Returns those of {@code names} that no serialized field has. */
    public List<String> withoutFields(List<String> names) {
        return names.stream()
                .filter(name -> serializedFields().stream()
                        .noneMatch(field -> field.name().equals(name)))
                .toList();
    }
}
