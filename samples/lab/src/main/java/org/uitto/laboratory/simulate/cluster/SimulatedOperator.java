package org.uitto.laboratory.simulate.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.laboratory.simulate.cluster.OperatorCommands.Backup;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.DiskConditions;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.World;

/**
 * The second phase of a {@link ClusterSimulation}. Each action starts and ends with a healthy group whose members are the only nodes that are
 * up. Machines that are no longer members keep their disks until they are needed again.
 */
public final class SimulatedOperator {

    /** Longer than any message is in flight. */
    private static final Duration DOWNTIME = Duration.ofSeconds(2);

    private final World world;
    private final EntityCluster nodes;
    private final OperatorCommands commands;
    private final LogHistories histories;
    private final Clients clients;
    private final Workload workload;
    /** The checkpoint of a cluster without data. */
    private final Runnable emptyCheckpoint;

    private final SeededRandom random;
    private final List<Backup> backups;

    private final MixedOperations mixed;

    /** The groups at the end of the last action. */
    private List<String> groups = List.of();

    /** The voters of the current history, sorted by name. */
    private List<NodeId> members = List.of();

    /** Must be created before any node starts. */
    SimulatedOperator(EntityCluster nodes) {
        this.world = nodes.world();
        this.nodes = nodes;
        this.commands = nodes.commands();
        this.histories = nodes.histories();
        this.backups = commands.backups();
        this.random = world.random("operator");
        this.clients = nodes.clients();
        this.workload = nodes.workload();
        this.emptyCheckpoint = workload.checkpoint();
        this.mixed = new MixedOperations(nodes);
    }

    /** Takes over the cluster if it {@code isRunning}, and otherwise bootstraps one. */
    void start(boolean isRunning) {
        if (isRunning) {
            takeOver();
        } else {
            nodes.stopCheckingLogs();
            bootstrap();
        }
        world.network().conditions(NetworkConditions.drawn(random).milder());
        nodes.nodes().forEach(node -> world.disks().of(node).conditions(DiskConditions.drawn(random)));
        clients.addClient();
        clients.addClient();
        checkAll();
    }

    /** Moves all groups to the same nodes, and restarts these. */
    private void takeOver() {
        nodes.setup().clients().forEach(nodes::kill);
        List<NodeId> next = random.chance(0.5) ? nodes.setup().members() : some(nodes.nodes(), 3);
        commands.moveTo(next);
        setMembers(next);

        nodes.stopCheckingLogs();
        others().forEach(nodes::wipe);
        members.forEach(nodes::kill);
        members.forEach(node -> nodes.settings().configure(node, members));
        members.forEach(nodes::start);
        workload.populate();
    }

    /** Performs a random action. */
    public void performAny() {
        List<OperatorAction> possible =
                Stream.of(OperatorAction.values()).filter(this::canDo).toList();
        // Old nodes exist only after some actions, so an equal share would make their return rare.
        OperatorAction action = possible.contains(OperatorAction.OLD_NODES_RETURN) && random.chance(0.3)
                ? OperatorAction.OLD_NODES_RETURN
                : random.chance(0.15) ? OperatorAction.MIXED : possible.get(random.below(possible.size()));

        perform(action);
    }

    /** Returns whether {@code action} makes sense now. */
    private boolean canDo(OperatorAction action) {
        return switch (action) {
            case RESTORE_ON_MAJORITY, RESTORE_ON_MINORITY, RECOVER, LOST_DISK -> members.size() >= 3;
            case OLD_NODES_RETURN -> !oldNodes().isEmpty();
            case MOVE -> !others().isEmpty();
            case FIRST_MEMBERS_RETURN, DIVERGENT_SNAPSHOT, AUTOMATIC_REPAIR -> members.size() == 3;
            default -> true;
        };
    }

