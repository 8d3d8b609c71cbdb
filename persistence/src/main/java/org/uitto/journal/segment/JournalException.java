package org.uitto.journal.segment;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The base class of journal failures. The message states what happened, where, and what to do. */
public abstract sealed class JournalException extends RuntimeException
        permits JournalDamagedException,
                JournalFullException,
                JournalLatchedException,
                JournalRefusedException,
                RecordTooLargeException,
                SequenceConflictException {
    private static final long serialVersionUID = 1L;

    JournalException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
