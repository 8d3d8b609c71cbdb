package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.WatchOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.testkit.ReplicatedBehaviorTestKit;

/** Revisions do not repeat after a restore, a recovery or a rebuild, and watches from lost revisions are canceled. */
@Timeout(240)
class PostRestoreRevisionCalculatorTest {
    private static final ByteSequence KEY = ByteSequence.from("key", UTF_8);

    @Test
    void followsTheClockAndGrowsEvenIfTheClockIsBehind() {
        assertEquals(1, PostRestoreRevisionCalculator.of(1, Lineage.UNKNOWN));
        assertEquals(1, PostRestoreRevisionCalculator.of(1, startedAt(0)));
        assertEquals(9_000, PostRestoreRevisionCalculator.of(1, startedAt(0, 5, 9)));
        assertEquals(1_000_009_000, PostRestoreRevisionCalculator.of(1, startedAt(0, 9, 5)));
    }

    @Test
    void servesNothingBeforeTheRevisionIsBumped() {
        RevisionedStore behavior = new RevisionedStore(new Limits(100, 1 << 20, 1 << 20, 1), _ -> {});
        var store = ReplicatedBehaviorTestKit.of(behavior);
        var put = new RevisionedStore.Put(
                Requests.put("key", "value").getRequestPut(), ReplicatedBehaviorTestKit.replyTo());
        Store before = store.handle(store.emptyState(), put).state();
        behavior.onLineage(startedAt(0, 5));

        Object located = store.handle(before, new RevisionedStore.Locate(ReplicatedBehaviorTestKit.replyTo()))
                .reply();
        var refused = store.handle(before, put);

        Store bumped = refused.state();
        assertEquals(new RevisionedStore.Refused(EtcdError.NO_LEADER), refused.reply());
        assertEquals(new RevisionedStore.Located(bumped.position()), located);
        assertEquals(List.of(5_000L, 5_000L), List.of(bumped.revision(), bumped.compactedRevision()));
        assertEquals(before.latest().keys(), bumped.latest().keys());
        assertEquals(5_001, store.handle(bumped, put).state().revision());
    }

    @Test
    @Tag("thorough")
    void cancelsOldWatchesAfterEachRestoreOfOneBackup(@TempDir Path folder) throws Exception {
        Path backup = folder.resolve("backup.uitto");
        long seen;
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder.resolve("original"))) {
            put(etcd);
            Raft.get(etcd.system())
                    .operations()
                    .backups()
                    .make(new Backups.Wanted(
                            List.of(RevisionedStore.NAME), backup, Optional.empty(), Duration.ofSeconds(60)))
                    .toCompletableFuture()
                    .get();
            seen = put(etcd);
        }

        for (String name : List.of("first", "second")) {
            Restore.to(EmbeddedEtcd.single(folder.resolve(name)), BackupChain.endingWith(backup));
            seen = assertContinuesAfter(seen, EmbeddedEtcd.single(folder.resolve(name)));
        }

        try (EmbeddedEtcd restarted = EmbeddedEtcd.start(folder.resolve("second"))) {
            assertEquals(seen + 1, put(restarted), "a restart does not bump again");
        }
    }

    @Tag("thorough")
    @Test
    void cancelsOldWatchesAfterARebuildWithAMinimumRevision(@TempDir Path folder) throws Exception {
        Config settings =
                ConfigFactory.parseString("uitto-etcd.min-revision = 5000").withFallback(EmbeddedEtcd.single(folder));

        assertEquals(5_001, assertContinuesAfter(12, settings));
    }

    /** Returns the revision of the next write. */
    private static long assertContinuesAfter(long seen, Config settings) throws Exception {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(settings, EmbeddedEtcd.LOOPBACK, 0);
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            CompletableFuture<Object> first = new CompletableFuture<>();
            client.getWatchClient()
                    .watch(KEY, WatchOption.builder().withRevision(seen + 1).build(), first::complete, first::complete);
            long next = put(etcd);

            assertTrue(next > seen, () -> next + " after " + seen);
            assertInstanceOf(CompactedException.class, first.get());
            return next;
        }
    }

    private static long put(EmbeddedEtcd etcd) throws Exception {
        try (Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            return client.getKVClient().put(KEY, KEY).get().getHeader().getRevision();
        }
    }

    private static Lineage startedAt(long... millis) {
        return new Lineage(LongStream.of(millis)
                .mapToObj(time -> new Lineage.History(1, new LogPosition(1, 1), 0, time))
                .toList());
    }
}
