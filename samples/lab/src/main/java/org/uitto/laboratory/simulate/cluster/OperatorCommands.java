package org.uitto.laboratory.simulate.cluster;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Operations;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.Balancing;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.history.EventPage;
import org.uitto.laboratory.internal.Folders;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.internal.cluster.ObservedReplica;
import org.uitto.testkit.internal.cluster.PendingWork;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Calls the admin API from the operator's process, as the commands of the CLI do. Most methods block, and the world runs meanwhile. */
public final class OperatorCommands {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A backup, with the workload's checkpoint, and whether it must contain all events. */
    record Backup(Path file, Runnable checkpoint, boolean hasAllEvents) {}

    private final EntityCluster cluster;

    private final Path folder;
    private final List<Backup> backups = new ArrayList<>();
    private List<NodeId> contacts = List.of();
    private int fileCount;
    private boolean hasMovedType;

    /** The last time at which a shared type may have been outside its log. */
    private long outsideLogNanos = -1;

    /** Creates a temporary folder for the backups. */
    OperatorCommands(EntityCluster cluster) {
        this.cluster = cluster;
        try {
            this.folder = Files.createTempDirectory("uitto-simulation");
        } catch (IOException e) {
            throw new UncheckedIOException("The simulation needs a temporary folder for its backups", e);
        }
    }

    /** Runs the commands that follow in a new process with these contact points. */
    public void connectTo(List<NodeId> nodes) {
        contacts = nodes;
        cluster.withEntities(cluster.startOperator(nodes));
    }

    public EntityProcess process() {
        return cluster.entitiesOn(SimulatedCluster.OPERATOR).orElseThrow();
    }

    public Operations operations() {
        return process().operations();
    }

    public GroupLayout layout() {
        GroupLayout layout = cluster.retry(
                "The layout cannot be read", () -> process().entities().layout(REPLY_TIMEOUT));
        cluster.onLayout(layout);
        return layout;
    }

    /** Returns the groups that own slices, in the order of their creation. */
    public List<String> groups() {
        return cluster.setup().isShared() && !hasMovedType
                ? List.of(cluster.groupOf(0))
                : groupsOfType().stream().map(cluster::raftGroupOf).distinct().toList();
    }

    /** Like {@link #groups}, but names a shared type's part instead of its log. */
    public List<String> groupsOfType() {
        return layout().everOwned(0, EntityTypeKey.SLICES - 1).stream()
                .map(number -> GroupLayout.nameOf(cluster.key(), number))
                .toList();
    }

    /** Returns the backups that have succeeded so far. */
    List<Backup> backups() {
        return backups;
    }

    /** Excludes the backups so far from restores, because the next release cannot read them. */
    public void forgetBackups() {
        backups.clear();
    }

    /** Starts the first backup of the run, which faults may make fail. Returns false if there has been one. */
    boolean startBackup() {
        boolean isFirst = fileCount == 0;
        if (isFirst) {
            cluster.addOperation(backUp(Optional.empty(), false).exceptionally(_ -> false));
        }
        return isFirst;
    }

    /** Starts a backup, which is incremental if there is a {@code since}. It fails unless it has all groups. */
    CompletionStage<Boolean> backUp(Optional<Path> since, boolean hasAllEvents) {
        Runnable checkpoint = cluster.workload().checkpoint();
        Path file = folder.resolve(++fileCount + ".uitto");
        return operations()
                .backups()
                .make(new Backups.Wanted(List.of(), file, since, REPLY_TIMEOUT))
                .thenApply(report -> {
                    if (!report.failed().isEmpty()) {
                        throw new IllegalStateException("The backup is partial: " + report.failed());
                    }
                    return backups.add(new Backup(file, checkpoint, hasAllEvents));
                });
    }

    /** Restores {@code backup} on the first of {@code members}, which is down and has an empty disk. */
    void restore(Path backup, List<NodeId> members) {
        ActorSystem<?> system = cluster.systemOf(members.getFirst()).system();
        Map<String, String> settings =
                new HashMap<>(Map.of("uitto.node", members.getFirst().value()));
        members.forEach(member -> settings.put("uitto.members." + member, SimulatedCluster.addressOf(member)));
        try {
            Restore.through(
                    system,
                    ConfigFactory.parseMap(settings)
                            .withFallback(system.settings().config()),
                    BackupChain.endingWith(backup),
                    cluster.world().disks().of(members.getFirst())::storeFiles);
        } catch (IOException e) {
            throw new AssertionError("Failed to restore a backup: " + e.getMessage(), e);
        }
    }

    private RecoveryPlan planRecovery(String group, List<NodeId> lost) {
        return cluster.join(operations().recovery().plan(group, lost, REPLY_TIMEOUT));
    }

