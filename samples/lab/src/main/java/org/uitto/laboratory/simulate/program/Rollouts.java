package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.layout.Split.Phase;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.LogHistories;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorCommands;
import org.uitto.laboratory.simulate.cluster.Sharing;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.SimulatedSystem;

/** Draws the releases of a program, and deploys them as docs/operate/releases.md says: one node at a time, each when the one before it is ready. */
final class Rollouts {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<Edit> MIGRATION = List.of(Edit.ADD_FIELD, Edit.FILL_FIELD, Edit.REMOVE_MIGRATION);

    /** The checks after which a node counts as refused, because it has had the time to ask each peer for a complete state. */
    private static final int REFUSED_CHECKS = 25;

    private final HostedTypes types;
    private final SharedLogRollouts sharedLog;

    /** Runs after each step of a rollout in a shared log, and is told whether the nodes have different views. */
    private final Consumer<Boolean> onStep;

    private final Program program;
    final ReleaseSpecification specification;
    private final EntityCluster cluster;
    private final OperatorCommands commands;
    private final SeededRandom random;
    private final @Nullable ReleasePlan plan;
    private final Map<Set<Edit>, SimulatedSystem> systems = new HashMap<>();
    private Optional<NodeId> refusedCanary = Optional.empty();

    /** Whether a release has run on states in which a later one has filled or removed a field. */
    private boolean mayHaveOtherOrigins;

    /** Whether a faulty release fails for the idle entity. The first command fails if a node initializes its type late. */
    boolean hasUnreadableEntity = true;

    Rollouts(
            Program program,
            EntityCluster cluster,
            SeededRandom random,
            @Nullable ReleasePlan plan,
            HostedTypes types,
            Consumer<Boolean> onStep) {
        this.onStep = onStep;
        this.plan = plan;
        this.program = program;
        this.cluster = cluster;
        this.commands = cluster.commands();
        this.random = random;
        this.types = types;
        this.sharedLog = new SharedLogRollouts(cluster, types);
        systems.put(current(), cluster.system());
        this.specification = new ReleaseSpecification(
                program,
                !cluster.setup().hasFaults() && cluster.setup().actionCount() == 0 && !program.has(Operation.UPGRADE),
                cluster.nodes(),
                current());
    }

    /** It has some edits already, so that a short run reaches the later ones. */
    static Set<Edit> firstEdits(Program program, SeededRandom random) {
        Set<Edit> edits = new TreeSet<>(possibleEdits(program, Set.of()));
        edits.removeIf(edit -> edit == Edit.REMOVE_IDS ? program.has(Operation.UPDATE) : random.chance(0.6));
        edits.remove(Edit.ADD_TYPE);
        return edits;
    }

    private static List<Edit> possibleEdits(Program program, Set<Edit> present) {
        return Stream.of(Edit.values())
                .filter(edit -> edit.suits(program)
                        && !present.contains(edit)
                        && edit.prerequisite().stream().allMatch(present::contains))
                .toList();
    }

    private Set<Edit> current() {
        return Release.of(cluster.systemOf(SimulatedCluster.OPERATOR).system()).edits();
    }

    private Set<Edit> with(List<Edit> further) {
        Set<Edit> edits = current();
        edits.addAll(further);
        return edits;
    }

    /** Returns false for a node to which a load balancer sends no requests. */
    boolean mayServe(EntityProcess process) {
        return !refusedCanary.equals(Optional.of(process.process().id()));
    }

    /** Returns whether a request that was in progress during these times may have been refused as unreadable. */
    boolean mayRefuse(long startNanos, long endNanos) {
        return specification.mayRefuse(startNanos, endNanos, cluster.world().nowNanos());
    }

    private void setRollingBack(boolean rollsBack) {
        specification.setRollingBack(rollsBack, cluster.world().nowNanos());
    }

