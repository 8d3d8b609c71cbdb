package org.uitto.kryo.internal;

import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Computes a checksum from the fields and elements of a value, which is the same for equal values in every JVM. It serves serializers
 * whose bytes depend on the iteration order of hash tables.
 *
 * <p>It ignores what may differ between copies of one value: the classes of collections, the order of sets and maps, fields that are
 * null or not serialized, and actor references. It never calls {@code hashCode} or {@code toString} of the application.
 */
public final class StructuralChecksum {
    /** A field that counts, with its name as the setting of unchecked fields spells it. */
    private record Property(FieldModel field, long nameHash, String qualifiedName, boolean mayHideSet) {}

    private static final ClassValue<List<Property>> PROPERTIES = new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
            return ClassModel.of(type).serializedFields().stream()
                    .filter(field -> !field.isOmittedFromDigests())
                    .map(field -> new Property(
                            field,
                            ofText(field.name()),
                            field.qualifiedName(),
                            field.type().isAssignableFrom(Collection.class)))
                    .toList();
        }
    };

    private final Set<String> unchecked;
    private final Class<?> ignoredRefs;

    /** The depths of the objects that enclose the current one, to detect cycles. */
    private final IdentityHashMap<Object, Integer> enclosing = new IdentityHashMap<>(4);

    private StructuralChecksum(Set<String> unchecked, Class<?> ignoredRefs) {
        this.ignoredRefs = ignoredRefs;
        this.unchecked = unchecked;
    }

    /**
     * Returns the checksum of {@code value}.
     *
     * @param unchecked nested classes and fields ({@code class.field}) to ignore
     */
    public static long of(Object value, Set<String> unchecked) {
        return new StructuralChecksum(unchecked, RecipientRef.class).checksum(value, false);
    }

    /** Returns the checksum by which protocol version 4 compares commands. References to entities count, unlike those to actors. */
    public static long ofCommand(Object command) {
        return new StructuralChecksum(Set.of(), ActorRef.class).checksum(command, false);
    }

    /** @param mayHideSet whether a list here may have been a set before it was serialized, so that its order means nothing */
    private long checksum(@Nullable Object value, boolean mayHideSet) {
        if (value == null) {
            return 0;
        } else if (value instanceof String text) {
            return ofText(text);
        } else if (value instanceof Integer || value instanceof Long) {
            return combine(1, ((Number) value).longValue());
        } else if (value instanceof Enum<?> constant) {
            return ofText(constant.name());
        } else if (isIgnored(value)) {
            return 1;
        }
        byte[] bytes = bytesOf(value);
        if (bytes != null) {
            long sum = 2;
            for (byte each : bytes) {
                sum = combine(sum, each);
            }
            return sum;
        }
        Integer depth = enclosing.putIfAbsent(value, enclosing.size());
        if (depth != null) {
            return combine(3, enclosing.size() - depth);
        }
        long sum = ofParts(value, mayHideSet);
        enclosing.remove(value);
        return sum;
    }

    /** A reference has another address on its own node, and is read as dead letters once its actor has stopped. */
    private boolean isIgnored(Object value) {
        return ignoredRefs.isInstance(value)
                || value instanceof org.apache.pekko.actor.ActorRef
                || value instanceof ClassicActorSystemProvider
                || value.getClass().isHidden()
                || (!enclosing.isEmpty() && unchecked.contains(value.getClass().getName()));
    }

    /** Returns the content of a byte array, a byte string or a Protobuf message; null for any other value. */
    public static byte @Nullable [] bytesOf(Object value) {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        return value instanceof ByteString bytes ? bytes.toArrayUnsafe() : ProtobufMessages.deterministicBytes(value);
    }

    private long ofParts(Object value, boolean mayHideSet) {
        Class<?> type = value.getClass();
        CollectionContents contents = CollectionContents.of(value);
        if (contents != null) {
            boolean isUnordered = value instanceof Set || value instanceof PriorityQueue || contents.isHashed();
            return ofItems(contents, contents.isOrdered() && !contents.isMap() && !isUnordered && !mayHideSet);
        } else if (type.isArray()) {
            long sum = 4;
            for (int i = 0; i < Array.getLength(value); i++) {
                sum = combine(sum, checksum(Array.get(value, i), false));
            }
            return sum;
        } else if (ClassModel.isJdk(type)) {
            return ofJdkValue(value);
        }
        long sum = ofText(type.getName());
        for (Property property : PROPERTIES.get(type)) {
            Object part = property.field().read(value);
            if (part != null && !unchecked.contains(property.qualifiedName())) {
                sum += combine(property.nameHash(), checksum(part, property.mayHideSet()));
            }
        }
        return sum;
    }

    private long ofItems(CollectionContents contents, boolean isOrdered) {
        long sum = 5;
        for (Object item : contents.items()) {
            long each = checksum(contents.keyOf(item), false);
            if (contents.isMap()) {
                each = combine(each, checksum(((Map.Entry<?, ?>) item).getValue(), false));
            }
            sum = isOrdered ? combine(sum, each) : sum + combine(6, each);
        }
        return sum;
    }

    /** The fields of JDK classes are not accessible. One that is compared by identity, such as a lock, is no data. */
    @SuppressWarnings("JavaUtilDate")
    public static long ofJdkValue(Object value) {
        return switch (value) {
            case Date date -> combine(7, date.getTime()); // Its text depends on the node's time zone.
            case Calendar calendar -> combine(7, calendar.getTimeInMillis());
            case TimeZone zone -> ofText(zone.getID());
            case ByteBuffer _, Double _, Float _ ->
                combine(8, value.hashCode()); // The text of a floating-point number depends on the JDK's version.
            default -> {
                boolean isShownAsText = value instanceof Number
                        || value instanceof CharSequence
                        || value instanceof Currency
                        || value instanceof Pattern
                        || value instanceof Class
                        || value instanceof AtomicBoolean
                        || (ClassModel.of(value.getClass()).overrides("equals")
                                && ClassModel.of(value.getClass()).overrides("toString"));
                yield isShownAsText ? ofText(value.toString()) : 1;
            }
        };
    }

    /** Returns the checksum of a string. */
    public static long ofText(String text) {
        long sum = 9;
        for (int i = 0; i < text.length(); i++) {
            sum = combine(sum, text.charAt(i));
        }
        return sum;
    }

    /** Mixes two numbers, so that the result depends on their order and sums of results do not cancel each other. */
    public static long combine(long first, long second) {
        long mixed = (first * 0x9E3779B97F4A7C15L + second) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 31);
    }
}
