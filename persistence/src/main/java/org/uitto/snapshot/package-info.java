/**
 * A durable Pekko Persistence snapshot store on a local disk, usable with or without the rest of Uitto.
 * {@link org.uitto.snapshot.FileSnapshotStore} is the plugin, and {@code SnapshotFiles} is its storage engine, on top
 * of {@code Directory}.
 * <h2>Files</h2>
 * <ul>
 * <li>{@code *.snapshot}: one snapshot each. {@code SnapshotFormat} documents the layout, and {@code FileNames} the
 *     name.
 * <li>{@code *.writing}: a temporary file. Those that a crash leaves are deleted at the next start.
 * <li>{@code identity}: the id, owner and format version of the store.
 * <li>{@code lock}: held by the process that has the store open, and names it: {@link org.uitto.folder.FolderLock}.
 * </ul>
 * <h2>Saving</h2>
 * A snapshot is written to a temporary file, which is synced and renamed, and then the folder is synced. Only then is
 * the snapshot reported as saved and preferred to older ones, and others with the same sequence number are deleted. If
 * any step fails, the save fails, its file is deleted, and the existing snapshots are unchanged. Nothing is retried: a
 * new save writes a new file.
 * <h2>Loading</h2>
 * The newest matching snapshot is read completely. Its checksums and length are verified, and that it belongs to this
 * store and this persistence id and matches its file name. If verification fails, loading fails. With
 * {@code skip-damaged = on}, and for Uitto's replicas, it is skipped with a warning and an older one is used. If all matching snapshots are corrupt, loading fails, because an empty result would make Pekko
 * replay events that may have been deleted. A file of a newer format is not skipped: loading fails. The same holds for
 * an intact file that cannot be deserialized, since the fault is then in the class or serializer.
 * <h2>Reasons and limits</h2>
 * <ul>
 * <li>Names are never reused, so a failed save can be undone. It may still reappear, intact, after a power loss, and a save
 *     that timed out in Pekko's circuit breaker may have been stored.
 * <li>Pekko's cleanup request after a failed save is ignored: it would delete a valid snapshot with the same sequence number.
 * <li>Requests for one persistence id run in order, so a restarted actor sees the snapshot that it was saving.
 * <li>The folder is listed only when the store opens. A file that disappears later counts as corrupt; one that disappears
 *     while the store is closed is not noticed.
 * <li>With {@code skip-damaged = on}, keep two snapshots and the events between them. The store does not check that.
 * <li>The file system must let a deleted file be read to its end, as POSIX does.
 * </ul>
 * <h2>Memory</h2>
 * The index takes about 300 bytes per persistence id and 100 per snapshot. A snapshot is on the heap once as bytes
 * while it is saved or loaded, and the {@code io-dispatcher} handles as many at a time as it has threads.
 */
@NullMarked
package org.uitto.snapshot;

import org.jspecify.annotations.NullMarked;
