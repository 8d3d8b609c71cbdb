package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.history.RegisterModel;

/** A group of one node, which is a majority by itself. */
class SingleNodeGroupTest extends ScriptedGroup {
    @Override
    List<NodeId> members() {
        return List.of(N1);
    }

    @Test
    void restartedNodeLeadsWithoutWaitingForAnElectionTimeout() {
        startGroup();
        put(1);
        for (int restart = 0; restart < 5; restart++) {
            world.node(N1).kill();
            start(N1);

            assertTrue(holdsWithin(settings().electionTimeoutMin().dividedBy(2), this::hasLeader));
            assertHas(1);
        }
    }

    @Test
    @DisplayName("C24 C25 a single node recovers all acknowledged writes before it replies")
    void singleNodeRecoversAllAcknowledgedWrites() {
        startGroup();
        for (int round = 1; round <= 8; round++) {
            done(new RegisterModel.Append("list", "," + round));
            CompletableFuture<String> doubtful =
                    executeAsync(new RegisterModel.Append("other", "x")).toCompletableFuture();
            world.node(N1).kill();
            start(N1);

            String list = done(new RegisterModel.Get("list"));

            assertEquals(round, list.chars().filter(c -> c == ',').count(), list);
            await("an outcome", doubtful::isDone);
        }
    }
}
