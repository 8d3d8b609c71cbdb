package org.uitto.kryo.internal.jackson;

import java.lang.annotation.Annotation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A field, method or parameter with {@code @JsonTypeInfo}. Those that declare the same subtypes are equal, so that a recursive class is described once. */
record PolymorphicMember(JacksonObject annotated, Map<String, Annotation> annotations) {
    private static final Set<String> NAMES = Set.of("JsonTypeInfo", "JsonSubTypes", "JsonTypeIdResolver");

    /** Returns null if Jackson's {@code AnnotatedMember} has no {@code @JsonTypeInfo}. */
    static @Nullable PolymorphicMember of(JacksonObject annotated) {
        Map<String, Annotation> annotations = new HashMap<>();
        annotated.find("getAllAnnotations").stream()
                .flatMap(all -> all.list("annotations").stream())
                .map(each -> (Annotation) each.value())
                .forEach(each -> annotations.put(each.annotationType().getSimpleName(), each));
        annotations.keySet().retainAll(NAMES);
        return annotations.containsKey("JsonTypeInfo") ? new PolymorphicMember(annotated, annotations) : null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PolymorphicMember member && annotations.equals(member.annotations);
    }

    @Override
    public int hashCode() {
        return annotations.hashCode();
    }
}