    /** Deploys a release with a few edits, and may roll it back. A faulty one may come first. */
    void deployNext() {
        if (chooses(
                0.8, ReleasePlan.values())) { // Otherwise the next release probably computes all states from the log.
            forEachReplica(this::requestSnapshot);
            cluster.world().runFor(Duration.ofMillis(500));
        }
        // A canary that reaches no peer is ready, and a sole member has none.
        if (!cluster.setup().hasFaults()
                && cluster.setup().members().size() > 1
                && !program.has(Operation.UPGRADE)
                && hasUnreadableEntity
                && chooses(0.4, ReleasePlan.FAULTY_CANARY, ReleasePlan.UNDECLARED_CANARY)) {
            deployFaulty();
        }
        Set<Edit> before = current();
        Set<Edit> next = current();
        double othersChance = random.chance(0.5) ? 0 : 0.5; // One edit can mask the bugs of another.
        for (Edit edit : possibleEdits(program, before)) {
            if (plan != null
                    ? plan.steps.contains(edit)
                    : mayDeploy(edit) && random.chance(MIGRATION.contains(edit) ? 0.9 : othersChance)) {
                cluster.count("RELEASE: " + edit);
                next.add(edit);
            }
        }
        if (plan == null || cluster.setup().sharing() == Sharing.LATER) {
            sharedLog.addEdits(next);
        }
        sharedLog.editProcedures(next);
        if (next.contains(Edit.WIDEN_TO_LONG) && !before.contains(Edit.WIDEN_TO_LONG) && random.chance(0.3)) {
            cluster.count("RELEASE: SKIPPED");
            next.add(Edit.WIDEN_TO_BOXED);
        }
        if (next.contains(Edit.REMOVE_MIGRATION) && !before.contains(Edit.REMOVE_MIGRATION)) {
            cluster.awaitOperations();
            for (String group : commands.groups()) {
                List<NodeId> members = membersOf(group);
                members.forEach(node -> awaitMigration(group, node));
                awaitDeletedCopies(new GroupId(group), members);
            }
            commands.forgetBackups();
            if (program.has(Operation.REBUILD) && hasOldRebuiltStates()) {
                cluster.count("RELEASE: MIGRATION KEPT");
                next.remove(Edit.REMOVE_MIGRATION);
            }
        }
        List<NodeId> machines = new ArrayList<>();
        Stream.concat(cluster.nodes().stream(), Stream.of(SimulatedCluster.OPERATOR))
                .forEach(machine -> machines.add(random.below(machines.size() + 1), machine));
        boolean removes = Stream.of(Edit.REMOVE_JDK_FIELD, Edit.REMOVE_MIGRATION)
                .anyMatch(edit -> next.contains(edit) && !before.contains(edit));
        boolean fills = next.contains(Edit.FILL_FIELD) && !before.contains(Edit.FILL_FIELD);
        boolean mayRollBack = !(fills && before.contains(Edit.KEEP_VERSION)); // No edit keeps a third version.
        boolean isCanary = chooses(0.2, ReleasePlan.FILLED_CANARY, ReleasePlan.DURABLE_CANARY) && mayRollBack;
        List<NodeId> updated =
                isCanary ? List.of(Draws.any(random, membersOf(commands.groups().getFirst()))) : machines;
        deploy(next, updated);
        types.checkService();
        if (isCanary || (chooses(0.3, ReleasePlan.REMOVAL, ReleasePlan.UNUSED_FIELD) && mayRollBack)) {
            cluster.count(isCanary ? "RELEASE: CANARY ROLLED BACK" : "RELEASE: ROLLED BACK");
            cluster.faults().handOver();
            cluster.clients().burstSoon(4);
            if (chooses(0.5, ReleasePlan.values())) {
                forEachReplica(this::requestSnapshot);
            }
            cluster.world().runFor(Duration.ofMillis(random.between(1, 3_000)));
            mayHaveOtherOrigins |= fills || (removes && cluster.setup().isShared());
            // A canary may be the only member, or may have sent its snapshot to all others. Before protocol
            // version 9, it also logs values that the others cannot read.
            boolean hasCompletePeer = isCanary
                    && !cluster.setup().hasFaults()
                    && cluster.setup().members().size() > 2
                    && !program.has(Operation.MOVE)
                    && !program.has(Operation.UPGRADE);
            setRollingBack(!hasCompletePeer);
            if (fills && !hasCompletePeer && !program.has(Feature.JACKSON)) {
                before.add(Edit.KEEP_VERSION);
                cluster.count("RELEASE: " + Edit.KEEP_VERSION);
                updated = Stream.concat(updated.stream(), machines.stream())
                        .distinct()
                        .toList();
            }
            if (!deploy(before, updated, removes && !hasCompletePeer)) {
                cluster.count("RELEASE: ROLLBACK REFUSED");
                if (before.contains(Edit.KEEP_VERSION)) { // The rollback has stored the version without the field.
                    next.add(Edit.KEEP_VERSION);
                }
                cluster.nodes().forEach(node -> restart(node, next));
                deploy(next, List.of(SimulatedCluster.OPERATOR));
            } else if (fills && !cluster.setup().hasFaults()) { // The next release may fill the field again.
                cluster.awaitOperations();
                cluster.clients().setIdle(true);
                awaitEqualReplicas();
                cluster.clients().setIdle(false);
            }
            setRollingBack(false);
            types.checkService();
        }
        if (plan == null) {
            sharedLog.mayRestartAll(current());
            sharedLog.mayWithholdType(() -> forEachReplica(this::requestSnapshot));
        }
    }

