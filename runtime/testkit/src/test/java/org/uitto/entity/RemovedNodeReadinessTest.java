package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.GROUP;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;

/** The readiness of a node that has missed its removal from a group. */
class RemovedNodeReadinessTest {
    @Test
    void aNodeThatIsRemovedWhileItRejoinsLearnsThatItIsNoMember() {
        NotebookCluster cluster = NotebookCluster.started(1, false, ProtocolVersion.PRESENT);
        cluster.write(List.of("anna"), "one");
        cluster.snapshot();
        NodeId node = cluster.follower();
        cluster.dropIf((_, message) -> String.valueOf(message).contains("InstallSnapshot"));
        cluster.wipe(node);
        cluster.restart(node);
        cluster.settle();
        assertTrue(cluster.statusOf(node).group().leader().isPresent());
        assertEquals(0, cluster.statusOf(node).group().lastLog().index());

        cluster.join(cluster.processOf(CLIENT)
                .orElseThrow()
                .raft()
                .operations()
                .changeMembers(GROUP.value(), MembershipChange.NONE.removing(node), TIMEOUT));
        cluster.settle();

        assertEquals(
                List.of(GROUP + ": the node is not a member."),
                cluster.join(cluster.processOf(node)
                                .orElseThrow()
                                .raft()
                                .operations()
                                .readiness(TIMEOUT))
                        .reasons());
    }
}
