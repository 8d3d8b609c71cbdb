package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.uitto.log.NodeId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.world.SimulatedDisk.DiskCopy;
import org.uitto.testkit.internal.world.World;

/**
 * Limits data loss in a run to what every group can tolerate: a majority must keep everything that it ever stored.
 *
 * <p>It also takes copies of disks at random times, to simulate an operator who later restores a stale one. Raft cannot
 * tolerate that in general (docs/internals/mechanisms/consensus.md#disk-loss): a copy from an earlier incarnation is detected
 * only by a node that remembers a later one. So a disk is rolled back only while all other nodes do, and no node is
 * restarted until the rollback has been detected.
 */
public final class DataLossLimiter {
    private static final int MAX_COPIES = 3;

    /** A copy of a disk, with the last incarnation recorded on it. */
    private record SavedCopy(DiskCopy copy, NodeIncarnation start) {}

    /** The incarnation that a node has announced, and the number of the process that announced it. */
    private record Announcement(NodeIncarnation start, int process) {}

    private final World world;
    private final List<NodeId> nodes;
    private final SeededRandom random;
    private final SimulatedCluster cluster;
    private final Set<NodeId> misdirected = new HashSet<>();
    private final Map<NodeId, List<SavedCopy>> savedCopies = new HashMap<>();
    private final Map<NodeId, Announcement> starts = new HashMap<>();
    private final Set<NodeId> undetectedRollbacks = new TreeSet<>();
    private final int weight;
    private final long maxPauseMillis;

    DataLossLimiter(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.nodes = cluster.nodes();
        this.random = world.random("old copies of disks");
        this.weight = random.chance(0.25) ? 10 + random.below(200) : 0;
        this.maxPauseMillis = random.between(50, 2_000);
    }

    /** Returns whether {@code node} may lose data now. */
    boolean isTolerable(NodeId node) {
        return isTolerableWithout(node) && world.node(node).isUp() && mayRestart();
    }

    private boolean isTolerableWithout(NodeId node) {
        Set<NodeId> lost = new HashSet<>(misdirected);
        lost.add(node);
        return groups().allMatch(group -> group.toleratesLossOf(lost));
    }

    /** Returns whether a node has lost data that it may have acknowledged, or will have after its next restart. */
    public boolean hasUnrepairedLoss() {
        return !misdirected.isEmpty() || groups().anyMatch(RaftInvariants::hasLosses);
    }

    /** Records a crash of {@code node}, after which a misdirected write shows as lost data. */
    void onCrash(NodeId node) {
        if (misdirected.remove(node) && world.disks().of(node).endMisdirection()) {
            onDataLoss(node);
        }
    }

    /**
     * Misdirects the node's next write. It keeps running until it next reads its disk. This is not allowed before some
     * node is a voter, because the voters at the time when the loss shows are unknown.
     *
     * @return whether the group tolerates it; if not, nothing happens
     */
    boolean misdirect(NodeId node) {
        boolean isTolerable = groups().allMatch(group -> group.isAnyAdmitted())
                && isTolerableWithout(node)
                && world.node(node).isUp();
        if (isTolerable) {
            misdirected.add(node);
            world.disks().of(node).misdirectNextWrite();
        }
        return isTolerable;
    }

    /** Returns the weight of disk rollbacks among this run's faults; 0 for never. */
    public int weight() {
        return weight;
    }

    /** Takes copies of disks for as long as {@code isRunning}. */
    public void startTakingCopies(BooleanSupplier isRunning) {
        if (weight > 0) {
            world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> {
                if (isRunning.getAsBoolean()) {
                    takeCopy(nodes.get(random.below(nodes.size())));
                    startTakingCopies(isRunning);
                }
            });
        }
    }

    private void takeCopy(NodeId node) {
        Announcement announced = starts.get(node);
        if (announced == null || announced.process() != world.node(node).incarnationNumber()) {
            return; // It has stored an incarnation that no other node has seen yet.
        }
        List<SavedCopy> copies = savedCopies.computeIfAbsent(node, _ -> new ArrayList<>());
        if (copies.size() == MAX_COPIES) {
            copies.remove(random.below(MAX_COPIES));
        }
        copies.add(new SavedCopy(world.disks().of(node).copy(), announced.start()));
    }

    /** Records that {@code node} has sent a message in the incarnation {@code start}. */
    void onSend(NodeId node, NodeIncarnation start) {
        starts.put(node, new Announcement(start, world.node(node).incarnationNumber()));
    }

    /** Returns a copy that the disk may be rolled back to now; empty if there is none. */
    Optional<DiskCopy> copyOf(NodeId node) {
        if (!nodes.stream().allMatch(each -> world.node(each).isUp())) {
            return Optional.empty();
        }
        List<DiskCopy> copies = savedCopies.getOrDefault(node, List.of()).stream()
                .filter(copy -> groups().allMatch(group -> group.allRememberLaterThan(node, copy.start())))
                .map(SavedCopy::copy)
                .toList();
        return copies.isEmpty() ? Optional.empty() : Optional.of(copies.get(random.below(copies.size())));
    }

    /** Replaces the disk of {@code node} with {@code copy}, for its next start. */
    void rollBack(NodeId node, DiskCopy copy) {
        world.disks().of(node).putBack(copy);
        undetectedRollbacks.add(node);
        groups().forEach(group -> group.onRollback(node));
    }

    /** Returns whether nodes may be restarted, which is not the case while a rollback is undetected. */
    public boolean mayRestart() {
        undetectedRollbacks.removeIf(node -> groups().allMatch(group -> group.hasDetectedRollback(node)));
        return undetectedRollbacks.isEmpty();
    }

    void onDataLoss(NodeId node) {
        groups().forEach(group -> group.onDataLoss(node));
    }

    private Stream<RaftInvariants> groups() {
        return cluster.checkedGroups().values().stream();
    }
}
