package org.uitto.kryo.internal;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Compares two values structurally, without relying on the {@code equals} of application classes.
 *
 * <p>Objects are compared field by field, except for transient and synthetic fields. Collections are compared by their elements,
 * whatever their classes, and in order only if both have one. Values of the JDK are compared with {@code equals}. Values may be
 * cyclic and of any depth.
 */
@SuppressWarnings("ReferenceEquality") // Identical objects need no comparison.
public final class ValueDiff {
    private static final int FINGERPRINT_DEPTH = 5;

    /** Matching the elements of sets recurses. Only a cycle through sets is nested deeper than this. */
    private static final int MAX_NESTING = 32;

    /** Adapts a comparison. The defaults are those of {@link #firstDifference(Object, Object)}. */
    public interface Rules {
        /** Returns whether to compare a field of two objects. */
        default boolean compares(FieldModel field, Object before, Object after) {
            return field.isSerialized();
        }

        /** Returns whether two objects count as the same without a look at their parts. */
        default boolean accepts(Object before, Object after) {
            return false;
        }

        /** Returns a difference between two objects that their parts do not show, or null. */
        default @Nullable String inspect(Object before, Object after) {
            return null;
        }
    }

    /**
     * A difference between two values.
     *
     * @param path where it is, such as {@code Cart.lines[2].count}
     * @param fields the fields on that path, outermost first
     * @param description what differs, such as {@code a value becomes null}. Like the path, it shows no value, which may be personal data
     * @param isByRule whether {@link Rules#inspect} found it
     */
    public record Difference(String path, List<FieldModel> fields, String description, boolean isByRule) {}

    /** Two values to compare. The step from the parent is a field, or else an index or a label. */
    private record Pair(
            @Nullable Pair parent,
            @Nullable FieldModel field,
            @Nullable Object key,
            @Nullable Object before,
            @Nullable Object after) {}

    private static final Rules DEFAULT_RULES = new Rules() {};

    private final Rules rules;
    private final int nesting;
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final List<Pair> children = new ArrayList<>();
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

    private ValueDiff(Rules rules, int nesting) {
        this.rules = rules;
        this.nesting = nesting;
    }

    /** Returns the path of the first field that differs, such as {@code Cart.items} or {@code Cart.lines[2].count}. */
    public static Optional<String> firstDifference(Object before, Object after) {
        return find(before, after, DEFAULT_RULES).map(Difference::path);
    }

    /** Returns the first difference under the given rules. */
    public static Optional<Difference> find(@Nullable Object before, @Nullable Object after, Rules rules) {
        return Optional.ofNullable(new ValueDiff(rules, 0).run(before, after));
    }

    private @Nullable Difference run(@Nullable Object before, @Nullable Object after) {
        pending.push(new Pair(null, null, null, before, after));
        while (!pending.isEmpty()) {
            Pair pair = pending.pop();
            children.clear();
            Difference difference = compare(pair);
            if (difference != null) {
                return difference;
            }
            for (int i = children.size() - 1; i >= 0; i--) {
                pending.push(children.get(i));
            }
        }
        return null;
    }

    private @Nullable Difference compare(Pair pair) {
        Object before = pair.before();
        Object after = pair.after();
        if (before == after) {
            return null;
        } else if (before == null || after == null) {
            return changed(pair);
        } else if (isScalar(before)) {
            return before.equals(after) ? null : changed(pair);
        } else if (visited.put(before, after) == after || rules.accepts(before, after)) {
            return null;
        } else if (pathOf(before) != null) { // A reference to an actor that has stopped is read as another class.
            return Objects.equals(pathOf(before), pathOf(after)) ? null : changed(pair);
        }
        String found = rules.inspect(before, after);
        if (found != null) {
            return at(pair, found, true);
        }
        CollectionContents first = CollectionContents.of(before);
        CollectionContents second = first == null ? null : CollectionContents.of(after);
        if (first != null && second != null && first.isMap() == second.isMap()) {
            if (before.getClass() == after.getClass() && extendsJdkContainer(before.getClass())) {
                addFields(pair, before, after);
            }
            return compareContents(pair, first, second);
        } else if (before.getClass() != after.getClass()) {
            return changed(pair);
        } else if (before.getClass().isArray()) {
            return comparePrimitiveArrays(pair, before, after);
        }
        addFields(pair, before, after);
        if (before instanceof Throwable exception && rules == DEFAULT_RULES) { // A serializer may replace a cause.
            add(pair, null, "cause", exception.getCause(), ((Throwable) after).getCause());
        }
        return haveSameJdkPart(before, after) ? null : changed(pair);
    }

