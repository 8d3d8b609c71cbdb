package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.cluster.ClusterSetup;
import org.uitto.laboratory.simulate.cluster.ClusterSimulation;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.internal.world.World;

class ProgramRequestsTest {
    /** A run settles only when every request has an outcome. No node is up, so none gets a reply. */
    @Test
    void theReadsOfAKilledClientDoNotKeepARunFromSettling() {
        World world = World.ofSeed(1);
        ClusterSetup setup = ClusterSetup.drawn(world.random("setup"), List.of(), 0, 0, true, ProtocolVersion.PRESENT);
        EntityCluster cluster = ProgramWorkload.cluster(world, setup, null);
        ClusterSimulation.run(cluster, _ -> {}); // Only deletes the temporary folder.
        ProgramRequests client = new ProgramRequests(Program.generate(world.random("requests"), List.of()), cluster);
        EntityProcess sender = cluster.startClient(cluster.nodes());
        for (int i = 0; i < 50; i++) { // Some are sent as reads, and the others as commands.
            client.send(sender, ProgramRequests.IDLE_ENTITY, Kind.GET);
        }
        world.runFor(Duration.ofMillis(100));
        assertFalse(client.isIdle());

        world.node(sender.process().id()).kill();

        assertTrue(world.runUntil(client::isIdle, EntityCluster.LIMIT), client::describePending);
        assertFalse(client.requests.stream().anyMatch(Request::hasTimedOut));
    }
}
