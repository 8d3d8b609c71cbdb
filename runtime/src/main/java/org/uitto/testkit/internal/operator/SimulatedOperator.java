package org.uitto.testkit.internal.operator;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.operator.Ledger.Appended;

/**
 * The operator of an {@link OperatorSimulation}. Each action starts and ends with a healthy group whose members are the only nodes that are
 * up. Machines that are no longer members keep their disks until they are needed again.
 */
final class SimulatedOperator {
    /** The actions, each of which is followed by all checks. */
    enum Action {
        BACKUP,
        RESTORE,
        RESTORE_TWICE,
        RESTORE_ON_MAJORITY,
        RESTORE_ON_MINORITY,
        RECOVER,
        REBUILD,
        OLD_NODES_RETURN,
        MOVE,
        FIRST_MEMBERS_RETURN,
        DIVERGENT_SNAPSHOT,
        CLOCK_JUMP,
        RESTART,
        LOST_DISK,
        UPGRADE
    }

    /** A backup, with the commands that it must contain, and whether it must contain all events. */
    private record Backup(Path file, List<Appended> acknowledged, boolean hasAllEvents) {}

    /** Longer than any message is in flight. */
    private static final Duration DOWNTIME = Duration.ofSeconds(2);

    private final World world;
    private final OperatorSimulationCluster nodes;
    private final OperatorCommands commands;
    private final OperatorInvariants invariants;
    private final LedgerClientsAndReaders users;
    private final SeededRandom random;
    private final List<Backup> backups = new ArrayList<>();

    /** The voters of the current history, sorted by name. */
    private List<NodeId> members = List.of();

    /** Whether the current history must still have its first event. */
    private boolean hasAllEvents;

    /** Bootstraps the group. */
    SimulatedOperator(OperatorSimulationCluster nodes, OperatorCommands commands, OperatorInvariants invariants) {
        this.world = nodes.world();
        this.nodes = nodes;
        this.commands = commands;
        this.invariants = invariants;
        this.random = world.random("operator");
        this.users = new LedgerClientsAndReaders(nodes, invariants);
        rebuild();
        checkAll();
    }

    /** Returns whether {@code action} makes sense now. */
    boolean canDo(Action action) {
        return switch (action) {
            case RESTORE_ON_MAJORITY, RESTORE_ON_MINORITY, RECOVER, LOST_DISK -> members.size() >= 3;
            case OLD_NODES_RETURN -> !oldNodes().isEmpty();
            case MOVE -> !others().isEmpty();
            case FIRST_MEMBERS_RETURN, DIVERGENT_SNAPSHOT -> members.size() == 3;
            default -> true;
        };
    }

