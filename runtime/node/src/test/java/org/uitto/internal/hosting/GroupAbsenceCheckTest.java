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
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.internal.ArteryRemoting;

/** Tests what a new group learns from a node outside it. */
class GroupAbsenceCheckTest {
    @Test
    void aNodeThatHasDataOfAGroupButDoesNotRunItConfirmsNoAbsence() {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.empty(), "a")) {
            ActorSystem<Void> system = cluster.startNode("a");
            Raft.get(system).start(ReplicatedActor.of("old", Counter::new));
            LoopbackCluster.increment(system, "old", 1);
            Raft.get(system).stop("old").toCompletableFuture().join();
            AdminClient admin = new AdminClient(system, UittoSettings.of(system), new ArteryRemoting(system));

            assertEquals(
                    List.of(ClusterVersion.PENDING, ProtocolVersion.PRESENT),
                    List.of("old", "new").stream()
                            .map(GroupId::new)
                            .map(group -> admin.census()
                                    .node(cluster.contact("a"), CensusScope.of(group), Duration.ofSeconds(30))
                                    .thenApply(node -> GroupAbsenceCheck.acceptedVersion(node, group))
                                    .toCompletableFuture()
                                    .join())
                            .toList());
        }
    }
}
