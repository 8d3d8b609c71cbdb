package org.uitto.samples.conduit;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.conduit.storage.User;

/** A refused request, and the checks that cause one. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String field;

    Refusal(int status, String field, String problem) {
        super(problem);
        this.status = status;
        this.field = field;
    }

    static void require(boolean holds, String field, String problem) {
        if (!holds) {
            throw new Refusal(422, field, problem);
        }
    }

    static <T> T given(@Nullable T value, String field) {
        require(value != null, field, "can't be blank");
        return Objects.requireNonNull(value);
    }

    /** Returns the text of a field, or {@code old} if the request lacks it. */
    static String optionalText(String field, @Nullable String value, String old, int maxLength) {
        String text = Objects.requireNonNullElse(value, old);
        require(text.length() <= maxLength, field, "is longer than " + maxLength + " characters");
        return text;
    }

    /** Like {@link #optionalText}, for a field that must not be blank. */
    static String text(String field, @Nullable String value, String old, int maxLength) {
        String text = optionalText(field, value, old, maxLength);
        require(!text.isBlank(), field, "can't be blank");
        return text;
    }

    static <T> T found(Optional<T> value, String name) {
        return value.orElseThrow(() -> new Refusal(404, name, "not found"));
    }

    static void requireAuthor(User user, String authorId, String name) {
        if (!user.id().equals(authorId)) {
            throw new Refusal(403, name, "forbidden");
        }
    }

    /** Returns a copy of a relation with or without {@code id}, within its limit. */
    static Set<String> edited(String name, Set<String> ids, String id, boolean isIncluded, int maxSize) {
        Set<String> copy = new HashSet<>(ids);
        if (isIncluded) {
            copy.add(id);
        } else {
            copy.remove(id);
        }
        require(copy.size() <= maxSize, name, "are limited to " + maxSize);
        return Set.copyOf(copy);
    }

    /** Responds in the format of the specification. The starter handles Uitto's other failures. */
    @RestControllerAdvice
    static class Responses {
        @ExceptionHandler
        ResponseEntity<?> refused(Refusal refusal) {
            return ResponseEntity.status(refusal.status)
                    .body(Map.of("errors", Map.of(refusal.field, List.of(String.valueOf(refusal.getMessage())))));
        }

        @ExceptionHandler
        ResponseEntity<?> duplicate(ReplicationException.DuplicateKey duplicate) {
            return refused(new Refusal(409, duplicate.constraint(), "has already been taken"));
        }
    }
}
