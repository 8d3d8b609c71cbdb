package org.uitto.journal.segment;

/**
 * Thrown when a write does not continue the stored sequence numbers of its persistence id: two writers use the id at
 * once, or an earlier write of the same writer was refused. Nothing was written.
 */
public final class SequenceConflictException extends JournalException {
    private static final long serialVersionUID = 1L;

    SequenceConflictException(String message) {
        super(message, null);
    }
}
