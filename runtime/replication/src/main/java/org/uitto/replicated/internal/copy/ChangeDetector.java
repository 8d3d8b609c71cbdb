package org.uitto.replicated.internal.copy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassModel.Kind;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ValueDiff;

/** Records the mutable parts of a value, to find out later which of them was changed. Transient fields are ignored. */
@SuppressWarnings({"ReferenceEquality", "ArrayRecordComponent"}) // Parts are compared by identity.
public final class ChangeDetector {
    /** Only below this depth are visited objects remembered, which ends a cycle and costs ordinary values nothing. */
    private static final int CYCLE_DEPTH = 8;

    /**
     * A change in place.
     *
     * @param place holds the changed object
     * @param name the changed field, or the field that holds the changed collection or array
     */
    public record Change(FieldLocation place, String name) {}

    private record Pending(
            Object value, DeclaredType declared, @Nullable FieldModel holder, int depth) {}

    private record Recorded(
            Object value,
            ClassModel model,
            @Nullable FieldModel holder,
            @Nullable Object[] contents) {}

    private final List<Recorded> recorded = new ArrayList<>();
    private @Nullable Set<Object> visited;

    /** Records {@code value} as it is now. */
    public ChangeDetector(Object value, DeclaredType declared) {
        Deque<Pending> pending = new ArrayDeque<>(4);
        for (Pending next = new Pending(value, declared, null, 0); next != null; next = pending.pollLast()) {
            visit(next, pending);
        }
    }

    /**
     * Calls code that uses {@code shared} itself instead of a copy, and reverts any change that it makes. Other threads may do the same
     * with this object. After one change, no code gets it again, so that they can copy and serialize it without a lock.
     *
     * @param changed receives the object once it has been changed
     * @return the result; empty if it is null, if this or earlier code has changed the object, or if a change could not be reverted
     */
    public static <T> Optional<T> unlessChanged(
            Object shared, DeclaredType declared, AtomicReference<Object> changed, Supplier<T> code) {
        synchronized (shared) {
            if (changed.get() == shared) {
                return Optional.empty();
            }
            ChangeDetector detector = new ChangeDetector(shared, declared);
            if (!detector.recorded.isEmpty()) {
                return detector.callAndRevert(code, () -> changed.set(shared));
            }
        }
        return Optional.ofNullable(code.get());
    }

    private <T> Optional<T> callAndRevert(Supplier<T> code, Runnable onReverted) {
        if (!recorded.stream().allMatch(each -> each.model.builder().canRestore(each.value))) {
            return Optional.empty();
        }
        T result;
        boolean isChanged;
        try {
            result = code.get();
        } finally {
            isChanged = firstChange().isPresent();
            if (isChanged) {
                recorded.stream()
                        .filter(each -> firstChangedPart(each) >= 0)
                        .forEach(each -> each.model.builder().restore(each.value, each.contents));
                onReverted.run();
            }
        }
        return isChanged ? Optional.empty() : Optional.ofNullable(result);
    }

    private void visit(Pending next, Deque<Pending> pending) {
        ClassModel model = ClassModel.of(next.value.getClass());
        boolean isLeaf = model.kind() != Kind.OBJECT && next.declared.hasImmutableElements();
        if (model.kind() == Kind.VALUE || (isLeaf && !model.isMutable()) || isVisited(next)) {
            return;
        }
        @Nullable Object[] parts = contentsOf(next.value, model);
        if (model.isMutable()) {
            recorded.add(new Recorded(next.value, model, next.holder, parts));
        }
        for (int i = 0; i < parts.length && !isLeaf && model.kind() != Kind.FLAT; i++) {
            Object part = parts[i];
            DeclaredType type = model.typeAt(i, next.value, next.declared);
            FieldModel field = model.fieldAt(i);
            if (part != null && !type.isImmutable() && !model.isCacheAt(i)) {
                pending.add(new Pending(part, type, field == null ? next.holder : field, next.depth + 1));
            }
        }
    }

    private boolean isVisited(Pending next) {
        if (next.depth < CYCLE_DEPTH) {
            return false;
        } else if (visited == null) {
            visited = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        return !visited.add(next.value);
    }

    /** An opaque object without elements, such as a {@code Calendar}, shows its value in its hash code or text. */
    private static @Nullable Object[] contentsOf(Object value, ClassModel model) {
        if (model.kind() == Kind.FLAT) {
            return new Object[] {model.builder().shallowCopy(value)};
        }
        @Nullable Object[] parts = model.partsOf(value);
        if (model.kind() == Kind.OPAQUE
                && !model.serializedFields().isEmpty()
                && ValueDiff.extendsJdkContainer(value.getClass())) {
            return Stream.concat(
                            Arrays.stream(parts),
                            model.serializedFields().stream().map(field -> field.read(value)))
                    .toArray();
        }
        return model.kind() == Kind.OPAQUE && parts.length == 0
                ? new Object[] {value.hashCode(), value.toString()}
                : parts;
    }

    /** Returns the first change since construction. */
    public Optional<Change> firstChange() {
        return firstChangeAt(_ -> true);
    }

    /** Returns the first change since construction to an object in one of the given places. */
    public Optional<Change> firstChangeAt(Predicate<FieldLocation> places) {
        for (Recorded each : recorded) {
            int index = firstChangedPart(each);
            if (index >= 0) {
                FieldLocation place = new FieldLocation(each.holder, each.value.getClass());
                FieldModel field = each.model.fieldAt(index);
                if (places.test(place)) {
                    return Optional.of(new Change(place, field == null ? place.toString() : field.qualifiedName()));
                }
            }
        }
        return Optional.empty();
    }

    private static int firstChangedPart(Recorded recorded) {
        @Nullable Object[] before = recorded.contents;
        if (recorded.model.kind() == Kind.FLAT) {
            boolean hasEquals = recorded.value.getClass().isArray()
                    || ClassModel.of(recorded.value.getClass()).overrides("equals");
            boolean isSame = hasEquals
                    ? Objects.deepEquals(before[0], recorded.value)
                    : String.valueOf(before[0]).equals(recorded.value.toString());
            return isSame ? -1 : 0;
        }
        @Nullable Object[] now = contentsOf(recorded.value, recorded.model);
        if (now.length != before.length) {
            return 0;
        }
        for (int i = 0; i < now.length; i++) {
            Object part = now[i];
            if (part != before[i] && !recorded.model.isCacheAt(i) && !isEqual(part, before[i], recorded)) {
                return i;
            }
        }
        return -1;
    }

    /** Boxed primitives, and the entries that a library collection creates while it is iterated, are new objects each time. */
    private static boolean isEqual(@Nullable Object part, @Nullable Object before, Recorded in) {
        return part != null
                && (ClassModel.of(part.getClass()).kind() == Kind.VALUE
                        || in.model.kind() == Kind.OPAQUE
                        || in.model.kind() == Kind.LIBRARY)
                && part.equals(before);
    }
}
