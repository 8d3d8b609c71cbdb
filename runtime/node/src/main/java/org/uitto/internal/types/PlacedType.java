package org.uitto.internal.types;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;

/** An entity type of this node, and the progress of its {@link TypePlacement}. */
final class PlacedType {
    enum Phase {
        /** This node's journal is being searched for a group of the type. */
        READING,
        /** The other nodes are being asked. */
        SEARCHING,
        /** No node that has replied has the type, which waits to be added to its configured log. */
        NEW,
        /** Its own groups run, but must not bootstrap until the logs are known to lack it. */
        UNCONFIRMED,
        /** It is the new group of a move, which adds it to its log. */
        MOVING,
        OWN,
        SHARED
    }

    final HostedType type;
    final int number;
    final long sinceNanos;
    volatile Phase phase;
    boolean isAttached;
    volatile boolean isWanted;

    /** Whether a census has found it on the leader of its configured log. */
    boolean isOnLeader;

    /** Why its configured log cannot take it; null if it may. */
    volatile @Nullable String refusal;

    /** What it last waited for as a new type. */
    volatile String waitReason = "the node is starting the log";

    /** When each reason to wait was first found. */
    final Map<String, Long> waitsSinceNanos = new HashMap<>();

    String warning = "";

    PlacedType(HostedType type, int number, long sinceNanos) {
        this.type = type;
        this.number = number;
        this.sinceNanos = sinceNanos;
        this.phase = type.configuredLog().isPresent() ? Phase.READING : Phase.UNCONFIRMED;
    }

    GroupId group() {
        return new GroupId(type.group());
    }

    GroupId log() {
        return new GroupId(type.configuredLog().orElseThrow());
    }
}
