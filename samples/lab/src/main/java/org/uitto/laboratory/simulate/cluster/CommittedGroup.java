package org.uitto.laboratory.simulate.cluster;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.world.World;

/**
 * One group as its committed log defines it. It reads each entry from the log of the first node that commits it, and so
 * does not depend on the replicas that it checks.
 */
public final class CommittedGroup {

    private final int number;

    /** A shared type has no splits to follow. */
    private final boolean readsEvents;

    private final GroupId id;
    private final World world;
    private final RaftInvariants raft;
    private final CommittedState<Object, Integer> log;
    private final BitSet slices = new BitSet(EntityTypeKey.SLICES);
    private final BitSet everOwned = new BitSet(EntityTypeKey.SLICES);

    /** The nodes that have had a snapshot on disk. */
    private final Set<NodeId> snapshotted = new TreeSet<>();

    /** @param listener receives each event when it is committed */
    CommittedGroup(
            int number, List<NodeId> members, EntityCluster cluster, BiConsumer<CommittedGroup, EntityEvent> listener) {
        ActorSystem<?> system = cluster.system().system();
        this.number = number;
        this.id = new GroupId(cluster.groupOf(number));
        this.readsEvents = !cluster.setup().isShared();
        this.world = cluster.world();
        this.raft = cluster.check(id, members);
        var reader = new ReplicatedBehavior<Object, Object, Integer>() {
            @Override
            protected Integer emptyState() {
                return 0;
            }

            @Override
            protected CommandHandler<Object, Object, Integer> commandHandler() {
                return (_, _) -> Effect().none();
            }

            @Override
            protected EventHandler<Integer, Object> eventHandler() {
                return (state, event) -> {
                    if (event instanceof EntityEvent ofEntities) {
                        listener.accept(CommittedGroup.this, ofEntities);
                    }
                    return state;
                };
            }
        };
        this.log = new CommittedState<>(
                StateMachineDefinition.of(reader).create(StateMachineContext.standalone(system, () -> 0)),
                StateMachineDefinition.of(reader).addressing(),
                new ValueCodec(system),
                _ -> {});
    }

    public int number() {
        return number;
    }

    public GroupId id() {
        return id;
    }

    public RaftInvariants raft() {
        return raft;
    }

    /** Returns the index of the last committed entry. */
    public long index() {
        return log.index();
    }

    /** Returns the slices that the group owns. The caller may change them. */
    public BitSet slices() {
        return slices;
    }

    /** Returns whether the group is the current or a former owner of {@code slice}. */
    boolean hasEverOwned(int slice) {
        return everOwned.get(slice);
    }

    /** Records that the group has owned its current slices. */
    void recordOwnership() {
        everOwned.or(slices);
    }

    /** Returns whether a quorum has stored a snapshot, so that the group no longer needs its parent's handover. */
    boolean isStateDurable() {
        return raft.committedConfiguration().isQuorum(snapshotted);
    }

    /** Returns the observer for the next start of the Raft actor on {@code node}. */
    public RoleObserver observer(NodeId node) {
        return new RoleObserver() {
            @Override
            public void onTransition(RoleState before, Transition transition, LogView view) {
                if (readsEvents) {
                    readUpTo(transition.next().commitIndex(), view);
                }
                if (view.snapshot().isPresent()) {
                    snapshotted.add(node);
                }
            }
        };
    }

    private void readUpTo(long commitIndex, LogView view) {
        try {
            for (long index = log.index() + 1; index <= commitIndex; index++) {
                log.apply(view.read(index, index, Long.MAX_VALUE).getFirst(), null);
            }
        } catch (CodecException e) {
            world.fail(e);
        }
    }

    public static BitSet slicesOf(EntityGroup group) {
        BitSet slices = new BitSet();
        slices.set(group.minSlice(), group.maxSlice() + 1);
        return slices;
    }

    @Override
    public String toString() {
        return id + " at " + raft.committedConfiguration();
    }
}
