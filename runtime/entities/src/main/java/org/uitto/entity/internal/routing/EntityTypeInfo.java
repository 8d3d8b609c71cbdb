package org.uitto.entity.internal.routing;

import java.util.Optional;
import org.uitto.entity.EntityTypeKey;

/**
 * The properties of an entity type that the read journal needs.
 *
 * @param hasTags whether its events may have tags
 * @param idPrefix the text before the entity id in its persistence ids; empty if they do not end with the entity id
 * @param entityType the text before the first "|" of its persistence ids, by which queries by slices name it
 */
public record EntityTypeInfo(EntityTypeKey<?> key, boolean hasTags, Optional<String> idPrefix, String entityType) {
    /** The {@link #entityType} of a type whose persistence ids are known only from its events. */
    public static final String UNKNOWN = "|";
}
