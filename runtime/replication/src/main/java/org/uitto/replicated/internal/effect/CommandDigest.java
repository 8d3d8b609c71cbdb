package org.uitto.replicated.internal.effect;

import static org.uitto.kryo.internal.StructuralChecksum.combine;
import static org.uitto.kryo.internal.StructuralChecksum.ofText;

import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Removed;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.kryo.internal.schema.RecordField;
import scala.Option;
import scala.math.ScalaNumber;

/**
 * Computes what tells one command from another, alike in every JVM. Results are stored, so the algorithm must not change.
 *
 * <p>The content is unaffected by most class changes: a class counts by its explicit Kryo id or else, like a field or constant, by its first name, and a field
 * not at all while it has the value that old data reads as. No hash survives a removed field or a Jackson migration.
 * Actor references do not count. The order of elements counts, except in a set
 * or map whose declared type promises none. A <em>place</em> is the hash of a class, one of its fields, and a nesting depth in that field.
 */
public final class CommandDigest {
    /** The names of the sets and maps that keep the order of insertion. */
    private static final Pattern ORDERED_TYPE =
            Pattern.compile("\\b(Linked(Hash)?(Set|Map)|Sequenced(Set|Map)|List(Set|Map)|SeqMap|VectorMap)\\b");

    private static final List<Object> EMPTY = List.of(
            Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty(), Option.empty());

    /**
     * A serialized field, or an enum constant.
     *
     * @param absent the value of a primitive field that was not stored
     * @param isOnlyForKryo whether an annotation hides it from Jackson
     */
    private record Property(
            FieldModel field, long name, @Nullable Object absent, boolean isDeclaredOrdered, boolean isOnlyForKryo) {}

    /** @param definition a hash of the names and types in the class */
    private record Description(List<Property> properties, List<String> removed, long definition, boolean reusesName) {}

    /** The classes that the declarations of a command and of its sealed supertypes name, and a hash of their definitions. */
    private record Family(Set<Class<?>> classes, long definition) {}

    private static final ClassValue<Description> DESCRIPTIONS = new ClassValue<>() {
        @Override
        protected Description computeValue(Class<?> type) {
            return describe(type);
        }
    };

    private static final ClassValue<Family> FAMILIES = new ClassValue<>() {
        @Override
        protected Family computeValue(Class<?> type) {
            Set<Class<?>> classes = ClassModel.reachable(List.of(type), CommandDigest::classesNamedBy);
            return new Family(classes, definitionOf(classes));
        }
    };

    private final KryoCodec codec;
    private final Set<Integer> removed;
    private final Set<Integer> unordered;
    private final Set<Integer> foundRemoved = new TreeSet<>();
    private final Set<Integer> foundUnordered = new TreeSet<>();
    private final Family family;
    private final Set<Class<?>> otherClasses = new HashSet<>();

    /** The depths of the objects that enclose the current one, to detect cycles. */
    private final IdentityHashMap<Object, Integer> enclosing = new IdentityHashMap<>(4);

    private final boolean countsEmpty;
    private boolean hasAbsentOptional;
    private boolean isAmbiguous;
    private final long content;

    public CommandDigest(KryoCodec codec, Object command) {
        this(codec, command, Set.of(), Set.of(), false);
    }

    /**
     * Digests {@code command} to compare it with one that an earlier release has stored.
     *
     * @param removed the places whose values do not count
     * @param unordered the places where the order of elements does not count
     * @param countsEmpty whether an empty {@code Optional} differs from null. It does not in a stored digest
     */
    public CommandDigest(
            KryoCodec codec, Object command, Set<Integer> removed, Set<Integer> unordered, boolean countsEmpty) {
        this.countsEmpty = countsEmpty;
        this.codec = codec;
        this.removed = removed;
        this.unordered = unordered;
        this.family = FAMILIES.get(command.getClass());
        this.content = digest(command, 0, false, true);
    }

    /** Returns the hash of the command's values. */
    public long content() {
        return content;
    }

    /** Returns whether a field holds an empty {@code Optional}, or null in place of one. */
    public boolean hasAbsentOptional() {
        return hasAbsentOptional;
    }

    /**
     * Returns whether a different command of another version of its classes may have the same content: a former name is reused, or a field
     * holds null where its default is an empty {@code Optional}, or the reverse.
     */
    public boolean isAmbiguous() {
        return isAmbiguous;
    }

    /** Returns a hash that differs between versions of the command's classes. */
    public long classes() {
        return family.definition + definitionOf(otherClasses) + idsOf(family.classes) + idsOf(otherClasses);
    }

    /** An application may give up the id of a class without changing the class. */
    private long idsOf(Set<Class<?>> classes) {
        long sum = 0;
        for (Class<?> type : classes) {
            sum += codec.explicitIdOf(type) + 1;
        }
        return sum;
    }

