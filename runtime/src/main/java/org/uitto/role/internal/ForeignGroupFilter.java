package org.uitto.role.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.PeerMessage;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Tells the peers of this node's group from those of another that has the same name: an earlier one, given up and begun anew, of which a
 * node or a disk is left. What strangers say reaches no rule. Owned by one actor; not thread-safe.
 */
final class ForeignGroupFilter {
    /** Whose a message is. */
    enum Speaker {
        /** A peer's. */
        PEER,
        /** That of somebody who can't know yet whether this node understands of which group it is. */
        UNDECLARED,
        /** Another group's. */
        STRANGER
    }

    private final Map<NodeId, SenderInfo> heard = new HashMap<>();
    private final Map<NodeId, StorageId> givenUp = new HashMap<>();
    private Optional<NodeId> successor = Optional.empty();

    /** Whose {@code envelope} is, going by the identity of this node's group, if that is known. */
    Speaker speakerOf(PeerEnvelope envelope, Optional<GroupIdentity> own) {
        NodeId from = envelope.message().from();
        SenderInfo allegiance = envelope.allegiance();
        heard.put(from, allegiance);
        if (own.isEmpty() || allegiance.kind() == SenderInfo.Kind.UNAWARE) {
            return Speaker.PEER;
        } else if (allegiance.kind() == SenderInfo.Kind.SILENT) {
            return isGreeting(envelope.message()) ? Speaker.PEER : Speaker.UNDECLARED;
        } else if (allegiance.group().isEmpty()) {
            return Speaker.PEER; // It has yet to learn it, from this group like everything else.
        }
        return allegiance.group().equals(own) ? Speaker.PEER : Speaker.STRANGER;
    }

    /**
     * Whose {@code envelope} is if it comes from a node without which this group goes on. It is told so, and ends then, whether it acts or only
     * asks who is there: a node whose word does not count yet does nothing else.
     */
    static Speaker ofLost(PeerEnvelope envelope) {
        boolean asks = envelope.message() instanceof PeerMessage.Hello
                && envelope.allegiance().kind()
                        != SenderInfo.Kind.UNAWARE; // Version 0.1 would greet back without an end.
        return asks || !isGreeting(envelope.message()) ? Speaker.UNDECLARED : Speaker.STRANGER;
    }

    /** Whether {@code envelope} comes from the group of which this node's has taken the place. */
    static boolean isPredecessors(PeerEnvelope envelope, Optional<GroupIdentity> own) {
        return envelope.allegiance()
                .group()
                .filter(former -> own.filter(mine -> !mine.equals(former) && mine.succeeds(former))
                        .isPresent())
                .isPresent();
    }

    /** Returns whether {@code message} is a hello or the reply to one. */
    static boolean isGreeting(PeerMessage message) {
        return message instanceof PeerMessage.Hello || message instanceof PeerMessage.HelloReply;
    }

    /** Returns whether only a leader sends {@code message}. */
    static boolean isLeaders(PeerMessage message) {
        return message instanceof PeerMessage.Heartbeat
                || message instanceof PeerMessage.AppendEntries
                || message instanceof PeerMessage.InstallSnapshot;
    }

    /**
     * Whether {@code envelope} comes from the group that has taken the place of this node's; if so, it is kept in mind.
     *
     * @param known of which group this node is, or will turn out to be: no commit has to be known for that
     * @param own where this node has its data
     */
    boolean isSuccessors(PeerEnvelope envelope, Optional<GroupIdentity> known, StorageId own) {
        Optional<GroupIdentity> other =
                envelope.allegiance().group().filter(group -> !known.equals(Optional.of(group)));
        boolean isSo = other.filter(group ->
                        group.isWithout(own) || known.filter(group::succeeds).isPresent())
                .isPresent();
        if (isSo) {
            successor = Optional.of(envelope.message().from());
        }
        return isSo;
    }

    /**
     * A node of the group that has taken the place of this node's: an operator has given up this node, and most others, for lost, and let the
     * rest go on without them. So this one must not go on, whoever else of its group is there.
     */
    Optional<NodeId> succeededBy() {
        return successor;
    }

    /** Records whether {@code peer} is to be told that the group has given up its storage, which halts it. */
    void noteStorage(NodeId peer, StorageId storage, boolean isGivenUp) {
        if (isGivenUp) {
            givenUp.put(peer, storage);
        } else {
            givenUp.remove(peer);
        }
    }

    /** What to say to {@code peer} of this node's group. */
    SenderInfo towards(NodeId peer, Optional<GroupIdentity> own) {
        boolean understands = heard.getOrDefault(peer, SenderInfo.UNAWARE).kind() != SenderInfo.Kind.UNAWARE;
        StorageId lost = givenUp.get(peer);
        return !understands
                ? SenderInfo.SILENT
                : SenderInfo.told(lost == null ? own : Optional.of(GroupIdentity.without(lost)));
    }

    /** Whether {@code peer} has said all that it knows of its group. */
    boolean tellsItsGroup(NodeId peer) {
        return heard.getOrDefault(peer, SenderInfo.UNAWARE).kind() == SenderInfo.Kind.TOLD;
    }

    /** The version that {@code peer} has said to speak; {@link SenderInfo#UNSAID} if it has said nothing of it. */
    int versionOf(NodeId peer) {
        return heard.getOrDefault(peer, SenderInfo.SILENT).version();
    }

    /** The group that {@code peer} has said to be of; empty if it has said nothing of it. */
    Optional<GroupIdentity> groupOf(NodeId peer) {
        return heard.getOrDefault(peer, SenderInfo.UNAWARE).group();
    }
}
