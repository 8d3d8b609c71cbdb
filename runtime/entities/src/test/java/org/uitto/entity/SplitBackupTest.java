package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.GroupBackup;
import org.uitto.backup.Restore;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.NodeId;
import org.uitto.recovery.RecoveryOutcome;

/** Backs up, restores and recovers an entity type before, during and after splits. */
@Tag("long")
@Timeout(300)
class SplitBackupTest {
    private static final String FIRST = "entities-Purse";
    private static final String SECOND = "entities2-Purse";
    private static final String THIRD = "entities3-Purse";
    private static final String SETTINGS = "uitto.events.keep = all";

    @TempDir
    private Path folder = Path.of("");

    private BackupReport backup(PurseCluster cluster, String name, Optional<String> since, String... groups) {
        BackupReport report = joined(cluster.operations()
                .backups()
                .make(new Backups.Wanted(
                        List.of(groups), folder.resolve(name), since.map(folder::resolve), Duration.ofSeconds(2))));
        assertEquals(Map.of(), report.failed());
        return report;
    }

    private static List<String> groupsIn(BackupReport report) {
        return report.contents().groups().stream().map(GroupBackup::name).toList();
    }

    private void restore(PurseCluster cluster, String node, String backup) throws IOException {
        cluster.useFolder(folder.resolve("from-" + backup));
        Restore.to(cluster.settingsOf(node), BackupChain.endingWith(folder.resolve(backup)));
        cluster.start(node);
    }

    @Test
    void aRunningClientFollowsRestoresToEarlierAndLaterLayouts() throws IOException {
        try (PurseCluster cluster = new PurseCluster(folder, SETTINGS, List.of("a"))) {
            cluster.start("a");
            cluster.putAll(1);
            assertEquals(List.of(FIRST), groupsIn(backup(cluster, "before", Optional.empty())));
            joined(cluster.split(512));
            cluster.putAll(2);
            assertEquals(List.of(FIRST, SECOND), groupsIn(backup(cluster, "after", Optional.of("before"), SECOND)));
            joined(cluster.split(768));
            cluster.putAll(3);
            assertEquals(List.of(FIRST, SECOND, THIRD), groupsIn(backup(cluster, "last", Optional.of("after"))));

            cluster.nodes.stop("a");
            restore(cluster, "a", "before");
            waitAtMost(TIMEOUT)
                    .alias("the client has the earlier layout")
                    .until(() -> cluster.layout().splits().isEmpty());
            cluster.putAll(2);
            joined(cluster.split(256)); // Uses the name of a group that the client knows with other slices.
            cluster.putAll(3);
            cluster.assertAll(3, "client");

            cluster.nodes.stop("a");
            restore(cluster, "a", "last");
            cluster.putAll(4);
            cluster.assertAll(4, "client");
        }
    }

    @Test
    void aSplitThatWaitsForALostMemberIsCompletedAfterARestoreOrARecovery() throws IOException {
        try (PurseCluster cluster = new PurseCluster(folder, SETTINGS, List.of("a", "b", "c"))) {
            List.of("a", "b", "c").forEach(cluster::start);
            cluster.putAll(1);
            Files.move(cluster.snapshotsOf("c"), folder.resolve("unmounted")); // Keeps c from taking its snapshot.
            cluster.split(512);
            waitAtMost(TIMEOUT).alias("the cut").until(() -> isCut(cluster));
            cluster.nodes.stop("c");
            cluster.putAll(2);
            assertEquals(List.of(FIRST, SECOND), groupsIn(backup(cluster, "during", Optional.empty())));
            cluster.putAll(3);
            assertTrue(isCut(cluster));

            cluster.nodes.stop("b");
            var recovery = cluster.operations().recovery();
            var lost = Set.of(new NodeId("b"), new NodeId("c"));
            for (var plan : joined(recovery.planAll(List.of(FIRST, SECOND), lost, Duration.ofSeconds(2)))) {
                RecoveryOutcome outcome = joined(recovery.carryOut(plan, TIMEOUT));
                assertEquals(RecoveryOutcome.Result.DONE, outcome.result(), outcome::toString);
            }
            waitAtMost(TIMEOUT)
                    .alias("the end of the split")
                    .until(() -> cluster.layout().pending().isEmpty());
            cluster.putAll(4);
            cluster.assertAll(4, "client");
        }
        try (PurseCluster elsewhere = new PurseCluster(folder, SETTINGS, List.of("a", "y"))) {
            restore(elsewhere, "a", "during");
            elsewhere.start("y");
            waitAtMost(TIMEOUT)
                    .alias("the end of the split")
                    .until(() -> elsewhere.layout().pending().isEmpty());
            elsewhere.putAll(3);
            elsewhere.assertAll(3, "y");
            assertEquals(2, elsewhere.layout().groups(Purse.KEY).size());
        }
    }

    /** The backup has the addresses of the original, in its log and in the split that is not complete. */
    @Test
    void aRestoredCopyDoesNotUseTheOriginalThatIsStillRunning() throws IOException {
        try (PurseCluster original = new PurseCluster(folder, SETTINGS, List.of("a", "b", "c"));
                PurseCluster copy = new PurseCluster(folder, SETTINGS, List.of("x"))) {
            List.of("a", "b", "c").forEach(original::start);
            original.putAll(1);
            Files.move(original.snapshotsOf("c"), folder.resolve("unmounted"));
            original.split(512);
            waitAtMost(TIMEOUT).alias("the cut").until(() -> isCut(original));
            backup(original, "during", Optional.empty());
            original.putAll(2);

            restore(copy, "x", "during");
            copy.putAll(2, "x");

            original.assertAll(2, "client");
            copy.assertAll(2, "client");
        }
    }

    private static boolean isCut(PurseCluster cluster) {
        return cluster.layout()
                .pending()
                .filter(split -> split.phase() == Split.Phase.CUT)
                .isPresent();
    }
}
