package org.uitto.entity;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.internal.host.EntityCommands;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.query.ViewReader;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.split.MoveRequest;
import org.uitto.entity.internal.split.SplitRequest;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.unique.ConstraintGate;
import org.uitto.entity.internal.unique.UniqueClient;
import org.uitto.internal.types.HostedType;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;

/**
 * An entity type on one node of a simulation, in which many nodes share an actor system and so cannot use its
 * extensions. It runs the same routing, hosting and splitting as {@link ClusterSharding}. Not for users.
 *
 * @param <Command> the command type of the entities
 */
@InternalApi
public final class SimulatedEntityType<Command> {

    private final Entity<Command, ?> entity;
    private final EntityTypeRouter router;

    /** Creates the client side of the type on the node {@code raft}. */
    public SimulatedEntityType(Raft raft, Entity<Command, ?> entity) {
        this.entity = entity;
        this.router = new EntityTypeRouter(new EntityNode(raft), entity.typeKey(), EntityCommands::routingIdOf);
        ConstraintGate.install(router, entity.constraints());
    }

    /** Makes the {@link ClusterSharding} of {@code system} send through the type that {@code ofRunningNode} returns. */
    public static void route(ActorSystem<?> system, Function<EntityTypeKey<?>, SimulatedEntityType<?>> ofRunningNode) {
        ClusterSharding.get(system).routeWith(key -> ofRunningNode.apply(key).router);
    }

    public EntityTypeKey<Command> typeKey() {
        return entity.typeKey();
    }

    /** Like {@link EntityErasure#of}, for this type only. */
    public EntityErasure erasure() {
        return new EntityErasure(router.node(), _ -> router);
    }

    /** Like {@link EntityRebuild#of}. */
    public EntityRebuild rebuild() {
        return EntityRebuild.of(router, entity.typeKey());
    }

    /** Like {@link EntityInspection#exportOf}. */
    public EntityExport export() {
        return new EntityExport(router, entity.typeKey());
    }

    /** Like {@link EntityInspection#scanOf}, for this type only. */
    public EntityScan scan() {
        return new EntityScan(_ -> router, List.of(entity.typeKey()));
    }

    /** Like {@link EntityInspection#repairs}. */
    public RebuildClient repairs() {
        return new RebuildClient(router, entity.typeKey());
    }

    /** Like {@link EntityInspection#constraintsOf}. */
    public UniqueClient constraints() {
        return new UniqueClient(router, entity.typeKey());
    }

    /** Starts hosting the type, like {@link ClusterSharding#init}. */
    public void host() {
        host(1);
    }

    /** Like {@link #host()}, on a node that hosts {@code typeCount} types in all. */
    public void host(int typeCount) {
        new HostedEntityType<>(entity, router, () -> typeCount).start();
    }

    /** Returns the reference that routes commands, like the result of {@link ClusterSharding#init}. */
    public ActorRef<EntityCommand<Command>> ref() {
        return router.host();
    }

    /** Like {@link EntityRef#ask}. */
    public <T> CompletionStage<T> ask(String entityId, Function<ActorRef<T>, Command> command, Duration timeout) {
        return CompletionStageConverter.direct(AskPattern.<EntityCommand<Command>, T>ask(
                ref(),
                replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                timeout,
                router.node().system().scheduler()));
    }

    /** Like {@link EntityRef#read}. */
    public <T> CompletionStage<T> read(
            String entityId, Consistency consistency, Function<ActorRef<T>, Command> command, Duration timeout) {
        return router.read(
                entityId, consistency, replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)), timeout);
    }

    /** Like {@link ClusterSharding#query(View)}. */
    public <Value> ViewQuery<Value> query(View<?, Value> view) {
        return new ViewQuery<>(ViewReader.of(router, view));
    }

    /** Like {@link ClusterSharding#token}. */
    public CompletionStage<ReadToken> token(Duration timeout) {
        return router.token(timeout);
    }

    /** Like {@link EntitySplitting#confirmedLayout}. */
    public CompletionStage<GroupLayout> layout(Duration timeout) {
        return router.confirm(timeout);
    }

    /** Like {@link ClusterSharding#count}. */
    public CompletionStage<Integer> count(Duration timeout) {
        return router.count(timeout);
    }

    /** Like {@link EntitySplitting#split(EntityTypeKey, int, Duration)}. */
    public CompletionStage<EntityGroup> split(int firstSlice, Duration timeout) {
        return new SplitRequest(router, entity.typeKey(), _ -> firstSlice, timeout).run();
    }

    /** Like {@link EntityMoves#toSharedLog} or, without a log, {@link EntityMoves#toOwnGroup}. */
    public CompletionStage<GroupLayout> move(Optional<String> log, Duration timeout) {
        return new MoveRequest(router, entity.typeKey(), log.map(HostedType::groupOfLog), timeout).run();
    }

    /** Returns the slices that a replica with this state accepts commands for; empty if they are not set yet. */
    public static Optional<EntityGroup> slicesOf(EntityTypeKey<?> key, Entities state) {
        return Optional.ofNullable(((EntityTable) state).range()).map(range -> range.toGroup(key));
    }

    /** Returns the committed state of a replica as a value on the heap, which the methods below need. Checks the indexes of a disk store. */
    public static Entities onHeap(Entities state) {
        EntityTable table = (EntityTable) state;
        EntityTable copy = table.onHeap();
        List<?> timers = table.nextTimers(Integer.MAX_VALUE);
        if (copy.count() != table.count() || !copy.nextTimers(timers.size()).equals(timers)) {
            throw new AssertionError("A store has " + copy + " and the timers " + copy.nextTimers(Integer.MAX_VALUE)
                    + ", but its indexes " + table + " and " + timers);
        }
        return copy;
    }

    /** Returns whether the state of a replica schedules a timer for an entity. */
    public static boolean hasTimer(String entityId, Entities state) {
        return ((EntityTable) state)
                .nextTimers(Integer.MAX_VALUE).stream()
                        .anyMatch(timer -> timer.entityId().equals(entityId));
    }

    /** Returns the state of an entity in the state of a replica; empty if it has no such entity. */
    public static Optional<Object> stateOf(EntityTypeKey<?> key, String entityId, Entities state, KryoCodec codec)
            throws KryoSerializationException {
        EntityRecord record = ((EntityTable) state).find(key.sliceOf(entityId), entityId);
        return record == null ? Optional.empty() : Optional.of(record.state(codec));
    }
}
