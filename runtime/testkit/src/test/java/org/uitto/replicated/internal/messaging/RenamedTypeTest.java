package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.world.World;

/** Deploys a release that has a new entity type, and lacks a stored one. Type B always has groups of its own. */
@Tag("thorough")
class RenamedTypeTest {
    private static PeerCluster storing(String type, String settings) {
        PeerCluster cluster = new PeerCluster(World.ofSeed(1), PeerCluster.config(settings), 3);
        cluster.hosted.retainAll(List.of(type));
        cluster.startAll();
        cluster.<Integer>retry(() ->
                cluster.ask(type + "/s", replyTo -> new Peer.Emit(List.of(type + "/r"), List.of("kept"), replyTo)));
        cluster.awaitDelivery();
        return cluster;
    }

    private static void deploy(PeerCluster cluster, List<NodeId> nodes, String... types) {
        cluster.hosted.clear();
        cluster.hosted.addAll(List.of(types));
        nodes.forEach(cluster.faults::crash);
        nodes.forEach(cluster.faults::start);
        cluster.world().runFor(Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @CsvSource({"main, A, C", "main, A, B", "main, B, C", "none, A, C"})
    void aRenamedTypeStopsAtItsFirstNodeAndNeverStartsEmpty(String log, String stored, String renamed) {
        PeerCluster cluster = storing(stored, "uitto.entities.shared-log = " + log);

        for (List<NodeId> updated : List.of(cluster.nodes().subList(2, 3), cluster.nodes())) {
            deploy(cluster, updated, renamed);

            for (NodeId node : updated) {
                String reasons = cluster.reasonsOf(node).toString();
                assertTrue(reasons.contains(renamed + " would start empty, while this node stores " + stored), reasons);
            }
            assertThrows(
                    CompletionException.class,
                    () -> cluster.join(cluster.<Peer.Lines>ask(renamed + "/r", Peer.Get::new)));
        }
        deploy(cluster, cluster.nodes(), stored);

        cluster.nodes().forEach(cluster::awaitReady);
        assertEquals(List.of("kept"), cluster.linesOf(stored + "/r").texts("received", stored + "/s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "none"})
    void aNewTypeStartsBesideAListedOneWhoseDataIsKept(String log) {
        PeerCluster cluster = storing("A", "uitto.entities { absent-types = [A], shared-log = " + log + " }");

        deploy(cluster, cluster.nodes(), "C");
        assertEquals(List.of(), cluster.linesOf("C/r").texts("received", "A/s"));

        deploy(cluster, cluster.nodes(), "A", "C");
        assertEquals(List.of("kept"), cluster.linesOf("A/r").texts("received", "A/s"));
    }

    @Test
    void aNewTypeStartsWhenTheStoredOneIsRetired() {
        PeerCluster cluster = storing("B", "uitto.entities.shared-log = main");
        deploy(cluster, cluster.nodes(), "C");

        cluster.join(cluster.client().operations().retire("entities-B", PeerCluster.TIMEOUT));

        cluster.nodes().forEach(cluster::awaitReady);
        assertEquals(List.of(), cluster.linesOf("C/r").texts("received", "B/s"));
    }
}