    /** Recovers {@code group} as part of the current history. */
    void recover(String group, List<NodeId> lost) {
        LogHistories invariants = cluster.histories();
        cluster.await(
                "The forced recovery of a group without a majority was refused",
                () -> planRecovery(group, lost).obstacle().isEmpty(),
                () -> planRecovery(group, lost));
        RecoveryPlan plan = planRecovery(group, lost);
        invariants.assign(new NodeId(plan.survivors().getFirst().node()), new GroupId(group), invariants.current());
        RecoveryOutcome outcome = cluster.join(operations().recovery().carryOut(plan, TIMEOUT));
        cluster.require(outcome.result() == RecoveryOutcome.Result.DONE, "A forced recovery did not complete", outcome);
    }

    List<String> checkSlices() {
        return cluster.join(operations()
                .recovery()
                .checkSlices(List.of(cluster.key().group()), operations().contacts()));
    }

    /** Plans the moves that drain one of the contact points, and tries each once. */
    void balance(NodeId drained) {
        BalanceGoal goal = BalanceGoal.ALL_GROUPS.without(drained);
        for (NodeId node : contacts) {
            goal = node.equals(drained) ? goal : goal.with(node, SimulatedCluster.addressOf(node));
        }
        Balancing balancing = operations().balancing();
        cluster.join(balancing.plan(goal, REPLY_TIMEOUT))
                .moves()
                .forEach(move -> cluster.join(balancing.carryOut(move, TIMEOUT)));
    }

    /** Waits until the members of {@code group} are not changing, and all of them have its data. */
    public void awaitMembers(String group) {
        cluster.await(
                "A member did not catch up",
                () -> {
                    Configuration members = configurationOf(group);
                    return !members.isJoint()
                            && members.target().isEmpty()
                            && members.members().keySet().stream()
                                    .allMatch(node -> status(node, group)
                                            .map(ReplicaStatus::group)
                                            .filter(own -> own.role() == Role.LEADER || own.role() == Role.FOLLOWER)
                                            .filter(own -> own.configuration().equals(members)
                                                    && own.disk().writesUnderWay() == 0)
                                            .isPresent());
                },
                () -> contacts.stream().map(node -> status(node, group)).toList());
    }

    /** Waits until every member of every group has copied all events of that group. A new member copies the older ones in the background. */
    public void awaitEventHistories() {
        for (String group : groups()) {
            long lastIndex = cluster.retry(
                    "The commit index cannot be read",
                    () -> process().process().raft().eventPages(group).committedIndex());
            for (NodeId node : configurationOf(group).members().keySet()) {
                cluster.await(
                        "A member did not copy the retained events",
                        () -> hasEventsUpTo(lastIndex, node, group),
                        () -> node + " in " + group);
            }
        }
    }

    private boolean hasEventsUpTo(long lastIndex, NodeId node, String group) {
        for (long next = 1; next <= lastIndex; ) {
            long index = next;
            Optional<EventPage> page = eventPage(node, group, index)
                    .filter(found -> found.firstIndex() <= index && found.lastIndex() >= index);
            if (page.isEmpty()) {
                return false;
            }
            next = page.get().lastIndex() + 1;
        }
        return true;
    }

    /** Returns a replica's own page from {@code index} on, or its oldest later one; empty if it does not reply. */
    private Optional<EventPage> eventPage(NodeId node, String group, long index) {
        ActorSystem<?> system = cluster.systemOf(node).system();
        return cluster.replicaOf(node, new GroupId(group))
                .flatMap(ObservedReplica::ref)
                .flatMap(replica ->
                        cluster.join(CompletionStageConverter.direct(AskPattern.<ReplicaInput, EventPage>ask(
                                        replica,
                                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                                        REPLY_TIMEOUT,
                                        system.scheduler()))
                                .handle((page, _) -> Optional.ofNullable(page))));
    }

    /** Splits the group that owns {@code slice}, unless it starts there. Returns the group that does. */
    String split(int slice) {
        return cluster.retry("A split failed", () -> process().entities().split(slice, TIMEOUT))
                .name();
    }

    /** Excludes the backups so far from restores, because running clients keep the places that they have learned. */
    void prepareMoveOfType() {
        hasMovedType = true;
        forgetBackups();
    }

    /** Returns whether a shared type may have been outside its log at this time or later. */
    public boolean mayBeOutsideLogSince(long nanos) {
        return outsideLogNanos >= nanos;
    }

