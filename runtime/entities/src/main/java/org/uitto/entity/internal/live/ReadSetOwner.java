package org.uitto.entity.internal.live;

import org.uitto.entity.internal.storage.RecordChange;

/** The reader of a replica's changes, which passes them to its read sets. */
public interface ReadSetOwner extends RecordChange.Reader {
    ReadSets readSets();
}
