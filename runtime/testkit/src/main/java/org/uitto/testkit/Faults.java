package org.uitto.testkit;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;

/** The faults that a {@link ReplicatedTestKit} may inject while it runs an actor. Immutable. */
public final class Faults {
    /** The number of spare nodes, in addition to the actor's initial ones, if replicas may move. */
    private static final int SPARE_NODES = 2;

    private final Set<Kind> kinds;

    private Faults(Set<Kind> kinds) {
        this.kinds = Collections.unmodifiableSet(kinds);
    }

    /** A kind of fault. Each affects one node, which is sometimes the leader, and lasts for up to three seconds. */
    public enum Kind {
        /** The node crashes, between two steps or in the middle of one, and restarts. */
        CRASH,
        /** The node is paused, as in a long garbage collection, and then resumes. */
        PAUSE,
        /** The network is partitioned into two sides. */
        PARTITION,
        /** The node is isolated from all other nodes and from clients. */
        ISOLATION,
        /** Messages from the node to one other node are lost; the opposite direction works. */
        ONE_WAY_CUT,
        /** Messages from the node to one other node are delayed. */
        SLOW_LINK,
        /** The node's disk is 5 to 50 times slower. */
        SLOW_DISK,
        /** The node's disk hangs. */
        STALLED_DISK,
        /** Writes to the node's disk fail; the node is restarted afterwards. */
        FAILING_DISK,
        /** The node crashes and restarts with an empty disk. At most a minority has lost its disk at any time. */
        LOST_DISK,
        /** The node's clock jumps ahead by up to two seconds. */
        CLOCK_JUMP,
        /** The leader is asked to transfer leadership. */
        HAND_OVER,
        /**
         * One or two nodes are drained, as by {@link org.uitto.balance.Balancing}, and their replicas move to two spare
         * nodes. This breaks nothing; only completed moves are counted. The actor must start on at least three nodes.
         */
        MOVE
    }

    /**
     * Returns all kinds except {@link Kind#MOVE}. Each seed chooses its own subset, because all faults at once hide
     * bugs that a few would expose.
     */
    public static Faults random() {
        return new Faults(EnumSet.complementOf(EnumSet.of(Kind.MOVE)));
    }

    /** Returns the given kinds. Each seed chooses its own subset. */
    public static Faults of(Kind first, Kind... more) {
        Set<Kind> kinds = EnumSet.of(first);
        kinds.addAll(Arrays.asList(more));
        return new Faults(kinds);
    }

    /** Returns no faults; only a script can inject any. */
    public static Faults none() {
        return new Faults(EnumSet.noneOf(Kind.class));
    }

    /** Returns these kinds and {@code more}. Each seed chooses its own subset, which always keeps {@link Kind#MOVE}. */
    public Faults and(Kind more) {
        Set<Kind> all = EnumSet.of(more);
        all.addAll(kinds);
        return new Faults(all);
    }

    /**
     * Returns the number of spare nodes.
     *
     * @hidden
     */
    @InternalApi
    public int spareNodes() {
        return kinds.contains(Kind.MOVE) ? SPARE_NODES : 0;
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public boolean isNone() {
        return kinds.isEmpty();
    }

    /**
     * Returns the kinds, in their declared order.
     *
     * @hidden
     */
    @InternalApi
    public Set<Kind> kinds() {
        return kinds;
    }
}
