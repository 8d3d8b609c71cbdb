/**
 * The storage engine of the journal: a write-ahead log for the events of many persistence ids, in the segment files of
 * one directory. Plain Java, without its own clock, randomness or threads. The disk is behind
 * {@link org.uitto.journal.segment.Directory}, and background work runs on a given executor. The entry point is
 * {@link org.uitto.journal.segment.SegmentStore}.
 * <h2>Files</h2>
 * <ul>
 * <li>{@code 0000000000000001.segment} and so on: a header, records, and then zeros or leftovers of another segment.
 *     Preallocated and never resized. The first ones are smaller, see {@link org.uitto.journal.segment.StoreSettings#sizeBytesOf}. One segment is active, the next is preallocated (reusing the file of
 *     a removed segment if there is one), and the others are sealed and never change.
 * <li>{@code 0000000000000001.index}: the contents of a sealed segment. Can be rebuilt from the segment.
 * <li>{@code synced}: the sync checkpoint, and the id of the opening that wrote it. It is evidence of what was
 *     acknowledged, and lets a writer detect that another has opened the journal, see {@code SyncCheckpointFile}.
 * <li>{@code identity}: the id, owner and format version of the journal.
 * <li>{@code lock}: held by the process that has the journal open, and names it: {@link org.uitto.folder.FolderLock}.
 * <li>{@code two-writers}: exists only if two processes have written at once and one may have overwritten the other's
 *     records.
 * </ul>
 * <h2>Records</h2>
 * An atomic write is one record, so one checksum makes it all or nothing. Each checksum covers the previous checksum,
 * the segment number and the record's offset, so a record that is stale, misplaced or from another file is invalid. A
 * header continues the last checksum of the previous segment. The first record of each segment is the roster, which
 * lists the sealed segments with their ends and last checksums. So a segment that is missing, truncated or replaced by
 * an older copy is detected when the journal is opened.
 *
 * <p>A group of records is written with one write and made durable with one fsync before any of it is visible or the
 * next group starts. Each record contains the offset of its group, which proves that everything before that offset had
 * been synced.
 * <h2>Torn tail or corruption</h2>
 * The scan of the last segment stops at the first position without an intact record. Zeros may follow, or leftovers of
 * a segment that the file once held, whose records are invalid under another segment number. Otherwise either the last
 * group was in flight when the machine stopped and was never acknowledged, or acknowledged bytes are corrupt. The disk
 * may have kept any parts of that last group, so intact records after the gap prove nothing by themselves. Any of these
 * proves corruption:
 * <ol>
 * <li>an intact record after the gap that belongs to a later group, and so was written after the gap had been synced;
 * <li>a {@code synced} checkpoint, written after each fsync, that lies after the gap or names a record that is missing;
 * <li>a later segment with a valid header, since a segment starts only after the previous one is synced;
 * <li>a file that is shorter than its header states, since files are never shortened.
 * </ol>
 * With such proof, the journal is not opened and nothing is changed: a
 * {@link org.uitto.journal.segment.JournalDamagedException} names the location and, if known, the events. Without
 * proof, the tail is truncated. It is overwritten with zeros as far as a group can reach, and synced before anything is
 * served, so that records found absent stay absent. This is logged if the tail looks like the start of a group. The
 * records found present are rewritten and synced too, so that they stay present: after a failed fsync, the kernel may
 * believe pages to be on disk that are not.
 *
 * <p>One case is undecidable. After a power loss, the checkpoint on disk may be older than the last groups. If only the
 * very last of them is also corrupt, it looks torn. An earlier one does not, by the first proof.
 * <h2>Sealed segments</h2>
 * Opening a journal reads only the ends of the sealed segments and the summaries in their indexes. Their records are
 * verified on every read, and corruption fails that replay with the location, persistence id and sequence number. A
 * missing or corrupt index is rebuilt from its segment.
 * <h2>Deletion and compaction</h2>
 * A deletion is a record with the deleted-to and the highest sequence number. It is copied forward before its segment
 * is removed, so both numbers are kept forever. Segments without live events are removed in any order, by a record that
 * is written before the file is deleted. When more than half of the sealed bytes are dead, the segment with the lowest
 * live ratio is copied forward, a little with each group. So the files take at most twice the live bytes plus four
 * segments, in addition to the active segment, the preallocated one and two that are kept for reuse. A persistence id
 * that never deletes pins only its own events.
 * <h2>Memory</h2>
 * About 400 bytes for each persistence id ever used, more for each segment with live events of it, and 24 bytes for
 * each record in the active segment. Events are not cached. A replay holds the table of one slice and 256 KiB, or one
 * record if that is larger.
 */
@NullMarked
package org.uitto.journal.segment;

import org.jspecify.annotations.NullMarked;
