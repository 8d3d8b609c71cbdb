package org.uitto.backup;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.log.GroupId;

/**
 * The file format of a backup, version 1. All numbers are big endian.
 * <pre>
 * the text "UittoBak" (8 bytes), version (4)
 * then records: kind (1 byte), length of the body (4), body, checksum (4)
 * </pre>
 *
 * <p>The checksum is the CRC-32C of the record's number in the file (8 bytes, from 0), kind, length and body, so a
 * missing, duplicated or misplaced record is detected. The records are one {@link #LABEL}; for each group one
 * {@link #GROUP}, a {@link #SNAPSHOT} if there is one, the {@link #ENTRIES} that follow it, its {@link #CHUNK}s, and
 * {@link #GROUP_END}; and finally one {@link #END}, without which the file is truncated.
 *
 * <p>The event history of a group follows its {@link #GROUP_END}: a {@link #GROUP} with the name {@link #historyName},
 * then one {@link #CHUNK} for each page of events, and no {@link #GROUP_END}. Version 0.2 skips such a section, so it
 * can still restore the rest.
 *
 * <p>The files that the snapshots own follow the last group, each as a {@link #FILE} and its {@link #FILE_CHUNK}s. An incremental backup
 * omits those that its base backups contain.
 */
final class BackupFormat {
    static final byte[] MAGIC = {'U', 'i', 't', 't', 'o', 'B', 'a', 'k'};
    static final int VERSION = 1;
    static final int HEADER_BYTES = 12;

    /** See {@link BackupLabel#toBytes}. The lines of {@link BackupSummary#unlisted} follow, from protocol version 6. */
    static final byte LABEL = 1;

    /** See {@link GroupSectionHeader#toBytes}. */
    static final byte GROUP = 2;

    /** See {@link BackupLayout#ofBatches}. */
    static final byte ENTRIES = 3;

    /** See {@link BackupLayout#ofSnapshot}. */
    static final byte SNAPSHOT = 4;

    /** The next chunk of the snapshot. */
    static final byte CHUNK = 5;

    /** Term and index of the last entry (8 bytes each). Then the {@link LogFingerprint} without the section's entries, from protocol version 6. */
    static final byte GROUP_END = 6;

    /**
     * The number of {@link #GROUP_END} records (4 bytes). In a partial backup, the names of the missing groups follow, one in each line. A section of
     * such a group is its last copy from an earlier restore point.
     */
    static final byte END = 7;

    /** See {@link GroupFile}. */
    static final byte FILE = 8;

    /** The next chunk of that file. */
    static final byte FILE_CHUNK = 9;

    /**
     * Further entries of a group that has ended; see {@link ConsistentCut}. It may stand between the records of later groups. The length of a
     * {@link GroupSectionHeader} (4 bytes), that header, and the entries as in {@link #ENTRIES}.
     */
    static final byte TAIL = 10;

    /**
     * Follows the {@link #GROUP} of a section that continues the group's previous one, from protocol version 6; see {@link SectionBase}. Even if the
     * section has a snapshot, it omits the entries and events that the earlier sections have. These may be in the same file.
     */
    static final byte BASE = 11;

    /** A page of the event history of such a section, in place of a {@link #CHUNK}; see {@code PageOutline}. */
    static final byte OUTLINE = 12;

    /**
     * Precedes {@link #END} if there are shared logs, from protocol version 7. Each has a line with its name and those of its parts, separated by spaces.
     * Earlier releases refuse this kind, because they would start these types empty.
     */
    static final byte PARTS = 13;

    static final int RECORD_HEADER_BYTES = 5;
    static final int CHECKSUM_BYTES = 4;

    private BackupFormat() {}

    /** Returns the name that marks event history in the backup with this label. It contains the backup's random id, so no real group has it. */
    static GroupId historyName(BackupLabel label) {
        return new GroupId("event-history-" + Long.toHexString(label.id()));
    }

    static int checksum(long number, byte kind, byte[] body) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Long.BYTES + RECORD_HEADER_BYTES)
                .putLong(number)
                .put(kind)
                .putInt(body.length)
                .flip());
        sum.update(body);
        return (int) sum.getValue();
    }
}
