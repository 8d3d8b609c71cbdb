package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.World;

/**
 * A random sequence of operations on a cluster whose groups have different members, while nodes crash. Nodes that leave a group keep running. It is
 * one action of the {@link SimulatedOperator}.
 */
public final class MixedOperations {
    /** The operations. A report counts them as "MIXED: STEP". */
    public enum Step {
        JOIN,
        BALANCE,
        SPLIT,
        LEARNER,
        ERASE,
        BACKUP,
        RECOVER,
        RESTART,
        UPGRADE
    }

    private static final int STEP_COUNT = 5;

    private final EntityCluster cluster;
    private final World world;
    private final OperatorCommands commands;
    private final Clients clients;
    private final SeededRandom random;
    private final List<NodeId> running = new ArrayList<>();
    private boolean isCrashPending;

    MixedOperations(EntityCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.commands = cluster.commands();
        this.clients = cluster.clients();
        this.random = world.random("mixed operations");
    }

    List<Step> drawSteps() {
        return Stream.generate(() -> Draws.any(random, List.of(Step.values())))
                .limit(STEP_COUNT)
                .toList();
    }

    /** Starts with {@code members}, and returns the nodes that run at the end. */
    List<NodeId> run(List<NodeId> members, List<Step> steps) {
        running.clear();
        running.addAll(members);
        cluster.workload().populate();
        for (Step step : steps) {
            world.trace().add("operator: " + step + " with nodes " + running);

            if (step == Step.RESTART || (step != Step.RECOVER && random.chance(0.5))) {
                crashSoon();
            }
            perform(step);
            world.runUntil(() -> !isCrashPending, EntityCluster.LIMIT);
            check();
        }
        return List.copyOf(running);
    }

    private void perform(Step step) {
        switch (step) {
            case JOIN -> join();
            case BALANCE -> balance();
            case SPLIT -> split(Draws.any(random, commands.groups()));
            case LEARNER -> commands.groups().forEach(this::addLearner);
            case ERASE -> cluster.erasures().eraseOne();
            case BACKUP -> cluster.retry("No backup succeeded", () -> commands.backUp(Optional.empty(), false));
            case RECOVER -> recover(Draws.any(random, commands.groups()));
            case RESTART -> {}
            case UPGRADE -> commands.upgrade();
        }
    }

    private void check() {
        commands.connectTo(List.copyOf(running));
        clients.checkService(running);
        cluster.await(
                "The groups of the type do not agree on their slices",
                () -> commands.checkSlices().isEmpty(),
                commands::checkSlices);
    }

    private void crashSoon() {
        NodeId victim = Draws.any(random, running);
        long delayNanos = random.between(1, random.chance(0.7) ? 2_000 : 15_000) * 1_000_000;
        isCrashPending = true;
        world.after(delayNanos, () -> cluster.kill(victim));
        world.after(delayNanos + random.between(100, 8_000) * 1_000_000, () -> {
            cluster.start(victim);
            isCrashPending = false;
        });
    }

    /** Starts a spare machine, if there is one. The settings of the other nodes do not list it. */
    private Optional<NodeId> join() {
        Optional<NodeId> spare =
                cluster.nodes().stream().filter(node -> !running.contains(node)).findFirst();
        spare.ifPresent(node -> {
            cluster.wipe(node);
            cluster.settings().configure(node, List.of(), cluster.nodes());
            cluster.start(node);
            running.add(node);
            commands.connectTo(List.copyOf(running));
        });
        return spare;
    }

    /** Moves the replicas of one node to the others. A crash may leave some moves undone. */
    private void balance() {
        NodeId drained = Draws.any(random, running);
        join();
        world.runFor(Duration.ofSeconds(1));
        commands.balance(drained);
        commands.groups().forEach(commands::awaitMembers);
    }

