package org.uitto.laboratory.simulate.cluster;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.world.World;

/**
 * Checks the ownership of slices against the committed logs of all groups. Only a committed event can change it, and each
 * is checked in the step that commits it, so the invariants hold at every step.
 */
public final class SplitInvariants {

    private final World world;
    private final EntityCluster cluster;
    private final int initialGroups;

    /** By number. */
    private final List<CommittedGroup> groups = new ArrayList<>();

    private final List<Split> splits = new ArrayList<>();
    private final List<Consumer<Stage>> listeners = new ArrayList<>();
    private final List<BiConsumer<CommittedGroup, EntityEvent>> eventListeners = new ArrayList<>();
    private Stage stage = Stage.NO_SPLIT;

    SplitInvariants(EntityCluster cluster) {
        ClusterSetup setup = cluster.setup();
        this.world = cluster.world();
        this.cluster = cluster;

        this.initialGroups = setup.groups();
        for (EntityGroup initial : layout().groups(cluster.key())) {
            CommittedGroup group = addGroup(setup.members());
            group.slices().or(CommittedGroup.slicesOf(initial));
            group.recordOwnership();
        }
    }

    private CommittedGroup addGroup(List<NodeId> members) {
        CommittedGroup group = new CommittedGroup(groups.size(), members, cluster, this::onCommitted);
        groups.add(group);
        return group;
    }

    /** Returns the committed layout. */
    public GroupLayout layout() {
        return new GroupLayout(initialGroups, splits);
    }

    /** Returns all groups, including those of cancelled splits. */
    public List<CommittedGroup> groups() {
        return groups;
    }

    public CommittedGroup group(GroupId id) {
        return groups.stream()
                .filter(group -> group.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new AssertionError("A node started " + id + ", which no committed layout names"));
    }

    CommittedGroup firstGroup() {
        return groups.getFirst();
    }

    /** Returns the parent of the latest split; the first group if there is none. */
    CommittedGroup parent() {
        return groups.get(splits.isEmpty() ? 0 : splits.getLast().parent());
    }

    /** Returns the group with the highest number. */
    CommittedGroup newGroup() {
        return groups.getLast();
    }

    Stage stage() {
        return stage;
    }

    /** Adds a listener for the start of each stage. It is called in the middle of a node's step. */
    void onStage(Consumer<Stage> listener) {
        listeners.add(listener);
    }

    /** Adds a listener for each committed event. The slices of the groups already reflect it. */
    public void onEvent(BiConsumer<CommittedGroup, EntityEvent> listener) {
        eventListeners.add(listener);
    }

    private void onCommitted(CommittedGroup group, EntityEvent event) {

        if (event instanceof EntityEvent.SplitUpdated updated) {
            onUpdate(updated.split());
        } else if (event instanceof EntityEvent.SlicesMoved cut) {
            onCut(group, cut);
        } else if (event instanceof EntityEvent.SlicesReleased released) {
            CommittedGroup heir = groups.get(released.group());
            cluster.require(
                    heir.isStateDurable(), "A handover was released before a quorum had a snapshot", group, heir);
        } else if (isErasure(event)) {
            cluster.require(
                    group.hasEverOwned(cluster.key().sliceOf(event.entityId())),
                    "A group committed an erasure for a slice that it has never owned",
                    group,
                    event);
        } else if (!event.entityId().isEmpty()) {
            cluster.require(
                    group.slices().get(cluster.key().sliceOf(event.entityId())),
                    "A group committed an event for a slice that it does not own",
                    group,
                    event);
        }
        eventListeners.forEach(listener -> listener.accept(group, event));
        if (event.entityId().isEmpty()) {
            world.trace().add(TimeUnit.NANOSECONDS.toMillis(world.nowNanos()) + " ms: " + group + " commits " + event);
            checkOwners(event);
        }
    }

    /** Former owners record an erasure too. It changes no entity. */
    public static boolean isErasure(EntityEvent event) {
        return event instanceof EntityEvent.Erased || event instanceof EntityEvent.HandoverErased;
    }

    private void onUpdate(Split split) {
        if (split.number() == groups.size()) {
            cluster.require(stage == Stage.NO_SPLIT, "Two splits are pending", splits, split);
            splits.add(split);
            addGroup(split.members().keySet().stream().map(NodeId::new).toList());
        } else {
            splits.set(split.number() - initialGroups, split);
        }
        enter(split.isPending() ? Stage.valueOf(split.phase().name()) : Stage.NO_SPLIT);
    }

    /** The parent gives up the slices of the cut. The new group takes those of the layout, with which the nodes start it. */
    private void onCut(CommittedGroup parent, EntityEvent.SlicesMoved cut) {
        Split split = splits.get(cut.group() - initialGroups);
        CommittedGroup heir = groups.get(cut.group());
        parent.slices().clear(cut.firstSlice(), cut.endSlice());
        if (split.isEffective()) {
            heir.slices().set(split.firstSlice(), split.endSlice());
        }
        heir.recordOwnership();
        enter(Stage.MOVED);
    }

    private void enter(Stage next) {
        stage = next;
        listeners.forEach(listener -> listener.accept(next));
    }

    private void checkOwners(EntityEvent event) {
        BitSet owned = new BitSet();
        for (CommittedGroup group : groups) {
            cluster.require(!owned.intersects(group.slices()), "A slice has two owners", group, event);
            owned.or(group.slices());
        }
        cluster.require(
                owned.cardinality() == EntityTypeKey.SLICES, "A slice has no owner", owned.nextClearBit(0), event);
        if (stage != Stage.CUTTING) { // In this stage only, the layout is ahead of the parent.
            for (EntityGroup routed : layout().groups(cluster.key())) {
                cluster.require(
                        group(new GroupId(routed.name())).slices().equals(CommittedGroup.slicesOf(routed)),
                        "The layout routes slices to a group that does not own them",
                        routed,
                        event);
            }
        }
    }
}
