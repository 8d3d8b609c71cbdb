package org.uitto.replicated.internal.part;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Envelope;

/**
 * A command or an event of one part of a shared log.
 *
 * @param part the name that the part's group would have on its own, such as {@code entities-Order}
 */
public record InPart(String part, Object value) implements Envelope {
    /** No group name has it. */
    private static final char SEPARATOR = '|';

    /**
     * Returns the id of an entity within the whole log.
     *
     * @param entityId null for the part as a whole
     */
    public static String keyOf(String part, @Nullable String entityId) {
        return entityId == null ? part : part + SEPARATOR + entityId;
    }

    /** Returns the part in a result of {@link #keyOf}. */
    public static String partOf(String key) {
        int end = key.indexOf(SEPARATOR);
        return end < 0 ? key : key.substring(0, end);
    }

    /** Returns the name of the entity type that a part has, also after a move. */
    public static String typeOf(String part) {
        return part.substring(part.indexOf('-') + 1);
    }

    /** Returns {@code value} without its part, if it has one. */
    public static Object unwrap(Object value) {
        return value instanceof InPart inPart ? inPart.value : value;
    }

    @Override
    public Object message() {
        return value instanceof Envelope envelope ? envelope.message() : value;
    }

    /** A command for a whole part is independent of the commands for its entities. */
    @Override
    public Optional<String> independentPart() {
        return Optional.of(key());
    }

    /** Returns the {@linkplain #keyOf key} of the entity in the command's envelope, or else that of the part. */
    public String key() {
        return keyOf(
                part,
                value instanceof Envelope envelope ? envelope.independentPart().orElse(null) : null);
    }
}
