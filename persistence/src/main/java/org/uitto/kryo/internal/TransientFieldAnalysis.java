package org.uitto.kryo.internal;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Describes how the code of a class, and of the classes nested with it, uses its fields. It distinguishes a transient cache that is
 * rebuilt on demand from a transient field whose value would be lost: the values alone look the same. Immutable.
 */
final class TransientFieldAnalysis {
    /** The consequence of a field's value not being serialized. */
    enum Recovery {
        /** No code reads the field. */
        UNUSED,
        /** The field is assigned again when it is found to have no value. */
        REASSIGNED,
        /** The field holds a collection that is filled again, so a constructor has to create it. */
        REFILLED,
        /** Some code relies on the value. */
        NONE
    }

    private static final Set<String> FILLS = Set.of("put", "putAll", "putIfAbsent", "add", "addAll");
    private static final Set<String> HASHES = Set.of("hash", "hashCode", "identityHashCode");

    private static final ClassValue<TransientFieldAnalysis> USAGES = new ClassValue<>() {
        @Override
        protected TransientFieldAnalysis computeValue(Class<?> type) {
            return new TransientFieldAnalysis(type);
        }
    };

    private final Map<FieldModel, Recovery> recoveries = new HashMap<>();
    private final Set<FieldModel> tested = new HashSet<>();
    private final Set<FieldModel> hashes = new HashSet<>();

    private TransientFieldAnalysis(Class<?> type) {
        Code code = new Code(type);
        for (FieldModel field : ClassModel.of(type).fields()) {
            recoveries.put(field, code.recoveryOf(field));
            if (code.methods.values().stream().anyMatch(method -> code.uses(method.tests, field))) {
                tested.add(field);
            }
            if (code.methods.values().stream().anyMatch(method -> code.storesHash(method, field))) {
                hashes.add(field);
            }
        }
    }

    static TransientFieldAnalysis of(Class<?> type) {
        return USAGES.get(type);
    }

    Recovery recoveryOf(FieldModel field) {
        return recoveries.getOrDefault(field, Recovery.NONE);
    }

    /** Returns whether some code checks that the field has a value. */
    boolean isTested(FieldModel field) {
        return tested.contains(field);
    }

    /** Returns whether the field is assigned by a method that computes hash codes, other than of the names of enums. */
    boolean mayHoldHash(FieldModel field) {
        return hashes.contains(field);
    }

    /** The methods that can access the private fields of a class. */
    private static final class Code {
        private final Class<?> type;
        private final Map<String, MethodBytecodeReferences> methods = new HashMap<>();
        private boolean isComplete = true;

        Code(Class<?> type) {
            this.type = type;
            Set<Class<?>> classes = new LinkedHashSet<>();
            for (Class<?> holder = type; !ClassModel.isJdk(holder); holder = holder.getSuperclass()) {
                Collections.addAll(classes, holder.getNestMembers());
            }
            for (Class<?> member : classes) {
                List<MethodBytecodeReferences> summaries = MethodBytecodeReferences.allOf(member);
                if (summaries != null) {
                    summaries.forEach(method -> methods.put(method.id, method));
                } else if (member.isAssignableFrom(type)) {
                    isComplete = false;
                }
            }
        }

        Recovery recoveryOf(FieldModel field) {
            List<MethodBytecodeReferences> readers = methods.values().stream()
                    .filter(method -> !method.name.equals("<init>") && uses(method.reads, field))
                    .toList();
            if (readers.isEmpty()) {
                boolean isHidden = Modifier.isPrivate(field.field().getModifiers()) || field.isSynthetic();
                return isHidden && isComplete ? Recovery.UNUSED : Recovery.NONE;
            }
            Recovery recovery = Recovery.NONE;
            Set<MethodBytecodeReferences> guarded = new HashSet<>();
            for (MethodBytecodeReferences reader : readers) {
                for (MethodBytecodeReferences entry : reader.isPrivate ? withCallers(reader) : List.of(reader)) {
                    Recovery found = recoveryIn(reachedFrom(entry), field);
                    if (found != Recovery.NONE) {
                        guarded.add(reader);
                        recovery = recovery == Recovery.REASSIGNED ? recovery : found;
                    }
                }
            }
            boolean isSafe = readers.stream()
                    .allMatch(reader -> reader.isVoid || guarded.contains(reader) || uses(reader.tests, field));
            return isSafe ? recovery : Recovery.NONE;
        }

