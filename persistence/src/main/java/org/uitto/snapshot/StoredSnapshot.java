package org.uitto.snapshot;

/** A snapshot that has been loaded and verified. */
record StoredSnapshot(SnapshotKey key, SnapshotContent content) {}
