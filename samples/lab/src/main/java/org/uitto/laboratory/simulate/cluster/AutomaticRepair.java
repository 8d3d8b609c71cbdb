package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.balance.NodesStatus;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.World;

/** An action in which the operator only turns on automatic balancing. All machines join under faults, and then one is lost. Machine i is in zone i mod 3. */
final class AutomaticRepair {
    private static final Duration REPAIR_AFTER = Duration.ofSeconds(20);
    private static final int VOTERS = 3;

    private final EntityCluster cluster;
    private final World world;
    private final OperatorCommands commands;
    private final SeededRandom random;
    private final List<String> groups;
    private final List<NodeId> running;

    AutomaticRepair(EntityCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.commands = cluster.commands();
        this.random = world.random("repair at " + world.nowNanos());
        this.groups = commands.groups();
        this.running = new ArrayList<>(cluster.nodes());
    }

    /** Starts with three {@code members}, and returns the nodes that run at the end. */
    List<NodeId> run(List<NodeId> members) {
        cluster.histories().requireVoters(VOTERS);
        for (NodeId node : running) {
            if (!members.contains(node)) {
                cluster.wipe(node);
                cluster.settings().configure(node, members);
            }
        }
        restartWith(node -> new RepairSettings(Optional.of(zoneOf(node)), true, REPAIR_AFTER));
        for (int left = random.below(6); left > 0; left--) {
            injectFault();
        }
        heal();
        world.runFor(Duration.ofSeconds(5));
        NodeId lost = Draws.any(
                random, List.copyOf(commands.configurationOf(groups.getFirst()).voters()));
        cluster.wipe(lost);
        running.remove(lost);
        commands.connectTo(List.copyOf(running));
        cluster.await("Automatic repair did not restore full replication", this::isBalanced, this::status);
        cluster.histories().requireVoters(0);
        restartWith(_ -> UittoSettings.of(cluster.system().system()).repair());
        return running;
    }

    private void restartWith(Function<NodeId, RepairSettings> settings) {
        cluster.settings().repair(settings);
        running.forEach(cluster::restart);
    }

    private String zoneOf(NodeId node) {
        return "z" + cluster.nodes().indexOf(node) % VOTERS;
    }

    private Optional<NodesStatus> status() {
        return running.stream()
                .flatMap(node -> cluster.entitiesOn(node).stream())
                .findFirst()
                .flatMap(node -> node.operations().nodes().localStatus());
    }

    /** Most faults hit a move in progress, if there is one. Some outlast {@link #REPAIR_AFTER}. */
    private void injectFault() {
        int changeCount = cluster.histories().membershipChangeCount();
        boolean hitsMove = random.chance(0.6);
        world.runUntil(
                () -> hitsMove && cluster.histories().membershipChangeCount() > changeCount,
                Duration.ofSeconds(random.between(1, 35)));
        cluster.clients().burstSoon(2);
        if (random.chance(0.6)) {
            heal();
        }
        NodeId victim = status().filter(_ -> random.chance(0.4))
                .map(NodesStatus::coordinator)
                .orElse(Draws.any(random, running));
        switch (random.below(4)) {
            case 0 -> world.node(victim).pause();
            case 1 -> world.network().isolate(victim);
            case 2 ->
                world.network()
                        .partition(
                                List.of(victim),
                                running.stream().filter(_ -> random.chance(0.5)).toList());
            default -> cluster.kill(victim);
        }
        world.runFor(Duration.ofMillis(random.between(1, 2_000)));
    }

    private void heal() {
        world.network().healAll();
        running.forEach(node -> world.node(node).resume());
        running.forEach(cluster::start);
    }

    /** Returns whether each group is on three running nodes in as many zones as possible, and the nodes of a zone have equal shares. */
    private boolean isBalanced() {
        if (status().filter(status -> status.state() == NodesStatus.State.IDLE).isEmpty()) {
            return false;
        }
        List<NodeId> replicas = new ArrayList<>();
        for (String group : groups) {
            Set<NodeId> members = commands.configurationOf(group).members().keySet();
            if (members.size() != VOTERS || !running.containsAll(members) || zoneCount(members) < zoneCount(running)) {
                return false;
            }
            replicas.addAll(members);
        }
        return running.stream()
                .collect(Collectors.groupingBy(
                        this::zoneOf, Collectors.summarizingInt(node -> Collections.frequency(replicas, node))))
                .values()
                .stream()
                .allMatch(shares -> shares.getMax() - shares.getMin() < 2);
    }

    private long zoneCount(Collection<NodeId> nodes) {
        return nodes.stream().map(this::zoneOf).distinct().count();
    }
}
