package org.uitto.testkit.internal.released;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ValueBuilder;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Runs the constructor of a Java record as a reader does for data that lacks some fields: with their defaults.
 *
 * @param examples the values of the test, from which the other arguments are taken; {@link SampleValues} are tried too
 */
record AddedFieldCheck(Collection<Object> examples) {
    /** Returns why old data of {@code type} may be unreadable; empty if one attempt with the defaults succeeds. */
    Optional<String> problemOf(Class<?> type, Predicate<RecordComponent> isAdded) {
        List<RecordComponent> components = type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
        List<String> added = components.stream()
                .filter(isAdded)
                .map(RecordComponent::getName)
                .toList();
        if (added.isEmpty()) {
            return Optional.empty();
        }
        Throwable refusalOfDefaults = null;
        Throwable refusalOfSample = null;
        for (@Nullable Object[] complete : argumentsOf(type)) {
            @Nullable Object[] old = complete.clone();
            for (int i = 0; i < old.length; i++) {
                old[i] = isAdded.test(components.get(i))
                        ? RecordField.absent(components.get(i).getType())
                        : old[i];
            }
            Throwable refusal = refusalOf(type, old);
            if (refusal == null) {
                return Optional.empty();
            } else if (refusalOf(type, complete) == null) {
                refusalOfDefaults = refusal;
            } else {
                refusalOfSample = refusal;
            }
        }
        String start = "Old data of " + type.getName() + " lacks " + String.join(", ", added);
        return Optional.of(
                refusalOfDefaults != null
                        ? start + ", and the constructor rejects the default (null, 0 or false): " + refusalOfDefaults
                                + ". Replace the default in the compact constructor, as in: tags = tags == null ? List.of() : List.copyOf(tags)."
                        : start
                                + ". It is unknown whether the constructor accepts the default, because it rejects made-up arguments: "
                                + refusalOfSample + ". Add a valid " + type.getSimpleName()
                                + " to this test with value(...).");
    }

    private List<@Nullable Object[]> argumentsOf(Class<?> type) {
        return Stream.concat(
                        examples.stream().filter(type::isInstance).map(ClassModel.of(type)::partsOf),
                        SampleValues.VARIANTS.stream().map(samples -> samples.argumentsOf(type)))
                .toList();
    }

    private static @Nullable Throwable refusalOf(Class<?> type, @Nullable Object[] arguments) {
        try {
            ValueBuilder.canonicalConstructorOf(type).newInstance(arguments);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot call the constructor of " + type.getName(), e);
        }
    }
}
