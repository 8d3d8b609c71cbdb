package org.uitto.journal.segment;

import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.damage.DamagedEvents;
import org.uitto.journal.segment.internal.format.FileLocation;

/** Thrown when acknowledged data is corrupt or missing. Names the location and, if known, the affected events. */
public final class JournalDamagedException extends JournalException implements DamagedEvents {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;
    private final @Nullable String persistenceId;
    private final long sequenceNr;

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public JournalDamagedException(FileLocation location, String what) {
        super(
                "The journal is corrupt: " + location + ": " + what
                        + ". Nothing was changed. Restore the whole directory from a copy, or rebuild it from a replica"
                        + " if there is one.",
                null);
        this.file = location.file();
        this.offset = location.offset();
        this.persistenceId = location.persistenceId();
        this.sequenceNr = location.sequenceNr();
    }

    /** Returns the path of the corrupt file. */
    public String file() {
        return file;
    }

    /** Returns the 0-based file offset of the first corrupt or missing record. */
    public long offset() {
        return offset;
    }

    @Override
    public Optional<String> persistenceId() {
        return Optional.ofNullable(persistenceId);
    }

    /** Returns the sequence number of the first affected event, if known. */
    public OptionalLong sequenceNr() {
        return sequenceNr > 0 ? OptionalLong.of(sequenceNr) : OptionalLong.empty();
    }
}
