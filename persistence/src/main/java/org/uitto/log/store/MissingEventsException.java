package org.uitto.log.store;

import java.util.Optional;
import org.uitto.damage.DamagedEvents;

/** Thrown when a recovered log lacks events that the journal had acknowledged. The rest of it must not be used. */
final class MissingEventsException extends IllegalStateException implements DamagedEvents {
    private static final long serialVersionUID = 1L;

    private final String persistenceId;

    MissingEventsException(String persistenceId, String what) {
        super(what + ": events are missing from the journal");
        this.persistenceId = persistenceId;
    }

    @Override
    public Optional<String> persistenceId() {
        return Optional.of(persistenceId);
    }
}
