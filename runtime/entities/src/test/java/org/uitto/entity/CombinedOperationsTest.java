package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.Tombstone;
import org.uitto.role.LogStatus;

/** Splits together with moves, recovery and snapshots, on real nodes. The operator simulation covers other orders, and faults. */
@Tag("thorough")
@Timeout(300)
class CombinedOperationsTest {
    private static final String FIRST = Purse.KEY.group();
    private static final NodeId A = new NodeId("a");
    private static final NodeId D = new NodeId("d");

    @TempDir
    private Path folder = Path.of("");

    private static LogStatus logOf(PurseCluster cluster, String group, String node) {
        return joined(cluster.operations().status(group, cluster.nodes.contact(node), Duration.ofSeconds(5)))
                .group()
                .log();
    }

    private static void move(PurseCluster cluster, String group, NodeId from, String to) {
        cluster.change(
                group, MembershipChange.NONE.replacing(from, new NodeId(to), Member.at(cluster.nodes.contact(to))));
    }

    @Test
    void theParentsSnapshotLacksTheMovedEntitiesWhenASplitIsDone() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"))) {
            cluster.start("a");
            cluster.putAll(1);
            joined(cluster.operations().takeSnapshot(FIRST, cluster.nodes.contact("a"), TIMEOUT));
            long before = logOf(cluster, FIRST, "a").snapshotBytes();

            joined(cluster.split(1));

            assertTrue(logOf(cluster, FIRST, "a").snapshotBytes() < before);
        }
    }

    @Test
    void aGroupThatHasLeftTheConfiguredNodesIsSplitDeletedThereAndMovedBack() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"), "d")) {
            List.of("a", "d").forEach(cluster::start);
            cluster.putAll(1);
            String second = joined(cluster.split(512)).name();
            move(cluster, second, A, "d");

            joined(cluster.split(768));
            cluster.putAll(2);
            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> logOf(cluster, second, "a").last().equals(Tombstone.DELETED));
            cluster.nodes.stop("a");
            cluster.start("a");
            move(cluster, second, D, "a");

            cluster.putAll(3);
        }
    }

    @Test
    void slicesWithoutAnOwnerAreReported() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"))) {
            cluster.start("a");
            cluster.putAll(1);
            String second = joined(cluster.split(512)).name();
            Supplier<List<String>> problems = () -> joined(
                    cluster.operations().recovery().checkSlices(List.of(FIRST), List.of(cluster.nodes.contact("a"))));
            assertEquals(List.of(), problems.get());

            Split unrecorded = new Split(2, 1, 768, EntityTypeKey.SLICES, Split.Phase.CUT, Map.of());
            joined(new EntityNode(cluster.client())
                    .<Boolean>ask(second, replyTo -> new SplitCommand.MoveSlices<>(unrecorded, replyTo), TIMEOUT));

            assertLinesMatch(List.of("Slices 768 to 1023 of entity type Purse have no owner.*"), problems.get());
        }
    }

    @Test
    void theLogsOfANodeShareOneBudget() {
        try (PurseCluster cluster =
                new PurseCluster(folder, "uitto { entities.groups = 4, snapshot.log-budget = 64 KiB }", List.of("a"))) {
            cluster.start("a");
            Supplier<List<LogStatus>> logs =
                    () -> joined(cluster.operations("a").statuses(TIMEOUT)).groups().stream()
                            .map(replica -> replica.group().log())
                            .toList();

            LongStream.rangeClosed(1, 100).forEach(cluster::putAll);

            // The size of each log is rounded down to 4 KiB.
            waitAtMost(TIMEOUT)
                    .until(() -> logs.get().stream()
                                    .mapToLong(LogStatus::lengthBytes)
                                    .sum()
                            <= 80 << 10);
            assertTrue(logs.get().stream().anyMatch(log -> log.base().index() > 0));
            cluster.nodes.stop("a");
            cluster.start("a");
            cluster.putAll(101);
        }
    }
}
