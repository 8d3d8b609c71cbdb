package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an erased entity leaves the location by the reported time although its type stops running. */
@Tag("thorough")
class LastCopyErasureTest {
    private static final String SECRET = "line-0-";

    @TempDir
    private Path folder = Path.of("");

    private ScheduledBackups start() {
        ScheduledBackups backups =
                new ScheduledBackups(folder, 1, "uitto.backup.retention = 40 m, uitto.erasure.delay = 90 s");
        backups.deploy("Order", "Coupon");
        assertEquals(SECRET, backups.write("Coupon", "victim", 100));
        write(backups, 100);
        return backups;
    }

    private static RestorePoint write(ScheduledBackups backups, int count) {
        IntStream.range(0, count).forEach(_ -> backups.write("Coupon", "e", 1_000));
        return backups.awaitPoint();
    }

    private static Instant confirmedExpiry(ScheduledBackups backups) {
        BackupStatus reply = backups.requestPoint();
        assertEquals(List.of(), reply.errors());
        assertEquals(List.of(), reply.omitted());
        return reply.expiry();
    }

    private static void assertLeavesBy(Instant expiry, ScheduledBackups backups) {
        assertTrue(backups.store.countObjectsWith(SECRET) > 0);
        backups.run(Duration.between(backups.now(), expiry));
        assertEquals(0, backups.store.countObjectsWith(SECRET));
    }

    @Test
    void theTypeMayStopAsSoonAsATimeIsReported() throws IOException {
        ScheduledBackups backups = start();
        backups.erase("Coupon", "victim", backups::awaitPoint);
        Instant expiry = confirmedExpiry(backups);

        backups.deploy("Order");

        assertLeavesBy(expiry, backups);
        backups.assertRestores(backups.awaitPoint(), "Coupon");
    }

    @Test
    void noPointConfirmsAnErasureWhileBackupsFailOrTheTypeDoesNotRun() {
        ScheduledBackups backups = start();
        backups.erase("Coupon", "victim");
        backups.store.isAway = true;
        assertEquals(
                List.of("node n1: Connection refused."), backups.requestPoint().errors());

        backups.store.isAway = false;
        backups.deploy("Order");
        backups.awaitPoint();
        assertEquals(List.of("entities-Coupon"), backups.requestPoint().omitted());

        backups.deploy("Order", "Coupon");
        backups.awaitPoint();
        Instant expiry = confirmedExpiry(backups);
        backups.deploy("Order");
        assertLeavesBy(expiry, backups);
    }

    @Test
    void aPointThatStartedBeforeTheRequestIsCutEarlyAndDoesNotCount() {
        ScheduledBackups backups = start();
        RestorePoint last = write(backups, 20); // The group is now busy, so the next point starts at once.

        Instant time =
                backups.requestPointAfter(Duration.ofSeconds(10)).lastPoint().orElseThrow();

        assertEquals(last.sequence() + 2, backups.store.newest().sequence());
        assertEquals(backups.store.newest().time(), time);
        assertTrue(time.isBefore(last.time().plusSeconds(20)));
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aCopyFromBeforeTheErasureDoesNotReplaceACorruptOne(boolean isNewest) throws IOException {
        ScheduledBackups backups = start();
        backups.erase("Coupon", "victim");
        Instant expiry = confirmedExpiry(backups);
        RestorePoint withErasure = backups.store.newest();
        if (!isNewest) {
            backups.awaitPoint();
        }

        backups.store.corrupt(withErasure);
        backups.deploy("Order");

        assertLeavesBy(expiry, backups);
        assertEquals(List.of("entities-Coupon"), backups.status().omitted());
    }

    @Test
    void aCopyFromAfterTheErasureReplacesACorruptOne() throws IOException {
        ScheduledBackups backups = start();
        backups.erase("Coupon", "victim");
        Instant expiry = confirmedExpiry(backups);
        RestorePoint withSnapshot = write(backups, 100);
        backups.awaitPoint();

        backups.store.corrupt(withSnapshot);
        backups.deploy("Order");

        assertLeavesBy(expiry, backups);
        assertEquals(2, backups.download(backups.store.newest()).newest().size());
    }

    @Test
    void earlierEventsLeaveAlthoughTheEventOfTheErasureIsNotKept() {
        ScheduledBackups backups = start();
        backups.cluster.settings().keepsEvents(false);
        backups.deploy("Order", "Coupon");
        backups.erase("Coupon", "victim", () -> write(backups, 1));
        Instant expiry = confirmedExpiry(backups);
        assertFalse(backups.store.newest().isFull());

        backups.deploy("Order");

        assertLeavesBy(expiry, backups);
    }
}