    /** Starts to move a shared type out of its log, or back into it, and repeats that until it succeeds. */
    CompletionStage<GroupLayout> startMoveOfType() {

        String owner = GroupLayout.nameOf(cluster.key(), layout().ownerOf(0));
        Optional<String> log =
                Optional.of(Sharing.LOG).filter(_ -> cluster.raftGroupOf(owner).equals(owner));
        cluster.count(log.isPresent() ? "MOVE TYPE: IN" : "MOVE TYPE: OUT");
        outsideLogNanos = Long.MAX_VALUE;
        return cluster.retryAsync(
                        "A move of the type failed", () -> process().entities().move(log, TIMEOUT))
                .whenComplete((_, _) ->
                        log.ifPresent(_ -> outsideLogNanos = cluster.world().nowNanos()));
    }

    /** Requires that the split of a shared type is refused. */
    void requireNoSplit() {
        String outcome =
                cluster.join(process().entities().split(1, TIMEOUT).handle((_, failure) -> String.valueOf(failure)));
        cluster.require(
                outcome.contains("shared log") || (cluster.setup().hasFaults() && outcome.contains("Timeout")),
                "The split of a shared type was not refused",
                outcome);
    }

    /** Makes all groups use the newest protocol version. */
    public void upgrade() {
        for (String group : groups()) {
            if (configurationOf(group).version() < ProtocolVersion.PRESENT) {
                changeMembers(group, MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT));
            }
        }
    }

    /** Makes {@code voters} the only members of all groups. */
    void moveTo(List<NodeId> voters) {
        groups().forEach(group -> moveTo(group, voters));
    }

    void moveTo(String group, List<NodeId> voters) {
        Configuration current = configurationOf(group);
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : cluster.nodes()) {
            if (voters.contains(node) && !current.isVoter(node)) {
                change = change.adding(node, SimulatedCluster.memberAt(node));
            } else if (!voters.contains(node) && current.isMember(node)) {
                change = change.removing(node);
            }
        }
        if (!change.equals(MembershipChange.NONE)) {
            changeMembers(group, change);
        }
    }

    void changeMembers(String group, MembershipChange change) {
        cluster.retry(
                "A membership change did not complete",
                () -> operations().changeMembers(group, change, TIMEOUT).thenApply(outcome -> {
                    if (outcome.result() != MembershipOutcome.Result.DONE) {
                        throw new IllegalStateException(group + ", " + change + ": " + outcome);
                    }
                    return outcome;
                }));
    }

    List<NodeId> membersOfAllGroups() {
        List<Configuration> all = groups().stream().map(this::configurationOf).toList();
        return contacts.stream()
                .filter(node -> all.stream().allMatch(members -> members.isMember(node)))
                .toList();
    }

    public Configuration configurationOf(String group) {
        return cluster.retry(
                        "A leader does not reply",
                        () -> operations().status(group, SimulatedCluster.addressOf(leaderOf(group)), REPLY_TIMEOUT))
                .group()
                .configuration();
    }

    /** Returns what the groups still have to do; empty if nothing. */
    public Optional<String> pendingWork() {
        return new PendingWork(cluster, operations())
                .find(
                        this::groupsOfType,
                        group -> configurationOf(cluster.raftGroupOf(group))
                                .members()
                                .keySet());
    }

    /** Returns why {@code node} is not ready. */
    public List<String> reasonsNotReady(NodeId node) {
        return cluster.entitiesOn(node)
                .flatMap(running -> {
                    var process = cluster.processOf(node).orElseThrow();
                    var reply = running.operations()
                            .readiness(Duration.ofSeconds(1))
                            .toCompletableFuture();
                    // A process that is killed during the check neither replies nor times out.
                    cluster.require(
                            cluster.world().runUntil(() -> reply.isDone() || !process.isAlive(), EntityCluster.LIMIT),
                            "A readiness check did not end",
                            node);
                    return reply.isDone() ? Optional.of(reply.join().reasons()) : Optional.empty();
                })
                .orElse(List.of("It is down."));
    }

    public List<NodeId> contacts() {
        return contacts;
    }

    /** Waits until {@code group} has a leader. Nodes of other histories must be down. */
    NodeId leaderOf(String group) {
        GroupId id = new GroupId(group);
        cluster.await("A group has no leader", () -> cluster.leaderOf(id).isPresent(), () -> group);
        return cluster.leaderOf(id).orElseThrow();
    }

    /** Returns the status of a replica, with the checksum of its state; empty if it does not reply. */
    public Optional<ReplicaStatus> status(NodeId node, String group) {
        return cluster.join(operations()
                .status(group, SimulatedCluster.addressOf(node), REPLY_TIMEOUT)
                .handle((status, _) -> Optional.ofNullable(status)));
    }

    /** Deletes the backups and their folder. */
    void deleteBackups() {
        Folders.delete(folder);
    }
}
