package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.stream.Stream;

/**
 * Stored values that the code of this node cannot read or apply.
 *
 * @param errors the first distinct reasons, as far as they are known
 */
public record UnreadableValues(long count, List<String> errors) {
    public static final UnreadableValues NONE = new UnreadableValues(0, List.of());

    private static final int MAX_ERRORS = 10;

    /** Adds one value. */
    public UnreadableValues plus(String error) {
        return plus(new UnreadableValues(1, List.of(error)));
    }

    public UnreadableValues plus(UnreadableValues other) {
        return other.count == 0
                ? this
                : new UnreadableValues(
                        count + other.count,
                        Stream.concat(errors.stream(), other.errors.stream())
                                .distinct()
                                .limit(MAX_ERRORS)
                                .toList());
    }
}