    /** Draws a choice. A run with a plan makes it only if that is one of {@code plans}. */
    private boolean chooses(double probability, ReleasePlan... plans) {
        return plan == null ? random.chance(probability) : List.of(plans).contains(plan);
    }

    /** The faults and the operator's actions look after the groups of one type only. */
    private boolean mayDeploy(Edit edit) {
        return edit != Edit.ADD_TYPE
                || !(cluster.setup().sharing() != Sharing.NONE
                        || cluster.setup().hasFaults()
                        || cluster.setup().actionCount() > 0
                        || program.has(Operation.UPGRADE)
                        || program.has(Operation.MOVE));
    }

    /** Waits until the replicas have agreed on one state, if a release may have run on fields that a later one has changed. */
    void awaitEqualReplicas() {
        for (String group : mayHaveOtherOrigins ? commands.groups() : List.<String>of()) {
            Supplier<Set<String>> digests = () -> membersOf(group).stream()
                    .flatMap(node -> commands.status(node, group).stream())
                    .map(ReplicaStatus::stateDigest)
                    .collect(Collectors.toSet());
            cluster.await(
                    "Replicas differ after a rollback",
                    () -> digests.get().size() == 1,
                    () -> group + ": " + digests.get());
        }
    }

    /** May run classes that lack a field with values from the cut of a split on, and then returns to the current release. */
    void mayRollBackDuringSplit(Runnable serviceCheck) {
        Set<Edit> release = current();

        if (!hasFilledField(release)
                || cluster.setup().hasFaults()
                || !program.has(Operation.SPLIT)
                || cluster.setup().isShared()) {
            return;
        }
        cluster.awaitOperations();
        int slice = Cart.KEY.sliceOf(cluster.clients().anyEntity());
        if (commands.layout().groups(Cart.KEY).stream().anyMatch(group -> group.minSlice() == slice)) {
            return;
        }
        cluster.count("RELEASE: ROLLED BACK DURING A SPLIT");
        cluster.clients().setIdle(true);
        forEachReplica(this::awaitMigration);
        forEachReplica(this::awaitSnapshot);
        commands.process().entities().split(slice, TIMEOUT);
        Supplier<Optional<Split>> pending = () -> cluster.invariants().layout().pending();
        cluster.world()
                .runUntil(
                        () -> pending.get()
                                .filter(split -> split.phase() == Phase.CUT)
                                .isPresent(),
                        TIMEOUT);
        Set<Edit> older = current();
        MIGRATION.forEach(older::remove);
        older.remove(Edit.KEEP_VERSION);
        setRollingBack(true);
        cluster.nodes().forEach(node -> restart(node, older));
        serviceCheck.run();
        cluster.nodes().forEach(node -> restart(node, release));
        setRollingBack(false);
        cluster.await(
                "A split did not finish after a rollback", () -> pending.get().isEmpty(), pending);
        cluster.clients().setIdle(false);
    }

