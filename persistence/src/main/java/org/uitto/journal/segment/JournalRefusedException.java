package org.uitto.journal.segment;

/**
 * Thrown when a directory cannot be opened because it is in use, belongs to another owner, has a newer format, or is
 * not a journal.
 */
public final class JournalRefusedException extends JournalException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the reason in {@code message}. */
    public JournalRefusedException(String message) {
        super(message, null);
    }
}
