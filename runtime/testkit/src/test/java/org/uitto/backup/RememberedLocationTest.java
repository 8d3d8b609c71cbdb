package org.uitto.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.backup.internal.BackupStatusMessage.Report;

/** A location loses the restore points of its cluster, in virtual time and with the default interval. */
@Tag("thorough")
class RememberedLocationTest {
    private static final Duration WHILE = Duration.ofMinutes(4);

    @TempDir
    private Path folder = Path.of("");

    @SuppressWarnings("NullAway.Init")
    private ScheduledBackups backups;

    @BeforeEach
    void backUp() {
        backups = new ScheduledBackups(folder, 1, "");
        backups.deploy("Diary");
        backups.awaitPoint();
        backups.write("Diary", "ann", 10);
        backups.awaitPoint();
    }

    private Map<String, byte[]> remove(String prefix) {
        Map<String, byte[]> removed = new TreeMap<>();
        try {
            for (String name : List.copyOf(backups.store.list("").keySet())) {
                if (name.startsWith(prefix)) {
                    removed.put(name, backups.store.bytesOf(name));
                    backups.store.delete(name);
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return removed;
    }

    private void put(String name, byte[] bytes) throws IOException {
        backups.store.create(name, Files.write(folder.resolve("object"), bytes));
    }

    private void assertProblemAndNoWrite() {
        long uploadedBytes = backups.store.uploadedBytes;
        backups.run(WHILE);

        BackupStatus status = backups.status();
        assertEquals(1, status.problems().size(), status::toString);
        assertTrue(status.problems().getFirst().contains("lacks the cluster's restore point"), status::toString);
        assertEquals(uploadedBytes, backups.store.uploadedBytes);
    }

    private RestorePoint assertResumes() throws IOException {
        backups.write("Diary", "ann", 10);
        RestorePoint point = backups.awaitPoint();

        assertEquals(List.of(), backups.status().errors());
        backups.assertRestores(point, "Diary");
        return point;
    }

    @ParameterizedTest
    @CsvSource({"'', false", "'', true", "0, false", "0000000002, true"})
    void missingObjectsAreAProblemUntilTheyAreBack(String prefix, boolean restarts) throws IOException {
        Map<String, byte[]> removed = remove(prefix);
        if (restarts) {
            backups.deploy("Diary");
        }
        assertProblemAndNoWrite();

        for (Map.Entry<String, byte[]> object : removed.entrySet()) {
            put(object.getKey(), object.getValue());
        }

        assertEquals(1, assertResumes().fullSequence());
    }

    @ParameterizedTest
    @CsvSource({"''", "0000000002"})
    void anOperatorAcceptsOneLoss(String prefix) throws IOException {
        remove(prefix);
        assertProblemAndNoWrite();
        assertTrue(backups.status().problems().toString().contains("resume-after-2 "));

        put("resume-after-2", new byte[0]);

        assertEquals(3, assertResumes().fullSequence());
        remove("0");
        assertProblemAndNoWrite();
    }

    @Test
    void aLocationThatIsEmptiedJustBeforeAnUploadIsAProblem() {
        backups.store.beforeUpload = () -> remove("");
        backups.awaitPoint();
        backups.store.beforeUpload = () -> {};

        assertProblemAndNoWrite();
    }

    @ParameterizedTest
    @CsvSource({"'', false", "owner, false", "'', true", "owner, true"})
    void theLocationOfAnotherClusterGetsNoPoint(String lost, boolean appearsDuringACopy) throws IOException {
        Map<String, byte[]> removed = new TreeMap<>();
        Runnable replace = () -> {
            backups.store.afterRead = () -> {};
            removed.putAll(remove(lost));
            try {
                put("owner-000001", "00000000000000ff\n".getBytes(US_ASCII));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        };
        int count = RestorePoint.among(backups.store.list("").keySet()).size();
        if (appearsDuringACopy) {
            backups.store.afterRead = replace; // A copy starts by reading the owner.
        } else {
            replace.run();
        }

        backups.run(WHILE);

        List<String> problems = backups.status().problems();
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().contains("belongs to another cluster"), problems::toString);
        assertEquals(
                lost.isEmpty() ? 0 : count,
                RestorePoint.among(backups.store.list("").keySet()).size());
        remove("owner");
        for (Map.Entry<String, byte[]> object : removed.entrySet()) {
            put(object.getKey(), object.getValue());
        }
        assertResumes();
    }

    @Test
    void aNodeThatMissesThePointsOfAnotherPathDoesNotTakeOver() throws IOException {
        remove("");
        backups.memory = "";
        long millis = backups.now().toEpochMilli();
        backups.otherNodes = List.of(new Report("n2", true, "/mnt/shop", 60_000, 7, millis, 0, 0, "", List.of()));
        backups.deploy("Diary");
        assertProblemAndNoWrite();

        backups.otherNodes = List.of();

        assertProblemAndNoWrite();
        assertEquals(Map.of(), backups.store.list(""));
    }

    @Test
    void aNewNodeLearnsFromTheOthersThatTheLocationIsNotNew() {
        long millis = backups.store.newest().time().toEpochMilli();
        backups.otherNodes =
                List.of(new Report("n2", false, backups.settings.location(), 60_000, 2, millis, 0, 0, "", List.of()));
        backups.memory = "";
        remove("");
        backups.deploy("Diary");

        assertProblemAndNoWrite();
    }
}