    /** Returns whether the JDK stores the elements, so that the fields of a subclass are additional data. */
    public static boolean extendsJdkContainer(Class<?> type) {
        Class<?> base = ClassModel.jdkBase(type);
        return (Collection.class.isAssignableFrom(base) || Map.class.isAssignableFrom(base))
                && !Modifier.isAbstract(base.getModifiers());
    }

    private void addFields(Pair pair, Object before, Object after) {
        for (FieldModel field : ClassModel.of(before.getClass()).fields()) {
            if (rules.compares(field, before, after)) {
                add(pair, field, null, field.read(before), field.read(after));
            }
        }
    }

    private void add(
            Pair parent,
            @Nullable FieldModel field,
            @Nullable Object key,
            @Nullable Object before,
            @Nullable Object after) {
        if (before != after && !(before != null && isScalar(before) && before.equals(after))) {
            children.add(new Pair(parent, field, key, before, after));
        }
    }

    /** The fields of JDK classes are not accessible, so their methods have to do. */
    private static boolean haveSameJdkPart(Object before, Object after) {
        Class<?> base = ClassModel.jdkBase(before.getClass());
        if (base == Object.class || base == Record.class || base == Number.class) {
            return true;
        } else if (before instanceof Throwable failure) {
            return Objects.equals(failure.getMessage(), ((Throwable) after).getMessage());
        } else if (ClassModel.of(base).overrides("equals")) {
            return before.equals(after);
        }
        boolean isShownAsText = before instanceof Number
                || before instanceof Currency
                || before instanceof CharSequence
                || before instanceof Pattern
                || base.getPackageName().equals("java.util.concurrent.atomic");
        return !isShownAsText || before.toString().equals(after.toString());
    }

    private static @Nullable Difference comparePrimitiveArrays(Pair pair, Object before, Object after) {
        if (Objects.deepEquals(before, after)) {
            return null;
        } else if (Array.getLength(before) != Array.getLength(after)) {
            return resized(pair, Array.getLength(before), Array.getLength(after));
        }
        int index = 0;
        while (Array.get(before, index).equals(Array.get(after, index))) {
            index++;
        }
        return changed(new Pair(pair, null, index, Array.get(before, index), Array.get(after, index)));
    }

    private @Nullable Difference compareContents(Pair pair, CollectionContents first, CollectionContents second) {
        List<Object> before = first.toList();
        List<Object> after = second.toList();
        if (before.size() != after.size()) {
            return resized(pair, before.size(), after.size());
        } else if (!areSame(first.comparator(), second.comparator())) {
            return at(pair, "the comparator is lost or changed", false);
        } else if (!first.isOrdered() || !second.isOrdered()) {
            return matchUnordered(pair, first.isMap(), before, after);
        }
        for (int i = 0; i < before.size(); i++) {
            if (!first.isMap()) {
                add(pair, null, i, before.get(i), after.get(i));
            } else if (areSame(keyOf(before.get(i), true), keyOf(after.get(i), true))) {
                addValues(pair, before.get(i), after.get(i));
            } else {
                return at(pair, "the keys or their order change", false);
            }
        }
        return null;
    }

    private @Nullable Difference matchUnordered(Pair pair, boolean isMap, List<Object> before, List<Object> after) {
        Map<Integer, List<Object>> candidates = new LinkedHashMap<>();
        for (Object item : after) {
            candidates
                    .computeIfAbsent(fingerprint(keyOf(item, isMap), FINGERPRINT_DEPTH), _ -> new ArrayList<>(1))
                    .add(item);
        }
        for (Object item : before) {
            Object key = keyOf(item, isMap);
            boolean isMatched = match(pair, item, isMap, candidates.get(fingerprint(key, FINGERPRINT_DEPTH)));
            // The rules may ignore a field that is part of the fingerprint.
            for (Iterator<List<Object>> others = candidates.values().iterator(); !isMatched && others.hasNext(); ) {
                isMatched = match(pair, item, isMap, others.next());
            }
            if (!isMatched) {
                return at(pair, (isMap ? "a key" : "an element") + " is lost or changed", false);
            }
        }
        return null;
    }