    private void addLearner(String group) {
        if (learnersOf(group).isEmpty()) {
            nodeOutside(commands.configurationOf(group).voters())
                    .ifPresent(node -> commands.changeMembers(
                            group, MembershipChange.NONE.addingLearner(node, SimulatedCluster.memberAt(node))));
        }
    }

    private Optional<NodeId> nodeOutside(Collection<NodeId> excluded) {
        return running.stream()
                .filter(node -> !excluded.contains(node))
                .findFirst()
                .or(this::join);
    }

    private List<NodeId> learnersOf(String group) {
        Configuration members = commands.configurationOf(group);
        return members.members().keySet().stream()
                .filter(node -> !members.isVoter(node))
                .toList();
    }

    /** Returns the new group; {@code parent} if the drawn slice is its first. */
    private String split(String parent) {
        if (cluster.setup().isShared()) {
            commands.requireNoSplit();
            return parent;
        }
        EntityGroup slices = commands.layout().groups(cluster.key()).stream()
                .filter(group -> group.name().equals(parent))
                .findFirst()
                .orElseThrow();
        List<NodeId> learners = learnersOf(parent);
        String child = commands.split((int) random.between(slices.minSlice(), slices.maxSlice()));
        cluster.require(
                learnersOf(child).containsAll(learners),
                "A split dropped a learner",
                child + " lacks one of " + learners);
        return child;
    }

    /** All voters of {@code group} are lost. Its learner survives, but may have missed splits. Every other group keeps a member. */
    private void recover(String group) {
        addLearner(group);
        List<NodeId> lost = List.copyOf(commands.configurationOf(group).voters());
        List<NodeId> learners = learnersOf(group);
        Optional<NodeId> refuge =
                nodeOutside(commands.configurationOf(group).members().keySet());
        if (learners.isEmpty() || refuge.isEmpty()) {
            return;
        }
        awaitDeletionByFormerMembers(group);
        cluster.workload().beforeMissedSplits();
        commands.groups().forEach(commands::awaitMembers);
        if (commands.groups().stream()
                .allMatch(each -> Collections.disjoint(
                        learners, commands.configurationOf(each).voters()))) {
            learners.forEach(cluster::kill);
        }
        String parent = group;
        for (int left = random.below(3); left > 0; left--) {
            String child = split(parent);
            parent = random.chance(0.5) ? child : parent;
        }
        List<String> groups = commands.groups();
        for (String other : groups) {
            if (!other.equals(group)) {
                commands.moveTo(other, List.of(refuge.get()));
            }
        }
        clients.checkService(List.of(refuge.get()));
        loseAndRecover(group, lost, learners);
        cluster.require(
                commands.groups().equals(groups),
                "A recovery abandoned a group",
                commands.groups() + " are left of " + groups);
    }

    /** A node with data from before a recovery halts when it is added to that group. */
    private void awaitDeletionByFormerMembers(String group) {
        Configuration members = commands.configurationOf(group);
        BooleanSupplier isDeleted = () -> running.stream()
                .filter(node -> !members.isMember(node))
                .flatMap(node -> commands.status(node, group).stream())
                .allMatch(status -> status.group().lastLog().term() == 0);
        cluster.await("A former member did not delete its data", isDeleted, () -> group);
    }

    private void loseAndRecover(String group, List<NodeId> lost, List<NodeId> learners) {
        GroupLayout layout = commands.layout();

        lost.forEach(cluster::wipe);
        running.removeAll(lost);
        world.runFor(Duration.ofSeconds(2));
        // A survivor may not know where its former groups are now.
        learners.forEach(node -> cluster.settings().configure(node, List.of(), cluster.nodes()));
        learners.forEach(cluster::start);
        commands.connectTo(List.copyOf(running));
        cluster.histories().recoverOnly(new GroupId(group));
        cluster.workload()
                .onRecovery(id -> cluster.groupOf(layout.ownerOf(cluster.key().sliceOf(id)))
                        .equals(group));
        commands.recover(group, lost);
        clients.setIdle(false);
        cluster.workload().populate();
        clients.addClient();
    }
}
