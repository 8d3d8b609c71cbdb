package org.uitto.testkit.internal.run;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.NodeId;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.ReplicaMonitor;
import org.uitto.testkit.internal.support.StateCorruptor;
import org.uitto.testkit.internal.world.World;

/** Executes the steps of a script on the simulated cluster. */
final class ScriptDriver<Command> extends ScriptedRun<Command> {
    private final World world;
    private final SimulatedClients<Command> clients;
    private final FaultInjector faults;
    private final ReplicaMonitor replicas;
    private final StateCorruptor corruptor;

    ScriptDriver(
            World world,
            List<NodeId> nodes,
            SimulatedClients<Command> clients,
            FaultInjector faults,
            ReplicaMonitor replicas,
            StateCorruptor corruptor) {
        super(world, nodes);
        this.world = world;

        this.clients = clients;
        this.faults = faults;
        this.replicas = replicas;
        this.corruptor = corruptor;
    }

    @Override
    public NodeId leader() {
        for (Duration waited = Duration.ZERO; waited.compareTo(TIMEOUT) < 0; waited = waited.plusMillis(100)) {
            replicas.refresh();
            if (replicas.leader().isPresent()) {
                return replicas.leader().get();
            }
        }
        throw new AssertionError("No leader was elected within " + TIMEOUT.toSeconds() + " s");
    }

    @Override
    public <R> Asked<R> ask(String client, Function<ActorRef<R>, Command> command) {
        if (!clients.isStarted(client)) {
            clients.start(client, () -> {});
            world.runUntil(() -> clients.isStarted(client), TIMEOUT);
        }
        return asked(clients.send(client, false, replyTo -> command.apply(replyTo.narrow()), _ -> {})
                .thenApply(result -> result.reply().orElseThrow()));
    }

    @Override
    public void crash(NodeId node) {
        faults.crash(node);
    }

    @Override
    public void restart(NodeId node) {
        faults.start(node);
    }

    @Override
    public void pause(NodeId node) {
        faults.pause(node);
    }

    @Override
    public void resume(NodeId node) {
        faults.resume(node);
    }

    @Override
    public void partition(NodeId... side) {
        List<NodeId> one = Arrays.asList(side);
        faults.partition(
                one, nodes().stream().filter(node -> !one.contains(node)).toList());
    }

    @Override
    public void isolate(NodeId node) {
        faults.isolate(node);
    }

    @Override
    public void cut(NodeId from, NodeId to) {
        faults.cut(from, to);
    }

    @Override
    public void slow(NodeId from, NodeId to, Duration extra) {
        faults.slowLink(from, to, extra);
    }

    @Override
    public void heal() {
        faults.heal();
    }

    @Override
    public void slowDisk(NodeId node, int factor) {
        faults.slowDisk(node, factor);
    }

    @Override
    public void stallDisk(NodeId node) {
        faults.stallDisk(node);
    }

    @Override
    public void releaseDisk(NodeId node) {
        faults.releaseDisk(node);
    }

    @Override
    public void loseDisk(NodeId node) {
        faults.loseDisk(node);
    }

    @Override
    public void spoilState(NodeId node) {
        corruptor.corrupt(node);
    }

    @Override
    public void jumpClock(NodeId node, Duration ahead) {
        faults.jump(node, ahead);
    }

    @Override
    public void handOver() {
        faults.handOver();
    }
}
