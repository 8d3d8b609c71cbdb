package org.uitto.journal.segment;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A finding of a journal inspection.
 *
 * @param severity the impact on the events
 * @param file the name of the file within the journal's folder
 * @param offset the 0-based byte offset in the file
 * @param events the affected events, if known
 * @param what the description, as a sentence without a full stop
 */
public record JournalFinding(Severity severity, String file, long offset, Optional<Range> events, String what) {
    /** The impact of a finding on the events. */
    public enum Severity {
        /** Normal after a crash or while the journal is running; no acknowledged data is affected. */
        NOTE,
        /** Corrupt, but no event is lost: the journal rebuilds the file when it is opened. */
        HARMLESS,
        /** Acknowledged events are lost or unreliable. */
        DAMAGE
    }

    /**
     * Consecutive events of one persistence id.
     *
     * @param firstSequenceNr 1-based
     * @param lastSequenceNr inclusive; {@link Long#MAX_VALUE} if unknown
     */
    public record Range(String persistenceId, long firstSequenceNr, long lastSequenceNr) {
        @Override
        public String toString() {
            return "persistence id \"" + persistenceId + "\", sequence numbers " + firstSequenceNr
                    + (lastSequenceNr == Long.MAX_VALUE ? " and on" : " to " + lastSequenceNr);
        }
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public static JournalFinding of(Severity severity, String file, long offset, String what) {
        return new JournalFinding(severity, file, offset, Optional.empty(), what);
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public static JournalFinding damage(String file, long offset, @Nullable Range events, String what) {
        return new JournalFinding(Severity.DAMAGE, file, offset, Optional.ofNullable(events), what);
    }

    @Override
    public String toString() {
        return severity + " " + file + " at offset " + offset
                + events.map(range -> ", " + range).orElse("") + ": " + what;
    }
}
