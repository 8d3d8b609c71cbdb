package org.uitto.log.store;

import org.apache.pekko.util.ByteString;

/** Reads a snapshot in a test, in place of the snapshot store. */
public final class Drafts {
    private Drafts() {}

    /** Returns all bytes of a finished draft. */
    public static ByteString bytesOf(SnapshotDraft draft) {
        return draft.take(Integer.MAX_VALUE, () -> {}).orElseThrow().bytes();
    }
}