    /** Runs classes that lack a field with values while the other types write, and then the current release again. */
    void mayRollBackBesideBusyTypes(Runnable serviceCheck) {
        Set<Edit> release = current();
        if (!cluster.setup().isShared() || !hasFilledField(release)) {
            return;
        }
        cluster.awaitOperations();
        cluster.count("RELEASE: ROLLED BACK BESIDE BUSY TYPES");
        cluster.clients().setIdle(true);
        forEachReplica(this::awaitMigration);
        forEachReplica(this::awaitSnapshot);
        Set<Edit> older = current();
        MIGRATION.forEach(older::remove);
        older.remove(Edit.KEEP_VERSION);
        setRollingBack(true);
        for (int start = 0; start < 2; start++) { // The second reads what the first has carried.
            cluster.nodes().forEach(node -> restart(node, older));
            serviceCheck.run();
            for (int round = 0; round < 2; round++) {
                types.checkService();
                forEachReplica(this::awaitSnapshot);
            }
        }
        cluster.nodes().forEach(node -> restart(node, release));
        setRollingBack(false);
        types.checkService();
        cluster.clients().setIdle(false);
    }

    /** Returns whether the classes before {@link #MIGRATION} lack a field that has values in a release. */
    private boolean hasFilledField(Set<Edit> release) {
        return release.contains(Edit.FILL_FIELD)
                && !release.contains(Edit.REMOVE_MIGRATION)
                && !program.has(Feature.JACKSON)
                && !program.has(Operation.UPGRADE);
    }

    private void awaitSnapshot(String group, NodeId node) {
        cluster.retry("No snapshot was taken", () -> requestSnapshot(group, node));
    }

    /** Starts a canary that cannot read the idle entity, because of a bug, or a migration that is skipped or not declared. It must not become ready. */
    private void deployFaulty() {
        cluster.awaitOperations();
        String group = cluster.groupOf(commands.layout().ownerOf(Cart.KEY.sliceOf(ProgramRequests.IDLE_ENTITY)));
        commands.awaitMembers(group);
        NodeId canary = Draws.any(random, membersOf(group));
        Set<Edit> skipping = with(MIGRATION);
        Set<Edit> undeclared = with(List.of(Edit.FILL_FIELD, Edit.OMIT_VERSION));
        Set<Edit> faulty = with(List.of(Edit.BUG));
        if (specification.refusesMigration(skipping) && chooses(0.6, ReleasePlan.UNDECLARED_CANARY)) {
            faulty = specification.refusesMigration(undeclared) && chooses(0.6, ReleasePlan.UNDECLARED_CANARY)
                    ? undeclared
                    : skipping;
            mayHaveOtherOrigins |= faulty.equals(undeclared);
            cluster.count("RELEASE: " + (faulty.equals(undeclared) ? Edit.OMIT_VERSION : "SKIPPED MIGRATION"));
            cluster.retry("No snapshot was taken", () -> requestSnapshot(group, canary));
        } else {
            cluster.count("RELEASE: " + Edit.BUG);
        }
        refusedCanary = Optional.of(canary);
        restart(canary, faulty);
        for (int probe = 1; probe <= 8; probe++) {
            cluster.clients().burstSoon(1);
            cluster.world().runFor(Duration.ofMillis(100L * probe));
            List<String> reasons = commands.reasonsNotReady(canary);
            cluster.require(!reasons.isEmpty(), "A release that cannot read an entity is ready", canary, faulty);
        }
        types.checkService();
        deploy(current(), List.of(canary));
        refusedCanary = Optional.empty();
    }

