package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Operations;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.role.GroupStatus.Role;

/** Sequences around a restore or a forced recovery that few seeds of the cluster simulation produce. */
@Tag("thorough")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestoreAndRecoveryTest {
    private static final List<String> IDS =
            IntStream.range(0, 40).mapToObj(i -> "n" + i).toList();

    @TempDir
    private Path folder = Path.of("");

    private static NotebookCluster start() {
        return NotebookCluster.started(1, false, ProtocolVersion.PRESENT);
    }

    private static void restore(NotebookCluster cluster, Path backup) throws IOException {
        cluster.nodes().forEach(cluster::wipe);
        cluster.settle();
        cluster.restoreOnFirstNode(backup);
        cluster.restart(NotebookCluster.CLIENT);
        cluster.restartAll();
    }

    @Test
    void anIncrementalBackupFollowsARestoreThatHasUndoneASplit() throws IOException {
        NotebookCluster cluster = start();
        cluster.write(IDS, "first");
        Path unsplit =
                cluster.backUp(folder.resolve("unsplit"), Optional.empty()).file();
        cluster.join(cluster.client().split(EntityTypeKey.SLICES / 2, Duration.ofMinutes(1)));
        cluster.write(IDS, "undone");
        Path split = cluster.backUp(folder.resolve("split"), Optional.empty()).file();
        restore(cluster, unsplit);
        cluster.write(IDS, "second");

        Path incremental = cluster.backUp(folder.resolve("incremental"), Optional.of(split))
                .file();

        restore(cluster, incremental);
        IDS.forEach(id -> assertEquals("first second", cluster.show(id), id));
    }

    @Test
    void anIncrementalBackupFollowsARestoreFromBeforeTheFirstUseOfASplitType() throws IOException {
        NotebookCluster cluster = start();
        Path unused = cluster.backUp(folder.resolve("unused"), Optional.empty()).file();
        cluster.write(IDS, "undone");
        cluster.join(cluster.client().split(EntityTypeKey.SLICES / 2, Duration.ofMinutes(1)));
        Path split = cluster.backUp(folder.resolve("split"), Optional.empty()).file();
        restore(cluster, unused);

        Path incremental = cluster.backUp(folder.resolve("incremental"), Optional.of(split))
                .file();

        restore(cluster, incremental);
        IDS.forEach(id -> assertEquals("", cluster.show(id), id));
    }

    /** The simulation has one thread, which must not wait for the storage between the parts of a snapshot. */
    @Test
    void aRestoreOfALargeSnapshotDoesNotBlockTheSimulation() throws IOException {
        NotebookCluster cluster = start();
        String line = "x".repeat(30_000);
        for (int round = 0; round < 3; round++) {
            IDS.forEach(id -> cluster.write(List.of(id), line));
        }
        cluster.snapshot();
        Path backup = cluster.backUp(folder.resolve("large"), Optional.empty()).file();

        restore(cluster, backup);

        assertEquals(Collections.nCopies(IDS.size(), 4), cluster.write(IDS, "fourth"));
    }

    @Test
    void aFormerMemberThatARecoveryHasHaltedDeletesItsCopy() {
        NotebookCluster cluster = start();
        String group = Notebook.KEY.group();
        cluster.write(IDS, "a secret line");
        NodeId survivor = cluster.leader();
        List<NodeId> followers =
                cluster.nodes().stream().filter(node -> !node.equals(survivor)).toList();
        NodeId former = followers.get(0);
        NodeId lost = followers.get(1);
        Operations operations = cluster.startOperator(cluster.nodes()).raft().operations();
        cluster.join(operations.changeMembers(group, MembershipChange.NONE.removing(former), TIMEOUT));
        cluster.world().runFor(Duration.ofSeconds(2));
        cluster.world().node(former).kill();
        cluster.wipe(lost);
        cluster.settle();
        RecoveryPlan plan = cluster.join(operations.recovery().plan(group, List.of(lost), TIMEOUT));
        assertEquals(
                RecoveryOutcome.Result.DONE,
                cluster.join(operations.recovery().carryOut(plan, TIMEOUT)).result());

        cluster.restart(former);
        cluster.settle();
        assertEquals(Role.HALTED, cluster.statusOf(former).group().role());
        assertTrue(hasData(cluster, former));
        cluster.world().runFor(Duration.ofMinutes(2));

        assertFalse(hasData(cluster, former));
    }

    private static boolean hasData(NotebookCluster cluster, NodeId node) {
        return cluster.world()
                .disks()
                .of(node)
                .contents(cluster.system().system())
                .contains("secret");
    }
}