    /** Returns the places of the fields that the command's classes declare as {@link Removed}. */
    public List<Integer> removedPlaces() {
        return List.copyOf(foundRemoved);
    }

    /** Returns the places of its collections without an order, which a serializer may read as lists. */
    public List<Integer> unorderedPlaces() {
        return List.copyOf(foundUnordered);
    }

    /** @param isLoose whether the declared type allows both lists and sets */
    private long digest(@Nullable Object value, long place, boolean isDeclaredOrdered, boolean isLoose) {
        if (value == null || isIgnored(value)) {
            return 0;
        } else if (value instanceof String text) {
            return ofText(text);
        } else if (value instanceof Long || value instanceof Integer || value instanceof Short) {
            return combine(1, ((Number) value).longValue());
        } else if (value instanceof Enum<?> constant) {
            return combine(identify(constant, constant.getDeclaringClass()), nameOf(constant));
        }
        byte[] bytes = StructuralChecksum.bytesOf(value);
        if (bytes != null) {
            Class<?> type = value.getClass();
            return ofBytes(ProtobufMessages.isMessage(type) ? identify(value, type) : 2, ByteBuffer.wrap(bytes));
        }
        Integer depth = enclosing.putIfAbsent(value, enclosing.size());
        if (depth != null) {
            return combine(3, enclosing.size() - depth);
        }
        CollectionContents contents = CollectionContents.of(value);
        long sum = contents == null ? ofObject(value) : ofItems(value, contents, place, isDeclaredOrdered, isLoose);
        enclosing.remove(value);
        return sum;
    }

    private static boolean isIgnored(Object value) {
        return value instanceof ActorRef
                || value instanceof org.apache.pekko.actor.ActorRef
                || value instanceof ClassicActorSystemProvider
                || value.getClass().isHidden();
    }

    private long ofItems(
            Object container, CollectionContents contents, long place, boolean isDeclaredOrdered, boolean isLoose) {
        boolean isSet = container instanceof Set || contents.isHashed();
        boolean hasOrder = contents.isOrdered()
                && (isDeclaredOrdered || (!contents.isMap() && (!isSet || isLoose)))
                && !unordered.contains(Long.hashCode(place));
        long inner = combine(place, 1);
        long sum = 0;
        int count = 0;
        for (Object item : contents.items()) {
            long each = digest(contents.keyOf(item), inner, isDeclaredOrdered, false);
            if (contents.isMap()) {
                Object value = ((Map.Entry<?, ?>) item).getValue();
                each = combine(each, digest(value, combine(place, 2), isDeclaredOrdered, false));
            }
            sum += combine(combine(hasOrder ? count : 0, 4), each);
            count++;
        }
        if (!hasOrder && count > 1 && !contents.isMap()) {
            foundUnordered.add(Long.hashCode(place));
        }
        return combine(contents.isMap() ? 5 : 6, sum);
    }

    private long ofObject(Object value) {
        Class<?> type = value.getClass();
        if (type.isArray()) {
            long sum = 7;
            for (int i = 0; i < Array.getLength(value); i++) {
                sum = combine(sum, digest(Array.get(value, i), 0, false, false));
            }
            return sum;
        } else if (ClassModel.isJdk(type) || value instanceof ScalaNumber) { // Scala's numbers have caches.
            return value instanceof Throwable exception
                    ? combine(ofText(type.getName()), ofException(exception))
                    : ofLibraryValue(value);
        }
        long identity = identify(value, type);
        Description description = DESCRIPTIONS.get(type);
        description.removed.forEach(name -> foundRemoved.add(Long.hashCode(combine(identity, ofText(name)))));
        long sum = ofText(ScalaClasses.nameOf(value))
                + (value instanceof Throwable exception ? ofException(exception) : 0);
        for (Property property : description.properties) {
            if (property.isOnlyForKryo
                    && (!codec.isRegistered(type) || codec.bindings().delegateFor(value) != null)) {
                continue;
            }
            Object part = property.field.read(value);
            long place = combine(identity, property.name);
            if (!isAbsent(part, property) && !isRemoved(identity, property)) {
                boolean isLoose = property.field.type().isAssignableFrom(Collection.class);
                sum += combine(place, digest(part, place, property.isDeclaredOrdered, isLoose));
            }
        }
        return combine(identity, sum);
    }

    /** The stack trace does not count. */
    private long ofException(Throwable exception) {
        return combine(digest(exception.getMessage(), 0, false, false), digest(exception.getCause(), 0, false, false));
    }