    /** Lets some time pass, performs {@code action}, and checks the result. */
    void perform(Action action) {
        runForUpTo(3);
        world.trace().add("operator: " + action + " with members " + members);
        switch (action) {
            case BACKUP -> backUp();
            case RESTORE -> restore(anyBackup(), random.chance(0.5) ? members : anyMembers());
            case RESTORE_TWICE -> restoreTwice(anyBackup());
            case RESTORE_ON_MAJORITY -> restoreOnMajority(anyBackup());
            case RESTORE_ON_MINORITY -> restoreOnMinority(anyBackup());
            case RECOVER -> recover();
            case REBUILD -> rebuildBesideOldNodes();
            case OLD_NODES_RETURN -> startOldNodes();
            case MOVE -> move();
            case FIRST_MEMBERS_RETURN -> startFirstMembersEmpty();
            case DIVERGENT_SNAPSHOT -> restartFromDivergentSnapshot();
            case CLOCK_JUMP -> jumpClock();
            case RESTART -> restart();
            case LOST_DISK -> replaceDisks(some(members, 1));
            case UPGRADE -> changeMembers(MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT));
        }
        checkAll();
    }

    private void checkAll() {
        users.await(
                "A member did not participate in its group",
                () -> members.stream().allMatch(this::takesPart),
                this::statuses);
        Appended latest = users.checkService(members);
        users.checkReaders(latest);
        if (hasAllEvents) {
            users.checkAllEventsAreKept(members, latest);
        }
    }

    private boolean takesPart(NodeId node) {
        return commands.status(node)
                .map(ReplicaStatus::group)
                .filter(status -> status.role() == Role.LEADER || status.role() == Role.FOLLOWER)
                .filter(status -> status.configurationIndex() <= status.commitIndex())
                .map(GroupStatus::configuration)
                .filter(known -> !known.isJoint() && known.voters().equals(Set.copyOf(members)))
                .isPresent();
    }

    private String statuses() {
        return members.stream().map(commands::status).toList().toString();
    }

    private Backup backUp() {
        List<Appended> acknowledged = invariants.acknowledged();
        Optional<Path> since = backups.isEmpty() || random.chance(0.5)
                ? Optional.empty()
                : Optional.of(anyBackup().file());
        int before = backups.size();
        users.await(
                "No backup succeeded although a majority is healthy",
                () -> {
                    commands.backUp(since).ifPresent(file -> backups.add(new Backup(file, acknowledged, hasAllEvents)));
                    return backups.size() > before;
                },
                this::statuses);
        world.trace().add("backup " + backups.size() + " is of history", invariants.current());
        return backups.get(before);
    }

    private Backup anyBackup() {
        if (backups.isEmpty()) {
            backUp();
            runForUpTo(5);
        }
        return backups.get(random.below(backups.size()));
    }

    /** Gives the cluster up, and starts another one of the same name on empty disks. */
    private void rebuild() {
        replaceCluster(anyMembers(), List.of());
        invariants.switchTo(invariants.newHistory(), List.of());
        hasAllEvents = nodes.keepsEvents();
        members.forEach(nodes::start);
        users.addClient();
        users.startTimer(members);
        if (random.chance(0.5)) {
            changeMembers(MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT));
        }
    }

    /** After a rebuild the old nodes have the higher terms, so only the history tells a client which leader to follow. */
    private void rebuildBesideOldNodes() {
        rebuild();
        if (canDo(Action.OLD_NODES_RETURN)) {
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
            nodes.configure(node, next);
        }
    }

    private void restore(Backup backup, List<NodeId> next) {
        restore(backup, next, List.of());
    }

    private void restore(Backup backup, List<NodeId> next, List<NodeId> forgotten) {
        replaceCluster(next, forgotten);
        invariants.switchTo(writeBackup(backup), backup.acknowledged());
        hasAllEvents = backup.hasAllEvents();
        members.forEach(nodes::start);
        users.addClient();
    }

    /** Restores {@code backup} on the first member, and returns the new history. */
    private int writeBackup(Backup backup) {
        int history = invariants.newHistory();
        world.trace()
                .add(
                        "backup " + (backups.indexOf(backup) + 1) + " is restored for " + members + " as history",
                        history);
        commands.restore(backup.file(), members);
        invariants.assign(members.get(0), history);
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
        users.checkService(without(members, forgotten));
        if (random.chance(0.5)) {
            backUp();
        }
        replaceDisks(forgotten);
    }

    /** The operator restores one node by mistake. The others have newer data and must continue, also after a restart. */
    private void restoreOnMinority(Backup backup) {
        NodeId restored = members.get(0);
        List<NodeId> majority = without(members, List.of(restored));
        nodes.wipe(restored);
        world.runFor(DOWNTIME);
        writeBackup(backup);
        nodes.start(restored);
        runForUpTo(20);
        users.checkService(majority);
        if (random.chance(0.5)) {
            majority.forEach(nodes::kill);
            majority.forEach(nodes::start);
            runForUpTo(10);
            users.checkService(majority);
        }
        replaceDisks(List.of(restored));
    }

    /** A majority is lost, possibly after the survivors have fallen behind. Some lost nodes may return before they are replaced. */
    private void recover() {
        List<NodeId> lost = some(members, members.size() / 2 + 1);
        List<NodeId> survivors = without(members, lost);
        if (random.chance(0.7)) {
            world.network().partition(survivors, lost);
            runForUpTo(10);
        }
        lost.forEach(nodes::kill);
        world.runFor(DOWNTIME);
        world.network().healAll();
        if (world.random("restart of the survivors of " + invariants.current())
                .chance(0.3)) { // They forget the commit index.
            survivors.forEach(nodes::kill);
            survivors.forEach(nodes::start);
        }
        users.await(
                "The forced recovery of a group without a majority was refused",
                () -> commands.planRecovery(lost).obstacle().isEmpty(),
                this::statuses);
        RecoveryPlan plan = commands.planRecovery(lost);
        invariants.switchTo(invariants.newHistory(), List.of());
        invariants.assign(new NodeId(plan.survivors().get(0).node()), invariants.current());
        RecoveryOutcome outcome = commands.recover(plan);
        invariants.require(
                outcome.result() == RecoveryOutcome.Result.DONE,
                "A forced recovery did not complete",
                outcome::toString);
        hasAllEvents = false; // The survivors may not have copied them all.
        setMembers(survivors);
        users.addClient();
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
        users.checkService(members);
        members.forEach(nodes::kill); // The clients search for a leader, and may find that of the old nodes.
        world.runFor(Duration.ofSeconds(15));
        members.forEach(nodes::start);
        users.checkService(members);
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
        if (nodes.keepsEvents() && !rest.isEmpty() && rest.size() <= others().size()) {
            replace(rest, some(others(), rest.size()));
        }
    }

    /** Two of three nodes are replaced, and the third loses its disk. All three start again with empty disks and their old settings. */
    private void startFirstMembersEmpty() {
        List<NodeId> first = members;
        List<NodeId> leaving = some(first, 2);
        replace(leaving, others());
        checkAll();
        first.forEach(nodes::wipe);
        first.forEach(node -> nodes.configure(node, first));
        users.setIdle(true); // A quiescent group sends the empty member no heartbeats.
        world.runFor(Duration.ofSeconds(10));
        leaving.forEach(nodes::start);
        runForUpTo(5);
        first.forEach(nodes::start);
        runForUpTo(20);
        users.setIdle(false);
        users.checkService(without(members, first));
        leaving.forEach(nodes::wipe);
    }

    /** While one follower is down, the state of the other is corrupted and saved in a snapshot. Both restart, and no client writes. */
    private void restartFromDivergentSnapshot() {
        List<NodeId> followers = some(
                without(
                        members,
                        commands.leader().map(GroupStatus::node).stream().toList()),
                2);
        NodeId corrupted = followers.get(0);
        users.setIdle(true);
        nodes.kill(followers.get(1));
        users.checkService(members);
        users.corrupt(corrupted, members);
        runForUpTo(10);
        nodes.cluster()
                .tellReplica(
                        corrupted, new ReplicaInput.TakeSnapshot(nodes.system().ignoreRef()));
        world.runFor(DOWNTIME);
        nodes.kill(corrupted);
        nodes.start(followers.get(1));
        runForUpTo(20); // The verdict on the last comparison may come while the corrupted node is down.
        nodes.start(corrupted);
        world.runFor(Duration.ofSeconds(40));
        users.await(
                "A replica's divergent state was not repaired while the group was idle",
                () -> commands.stateDigest(corrupted).equals(commands.stateDigest(followers.get(1))),
                this::statuses);
        users.checkRead(corrupted);
        users.checkService(members);
        users.setIdle(false);
    }

    /** Changes the voters, and deletes the data of those that leave as soon as the change is reported as done. */
    private void replace(List<NodeId> leaving, List<NodeId> joining) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : joining) {
            nodes.wipe(node);
            nodes.configure(node, List.of());
            nodes.start(node);
            change = change.adding(node, Member.at(node.value()));
        }
        for (NodeId node : leaving) {
            change = change.removing(node);
        }
        setMembers(Stream.concat(members.stream(), joining.stream()).toList());
        changeMembers(change);
        leaving.forEach(nodes::wipe);
        setMembers(without(members, leaving));
        members.forEach(node -> nodes.configure(node, members));
    }

    private void changeMembers(MembershipChange change) {
        users.await(
                "A membership change did not complete",
                () -> commands.changeMembers(change),
                () -> change + ", " + statuses());
    }

    /** One node's wall clock is wrong by hours for some seconds; then it is corrected. */
    private void jumpClock() {
        NodeId any = some(members, 1).get(0);
        NodeId node =
                random.chance(0.8) ? commands.leader().map(GroupStatus::node).orElse(any) : any;
        Duration error = Duration.ofHours(random.between(1, 48));
        nodes.setClockError(node, random.chance(0.7) ? error : error.negated());
        runForUpTo(10);
        if (random.chance(0.5)) {
            nodes.kill(node);
            runForUpTo(5);
        }
        nodes.setClockError(node, Duration.ZERO);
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
        return some(OperatorSimulationCluster.MACHINES, random.chance(0.75) ? 3 : random.chance(0.5) ? 1 : 5);
    }

    private List<NodeId> others() {
        return without(OperatorSimulationCluster.MACHINES, members);
    }

    private List<NodeId> oldNodes() {
        return others().stream().filter(invariants::isForeign).toList();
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