    /** Lets some time pass, performs {@code action}, and checks the result. Does nothing if the cluster or the workload does not allow it. */
    public void perform(OperatorAction action) {
        if (!canDo(action) || !workload.prepare(action)) {
            return;
        }
        clients.setIdle(false);
        clients.accompanyOperation();
        runForUpTo(3);
        nodes.count(action.name());
        world.trace().add("the members are " + members);
        switch (action) {
            case BACKUP -> backUp();
            case RESTORE -> restore(anyBackup(), random.chance(0.5) ? members : anyMembers());
            case RESTORE_TWICE -> restoreTwice(anyBackup());
            case RESTORE_ON_MAJORITY -> restoreOnMajority(anyBackup());
            case RESTORE_ON_MINORITY -> restoreOnMinority(anyBackup());
            case RECOVER -> recover();
            case NEW_CLUSTER -> bootstrapBesideOldNodes();
            case OLD_NODES_RETURN -> startOldNodes();
            case MOVE -> move();
            case FIRST_MEMBERS_RETURN -> startFirstMembersEmpty();
            case DIVERGENT_SNAPSHOT -> restartFromDivergentSnapshot();
            case CLOCK_JUMP -> jumpClock();
            case RESTART -> restart();
            case LOST_DISK -> replaceDisks(some(members, 1));
            case UPGRADE -> commands.upgrade();
            case SPLIT -> split();
            case ERASE -> nodes.erasures().eraseOne();
            case AUTOMATIC_REPAIR -> gather(new AutomaticRepair(nodes).run(members));
            case MIXED -> mix(mixed.drawSteps());
        }
        checkAll();
    }

    private void split() {
        if (nodes.setup().isShared()) {
            commands.requireNoSplit();
            return;
        }
        commands.split(random.below(EntityTypeKey.SLICES));
    }

    /**
     * Moves a shared type out of its log, or back into it, while nodes crash or lose a disk, and a backup runs. No later action may split the type or undo the move: running clients keep the places that they have
     * learned.
     */
    public void moveType() {
        workload.prepare(OperatorAction.RESTART);
        commands.prepareMoveOfType();
        clients.setIdle(false);
        clients.accompanyOperation();
        runForUpTo(3);
        int owner = commands.layout().ownerOf(0);
        CompletableFuture<GroupLayout> moved = commands.startMoveOfType().toCompletableFuture();
        crashSome();
        for (int left = 3; left > 0; left--) {
            GroupLayout layout = commands.layout();
            while (!moved.isDone()
                    && layout.ownerOf(0) == owner
                    && layout.pending()
                            .filter(split -> split.phase() == Split.Phase.CUTTING)
                            .isEmpty()) {
                world.runFor(Duration.ofMillis(5));
                layout = commands.layout();
            }
            layout.pending().ifPresent(split -> nodes.count("MOVE TYPE: FAULT IN " + split.phase()));
            clients.burstSoon(3);
            if (random.chance(0.3)) {
                backUp();
            } else if (left == 1 && members.size() >= 3 && random.chance(0.5)) {
                nodes.count("MOVE TYPE: LOST DISK");
                replaceDisks(some(members, 1));
            } else {
                crashSome();
            }
        }
        nodes.join(moved);
        checkAll();
    }

    private void crashSome() {
        world.runFor(Duration.ofMillis(random.between(1, 200)));
        List<NodeId> victims = some(members, random.below(members.size() + 1));
        victims.forEach(nodes::kill);
        world.runFor(Duration.ofMillis(random.between(1, 1_500)));
        victims.forEach(nodes::start);
    }

    /** Lets the groups move apart, and brings them together again. */
    public void mix(List<MixedOperations.Step> steps) {
        steps.forEach(step -> nodes.count("MIXED: " + step));
        nodes.setHasAllEvents(nodes.hasAllEvents() && !steps.contains(MixedOperations.Step.RECOVER));
        gather(mixed.run(members, steps));
    }

    /** Moves all groups to the same nodes. */
    private void gather(List<NodeId> running) {
        List<NodeId> staying = some(running, running.size() < 3 ? 1 : 3);
        setMembers(running);
        replace(without(running, staying), List.of());
    }

