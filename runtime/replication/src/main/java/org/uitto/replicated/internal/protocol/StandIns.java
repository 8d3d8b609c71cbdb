package org.uitto.replicated.internal.protocol;

import org.uitto.replicated.KeyedAttempt;
import org.uitto.replicated.internal.effect.KeyedCommand;

/** Replaces a {@link KeyedAttempt} by its stand-in. */
public final class StandIns {
    private StandIns() {}

    /** Returns {@code command} with the stand-in of its message, if it has one. */
    public static KeyedCommand of(KeyedCommand command) {
        return command instanceof KeyedCommand.Described own && own.message() instanceof KeyedAttempt attempt
                ? new KeyedCommand.Described(own.key(), own.fingerprint(), own.description(), attempt.standIn())
                : command;
    }
}
