package org.uitto.journal.segment.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.uitto.folder.internal.IdentityFile;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.StoreSettings;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.write.GroupBuffer;

/**
 * Creates a journal in a directory that has none: the first segment, the checkpoint file, and finally the identity
 * file, whose presence shows that the rest is complete.
 */
public record JournalInitializer(Directory directory, StoreSettings settings) {
    private static final IdentityFile.Format IDENTITY = new IdentityFile.Format(
            IdentityFile.Store.JOURNAL,
            SegmentHeader.FORMAT_VERSION,
            JournalRefusedException::new,
            file -> new JournalDamagedException(new FileLocation(file, 0), "it is not a valid identity file"));

    /** Reads the identity of the directory; empty at the first start. */
    public static Optional<IdentityFile> readIdentity(Directory directory) throws IOException {
        return directory.readText(FileNames.IDENTITY).map(text -> IDENTITY.parse(directory.path(), text));
    }

    /** Checks the owner of an existing journal, or creates a new one. */
    IdentityFile claimOrCreate() throws IOException {
        Optional<IdentityFile> found = readIdentity(directory);
        IdentityFile identity =
                found.isPresent() ? found.get().claimedBy(directory.path(), settings.owner()) : create();
        if (!found.equals(Optional.of(identity))) {
            directory.writeText(FileNames.IDENTITY, FileNames.PREPARING, identity.text());
        }
        return identity;
    }

    /**
     * Creates the journal.
     *
     * @throws JournalDamagedException if the directory has events and lacks only the identity file
     */
    private IdentityFile create() throws IOException {
        for (long number : FileNames.segmentNumbers(directory.list())) {
            checkEmpty(number);
        }
        IdentityFile identity = new IdentityFile(IDENTITY, settings.newJournalId(), settings.owner());
        String name = FileNames.segment(1);
        SyncCheckpoint synced;
        try (DataFile file = directory.create(name + FileNames.PREPARING, settings.sizeBytesOf(1))) {
            GroupBuffer group = new GroupBuffer(file::write);
            group.begin(1, 0, 0);
            group.putHeader(new SegmentHeader(1, settings.sizeBytesOf(1), identity.id(), 0));
            group.beginRecord(RecordType.ROSTER, 0, 0);
            group.endRecord();
            synced = new SyncCheckpoint(1, group.end(), group.chain());
            group.writeOut();
            file.force();
        }
        directory.rename(name + FileNames.PREPARING, name);
        try (DataFile checkpointFile = directory.create(FileNames.SYNCED, SyncCheckpoint.BYTES)) {
            ByteBuffer bytes = ByteBuffer.allocate(SyncCheckpoint.BYTES);
            synced.put(bytes, 0);
            checkpointFile.write(bytes.flip(), 0);
            checkpointFile.force();
        }
        directory.force();
        return identity;
    }

    private void checkEmpty(long number) throws IOException {
        try (DataFile file = directory.open(FileNames.segment(number))) {
            List<Long> others = FileNames.segmentNumbers(directory.list());
            ByteBuffer header = ByteBuffer.allocate(SegmentHeader.BYTES);
            if (others.size() == 1 && number == 1 && file.sizeBytes() >= SegmentHeader.BYTES) {
                file.read(header, 0);
                SegmentHeader.Parsed result = SegmentHeader.read(header.flip());
                if (result instanceof SegmentHeader.Valid begun) {
                    SegmentScan scan = new SegmentScan(new Segment(1, 0), new HashMap<>());
                    scan.run(new RecordScanner(file, 1, (int) file.sizeBytes(), begun.checksum()));
                    if (scan.isEmpty()) {
                        return;
                    }
                }
            }
        }
        throw new JournalDamagedException(
                new FileLocation(directory.path() + "/" + FileNames.IDENTITY, 0),
                "it is missing, but there are segments of a journal");
    }
}
