package org.uitto.journal.segment;

import java.io.IOException;
import java.util.Optional;

/** Somebody else writes to the journal that this process has open. */
final class TakenOverException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<SyncCheckpoint> mark;

    /** @param mark the other's, if it is whole */
    TakenOverException(Optional<SyncCheckpoint> mark) {
        super("another process has opened the journal too");
        this.mark = mark;
    }

    /** How far the other has synced the journal, if its mark is whole. */
    Optional<SyncCheckpoint> mark() {
        return mark;
    }
}
