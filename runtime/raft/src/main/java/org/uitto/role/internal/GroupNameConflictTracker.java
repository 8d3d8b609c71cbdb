package org.uitto.role.internal;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Tracks the running nodes of other groups that have the name of this node's group, and decides which side reports the conflict.
 *
 * <p>Nodes that are in conflict send each other a periodic {@linkplain #notice notice} with the <em>weight</em> of their group: its number of
 * voters if it has a leader, otherwise 0. A node reports the conflict unless its own group is heavier. So at least one side reports it, and a
 * working group is not made unready by a smaller one. No node is halted. Owned by one actor; not thread-safe.
 */
final class GroupNameConflictTracker {

    private record Sighting(NodeId node, String address, GroupIdentity group, int weight, long atNanos) {}

    private final long expiryNanos;
    private final Map<NodeId, Sighting> sightings = new TreeMap<>();

    /** @param expiryNanos a foreign node that is silent for this long counts as stopped */
    GroupNameConflictTracker(long expiryNanos) {
        this.expiryNanos = expiryNanos;
    }

    /**
     * Creates a notice. It is a {@link HelloReply} about the sender's own incarnation, which the rules of every version
     * ignore. The storage field carries the weight plus one.
     */
    static PeerMessage notice(NodeId self, NodeIncarnation ownStart, int weight) {
        return new HelloReply(0, self, ownStart, new StorageId(weight + 1L), false);
    }

    /** Returns whether {@code envelope} carries a {@linkplain #notice notice}. */
    static boolean isNotice(PeerEnvelope envelope) {
        return envelope.message() instanceof HelloReply reply && reply.start().equals(envelope.start());
    }

    /** Returns the {@code host:port} of the sender, without the suffix that identifies its incarnation. */
    static String addressOf(PeerEnvelope envelope) {
        int suffix = envelope.contact().indexOf('~');
        return suffix < 0 ? envelope.contact() : envelope.contact().substring(0, suffix);
    }

    /**
     * Records a message from a node of {@code group}, which is not this node's.
     *
     * @return whether this starts a conflict with that node
     */
    boolean add(PeerEnvelope envelope, GroupIdentity group, long nowNanos) {
        NodeId node = envelope.message().from();
        Sighting before = sightings.get(node);
        int weight = before == null ? 0 : before.weight();
        if (isNotice(envelope)) {
            weight = (int) (((HelloReply) envelope.message()).known().value() - 1);
        }
        sightings.put(node, new Sighting(node, addressOf(envelope), group, weight, nowNanos));
        return before == null;
    }

    /** Forgets the nodes that have been silent for too long. */
    void expire(long nowNanos) {
        sightings.values().removeIf(sighting -> nowNanos - sighting.atNanos() >= expiryNanos);
    }

    boolean isEmpty() {
        return sightings.isEmpty();
    }

    /** Passes the id and the address of each foreign node to {@code action}. */
    void forEach(BiConsumer<NodeId, String> action) {
        sightings.values().forEach(sighting -> action.accept(sighting.node(), sighting.address()));
    }

    /** Returns the status message of a node whose group has {@code ownWeight}; empty if all other groups are lighter. */
    Optional<String> conflict(GroupIdentity own, int ownWeight) {
        return sightings.values().stream()
                .max(Comparator.comparingInt(Sighting::weight))
                .filter(heaviest -> heaviest.weight() >= ownWeight)
                .map(other -> "another group of this name is running on node " + other.node() + " at " + other.address()
                        + " (identity "
                        + other.group() + " there, " + own + " here). Was a backup restored on some nodes only, or is"
                        + " data left from an earlier cluster? Stop the nodes of the group that you do not want and move"
                        + " their data folders away: see docs/operate/runbook.md.");
    }
}