    private void checkAll() {
        commands.connectTo(members);
        groups = commands.groups();
        nodes.await(
                "A member did not participate in its group",
                () -> members.stream().allMatch(node -> groups.stream().allMatch(group -> takesPart(node, group))),
                this::statuses);
        clients.checkService(members);
        workload.check();
    }

    private boolean takesPart(NodeId node, String group) {
        return commands.status(node, group)
                .map(ReplicaStatus::group)
                .filter(status -> status.role() == Role.LEADER || status.role() == Role.FOLLOWER)
                .filter(status -> status.configurationIndex() <= status.commitIndex())
                .map(GroupStatus::configuration)
                .filter(known -> !known.isJoint() && known.voters().equals(Set.copyOf(members)))
                .isPresent();
    }

    private String statuses() {
        return members.stream()
                .flatMap(node -> groups.stream().map(group -> commands.status(node, group)))
                .toList()
                .toString();
    }

    private void backUp() {
        Optional<Path> since = backups.isEmpty() || random.chance(0.5)
                ? Optional.empty()
                : Optional.of(anyBackup().file());
        nodes.retry(
                "No backup succeeded although a majority is healthy",
                () -> commands.backUp(since, nodes.hasAllEvents()));
        world.trace().add("backup " + backups.size() + " is of history", histories.current());
    }

    private Backup anyBackup() {
        if (backups.isEmpty()) {
            backUp();
            runForUpTo(5);
        }
        return backups.get(random.below(backups.size()));
    }

    /** Gives the cluster up, and starts another one of the same name on empty disks. */
    private void bootstrap() {
        replaceCluster(anyMembers(), List.of());
        histories.switchTo(histories.newHistory(), false);
        emptyCheckpoint.run();
        nodes.setHasAllEvents(nodes.setup().keepsEvents());
        members.forEach(nodes::start);
        clients.addClient();
        workload.populate();
    }

    /** Beside a new cluster the old nodes have the higher terms, so only the history tells a client which leader to follow. */
    private void bootstrapBesideOldNodes() {
        bootstrap();
        if (canDo(OperatorAction.OLD_NODES_RETURN)) {
            checkAll();
            runBeside(oldNodes());
        }
    }

    /** Stops all nodes, and prepares {@code next} as members with empty disks, except for those in {@code forgotten}. */
    private void replaceCluster(List<NodeId> next, List<NodeId> forgotten) {
        members.forEach(nodes::kill);
        world.runFor(DOWNTIME);
        setMembers(next);
        for (NodeId node : without(next, forgotten)) {
            nodes.wipe(node);
            nodes.settings().configure(node, next);
        }
    }

    private void restore(Backup backup, List<NodeId> next) {
        restore(backup, next, List.of());
    }

    private void restore(Backup backup, List<NodeId> next, List<NodeId> forgotten) {
        replaceCluster(next, forgotten);
        histories.switchTo(writeBackup(backup), true);
        backup.checkpoint().run();
        nodes.setHasAllEvents(backup.hasAllEvents());
        members.forEach(nodes::start);
        clients.addClient();
    }

    /** Restores {@code backup} on the first member, and returns the new history. */
    private int writeBackup(Backup backup) {
        int history = histories.newHistory();
        world.trace()
                .add(
                        "backup " + (backups.indexOf(backup) + 1) + " is restored for " + members + " as history",
                        history);
        commands.restore(backup.file(), members);
        histories.assign(members.getFirst(), history);
        return history;
    }

    private void restoreTwice(Backup backup) {
        restore(backup, members);
        runForUpTo(20);
        restore(backup, members);
    }

    /** The operator forgets to delete the data of one node. */
    private void restoreOnMajority(Backup backup) {
        List<NodeId> forgotten = some(members.subList(1, members.size()), 1);
        restore(backup, members, forgotten);
        runForUpTo(15);
        clients.checkService(without(members, forgotten));
        if (random.chance(0.5)) {
            backUp();
        }
        replaceDisks(forgotten);
    }