    /** Removes the counterpart of {@code item} from the candidates, if it is among them. */
    private boolean match(Pair pair, Object item, boolean isMap, @Nullable List<Object> candidates) {
        for (int i = 0; candidates != null && i < candidates.size(); i++) {
            if (areSame(keyOf(item, isMap), keyOf(candidates.get(i), isMap))) {
                Object counterpart = candidates.remove(i);
                if (isMap) {
                    addValues(pair, item, counterpart);
                }
                return true;
            }
        }
        return false;
    }

    private void addValues(Pair pair, Object before, Object after) {
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) before;
        add(pair, null, "key", entry.getValue(), ((Map.Entry<?, ?>) after).getValue());
    }

    private boolean areSame(@Nullable Object before, @Nullable Object after) {
        if (before == null || isScalar(before)) {
            return Objects.equals(before, after);
        }
        return before == after
                || nesting == MAX_NESTING
                || new ValueDiff(rules, nesting + 1).run(before, after) == null;
    }

    /** A hash code that is the same for values without a difference. */
    private static int fingerprint(@Nullable Object value, int depth) {
        if (value == null || depth == 0) {
            return 0;
        } else if (isScalar(value)) {
            return value.hashCode();
        } else if (pathOf(value) != null) {
            return Objects.hashCode(pathOf(value));
        }
        int hash = 1;
        CollectionContents contents = CollectionContents.of(value);
        if (contents != null) {
            for (Object item : contents.items()) {
                hash += fingerprint(contents.keyOf(item), depth - 1);
            }
        } else if (value instanceof byte[] bytes) {
            hash = Arrays.hashCode(bytes);
        } else if (ClassModel.isJdk(value.getClass())) {
            hash = ClassModel.of(value.getClass()).overrides("hashCode") ? value.hashCode() : 0;
        } else {
            for (FieldModel field : ClassModel.of(value.getClass()).serializedFields()) {
                hash = 31 * hash + fingerprint(field.read(value), depth - 1);
            }
        }
        return hash;
    }

    private static boolean isScalar(Object value) {
        return value instanceof String
                || value instanceof Integer
                || value instanceof Long
                || value instanceof Boolean
                || value instanceof Enum
                || value instanceof Double
                || value instanceof Class
                || value instanceof ByteString
                || (value instanceof scala.Product && ScalaClasses.isEnumConstant(value.getClass()));
    }

    static @Nullable ActorPath pathOf(Object value) {
        if (value instanceof org.apache.pekko.actor.typed.ActorRef<?> typed) {
            return typed.path();
        }
        return value instanceof org.apache.pekko.actor.ActorRef classic ? classic.path() : null;
    }

    private static @Nullable Object keyOf(Object item, boolean isMap) {
        return isMap ? ((Map.Entry<?, ?>) item).getKey() : item;
    }

    private static Difference changed(Pair pair) {
        Object before = pair.before();
        Object after = pair.after();
        if (before == null || after == null) {
            return at(pair, before == null ? "null becomes a value" : "a value becomes null", false);
        }
        return at(
                pair,
                before.getClass() == after.getClass()
                        ? "the value changes"
                        : "a " + before.getClass().getName() + " becomes a "
                                + after.getClass().getName(),
                false);
    }

    private static Difference resized(Pair pair, int beforeCount, int afterCount) {
        return at(pair, beforeCount + " elements become " + afterCount, false);
    }

    private static Difference at(Pair pair, String description, boolean isByRule) {
        Deque<String> steps = new ArrayDeque<>();
        Deque<FieldModel> fields = new ArrayDeque<>();
        for (Pair step = pair; step != null; step = step.parent()) {
            FieldModel field = step.field();
            if (field != null) {
                fields.push(field);
                steps.push("." + field.name());
            } else {
                steps.push(step.parent() == null ? nameOf(step.before()) : "[" + step.key() + "]");
            }
        }
        return new Difference(String.join("", steps), List.copyOf(fields), description, isByRule);
    }

    private static String nameOf(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        String simple = value.getClass().getSimpleName();
        return simple.isEmpty() ? value.getClass().getName() : simple;
    }
}
