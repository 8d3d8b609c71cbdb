package org.uitto.entity.internal.rebuild;

import java.util.Optional;

/** The result of inspecting an entity that has failed on its leader. The message has the error, but not the state. */
public final class FailedEntityException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /** Separates the error from the state in the text of a refusal, which clients of all protocol versions can read. */
    static final String SEPARATOR = "\nLast good state: ";

    private final String json;

    FailedEntityException(String message, String json) {
        super(message);
        this.json = json;
    }

    /** Returns the JSON of the state before the event that failed; empty if there is none, or it cannot be shown. */
    public Optional<String> lastGoodState() {
        return json.isEmpty() ? Optional.empty() : Optional.of(json);
    }
}