    /** The operator restores one node by mistake. The others have newer data and must continue, also after a restart. */
    private void restoreOnMinority(Backup backup) {
        NodeId restored = members.getFirst();
        List<NodeId> majority = without(members, List.of(restored));
        nodes.wipe(restored);
        world.runFor(DOWNTIME);
        writeBackup(backup);
        nodes.start(restored);
        runForUpTo(20);
        clients.checkService(majority);
        if (random.chance(0.5)) {
            majority.forEach(nodes::kill);
            majority.forEach(nodes::start);
            majority.forEach(clients::checkProxies);
            runForUpTo(10);
            clients.checkService(majority);
        }
        replaceDisks(List.of(restored));
        majority.forEach(clients::checkProxies);
    }

    /** A majority is lost, possibly after the survivors have fallen behind. Some lost nodes may return before they are replaced. */
    private void recover() {
        List<NodeId> lost = some(members, members.size() / 2 + 1);
        List<NodeId> survivors = without(members, lost);
        workload.beforeLossOfMajority();
        if (random.chance(0.7)) {
            world.network().partition(survivors, lost);
            runForUpTo(10);
        }
        lost.forEach(nodes::kill);
        world.runFor(DOWNTIME);
        world.network().healAll();
        if (world.random("restart of the survivors of " + histories.current())
                .chance(0.3)) { // They forget the commit index.
            survivors.forEach(nodes::kill);
            survivors.forEach(nodes::start);
        }
        histories.switchTo(histories.newHistory(), true);
        workload.onRecovery(_ -> true);
        groups.forEach(group -> commands.recover(group, lost));
        nodes.setHasAllEvents(false); // The survivors may not have copied them all.
        setMembers(survivors);
        workload.populate();
        clients.addClient();
        if (random.chance(0.5)) {
            runBeside(some(lost, 1 + random.below(lost.size())));
        }
        replace(List.of(), lost);
    }

    private void startOldNodes() {
        List<NodeId> old = oldNodes();
        runBeside(random.chance(0.7) ? old : some(old, 1));
    }

    /** Runs nodes with the data of other histories for a while. The members must not be affected. */
    private void runBeside(List<NodeId> old) {
        old.forEach(nodes::start);
        runForUpTo(30);
        clients.checkService(members);
        members.forEach(nodes::kill); // The clients search for a leader, and may find that of the old nodes.
        world.runFor(Duration.ofSeconds(15));
        members.forEach(nodes::start);
        clients.checkService(members);
        old.forEach(nodes::kill);
        world.runFor(DOWNTIME);
    }

    /** Replaces some members, and possibly the rest right afterwards. The new members cannot copy old events at first. */
    private void move() {
        List<NodeId> before = members;
        int count = 1 + random.below(Math.min(members.size(), others().size()));
        List<NodeId> leaving = some(members, count);
        nodes.interruptEventCopies();
        replace(leaving, some(others(), count));
        List<NodeId> rest = without(before, leaving);
        if (nodes.setup().keepsEvents() && !rest.isEmpty() && rest.size() <= others().size()) {
            replace(rest, some(others(), rest.size()));
        }
    }

    /** Two of three nodes are replaced, and the third loses its disk. All three start again with empty disks and their old settings. */
    private void startFirstMembersEmpty() {
        List<NodeId> first = members;
        List<NodeId> leaving = some(first, 2);
        replace(leaving, some(others(), 2));
        checkAll();
        first.forEach(nodes::wipe);
        first.forEach(node -> nodes.settings().configure(node, first));
        clients.setIdle(true); // A quiescent group sends the empty member no heartbeats.
        world.runFor(Duration.ofSeconds(10));
        leaving.forEach(nodes::start);
        runForUpTo(5);
        first.forEach(nodes::start);
        runForUpTo(20);
        clients.setIdle(false);
        clients.checkService(without(members, first));
        leaving.forEach(nodes::wipe);
    }

