package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.replicated.internal.events.CommandDigest;

/** Reads backups from before protocol version 6. The files must never be written again. */
class OldBackupsTest {
    private static final GroupId DISK = new GroupId("entities-Disk");

    private static Path fixture(String name) throws URISyntaxException {
        return Path.of(
                Objects.requireNonNull(OldBackupsTest.class.getResource(name)).toURI());
    }

    /** Opens a full backup and two increments, of which the last has no entries. */
    private static PointReader location() throws URISyntaxException {
        String folder = fixture("location-of-0.5").toString();
        return new PointReader(folder, ObjectStore.open(folder, ConfigFactory.defaultReference()), () -> {});
    }

    private static BackupSummary.Contents lastPointOf(PointReader reader) throws IOException {
        return reader.withFingerprints(
                reader.contentsOf(reader.chains().getFirst().getLast()));
    }

    @Test
    void aBackupOfVersion4MayLackStoredGroups() throws Exception {
        assertEquals(
                List.of("The nodes report their stored groups only from protocol version 5"),
                BackupSummary.of(fixture("full-of-0.4.uitto")).unlisted());
        assertEquals(List.of(), lastPointOf(location()).summary().unlisted());
    }

    @Test
    void theFingerprintOfAnIncrementIsComputedFromItsChain() throws Exception {
        BackupSummary.Ending end = lastPointOf(location()).endingOf(DISK).orElseThrow();

        assertEquals(new LogPosition(1, 36), end.last());
        assertEquals(Optional.empty(), end.base());
        assertEquals(new CommandDigest(36, 1625283109), end.fingerprint().command());
        assertEquals(23, end.fingerprint().events().size());
    }

    @Test
    void theRemovedFieldsAreReadFromTheSnapshot() throws Exception {
        BackupSummary.Contents contents = BackupSummary.contentsOf(fixture("removed-field-of-version-5.uitto"));

        assertEquals(
                List.of("1000:credit".hashCode()),
                contents.endingOf(new GroupId("account"))
                        .orElseThrow()
                        .fingerprint()
                        .removedFields());
    }

    /** No node runs such a group, so it keeps its protocol version. */
    @Test
    void theLastCopyOfAGroupMovesToANewChainInItsOwnFormat(@TempDir Path folder) throws Exception {
        PointReader reader = location();
        BackupSummary.Contents previous = lastPointOf(reader);
        PointPlan plan = new PointPlan(
                Optional.empty(),
                Optional.of(previous),
                PointPlan.Kind.FULL,
                0,
                () -> false,
                Set.of(),
                () -> false,
                () -> {});
        Path file = folder.resolve("full.uitto");
        BackupLabel old = previous.summary().label();
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.defaultReference());
        try (BackupWriter writer =
                BackupWriter.create(file, new BackupLabel(1, old.cluster(), old.begun(), Optional.empty()), false)) {
            new LastCopyWriter(reader, kit.system()).write(writer, plan, Set.of(DISK.value()));
            BackupSummary.Ending copied =
                    writer.finish(List.of(DISK.value())).endingOf(DISK).orElseThrow();

            assertEquals(new LogPosition(1, 36), copied.last());
            assertEquals(previous.endingOf(DISK).orElseThrow().fingerprint(), copied.fingerprint());
        } finally {
            kit.shutdownTestKit();
        }
        List<Integer> endLengths = new ArrayList<>();
        BackupReader.read(file, new BackupReader.Visitor() {
            @Override
            public void next(BackupReader.Place place) {
                if (place.kind() == BackupFormat.GROUP_END) {
                    endLengths.add(place.bodyBytes());
                }
            }
        });
        assertEquals(Set.of(2 * Long.BYTES), Set.copyOf(endLengths));
    }
}
