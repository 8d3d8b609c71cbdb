package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.internal.ArteryRemoting;

/** Tests the version that a new group takes from a node outside it. */
class GroupAbsenceCheckTest {
    @Test
    void anOlderNodeCountsWithTheVersionThatItsGroupUses() {
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                        "uitto.raft.initial-protocol-version = 2, uitto.log.journal = pekko.persistence.journal.inmem"),
                "a")) {
            ActorSystem<Void> system = cluster.startNode("a");
            Raft.get(system).start(ReplicatedActor.of("old", Counter::new));
            LoopbackCluster.increment(system, "old", 1);
            GroupAbsenceCheck check = new GroupAbsenceCheck(
                    new AdminClient(system, UittoSettings.of(system), new ArteryRemoting(system)),
                    new GroupId("new"),
                    List::of,
                    Duration.ZERO,
                    System::nanoTime);
            Groups withoutVersion = new Groups(List.of(new GroupId("old")), false);

            assertEquals(
                    2,
                    check.versionOf(cluster.contact("a"), withoutVersion)
                            .toCompletableFuture()
                            .join());
        }
    }
}