    /** While one follower is down, the state of the other is corrupted and saved in a snapshot. Both restart, and no client writes. */
    private void restartFromDivergentSnapshot() {
        List<NodeId> followers = some(without(members, List.of(commands.leaderOf(groups.getFirst()))), 2);
        NodeId corrupted = followers.get(0);
        clients.setIdle(true);
        nodes.kill(followers.get(1));
        clients.checkService(members);
        workload.corrupt(corrupted);
        runForUpTo(10);
        nodes.tell(
                corrupted,
                new GroupId(groups.getFirst()),
                new ReplicaInput.TakeSnapshot(nodes.system().system().ignoreRef()));
        world.runFor(DOWNTIME);
        nodes.kill(corrupted);
        nodes.start(followers.get(1));
        runForUpTo(20); // The verdict on the last comparison may come while the corrupted node is down.
        nodes.start(corrupted);
        world.runFor(Duration.ofSeconds(40));
        nodes.await(
                "A replica's divergent state was not repaired while the group was idle",
                () -> stateDigest(corrupted).equals(stateDigest(followers.get(1))),
                this::statuses);
        clients.checkProxies(corrupted);
        clients.checkService(members);
        clients.setIdle(false);
    }

    private Optional<String> stateDigest(NodeId node) {
        return commands.status(node, groups.getFirst()).map(ReplicaStatus::stateDigest);
    }

    /** Changes the voters, and deletes the data of those that leave as soon as the change is reported as done. */
    private void replace(List<NodeId> leaving, List<NodeId> joining) {

        for (NodeId node : joining) {
            nodes.wipe(node);
            nodes.settings().configure(node, members);
            nodes.start(node);
        }
        setMembers(Stream.concat(members.stream(), joining.stream()).toList());
        commands.moveTo(without(members, leaving));
        leaving.forEach(nodes::wipe);
        setMembers(without(members, leaving));
        members.forEach(node -> nodes.settings().configure(node, members));
    }

    /** The wall clock of one node or of all is wrong by hours for some seconds; then it is corrected. */
    private void jumpClock() {
        NodeId any = some(members, 1).getFirst();
        NodeId node = random.chance(0.8) ? commands.leaderOf(groups.getFirst()) : any;
        Duration error = Duration.ofHours(random.between(1, 48) * (random.chance(0.7) ? 1 : -1));
        List<NodeId> wrong =
                random.chance(0.5) ? members : List.of(node); // The peers bound the error of a single node.
        wrong.forEach(each -> nodes.setClockError(each, error));
        runForUpTo(10);
        if (random.chance(0.5)) {
            nodes.kill(node);
            runForUpTo(5);
        }
        wrong.forEach(each -> nodes.setClockError(each, Duration.ZERO));
        nodes.start(node);
    }

    private void restart() {
        List<NodeId> victims = some(members, 1 + random.below(members.size()));
        victims.forEach(nodes::kill);
        runForUpTo(5);
        victims.forEach(nodes::start);
    }

    private void replaceDisks(List<NodeId> victims) {
        victims.forEach(nodes::wipe);
        world.runFor(DOWNTIME);
        victims.forEach(nodes::start);
    }

    private void setMembers(List<NodeId> next) {
        members = next.stream().sorted().toList();
        commands.connectTo(members);
    }

    private List<NodeId> anyMembers() {
        return some(nodes.nodes(), random.chance(0.75) ? 3 : random.chance(0.5) ? 1 : 5);
    }

    private List<NodeId> others() {
        return without(nodes.nodes(), members);
    }

    private List<NodeId> oldNodes() {
        return others().stream().filter(histories::isForeign).toList();
    }

    private List<NodeId> some(List<NodeId> candidates, int count) {
        List<NodeId> chosen = new ArrayList<>(candidates);
        while (chosen.size() > count) {
            chosen.remove(random.below(chosen.size()));
        }
        return chosen;
    }

    private static List<NodeId> without(List<NodeId> all, List<NodeId> excluded) {
        return all.stream().filter(node -> !excluded.contains(node)).toList();
    }

    private void runForUpTo(int seconds) {
        world.runFor(Duration.ofMillis(random.between(1, seconds * 1_000L)));
    }
}
