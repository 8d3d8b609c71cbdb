package org.uitto.testkit;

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
import org.uitto.log.NodeId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.testkit.SimulatedDisk.DiskCopy;

/**
 * What disks lose in a run: no more than the group bears, which is as long as a majority has all that it ever had.
 *
 * <p>A careless operator takes copies of disks now and then, of which any may be put back one day. Raft can't bear that at any time
 * (docs/internals/mechanisms/storages.md): a copy of an earlier start is recognised by whoever remembers a later one. So it is only put back
 * while all others do, and nobody is started anew until it has been recognised.
 */
final class DiskLosses {
    private static final int KEPT = 3;

    /** A copy, and the last start that it knows of. */
    private record Taken(DiskCopy copy, NodeIncarnation start) {}

    /** What a node calls its present start, and in which of its lives it has said so. */
    private record Said(NodeIncarnation start, int life) {}

    private final World world;
    private final List<NodeId> nodes;
    private final SeededRandom random;
    private final SimulatedCluster cluster;
    private final Set<NodeId> misdirected = new HashSet<>();
    private final Map<NodeId, List<Taken>> taken = new HashMap<>();
    private final Map<NodeId, Said> starts = new HashMap<>();
    private final Set<NodeId> unrecognised = new TreeSet<>();
    private final int weight;
    private final long maxPauseMillis;

    DiskLosses(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.nodes = cluster.nodes();
        this.random = world.random("old copies of disks");
        this.weight = random.chance(0.25) ? 10 + random.below(200) : 0;
        this.maxPauseMillis = random.between(50, 2_000);
    }

    /** Whether {@code node} may lose something now. */
    boolean isBearable(NodeId node) {
        return isBearableWithout(node) && world.node(node).isUp() && mayStartAnew();
    }

    private boolean isBearableWithout(NodeId node) {
        Set<NodeId> lost = new HashSet<>(misdirected);
        lost.add(node);
        return cluster.invariants().bearsLossOf(lost);
    }

    /** Whether a node has lost something that it may have promised, or will have once it starts again. */
    boolean isAnyOpen() {
        return !misdirected.isEmpty() || cluster.invariants().hasLosses();
    }

    /** {@code node} has died: what it has written elsewhere is found to be gone when it starts again. */
    void died(NodeId node) {
        if (misdirected.remove(node) && world.disks().of(node).endMisdirection()) {
            cluster.invariants().lost(node);
        }
    }

    /**
     * The node, which has read what it begins with, goes on until it is to read what it has written. Not before any node has a
     * say: nobody knows yet which nodes will have one when the loss shows.
     *
     * @return whether the group bears it; else nothing happens
     */
    boolean misdirect(NodeId node) {
        boolean isBearable = cluster.invariants().anyHasSay()
                && isBearableWithout(node)
                && world.node(node).isUp();
        if (isBearable) {
            misdirected.add(node);
            world.disks().of(node).misdirectNextWrite();
        }
        return isBearable;
    }

    /** How likely it is, among all faults of this run, that a copy is put back; 0 for never. */
    int weight() {
        return weight;
    }

    /** Takes copies for as long as {@code goesOn}. */
    void beginTaking(BooleanSupplier goesOn) {
        if (weight > 0) {
            world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> {
                if (goesOn.getAsBoolean()) {
                    take(nodes.get(random.below(nodes.size())));
                    beginTaking(goesOn);
                }
            });
        }
    }

    private void take(NodeId node) {
        Said said = starts.get(node);
        if (said == null || said.life() != world.node(node).incarnationNumber()) {
            return; // It has written down a start that nobody has heard of.
        }
        List<Taken> copies = taken.computeIfAbsent(node, first -> new ArrayList<>());
        if (copies.size() == KEPT) {
            copies.remove(random.below(KEPT));
        }
        copies.add(new Taken(world.disks().of(node).copy(), said.start()));
    }

    /** {@code node} speaks, in this start of it. */
    void speaks(NodeId node, NodeIncarnation start) {
        starts.put(node, new Said(start, world.node(node).incarnationNumber()));
    }

    /** A copy that may be put back now; empty if there is none. */
    Optional<DiskCopy> copyOf(NodeId node) {
        if (!nodes.stream().allMatch(each -> world.node(each).isUp())) {
            return Optional.empty();
        }
        List<DiskCopy> copies = taken.getOrDefault(node, List.of()).stream()
                .filter(copy -> cluster.invariants().allRememberLaterThan(node, copy.start()))
                .map(Taken::copy)
                .toList();
        return copies.isEmpty() ? Optional.empty() : Optional.of(copies.get(random.below(copies.size())));
    }

    /** Puts {@code copy} in the place of the disk of {@code node}, which starts on it next. */
    void putBack(NodeId node, DiskCopy copy) {
        world.disks().of(node).putBack(copy);
        unrecognised.add(node);
        cluster.invariants().setBack(node);
    }

    /** Whether nodes may be started anew: not while one has forgotten something that it does not know of yet. */
    boolean mayStartAnew() {
        unrecognised.removeIf(node -> cluster.invariants().isRecognised(node));
        return unrecognised.isEmpty();
    }
}