    private void deploy(Set<Edit> release, List<NodeId> machines) {
        deploy(release, machines, false);
    }

    /** Returns false if a node refuses the release because of a removed field. The clients are updated together with the operator's machine. */
    private boolean deploy(Set<Edit> release, List<NodeId> machines, boolean mayBeRefused) {
        for (NodeId machine : machines) {
            cluster.clients().burstSoon(2);
            if (machine.equals(SimulatedCluster.OPERATOR)) {
                cluster.awaitOperations();
                cluster.setup().clients().forEach(client -> restart(client, release));
                cluster.update(machine, systemOf(release));
                commands.connectTo(cluster.nodes());
            } else {
                restart(machine, release);
                cluster.world().runFor(Duration.ofMillis(random.between(100, 600)));
                if (!awaitReady(machine, release, mayBeRefused)) {
                    return false;
                }
                if (cluster.setup().isShared()) {
                    onStep.accept(hasMixedViews());
                    cluster.world().runFor(Duration.ofMillis(100));
                }
                for (int i = 0; i < 3 && plan == ReleasePlan.DIRECT_REMOVAL; i++) {
                    cluster.count("RELEASE: " + Edit.OMIT_ANNOUNCEMENT);
                    cluster.faults().handOver();
                    cluster.clients().burstSoon(4);
                    cluster.world().runFor(Duration.ofMillis(500));
                }
            }
        }
        return !mayBeRefused || !isRefused();
    }

    private boolean hasMixedViews() {
        return cluster.nodes().stream()
                        .map(node -> CartView.of(
                                program, Release.of(cluster.systemOf(node).system())))
                        .distinct()
                        .count()
                > 1;
    }

    private boolean awaitReady(NodeId node, Set<Edit> release, boolean mayBeRefused) {
        int[] refusals = {0};
        cluster.await(
                "A node with a correct release did not become ready",
                () -> (isReady(node, release) && !(mayBeRefused && isChecking(node)))
                        || cluster.invariants().layout().groups(Cart.KEY).stream()
                                .noneMatch(group -> membersOf(cluster.raftGroupOf(group.name()))
                                        .contains(node))
                        || (mayBeRefused && isRefused() && ++refusals[0] == REFUSED_CHECKS),
                () -> node + " with " + release + ": " + commands.reasonsNotReady(node));
        return !mayBeRefused || (refusals[0] < REFUSED_CHECKS && !isRefused());
    }

    /** A group without entities keeps a node unready in the removal of a migration, because no value can show that it has run. */
    private boolean isReady(NodeId node, Set<Edit> release) {
        int reasonCount = commands.reasonsNotReady(node).size();
        if (reasonCount == 0 || !release.contains(Edit.REMOVE_MIGRATION)) {
            return reasonCount == 0;
        }
        var layout = cluster.invariants().layout();
        Set<String> used = Stream.concat(CommandGenerator.ENTITY_IDS.stream(), Stream.of(ProgramRequests.IDLE_ENTITY))
                .map(id -> cluster.groupOf(layout.ownerOf(Cart.KEY.sliceOf(id))))
                .collect(Collectors.toSet());
        return reasonCount
                == layout.groups(Cart.KEY).stream()
                        .map(group -> cluster.raftGroupOf(group.name()))
                        .filter(group -> !used.contains(group))
                        .flatMap(group -> commands.status(node, group).stream())
                        .filter(status -> status.release().unreadableCount() > 0)
                        .count();
    }

    /** Returns whether a removed field stops a group of its own, or fails entities of a shared log, which must keep serving. */
    private boolean isRefused() {
        return cluster.nodes().stream().flatMap(this::replicasOn).anyMatch(status -> {
            boolean isShared = !status.parts().isEmpty();
            cluster.require(!isShared || !status.release().skipsData(), "A rollback has stopped a shared log", status);
            return isShared
                    ? status.release().unreadableCount() > 0
                    : status.release().skipsData();
        });
    }

