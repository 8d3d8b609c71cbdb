package org.uitto.entity;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/**
 * A command addressed to an entity.
 *
 * @param entityId 1 to 1,000 characters
 * @param <Command> the entity's command type
 */
public record ShardingEnvelope<Command>(String entityId, Command message) implements EntityCommand<Command>, Envelope {
    private static final int MAX_ID_LENGTH = PostCommitSideEffect.Send.MAX_ID_LENGTH;

    /** Throws an {@link IllegalArgumentException} if the id is null, empty or too long. */
    public ShardingEnvelope {
        checkId(entityId);
        Objects.requireNonNull(message, "message");
    }

    static void checkId(@Nullable String entityId) {
        if (entityId == null) {
            throw new InvalidArgumentException(
                    "An entity id must not be null. Check the field or variable that supplies it");
        } else if (entityId.isEmpty() || entityId.length() > MAX_ID_LENGTH) {
            throw new InvalidArgumentException(
                    "An entity id must have 1 to " + MAX_ID_LENGTH + " characters, not " + entityId.length());
        }
    }

    @Override
    public Optional<String> independentPart() {
        return Optional.of(entityId);
    }
}
