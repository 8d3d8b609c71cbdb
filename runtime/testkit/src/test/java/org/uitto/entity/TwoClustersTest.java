package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.entity.NotebookCluster.CLIENT;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;

/** A client's contact points include a node that is left over from an earlier cluster with the same entity type. */
@Tag("thorough")
class TwoClustersTest {
    private static final List<String> ID = List.of("id");
    private static final int SLICE = Notebook.KEY.sliceOf("id");

    private final NotebookCluster cluster = NotebookCluster.stopped(1);

    private void startAlone(NodeId node, int... splitSlices) {
        cluster.restart(node, List.of(node));
        cluster.restart(CLIENT, List.of(node));
        cluster.settle();
        for (int slice : splitSlices) {
            cluster.join(cluster.client().split(slice, Duration.ofMinutes(1)));
        }
    }

    @Test
    void aClientDoesNotAdoptTheLayoutOfTheOtherCluster() {
        NodeId earlier = cluster.nodes().get(0);
        NodeId current = cluster.nodes().get(1);
        startAlone(earlier, SLICE - 1, SLICE);
        cluster.world().node(earlier).kill();
        startAlone(current, SLICE - 1);
        cluster.restart(CLIENT, List.of(earlier, current));
        assertEquals(List.of(1), cluster.write(ID, "one"));
        cluster.settle();

        cluster.world().node(current).kill();
        cluster.restart(earlier, List.of(earlier));
        cluster.world().runFor(Duration.ofSeconds(30));

        assertThrows(CompletionException.class, () -> cluster.write(ID, "two"));
    }
}
