package org.uitto.journal.segment;

import org.apache.pekko.annotation.InternalApi;
import org.uitto.journal.segment.internal.write.JournalTakenOverException;

/**
 * Thrown when the journal has become read-only because a write or fsync failed (fail-stop). The state of the last group
 * on disk is unknown, and a retried fsync can report success for data that was dropped.
 */
public final class JournalLatchedException extends JournalException {
    private static final long serialVersionUID = 1L;

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public JournalLatchedException(String path, Throwable cause) {
        this(
                cause,
                cause instanceof JournalTakenOverException
                        ? "The journal in " + path
                                + " has stopped writing: another process has opened it too, and continues to use"
                                + " it. Stop one of the two; each needs a folder of its own."
                        : "The journal in " + path + " has stopped writing because a write failed (" + cause
                                + "). Previously acknowledged events are intact and readable."
                                + " Check the disk, then restart the process.");
    }

    private JournalLatchedException(Throwable cause, String message) {
        super(message, cause);
    }

    /**
     * Creates the exception for a disk that failed before anything was written, so that the next write can retry.
     *
     * @hidden
     */
    @InternalApi
    public static JournalLatchedException temporary(String path, Throwable cause) {
        return new JournalLatchedException(
                cause,
                "The folder of the journal in " + path + " is not accessible (" + cause
                        + "), so nothing was written. The journal resumes once it is accessible again.");
    }
}
