package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a full backup of a former holder of the lease that arrives after its successor has continued the earlier chain. */
@Tag("thorough")
class LateUploadTest {
    private final Path folder;
    private final ScheduledBackups backups;
    private final String secret;
    private final RestorePoint first;

    LateUploadTest(@TempDir Path folder) {
        this.folder = folder;
        this.backups = new ScheduledBackups(folder, 1, "uitto.backup.retention = 40 m");
        backups.deploy("Order", "Coupon");
        this.secret = backups.write("Coupon", "victim", 100);
        this.first = backups.awaitPoint();
        backups.release();
    }

    private void completeLateUpload() throws IOException {
        long sequence = first.sequence() + 1;
        backups.store.create(
                new RestorePoint(sequence, sequence, first.time(), first.cutDuration(), first.bytes()).name(),
                Files.write(folder.resolve("late"), backups.store.bytesOf(first.name())));
    }

    private RestorePoint continueChain() {
        backups.write("Coupon", "later", 100);
        backups.awaitPoint();
        return backups.awaitPoint();
    }

    @Test
    void itDoesNotBecomeALastCopy() throws IOException {
        continueChain();
        completeLateUpload();

        backups.deploy("Order");
        backups.run(backups.settings.fullInterval());

        backups.assertRestores(backups.awaitPoint(), "Coupon");
    }

    @Test
    void theNewestPointDoesNotExpireInItsPlace() throws IOException {
        RestorePoint newest = continueChain();
        completeLateUpload();

        backups.store.quotaBytes = 0;
        backups.run(Duration.ofMinutes(55));

        assertTrue(backups.store.points().contains(newest));
    }

    @Test
    void itDoesNotReplaceThePointThatHasConfirmedAnErasure() throws IOException {
        backups.erase("Coupon", "victim");
        backups.store.isAway = true;
        backups.world.after(Duration.ofSeconds(5), () -> backups.store.isAway = false);
        BackupStatus reply = backups.requestPointAfter(Duration.ofSeconds(10));
        assertEquals(List.of(), reply.errors());
        completeLateUpload();

        backups.deploy("Order");
        backups.run(Duration.between(backups.now(), reply.expiry()));

        assertEquals(0, backups.store.countObjectsWith(secret));
        backups.assertRestores(backups.awaitPoint(), "Coupon");
    }
}
