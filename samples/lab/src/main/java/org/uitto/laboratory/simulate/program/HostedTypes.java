package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.records.Sequence;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.OperatorAction;
import org.uitto.laboratory.simulate.cluster.Sharing;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** Initializes the entity types on each node, and sends the commands of those beside {@link Cart}. With a shared log, a node initializes them in any order, and some of them late. */
final class HostedTypes {
    /** Releases add and remove it. */
    final AddedType tally;

    /** It comes with the shared log, and keeps no events. */
    final AddedType meter;

    /** It is hosted if {@link Cart} starts in the shared log. */
    final RecordType records;

    /** It is hosted beside {@link #records}. */
    private final SequenceChecker sequence;

    private final ScheduleChecker schedule;
    private final LiveQueryChecker liveQueries;
    private final EntityCluster cluster;
    private final SeededRandom random;
    private final boolean hasSharedLog;
    private final double lateChance;
    private final List<Runnable> postponed = new ArrayList<>();
    /** The latest action. Empty first members are safe only if the leader reaches one during its bootstrap delay, so it must run the log by then. */
    private OperatorAction action = OperatorAction.BACKUP;

    private Set<NodeId> withoutCart = Set.of();

    HostedTypes(EntityCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().random("entity types");
        this.tally = new AddedType(
                cluster, "Tally", true, release -> release.has(Edit.ADD_TYPE) && !release.has(Edit.REMOVE_TYPE));
        this.meter = new AddedType(cluster, "Meter", false, release -> release.has(Edit.ADD_SHARED_LOG));
        this.records = new RecordType(cluster);
        this.sequence = new SequenceChecker(cluster);
        this.schedule = new ScheduleChecker(cluster);
        this.liveQueries = new LiveQueryChecker(cluster);
        this.hasSharedLog = cluster.setup().sharing() != Sharing.NONE;
        this.lateChance = hasSharedLog && random.chance(0.5) ? 0.3 : 0;
    }

    List<AddedType> added() {
        return List.of(tally, meter);
    }

    SimulatedEntityType<?> on(EntityProcess process, EntityTypeKey<?> key) {
        if (key.equals(RecordType.KEY)) {
            return records.on(process.process());
        } else if (key.name().equals(Sequence.TYPE_NAME)) {
            return sequence.on(process.process());
        } else if (key.equals(ScheduleChecker.KEY)) {
            return schedule.on(process.process());
        }
        return added().stream()
                .filter(type -> type.key.name().equals(key.name()))
                .findFirst()
                .<SimulatedEntityType<?>>map(type -> type.on(process.process()))
                .orElse(process.entities());
    }

    /** @param mayBeLate false for a node whose readiness is being checked */
    void host(EntityProcess node, boolean mayBeLate) {
        SimulatedProcess process = node.process();
        List<SimulatedEntityType<?>> types = new ArrayList<>();
        if (withoutCart.contains(process.id())) {
            postponed.add(() -> process.execute(node.entities()::host));
        } else {
            types.add(node.entities());
        }
        added().stream()
                .filter(type -> type.isIn(process))
                .forEach(type ->
                        types.add(hasSharedLog ? random.below(types.size() + 1) : types.size(), type.on(process)));
        if (cluster.setup().isShared()) {
            types.add(random.below(types.size() + 1), records.on(process));
            types.add(sequence.on(process));
        }
        if (schedule.isEnabled) {
            types.add(schedule.on(process));
        }
        for (SimulatedEntityType<?> type : types) {
            if (mayBeLate
                    && action != OperatorAction.FIRST_MEMBERS_RETURN
                    && !cluster.isFailureFree()
                    && random.chance(lateChance)) {
                cluster.count("RELEASE: LATE INIT");
                cluster.world()
                        .after(
                                Duration.ofMillis(random.between(1, random.chance(0.8) ? 1_000 : 12_000)),
                                () -> process.execute(type::host));
            } else {
                type.host();
            }
        }
    }

    /** Restarts {@code nodes}, which initialize {@link Cart} only after {@code meanwhile} has run. */
    void withholdCart(List<NodeId> nodes, Runnable meanwhile) {
        withoutCart = Set.copyOf(nodes);
        nodes.forEach(cluster::restart);
        meanwhile.run();
        withoutCart = Set.of();
        postponed.forEach(Runnable::run);
        postponed.clear();
    }

    /** May send a command to each type that shares the log. */
    void send(EntityProcess sender) {
        schedule.send(sender.process());
        liveQueries.send(sender.process());
        for (AddedType type : hasSharedLog ? added() : List.<AddedType>of()) {
            if (type.isIn(sender.process()) && random.chance(0.3)) {
                boolean mustSucceed = cluster.isFailureFree();
                type.increment(sender.process())
                        .whenComplete((_, failure) -> cluster.require(
                                failure == null || !mustSucceed || !cluster.isFailureFree(),
                                "A command failed",
                                type.key.name(),
                                failure));
            }
        }
    }

    /** Requires that each type which all nodes have serves, and has its data. */
    void checkService() {
        added().stream()
                .filter(AddedType::isDeployed)
                .forEach(type -> cluster.retry(
                        "The entity type " + type.key.name() + " is unavailable", () -> type.increment(sender())));
        if (cluster.setup().isShared()) {
            var _ = records.get(RecordType.IDS.getFirst());
            cluster.retry("The sequence is unavailable", sequence::next);
        }
    }

    private SimulatedProcess sender() {
        return hasSharedLog
                ? cluster.commands().process().process()
                : cluster.processOf(cluster.setup().members().getFirst()).orElseThrow();
    }

    void checkStreams() {
        added().stream().filter(type -> hasSharedLog && type.isDeployed()).forEach(AddedType::checkStream);
        schedule.check();
        liveQueries.check();
    }

    List<Runnable> checkpoints() {
        return added().stream().map(AddedType::checkpoint).toList();
    }

    /** Returns false if the action could create a type outside the log, which is the only group that the operator looks after. */
    boolean prepare(OperatorAction next) {
        action = next;
        if (next == OperatorAction.NEW_CLUSTER) {
            sequence.onNewCluster();
        }
        Release release = Release.of(cluster.commands().process().process().system());
        return !release.has(Edit.REMOVE_SHARED_LOG)
                || (action != OperatorAction.NEW_CLUSTER
                        && action != OperatorAction.FIRST_MEMBERS_RETURN
                        && !(action.name().startsWith("RESTORE") && tally.isDeployed()));
    }
}
