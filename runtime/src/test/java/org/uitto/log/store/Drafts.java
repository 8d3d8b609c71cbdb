package org.uitto.log.store;

import org.apache.pekko.util.ByteString;

/** Plays the storage for a test. */
public final class Drafts {
    private Drafts() {}

    /** All of a draft that is finished. */
    public static ByteString bytesOf(SnapshotDraft draft) {
        return draft.take(Integer.MAX_VALUE, () -> {}).orElseThrow().bytes();
    }
}
