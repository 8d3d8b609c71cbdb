package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.uitto.Raft;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;

/** A node outside a type's first group learns of splits by polling. With many types, it notices its removal later. */
class LayoutPollTest {
    private static final List<String> IDS =
            IntStream.range(0, 20).mapToObj(i -> i * 37 + "-id").toList();

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));

    @Test
    void aNodeWithManyTypesJoinsSplitsRightAfterItHasLeftTheFirstGroup() {
        cluster.typeCount = 1_000;
        cluster.restart(CLIENT);
        cluster.restartAll();
        cluster.write(IDS, "before");
        splitWithin(512, TIMEOUT);
        cluster.settle(); // The long interval starts only after the first poll.

        removeFollowerFromFirstGroup();

        splitWithin(768, Duration.ofSeconds(15)); // Half of the time after which a split is cancelled.
        splitWithin(896, Duration.ofSeconds(6)); // The node now polls at the short interval.
        assertEquals(Collections.nCopies(IDS.size(), 2), cluster.write(IDS, "after"));
    }

    private void removeFollowerFromFirstGroup() {
        Raft client = cluster.processOf(CLIENT).orElseThrow().raft();
        MembershipChange removal = MembershipChange.NONE.removing(cluster.follower());
        MembershipOutcome outcome =
                cluster.join(client.operations().changeMembers(Notebook.KEY.group(), removal, TIMEOUT));
        assertEquals(MembershipOutcome.Result.DONE, outcome.result());
    }

    private void splitWithin(int slice, Duration timeout) {
        assertEquals(slice, cluster.join(cluster.client().split(slice, timeout)).minSlice());
    }
}
