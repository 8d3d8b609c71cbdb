package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A month of continuous backups with kept events, releases, rollbacks, erasures, and a bucket that is slow, full or away. */
class BackupMonthTest {
    @TempDir
    private Path folder = Path.of("");

    @Test
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void withTheDefaultIntervalAndRetention() throws IOException {
        ScheduledBackups backups = new ScheduledBackups(folder, 1, "");
        assertEquals(
                List.of(Duration.ofMinutes(1), Duration.ofDays(7)),
                List.of(backups.settings.interval(), backups.settings.retention()));

        new Month(backups, Duration.ofDays(1)).run();
    }

    @Test
    @Tag("thorough")
    void withDaysOf20Minutes() throws IOException {
        new Month(new ScheduledBackups(folder, 1, "uitto.backup.retention = 140 m"), Duration.ofMinutes(20)).run();
    }

    private record Month(ScheduledBackups backups, Duration day) {
        void run() throws IOException {
            Instant end = backups.now().plus(day.multipliedBy(30));
            deploy("Order");
            passDay("Order");
            deploy("Order", "Coupon");
            passDay("Order", "Coupon");
            rollBackAndErase();
            deploy("Order", "Coupon");
            assertEquals(List.of(), backups.status().omitted());
            passDay("Order", "Coupon");
            failBucket();
            deploy("Order");
            backups.cluster.platform.join(
                    backups.cluster.client.operations().retire("entities-Coupon", DiaryCluster.TIMEOUT));
            passDay("Order");
            assertEquals(
                    List.of("entities-Order"),
                    backups.download(backups.store.newest()).newest().stream()
                            .map(GroupBackup::name)
                            .toList());
            assertEquals(List.of(), backups.status().omitted());
            backups.run(Duration.between(backups.now(), end));

            List<RestorePoint> points = backups.store.points();
            assertTrue(backups.settings.expiryOf(points.getFirst().time()).isAfter(backups.now()));
            for (int at = 0; at < points.size(); at += points.size() / 3) {
                backups.assertRestores(points.get(at), "Order");
            }
        }

        /** The type that no longer runs outlasts the retention, and an erased entity of another type does not. */
        private void rollBackAndErase() throws IOException {
            String secret = backups.write("Order", "victim", 100);
            deploy("Order");
            assertEquals(List.of("entities-Coupon"), backups.status().omitted());
            backups.erase("Order", "victim");
            Instant expiry = backups.requestPoint().expiry();
            passDay("Order", "Coupon");
            assertTrue(backups.store.countObjectsWith(secret) > 0);
            backups.run(Duration.between(backups.now(), expiry));
            assertEquals(0, backups.store.countObjectsWith(secret));
            assertTrue(backups.store
                    .points()
                    .getFirst()
                    .time()
                    .isBefore(backups.now()
                            .minus(backups.settings.retention())
                            .plus(backups.settings.interval().multipliedBy(2))));
            backups.assertRestores(backups.awaitPoint(), "Order", "Coupon");
        }

        private void failBucket() throws IOException {
            MemoryStore store = backups.store;
            backups.uploadBytesPerSecond = store.newestFull().bytes() / 150;
            backups.run(day.multipliedBy(2));
            backups.uploadBytesPerSecond = Long.MAX_VALUE;
            backups.run(Duration.ofMinutes(4));
            passDay("Order", "Coupon");

            store.quotaBytes = store.storedBytes();
            assertTrue(backups.runUntil(() -> !backups.status().errors().isEmpty(), day.multipliedBy(3)));
            RestorePoint last = store.newest();
            assertTrue(backups.runUntil(() -> !store.newest().equals(last), day.multipliedBy(6)), "Expiry makes room");
            store.quotaBytes = Long.MAX_VALUE;
            passDay("Order", "Coupon");

            store.isAway = true;
            backups.erase("Coupon", "e1");
            backups.run(day.multipliedBy(2));
            assertTrue(backups.status().errors().toString().contains("Connection refused"));
            store.isAway = false;
            passDay("Order", "Coupon");

            store.corrupt(store.newestFull());
            backups.run(day.dividedBy(2));
            backups.assertRestores(backups.awaitPoint(), "Order", "Coupon");
        }

        private void deploy(String... types) {
            backups.stopLoad();
            if (backups.status().lastPoint().isPresent()) {
                backups.awaitPoint();
            }
            backups.deploy(types);
            backups.startLoad(day.dividedBy(47), 1_000, types);
            backups.awaitPoint();
        }

        /** Lets a day pass, in which each interval must get a point. */
        private void passDay(String... restoredTypes) throws IOException {
            long first = backups.awaitPoint().sequence();
            backups.run(day);
            RestorePoint last = backups.awaitPoint();
            assertTrue(last.sequence() - first >= 0.95 * day.dividedBy(backups.settings.interval()));
            assertEquals(List.of(), backups.status().errors());
            backups.assertRestores(last, restoredTypes);
        }
    }
}
