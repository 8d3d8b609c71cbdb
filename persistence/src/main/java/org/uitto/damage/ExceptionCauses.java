package org.uitto.damage;

import java.util.Optional;

/** Searches the cause chain of an exception. */
final class ExceptionCauses {
    private ExceptionCauses() {}

    /** Returns the first of {@code failure} and its causes that is a {@code T}. */
    static <T> Optional<T> first(Class<T> type, Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return Optional.of(type.cast(each));
            }
        }
        return Optional.empty();
    }
}
