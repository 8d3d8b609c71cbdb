package org.uitto.kryo.internal;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/** Finds the records whose own code may change a component, because serializers call their accessors and constructor. */
public final class RecordAnalysis {
    private static final ClassValue<Boolean> COMPUTES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            List<String> accessors = Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .toList();
            List<MethodBytecodeReferences> methods = MethodBytecodeReferences.allOf(type);
            return methods == null
                    || methods.stream()
                            .anyMatch(method -> method.computesValue
                                    && (method.name.equals("<init>")
                                            || (accessors.contains(method.name) && method.id.contains("()"))));
        }
    };

    private RecordAnalysis() {}

    /** Returns whether {@code type} is a record that does more with its components than validate and copy them. */
    public static boolean computesComponents(Class<?> type) {
        return type.isRecord() && COMPUTES.get(type);
    }
}