        /** Finds the pattern "if there is no value, derive one from the serialized fields". */
        private Recovery recoveryIn(Set<MethodBytecodeReferences> reached, FieldModel field) {
            Set<String> names = union(reached, method -> method.calledNames);
            Set<String> tests = union(reached, method -> method.tests);
            Set<String> reads = union(reached, method -> method.reads);
            Predicate<FieldModel> isSource = other -> !other.equals(field) && other.isSerialized();
            boolean isConditional = ClassModel.of(type).fields().stream()
                    .anyMatch(other -> !isSource.test(other) && uses(tests, other));
            boolean isDerived =
                    ClassModel.of(type).fields().stream().anyMatch(other -> isSource.test(other) && uses(reads, other));
            if (isConditional
                    && uses(union(reached, method -> method.writes), field)
                    && (isDerived || isHelper(field.type()))) {
                return Recovery.REASSIGNED;
            }
            boolean isFilled =
                    names.contains("computeIfAbsent") || (isConditional && !Collections.disjoint(names, FILLS));
            return isDerived && isFilled && isContainer(field.type()) ? Recovery.REFILLED : Recovery.NONE;
        }

        /** An object such as a logger or a formatter, which is created on demand without any data. */
        private static boolean isHelper(Class<?> type) {
            return !type.isPrimitive()
                    && !type.isArray()
                    && !isContainer(type)
                    && !Comparable.class.isAssignableFrom(type)
                    && !Number.class.isAssignableFrom(type);
        }

        private static boolean isContainer(Class<?> type) {
            return Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        }

        boolean storesHash(MethodBytecodeReferences method, FieldModel field) {
            if (!uses(method.writes, field)) {
                return false;
            }
            Set<String> names = union(reachedFrom(method), each -> each.calledNames);
            return !Collections.disjoint(names, HASHES) && !names.contains("name") && !names.contains("ordinal");
        }

        /** The bytecode names a field by the static type of its owner, which may be a subclass of the declaring class. */
        boolean uses(Set<String> keys, FieldModel field) {
            for (Class<?> owner = type;
                    owner != null && field.field().getDeclaringClass().isAssignableFrom(owner);
                    owner = owner.getSuperclass()) {
                if (keys.contains(MethodBytecodeReferences.internalName(owner) + "." + field.name())) {
                    return true;
                }
            }
            return false;
        }

        private List<MethodBytecodeReferences> withCallers(MethodBytecodeReferences callee) {
            return methods.values().stream()
                    .filter(method -> method.equals(callee) || method.calls.contains(callee.id))
                    .toList();
        }

        private Set<MethodBytecodeReferences> reachedFrom(MethodBytecodeReferences start) {
            List<MethodBytecodeReferences> reached = new ArrayList<>(List.of(start));
            for (int i = 0; i < reached.size(); i++) {
                for (String id : reached.get(i).calls) {
                    MethodBytecodeReferences callee = methods.get(id);
                    if (callee != null && !callee.name.equals("<init>") && !reached.contains(callee)) {
                        reached.add(callee);
                    }
                }
            }
            return Set.copyOf(reached);
        }

        private static Set<String> union(
                Collection<MethodBytecodeReferences> summaries, Function<MethodBytecodeReferences, Set<String>> part) {
            return summaries.stream()
                    .flatMap(method -> part.apply(method).stream())
                    .collect(Collectors.toSet());
        }
    }
}