    /** A node without peers is ready before it has checked its disk store. */
    private boolean isChecking(NodeId node) {
        return replicasOn(node).anyMatch(status -> status.release().isChecking());
    }

    private Stream<ReplicaStatus> replicasOn(NodeId node) {
        return cluster.invariants().layout().groups(Cart.KEY).stream()
                .flatMap(group -> commands.status(node, cluster.raftGroupOf(group.name())).stream());
    }

    private SimulatedSystem systemOf(Set<Edit> release) {
        return systems.computeIfAbsent(release, edits -> cluster.world().boot(new Release(program, edits).config()));
    }

    private void restart(NodeId machine, Set<Edit> release) {
        cluster.world().trace().add(machine + " gets " + release);
        if (cluster.nodes().contains(machine)) {
            specification.onDeployed(machine, release, cluster.world().nowNanos());
        }
        cluster.update(machine, systemOf(release));
        cluster.restart(machine);
    }

    private List<NodeId> membersOf(String group) {
        return List.copyOf(commands.configurationOf(group).members().keySet());
    }

    private void forEachReplica(BiConsumer<String, NodeId> action) {
        commands.groups().forEach(group -> membersOf(group).forEach(node -> action.accept(group, node)));
    }

    private CompletionStage<?> requestSnapshot(String group, NodeId node) {
        return commands.operations()
                .takeSnapshot(group, SimulatedCluster.addressOf(node), TIMEOUT)
                .thenAccept(outcome -> {
                    if (outcome.result() != SnapshotOutcome.Result.TAKEN
                            && outcome.result() != SnapshotOutcome.Result.NOTHING_NEW) {
                        throw new IllegalStateException(outcome.toString());
                    }
                });
    }

    /** Waits until the status shows no old state, as the manual requires before a migration is removed. An idle group needs a leadership transfer for its snapshot. */
    private void awaitMigration(String group, NodeId node) {
        Supplier<Optional<OldVersions>> status = () -> commands.status(node, group)
                .filter(Rollouts::hasInitializedCart)
                .map(ReplicaStatus::oldVersions);
        cluster.await(
                "Old versions of a state are not converted",
                () -> {
                    boolean isDone =
                            status.get().filter(Rollouts::hasNoOldState).isPresent()
                                    || !membersOf(group).contains(node);
                    if (!isDone && random.chance(0.3)) {
                        cluster.faults().handOver();
                    }
                    return isDone;
                },
                () -> group + " on " + node + ": " + status.get());
    }

    /** The status lists these among the events, and a new member would apply them. */
    private boolean hasOldRebuiltStates() {
        Class<?> migrated = program.has(Feature.JACKSON) ? VersionedState.class : VersionedState.Sum1.class;
        return commands.groups().stream()
                .flatMap(group -> membersOf(group).stream().flatMap(node -> commands.status(node, group).stream()))
                .flatMap(status -> status.oldVersions().found().stream())
                .anyMatch(use -> use.place() == Place.EVENTS && use.className().equals(migrated.getName()));
    }

    /** Gives former members the time to delete their copies, which the status does not cover. */
    private void awaitDeletedCopies(GroupId group, List<NodeId> members) {
        LogHistories histories = cluster.histories();
        cluster.world()
                .runUntil(
                        () -> cluster.nodes().stream()
                                .allMatch(node -> members.contains(node)
                                        || histories.historyOf(node, group) != histories.current()),
                        Duration.ofMinutes(2));
    }

    private static boolean hasInitializedCart(ReplicaStatus status) {
        return status.parts().stream()
                .noneMatch(part -> part.state() == PartStatus.State.SUSPENDED
                        && part.group().endsWith("-" + Cart.KEY.name()));
    }

    private static boolean hasNoOldState(OldVersions versions) {
        return versions.isComplete()
                && versions.found().stream()
                        .noneMatch(use -> use.place() == Place.SNAPSHOT || use.place() == Place.DISK_STORE);
    }
}
