package org.uitto.journal.segment;

import org.apache.pekko.annotation.InternalApi;

/**
 * Thrown when the disk has no space for another segment. Nothing was written; the same write succeeds once there is
 * free space.
 */
public final class JournalFullException extends JournalException {
    private static final long serialVersionUID = 1L;

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public JournalFullException(String message) {
        super(message, null);
    }
}
