package org.uitto.failure.internal;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Searches the cause chain of an exception. */
public final class ExceptionCauses {
    private ExceptionCauses() {}

    /** Returns the first of {@code failure} and its causes that is a {@code T}. */
    public static <T> Optional<T> first(Class<T> type, @Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return Optional.of(type.cast(each));
            }
        }
        return Optional.empty();
    }
}
