package org.uitto.laboratory.simulate.chain;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Entities;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.laboratory.simulate.chain.HashChain.State;
import org.uitto.laboratory.simulate.cluster.CommittedGroup;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.state.CommittedState;

/** Compares each state of a group's replicas with the result of its committed events. */
final class ReplicaChecker {
    /** The group after one of its events. */
    private static final class Expected {
        private final BitSet slices;
        private final Map<String, State> entities;

        /** The first state that a replica had at this point. */
        private @Nullable Entities first;

        Expected(BitSet slices, Map<String, State> entities) {
            this.slices = slices;
            this.entities = entities;
        }
    }

    private final EntityCluster cluster;
    private final CommittedGroup group;
    private final KryoCodec codec;
    /** By log index. Empty until the group has an initial state. */
    private final NavigableMap<Long, Expected> expected = new TreeMap<>();

    private final Map<NodeId, Long> appliedIndexes = new HashMap<>();

    ReplicaChecker(EntityCluster cluster, CommittedGroup group) {
        this.cluster = cluster;
        this.group = group;
        this.codec = KryoCodec.get(cluster.system().system());
    }

    /** Records that every replica must have the group's current slices, and those of {@code entities} that are in them, from {@code index} on. */
    void expect(long index, Map<String, State> entities) {
        Map<String, State> own = new TreeMap<>(entities);
        own.keySet().removeIf(entityId -> !group.slices().get(HashChain.KEY.sliceOf(entityId)));
        expected.put(index, new Expected((BitSet) group.slices().clone(), own));
    }

    /** Returns a copy of the entities after the last committed entry. */
    Map<String, State> entities() {
        return expected.isEmpty()
                ? new TreeMap<>()
                : new TreeMap<>(expected.lastEntry().getValue().entities);
    }

    /** Returns {@code replica}, with a check of each new state. */
    Behavior<ReplicaInput> checking(NodeId node, Behavior<ReplicaInput> replica) {
        appliedIndexes.remove(node);
        return Behaviors.intercept(() -> new StateChecker(node), replica);
    }

    private final class StateChecker extends BehaviorInterceptor<ReplicaInput, ReplicaInput> {
        private final NodeId node;
        private @Nullable Object checkedState;

        StateChecker(NodeId node) {
            super(ReplicaInput.class);
            this.node = node;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Any new state is checked.
        public Behavior<ReplicaInput> aroundReceive(
                TypedActorContext<ReplicaInput> context, ReplicaInput message, ReceiveTarget<ReplicaInput> target) {
            Behavior<ReplicaInput> next = target.apply(context, message);
            if (next instanceof Replica<?, ?, ?> replica) {
                CommittedState<?, ?> applied = replica.committedState();
                if (applied.index() > 0
                        && !applied.isDiscarded()
                        && (applied.index() != appliedIndexes.getOrDefault(node, 0L)
                                || applied.state() != checkedState)) {
                    appliedIndexes.put(node, applied.index());
                    checkedState = applied.state();
                    checkReplica(node, applied.index(), SimulatedEntityType.onHeap((Entities) applied.state()));
                }
            }
            return next;
        }
    }

    /** Checks the state that the replica on {@code node} has after the entry at {@code index}, which is at least 1. */
    private void checkReplica(NodeId node, long index, Entities state) {
        Map.Entry<Long, Expected> entry = expected.floorEntry(index);
        cluster.require(entry != null, "A replica applied entries before its parent's cut", group, node, index);
        if (entry == null) {
            return;
        }
        Expected point = entry.getValue();
        if (point.first == null) {
            point.first = state;
            cluster.require(
                    hasEntities(state, point.entities),
                    "A replica does not have exactly the entities and timers of its group",
                    group,
                    node,
                    index,
                    state,
                    point.entities);
            Optional<EntityGroup> served = SimulatedEntityType.slicesOf(HashChain.KEY, state);
            cluster.require(
                    served.isEmpty() || CommittedGroup.slicesOf(served.get()).equals(point.slices),
                    "A replica serves other slices than its group owns",
                    node,
                    index,
                    served);
        }
        cluster.require(state.equals(point.first), "Replicas differ at the same index", group, node, index);
    }

    private boolean hasEntities(Entities state, Map<String, State> entities) {
        try {
            for (Map.Entry<String, State> entity : entities.entrySet()) {
                Optional<Object> actual = SimulatedEntityType.stateOf(HashChain.KEY, entity.getKey(), state, codec);
                boolean needsTimer = !entity.getValue().deadlines().isEmpty();
                if (!actual.equals(Optional.of(entity.getValue()))
                        || SimulatedEntityType.hasTimer(entity.getKey(), state) != needsTimer) {
                    return false;
                }
            }
        } catch (KryoSerializationException e) {
            cluster.world().fail(e);
        }
        return state.count() == entities.size();
    }
}
