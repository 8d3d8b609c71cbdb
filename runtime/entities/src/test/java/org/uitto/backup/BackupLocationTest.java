package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.internal.BackupSettings;

/** Reads copies of the restore points that one node has made, some of them damaged. */
@Tag("thorough")
class BackupLocationTest {
    @TempDir
    private static Path shared = Path.of("");

    private static Instant afterFirstWrite = Instant.EPOCH;

    @TempDir
    private Path folder = Path.of("");

    @BeforeAll
    static void backUp() throws IOException {
        try (BackedUpCluster cluster =
                new BackedUpCluster(shared, BackedUpCluster.to(shared.resolve("backups")), "a")) {
            cluster.start("a", "one");
            cluster.add("a", "one", 5);
            cluster.awaitPoint("a");
            afterFirstWrite = Instant.now().plusMillis(5);
            cluster.awaitPoint("a");
            cluster.add("a", "one", 7);
            for (int i = 0; i < 3; i++) {
                cluster.awaitPoint("a");
            }
        }
    }

    private BackupLocation copy() throws IOException {
        try (Stream<Path> files = Files.list(shared.resolve("backups"))) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".uitto")).toList()) {
                Files.copy(file, folder.resolve(String.valueOf(file.getFileName())));
            }
        }
        return BackupLocation.open(
                folder.toString(),
                ConfigFactory.parseMap(Map.of(
                                "uitto.backup.work-directory",
                                folder.resolve("work").toString()))
                        .withFallback(ConfigFactory.load()));
    }

    private static String refusal(BackupLocation location, Optional<Instant> time) {
        return String.valueOf(assertThrows(UnusableBackupException.class, () -> location.download(time))
                .getMessage());
    }

    @Test
    void aNewClusterStartsFromTheLastPointBeforeATime() throws IOException {
        try (BackedUpCluster restored = new BackedUpCluster(
                folder, BackedUpCluster.restoringFrom(shared.resolve("backups"), afterFirstWrite), "x")) {
            restored.start("x", "one");

            assertEquals(6, restored.add("x", "one", 1));
        }
    }

    @Test
    void onlyTheFirstPointIsFull() throws IOException {
        try (BackupLocation location = copy()) {
            List<RestorePoint> points = location.points();

            assertEquals(
                    List.of(points.get(0)),
                    points.stream().filter(RestorePoint::isFull).toList());
            assertEquals(new BackupLocation.Verification(points, List.of()), location.verify());
            assertEquals(
                    points.get(2),
                    location.download(Optional.of(points.get(2).time())).point());
            assertEquals(
                    points.get(1),
                    location.pointAt(Optional.of(points.get(2).time().minusMillis(1))));
        }
    }

    @Test
    void refusesATimeOutsideTheRange() throws IOException {
        try (BackupLocation location = copy()) {
            Instant first = location.points().getFirst().time();

            assertTrue(
                    refusal(location, Optional.of(first.minusMillis(1))).contains("has restore points from " + first));
            assertTrue(refusal(location, Optional.of(Instant.now().plusSeconds(3_600)))
                    .contains("is in the future"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"is missing", "is truncated", "is corrupt", "is not a Uitto backup"})
    void namesADamagedObjectAndOffersTheLastGoodPoint(String damage) throws IOException {
        try (BackupLocation location = copy()) {
            List<RestorePoint> points = location.points();
            Path file = folder.resolve(points.get(2).name());
            byte[] bytes = Files.readAllBytes(file);
            bytes[20] ^= (byte) (damage.equals("is corrupt") ? 1 : 0);
            Files.write(
                    file,
                    Arrays.copyOf(
                            bytes,
                            damage.equals("is truncated")
                                    ? bytes.length - 1
                                    : damage.equals("is corrupt") ? bytes.length : 0));
            if (damage.equals("is missing")) {
                Files.delete(file);
            }

            String newest = refusal(location, Optional.empty());
            String exact = refusal(location, Optional.of(points.get(2).time()));
            BackupLocation.Verification found = location.verify();

            assertTrue(newest.startsWith(file + " " + damage), newest);
            assertTrue(
                    newest.contains("The last good restore point before it is "
                            + points.get(1).time()),
                    newest);
            assertTrue(
                    exact.contains("0000000003-")
                            && exact.contains("before it is " + points.get(1).time()),
                    exact);
            assertEquals(
                    points.get(1),
                    location.download(Optional.of(points.get(1).time())).point());
            assertEquals(points.subList(0, 2), found.restorable());
            assertEquals(1, found.problems().size(), found::toString);
            assertTrue(found.problems().getFirst().startsWith(file + " " + damage), found::toString);
        }
    }

    @Test
    void offersNothingWithoutTheFullBackup() throws IOException {
        try (BackupLocation location = copy()) {
            Files.delete(folder.resolve(location.points().getFirst().name()));

            assertTrue(refusal(location, Optional.empty()).endsWith("is missing. No earlier restore point is intact."));
            assertEquals(List.of(), location.verify().restorable());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://key:hidden@bucket/x",
                "s3://key:hid/den@bucket",
                "https://hidden.example/bucket",
                "s3:/hidden",
                "s3://",
                "~/hidden",
                "hidden.example:/export/backups",
                "hidden-1:backups",
                "root@hidden:/backups",
                "[fd00::1]:/hidden",
                "//hidden/share",
                "hidden.example/export",
                "10.0.0.1/hidden",
                "s3//hidden",
                "s3://one/a,s3://hidden/b",
                "/backups/s3://hidden",
                "off",
                " False ",
                "NONE",
                "undefined",
                "<no value>",
                "%hidden%",
                "{{ hidden }}/shop",
                "hidden.s3.eu-north-1.amazonaws.com",
                "0"
            })
    void refusesAnInvalidLocationWithoutRepeatingIt(String location) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> BackupLocation.open(location, ConfigFactory.load()))
                        .getMessage());

        assertTrue(message.contains("s3://BUCKET/PREFIX"), message);
        assertFalse(message.contains("hidden"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff/mnt/backups", "\u00a0/mnt/backups", "/mnt/backups\u200b", "s3://bucket/shop\u00a0"})
    void refusesAnInvisibleCharacterAtAnEnd(String location) {
        String message =
                String.valueOf(assertThrows(IllegalArgumentException.class, () -> BackupSettings.normalize(location))
                        .getMessage());

        assertTrue(message.contains("invisible character"), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"backups", "backups/shop", "./off", "../backups", "backups.d", "office", "shop/12:00", "/mnt/off"
            })
    void acceptsOtherFoldersAndNamesTheirAbsolutePath(String location) {
        assertEquals(Path.of(location).toAbsolutePath().normalize().toString(), BackupSettings.normalize(location));
    }
}
