package org.uitto.journal.segment;

/**
 * Thrown when the disk has no space for another segment. Nothing was written; the same write succeeds once there is
 * free space.
 */
public final class JournalFullException extends JournalException {
    private static final long serialVersionUID = 1L;

    JournalFullException(String message) {
        super(message, null);
    }
}
