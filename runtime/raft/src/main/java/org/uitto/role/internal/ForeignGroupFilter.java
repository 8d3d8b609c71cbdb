package org.uitto.role.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.PeerMessage;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Distinguishes this node's peers from the nodes of a foreign group with the same name, such as an earlier group of
 * which a node or a disk is left. Foreign messages never reach the rules. Owned by one actor; not thread-safe.
 */
final class ForeignGroupFilter {
    /** The origin of a message. */
    enum Origin {
        /** A peer in this group. */
        PEER,
        /**
         * A node that has not declared its group, because it does not know yet whether this node supports group
         * identities.
         */
        UNDECLARED,
        /** A node of another group. */
        FOREIGN
    }

    private final Map<NodeId, SenderGroupAndVersion> senders = new HashMap<>();
    private final Map<NodeId, StorageId> lostStorages = new HashMap<>();
    private Optional<NodeId> successor = Optional.empty();

    /** Classifies the sender of {@code envelope}, given the identity of this node's group if it is known. */
    Origin originOf(PeerEnvelope envelope, Optional<GroupIdentity> own) {
        NodeId from = envelope.message().from();
        SenderGroupAndVersion sender = envelope.senderInfo();
        senders.put(from, sender);
        if (own.isEmpty() || sender.kind() == SenderGroupAndVersion.Kind.UNAWARE) {
            return Origin.PEER;
        } else if (sender.kind() == SenderGroupAndVersion.Kind.SILENT) {
            return isHelloOrReply(envelope.message()) ? Origin.PEER : Origin.UNDECLARED;
        } else if (sender.group().isEmpty()) {
            return Origin.PEER; // It has yet to learn the identity from this group.
        }
        return sender.group().equals(own) ? Origin.PEER : Origin.FOREIGN;
    }

    /**
     * Classifies a message from a node that a forced recovery has declared lost. The result makes this node notify the
     * sender, which then halts. That includes hellos, because a rejoining node sends nothing else.
     */
    static Origin originOfLostNode(PeerEnvelope envelope) {
        boolean isHelloRequest = envelope.message() instanceof PeerMessage.Hello
                && envelope.senderInfo().kind()
                        != SenderGroupAndVersion.Kind.UNAWARE; // Uitto 0.1 would exchange hellos endlessly.
        return isHelloRequest || !isHelloOrReply(envelope.message()) ? Origin.UNDECLARED : Origin.FOREIGN;
    }

    /** Returns whether {@code envelope} comes from the group that this node's group has replaced. */
    static boolean isFromPredecessor(PeerEnvelope envelope, Optional<GroupIdentity> own) {
        return envelope.senderInfo()
                .group()
                .filter(former -> own.filter(mine -> !mine.equals(former) && mine.succeeds(former))
                        .isPresent())
                .isPresent();
    }

    /** Returns whether {@code message} is a hello or the reply to one. */
    static boolean isHelloOrReply(PeerMessage message) {
        return message instanceof PeerMessage.Hello || message instanceof PeerMessage.HelloReply;
    }

    /** Returns whether only a leader sends {@code message}. */
    static boolean isLeaderMessage(PeerMessage message) {
        return message instanceof PeerMessage.Heartbeat
                || message instanceof PeerMessage.AppendEntries
                || message instanceof PeerMessage.InstallSnapshot;
    }

    /**
     * Returns whether {@code envelope} comes from the group that has replaced this node's, and records it if so.
     *
     * @param known the identity of this node's group, even if it is not known to be committed
     * @param own this node's storage id
     */
    boolean isFromSuccessor(PeerEnvelope envelope, Optional<GroupIdentity> known, StorageId own) {
        Optional<GroupIdentity> other =
                envelope.senderInfo().group().filter(group -> !known.equals(Optional.of(group)));
        boolean isSuccessor = other.filter(group ->
                        group.fences(own) || known.filter(group::succeeds).isPresent())
                .isPresent();
        if (isSuccessor) {
            successor = Optional.of(envelope.message().from());
        }
        return isSuccessor;
    }

    /**
     * Returns a node of the group that has replaced this node's: an operator has declared this node and most others
     * lost, and forced a recovery on the rest. This node must then halt, even if other members of its old group are
     * reachable.
     */
    Optional<NodeId> succeededBy() {
        return successor;
    }

    void forgetSuccessor() {
        successor = Optional.empty();
    }

    /** Records whether {@code peer} must be told that the group has declared its storage lost, which halts it. */
    void recordStorage(NodeId peer, StorageId storage, boolean isLost) {
        if (isLost) {
            lostStorages.put(peer, storage);
        } else {
            lostStorages.remove(peer);
        }
    }

    /** Returns the sender info for messages to {@code peer}. */
    SenderGroupAndVersion senderInfoFor(NodeId peer, Optional<GroupIdentity> own) {
        boolean understands =
                senders.getOrDefault(peer, SenderGroupAndVersion.UNAWARE).kind() != SenderGroupAndVersion.Kind.UNAWARE;
        StorageId lost = lostStorages.get(peer);
        return !understands
                ? SenderGroupAndVersion.SILENT
                : SenderGroupAndVersion.declaring(lost == null ? own : Optional.of(GroupIdentity.fencing(lost)));
    }

    /** Returns whether {@code peer} has reported its group identity, or that it knows of none. */
    boolean tellsItsGroup(NodeId peer) {
        return senders.getOrDefault(peer, SenderGroupAndVersion.UNAWARE).kind() == SenderGroupAndVersion.Kind.TOLD;
    }

    /** Returns the protocol version that {@code peer} has reported; {@link SenderGroupAndVersion#UNKNOWN_VERSION} if none. */
    int versionOf(NodeId peer) {
        return senders.getOrDefault(peer, SenderGroupAndVersion.SILENT).version();
    }

    /** Returns the group identity that {@code peer} has reported, if any. */
    Optional<GroupIdentity> groupOf(NodeId peer) {
        return senders.getOrDefault(peer, SenderGroupAndVersion.UNAWARE).group();
    }
}