    private boolean isAbsent(@Nullable Object part, Property property) {
        if (property.absent != null) {
            return property.absent.equals(part);
        }
        boolean isEmpty = EMPTY.stream()
                .anyMatch(empty -> part == null ? property.field.type().isInstance(empty) : empty.equals(part));
        hasAbsentOptional |= isEmpty;
        isAmbiguous |= isEmpty && !Objects.equals(part, RecordField.absent(property.field.type()));
        return part == null || isIgnored(part) || (isEmpty && !countsEmpty);
    }

    private boolean isRemoved(long identity, Property property) {
        return !removed.isEmpty() && removed.contains(Long.hashCode(combine(identity, ofText(property.field.name()))));
    }

    @SuppressWarnings("JavaUtilDate")
    private static long ofLibraryValue(Object value) {
        return switch (value) {
            case Double number -> combine(8, Double.doubleToLongBits(number));
            case ByteBuffer buffer -> ofBytes(2, buffer.duplicate());
            case Date date
            when date.getClass().getSimpleName().equals("Timestamp") ->
                combine(9, ofText(date.toInstant().toString()));
            default -> combine(10, StructuralChecksum.ofJdkValue(value));
        };
    }

    private static long ofBytes(long start, ByteBuffer bytes) {
        long sum = combine(start, bytes.remaining());
        while (bytes.hasRemaining()) {
            sum = combine(sum, bytes.get());
        }
        return sum;
    }

    /** Returns what stands for the class of {@code value} in the content. */
    private long identify(Object value, Class<?> type) {
        if (!family.classes.contains(type)) {
            otherClasses.add(type);
        }
        isAmbiguous |= DESCRIPTIONS.get(type).reusesName;
        int id = codec.explicitIdOf(value.getClass());
        return id < 0 ? ofText(KryoCodec.firstNameOf(type)) : combine(11, id);
    }

    private static long nameOf(Enum<?> constant) {
        for (Property property : DESCRIPTIONS.get(constant.getDeclaringClass()).properties) {
            if (property.field.name().equals(constant.name())) {
                return property.name;
            }
        }
        return ofText(constant.name());
    }

    private static Description describe(Class<?> type) {
        ClassModel model = ClassModel.of(type);
        List<FieldModel> fields = type.isEnum() ? model.constants() : model.serializedFields();
        List<Property> properties = new ArrayList<>();
        long definition = 0;
        for (FieldModel field : fields) {
            String declared = field.field().getGenericType().getTypeName();
            long name = firstNameOf(field, fields);
            properties.add(new Property(
                    field,
                    name,
                    field.type().isPrimitive() ? Array.get(Array.newInstance(field.type(), 1), 0) : null,
                    ORDERED_TYPE.matcher(declared).find(),
                    !type.isEnum() && field.isOmittedFromDigests()));
            definition += combine(combine(name, ofText(field.name())), ofText(declared));
        }
        Removed removed = type.getAnnotation(Removed.class);
        return new Description(
                properties,
                ClassModel.of(type).withoutFields(removed == null ? List.of() : List.of(removed.value())),
                combine(ofText(type.getName()), definition),
                properties.stream()
                        .anyMatch(each -> each.name == ofText(each.field.name())
                                && !formerNameOf(each.field).equals(each.field.name())));
    }

    /** Returns the hash of the first former name, unless another field has that name. One of a superclass may have the same name. */
    private static long firstNameOf(FieldModel field, List<FieldModel> all) {
        String first = formerNameOf(field);
        List<FieldModel> others =
                all.stream().filter(other -> !other.equals(field)).toList();
        boolean isTaken = others.stream()
                .anyMatch(other ->
                        other.name().equals(first) || formerNameOf(other).equals(first));
        long namesakes = all.subList(0, all.indexOf(field)).stream()
                .filter(other -> other.name().equals(field.name()))
                .count();
        return ofText(isTaken ? field.name() : first) + namesakes;
    }

    private static String formerNameOf(FieldModel field) {
        Formerly formerly = field.field().getAnnotation(Formerly.class);
        return formerly == null || formerly.value().length == 0 ? field.name() : formerly.value()[0];
    }

    private static long definitionOf(Set<Class<?>> classes) {
        long sum = 0;
        for (Class<?> type : classes) {
            sum += DESCRIPTIONS.get(type).definition;
        }
        return sum;
    }

    private static Stream<Class<?>> classesNamedBy(Class<?> type) {
        Stream<Class<?>> ofFields = DESCRIPTIONS.get(type).properties.stream()
                .filter(property -> !property.isOnlyForKryo) // It may be a service, with countless classes.
                .flatMap(property -> DeclaredType.candidatesOf(property.field.field()))
                .flatMap(declared -> declared.classes(
                        each -> each.raw() != ActorRef.class || each.arguments().isEmpty()));
        return Stream.concat(ofFields, Stream.concat(ClassModel.supertypesOf(type), ClassModel.permittedBy(type)));
    }
}
