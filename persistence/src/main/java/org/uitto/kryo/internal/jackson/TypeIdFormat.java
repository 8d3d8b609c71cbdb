package org.uitto.kryo.internal.jackson;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassPathIndex;

/** Where a {@linkplain JacksonMapper#readTree tree} has the id of a subtype: in a property of the object or of its holder, as the key of a wrapper, or first in an array of two. */
record TypeIdFormat(
        Optional<String> property, boolean hasWrapperObject, boolean isExternal, boolean hasCustomResolver) {
    static TypeIdFormat of(JacksonObject typeSerializer) {
        String inclusion = typeSerializer
                .find("getTypeInclusion")
                .map(JacksonObject::toString)
                .orElse("");
        return new TypeIdFormat(
                typeSerializer.find("getPropertyName").map(JacksonObject::toString),
                inclusion.equals("WRAPPER_OBJECT"),
                inclusion.equals("EXTERNAL_PROPERTY"),
                typeSerializer
                        .find("getTypeIdResolver")
                        .filter(resolver ->
                                !ClassPathIndex.isLibraryClass(resolver.value().getClass()))
                        .isPresent());
    }

    /** Returns the name of a subtype among the {@linkplain JacksonStructure#partsOf parts} of its base type. */
    String partName(String id) {
        return "(" + property.map(name -> name + "=").orElse("") + id + ")";
    }

    static String idIn(String partName) {
        return partName.substring(Math.max(0, partName.indexOf('=')) + 1, partName.length() - 1);
    }

    /** Returns the id in {@code node}; empty if it has none, or if only a custom resolver knows its subtype. */
    Optional<String> idOf(Object node, @Nullable Object holder) {
        if (hasCustomResolver) {
            return Optional.empty();
        } else if (isExternal
                && holder instanceof Map<?, ?> outer
                && property.map(outer::get).isPresent()) {
            return property.map(outer::get).map(JacksonDifferences::textOf);
        } else if (node instanceof Map<?, ?> object) {
            return hasWrapperObject
                    ? object.keySet().stream().findFirst().map(Object::toString)
                    : property.map(object::get).map(JacksonDifferences::textOf);
        }
        return node instanceof List<?> pair && pair.size() == 2
                ? Optional.of(JacksonDifferences.textOf(pair.getFirst()))
                : Optional.empty();
    }

    /** Returns {@code node} without its wrapper, if it has one. */
    @Nullable
    Object contentOf(Object node) {
        if (hasWrapperObject && node instanceof Map<?, ?> object && object.size() == 1) {
            return object.values().iterator().next();
        }
        return node instanceof List<?> pair && pair.size() == 2 ? pair.get(1) : node;
    }
}
