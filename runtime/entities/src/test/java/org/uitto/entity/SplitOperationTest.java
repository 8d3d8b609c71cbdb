package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;

/** Automatic splits, and the health and memory of nodes while groups are split and moved. */
@Timeout(300)
class SplitOperationTest {
    private static final String FIRST = Purse.KEY.group();

    @TempDir
    private Path folder = Path.of("");

    @Test
    @Tag("long")
    void aLargeTypeIsSplitUpToTheLimitOfGroups() {
        String settings = "uitto.entities.auto-split { max-entities = 5, after = 1 s, max-groups = 3 }";
        try (PurseCluster cluster = new PurseCluster(folder, settings, List.of("a"))) {
            cluster.start("a");
            cluster.putAll(1);

            waitAtMost(TIMEOUT)
                    .alias("two splits")
                    .until(() -> cluster.layout().ranges().size() == 3);
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());

            assertEquals(2, cluster.layout().splits().size());
            cluster.assertAll(1, "client");
        }
    }

    @Test
    @Tag("thorough")
    void aBusyGroupIsSplit() {
        String settings = "uitto.entities.auto-split { max-commands-per-second = 1, after = 1 s, max-groups = 2 }";
        try (PurseCluster cluster = new PurseCluster(folder, settings, List.of("a"))) {
            cluster.start("a");
            long amount = 0;

            while (cluster.layout().ranges().size() == 1) { // Bounded by the test's timeout.
                cluster.putAll(++amount);
            }

            cluster.assertAll(amount, "client");
        }
    }

    @Test
    @Tag("thorough")
    void aPlannedGroupDoesNotAffectTheHealthOfItsNodes() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"))) {
            cluster.start("a");
            cluster.putAll(1);
            // The second member never starts, so the new group has no leader.
            var members = Map.of("a", cluster.nodes.contact("a"), "z", cluster.nodes.contact("a"));
            Split planned = new Split(1, 0, 512, EntityTypeKey.SLICES, Split.Phase.PLANNED, members);
            Raft node = Raft.get(cluster.nodes.system("a"));

            record(cluster, planned);
            waitAtMost(TIMEOUT)
                    .alias("the new replica")
                    .until(() -> node.groups().size() == 2);

            assertEquals(List.of(), joined(node.operations().readiness(TIMEOUT)).reasons());
            assertEquals(1, joined(node.operations().statuses(TIMEOUT)).groups().size());
            assertEquals(List.of(new GroupId(FIRST)), listedGroups(cluster));

            record(cluster, planned.in(Split.Phase.CANCELLED));
            waitAtMost(TIMEOUT)
                    .alias("the end of the new replica")
                    .until(() -> node.groups().size() == 1);
            joined(cluster.split(512));

            assertEquals(List.of(new GroupId(FIRST), new GroupId("entities3-Purse")), listedGroups(cluster));
            assertTrue(joined(node.operations().readiness(TIMEOUT)).isReady());
        }
    }

    private static void record(PurseCluster cluster, Split split) {
        joined(new EntityNode(cluster.client())
                .<GroupLayout>ask(FIRST, replyTo -> new SplitCommand.UpdateSplit<>(split, replyTo), TIMEOUT));
    }

    private static List<GroupId> listedGroups(PurseCluster cluster) {
        return joined(cluster.operations().groups(cluster.nodes.contact("a"), TIMEOUT));
    }

    @Test
    @Tag("long")
    void aRemovedReplicaHasNoStateUntilItIsAddedAgain() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a", "b"))) {
            List.of("a", "b").forEach(cluster::start);
            NodeId b = new NodeId("b");
            cluster.putAll(1);
            joined(cluster.operations().takeSnapshot(FIRST, cluster.nodes.contact("b"), TIMEOUT));
            cluster.putAll(2);

            cluster.change(FIRST, MembershipChange.NONE.removing(b));
            waitAtMost(TIMEOUT).alias("b frees its state").until(() -> isStateless(cluster));
            cluster.putAll(3);
            cluster.nodes.stop("b");
            cluster.start("b");
            waitAtMost(TIMEOUT).alias("b starts without its state").until(() -> isStateless(cluster));
            cluster.assertAll(3, "b");

            cluster.change(FIRST, MembershipChange.NONE.adding(b, Member.at(cluster.nodes.contact("b"))));
            waitAtMost(TIMEOUT)
                    .alias("b leads")
                    .until(() -> joined(cluster.operations().transferLeadership(FIRST, Optional.of(b), TIMEOUT))
                            .leader()
                            .equals(Optional.of(b)));
            cluster.putAll(4);
            cluster.assertAll(4, "b");
        }
    }

    private static boolean isStateless(PurseCluster cluster) {
        return joined(cluster.operations("b").statuses(Duration.ofSeconds(1))).groups().stream()
                .anyMatch(replica -> replica.group().lastLog().index() > 0 && replica.appliedIndex() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {ProtocolVersion.EIGHTH, ProtocolVersion.NINTH})
    void aNewGroupGetsTheProtocolVersionOfItsParent(int version) {
        try (PurseCluster cluster = new PurseCluster(folder, LoopbackCluster.BEFORE_UPGRADE, List.of("a"))) {
            cluster.start("a");
            cluster.change(Purse.KEY.group(), MembershipChange.NONE.agreeingOn(version));

            joined(cluster.split(512));

            assertEquals(
                    List.of(version, version),
                    joined(cluster.operations("a").statuses(PurseCluster.TIMEOUT)).groups().stream()
                            .map(replica -> replica.group().configuration().version())
                            .toList());
        }
    }

    /** No node has the address of the joined node in its settings. */
    @Test
    @Tag("thorough")
    void aGroupWithAJoinedVoterIsSplit() {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"), "d", "e")) {
            List.of("a", "d", "e").forEach(cluster::start);
            cluster.putAll(1);
            for (String node : List.of("d", "e")) {
                cluster.change(
                        FIRST, MembershipChange.NONE.adding(new NodeId(node), Member.at(cluster.nodes.contact(node))));
            }

            joined(cluster.split(512));

            assertEquals(2, cluster.layout().ranges().size());
            cluster.putAll(2);
        }
    }
}
