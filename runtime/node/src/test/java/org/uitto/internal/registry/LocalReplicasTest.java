package org.uitto.internal.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;

class LocalReplicasTest {
    private static final GroupId GROUP = new GroupId("entities-Cart");

    /** The other nodes would refuse to register a node with data of an unknown history. */
    @Test
    void aReplicaThatHasNotReadItsLogHasAnUnknownHistoryOnlyWhileItRuns() {
        LocalReplicas replicas = new LocalReplicas();
        replicas.observer(GROUP, new NodeId("a"), () -> {});

        assertEquals(List.of(Lineage.NO_ID), replicas.histories(Set.of(GROUP)));
        assertEquals(List.of(), replicas.histories(Set.of()));
    }
}
