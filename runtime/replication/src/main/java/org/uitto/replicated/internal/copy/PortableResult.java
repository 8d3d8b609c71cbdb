package org.uitto.replicated.internal.copy;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.LinkedList;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.FieldModel;

/**
 * Replaces the parts of a transaction's result that the JDK's collections and collectors return, but that have no
 * serializer: views, entries and statistics. Unlike a state, a result is never changed, so a copy serves as well.
 */
@SuppressWarnings("ReferenceEquality") // A part that was not replaced is the identical object.
public final class PortableResult {
    /** Deeper values, which include cyclic ones, are left to their serializer. */
    private static final int MAX_DEPTH = 200;

    private final Predicate<Class<?>> hasSerializer;
    private boolean isTooDeep;

    private PortableResult(Predicate<Class<?>> hasSerializer) {
        this.hasSerializer = hasSerializer;
    }

    /** Returns {@code result} itself if it has no such part. */
    public static Object of(Object result, Predicate<Class<?>> hasSerializer) {
        return new PortableResult(hasSerializer).replace(result, 0);
    }

    private Object replace(Object original, int depth) {
        Class<?> type = original.getClass();
        ClassModel model = ClassModel.of(type);
        ClassModel.Kind kind = model.kind();
        isTooDeep |= depth > MAX_DEPTH;
        if (kind == ClassModel.Kind.VALUE || kind == ClassModel.Kind.FLAT || model.isAlwaysImmutable() || isTooDeep) {
            return original;
        }
        return replaceParts(
                ClassModel.isJdk(type) && !hasSerializer.test(type) ? standInFor(original) : original, depth);
    }

    @SuppressWarnings("JdkObsolete") // A queue may have null elements.
    private static Object standInFor(Object value) {
        boolean isHidden = !Modifier.isPublic(value.getClass().getModifiers());
        return switch (value) {
            case Map.Entry<?, ?> entry -> new ResultStandIns.Entry(entry.getKey(), entry.getValue());
            case IntSummaryStatistics of ->
                new ResultStandIns.Ints(of.getCount(), of.getMin(), of.getMax(), of.getSum());
            case LongSummaryStatistics of ->
                new ResultStandIns.Longs(of.getCount(), of.getMin(), of.getMax(), of.getSum());
            case DoubleSummaryStatistics of ->
                new ResultStandIns.Doubles(of.getCount(), of.getMin(), of.getMax(), of.getSum());
            case ConcurrentHashMap.KeySetView<?, ?> _ -> CollectionViews.contentsOf(value);
            case Queue<?> queue when isHidden -> new LinkedList<>(queue);
            case Collection<?> _, Map<?, ?> _ when isHidden -> CollectionViews.contentsOf(value);
            default -> value;
        };
    }

    private Object replaceParts(Object value, int depth) {
        ClassModel model = ClassModel.of(value.getClass());
        if (value instanceof Throwable || !model.builder().canBuild()) {
            return value;
        }
        @Nullable Object[] parts = model.partsOf(value);
        boolean isChanged = false;
        for (int i = 0; i < parts.length; i++) {
            Object part = parts[i];
            FieldModel field = model.fieldAt(i);
            if (part != null && (field == null || field.isSerialized())) {
                Object replacement = replace(part, depth + 1);
                if (replacement != part && DeepCopy.canHold(value, field, replacement)) {
                    parts[i] = replacement;
                    isChanged = true;
                }
            }
        }
        return isChanged ? model.builder().withParts(value, parts) : value;
    }
}
