package org.uitto.role.internal;

import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;
import org.uitto.role.internal.PeerIncarnations.SenderStart;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** The other nodes of a group as one node hears them: of which group, in which start, on which storage; and the way to them. Not thread-safe. */
final class Peers {
    /** After this many maximum election timeouts of silence, a node of another group counts as stopped. */
    private static final int EXPIRY_TIMEOUTS = 4;

    private final RaftSetup given;
    private final Supplier<Logger> say;
    private final ForeignGroupFilter strangers;
    private final PeerIncarnations storages;
    private final LogView log;
    private final ForeignNodes foreignNodes;
    private final long expiryNanos;

    /** The group of the first leader that a node without an identity has followed. It must not mix the logs or terms of two groups. */
    private Optional<GroupIdentity> followed = Optional.empty();

    private long followedAtNanos;

    /** Nobody was heard yet by a node with this record and log, in this start. */
    Peers(RaftSetup given, Supplier<Logger> say, StorageRecord record, NodeIncarnation ownStart, LogView log) {
        this.given = given;
        this.say = say;
        this.log = log;
        long longestTimeoutNanos = given.settings().electionTimeoutMax().toNanos();
        this.expiryNanos = EXPIRY_TIMEOUTS * longestTimeoutNanos;
        this.strangers = new ForeignGroupFilter();
        this.foreignNodes = new ForeignNodes(expiryNanos);
        // Who has nothing else to say greets when its election timer runs out.
        this.storages =
                new PeerIncarnations(record, ownStart, given.random()::nextLong, strangers, 2 * longestTimeoutNanos);
    }

    /** Who is on which storage. */
    PeerIncarnations storages() {
        return storages;
    }

    /** Has a message leave; whether it arrives is another matter. */
    void send(Outbound outbound) {
        given.observer().onSent(outbound.to(), outbound.message());
        SenderInfo allegiance = strangers
                .senderInfoFor(outbound.to(), group())
                .speaking(given.settings().version());
        given.transport()
                .send(
                        outbound.to(),
                        new PeerEnvelope(
                                given.group(), storages.ownStart(), given.contact(), outbound.message(), allegiance));
    }

    /** Whose {@code envelope}, which has come now, is. */
    ForeignGroupFilter.Origin speakerOf(PeerEnvelope envelope) {
        NodeId peer = envelope.message().from();
        StorageId storage = envelope.start().storage();
        boolean isGivenUp = storages.record().hasGivenUp(storage);
        // After a restore the former cluster may still be running, and only a node without an identity could mistake
        // this group for its own.
        boolean isFenced = isGivenUp && (storages.record().hasFenced(storage) || hasNoIdentity(envelope));
        strangers.recordStorage(peer, storage, isFenced);
        ForeignGroupFilter.Origin origin =
                strangers.originOf(envelope, group().isPresent() ? group() : follow(envelope));
        Optional<GroupIdentity> known = group().or(() -> log.identityAt(Long.MAX_VALUE));
        if (strangers.isFromSuccessor(envelope, known, storages.ownStart().storage())) {
            return ForeignGroupFilter.Origin.FOREIGN;
        }
        boolean isLost = isFenced
                || ForeignGroupFilter.isFromPredecessor(envelope, group())
                || (isGivenUp && origin != ForeignGroupFilter.Origin.FOREIGN);
        return isLost ? ForeignGroupFilter.originOfLostNode(envelope) : origin;
    }

    private static boolean hasNoIdentity(PeerEnvelope envelope) {
        return envelope.allegiance().kind() == SenderInfo.Kind.TOLD
                && envelope.allegiance().group().isEmpty();
    }

    /** Returns the group that this node, which has no identity yet, follows after {@code envelope}. */
    private Optional<GroupIdentity> follow(PeerEnvelope envelope) {
        Optional<GroupIdentity> sender = envelope.allegiance().group();
        boolean isFree = followed.isEmpty() || (log.last().index() == 0 && nowNanos() - followedAtNanos >= expiryNanos);
        if (sender.isPresent()
                && ForeignGroupFilter.isLeaderMessage(envelope.message())
                && (isFree || sender.equals(followed))) {
            followed = sender;
            followedAtNanos = nowNanos();
        }
        return followed;
    }

    /**
     * Records a message from another group of this name.
     *
     * @return whether it starts a conflict; a node that a recovery has fenced off starts none, because it halts
     */
    boolean addForeign(PeerEnvelope envelope) {
        Optional<GroupIdentity> other = envelope.allegiance().group();
        if (other.isEmpty()
                || group().isEmpty()
                || other.equals(group())
                || storages.record().hasFenced(envelope.start().storage())
                || ForeignGroupFilter.isFromPredecessor(envelope, group())
                || !foreignNodes.add(envelope, other.get(), nowNanos())) {
            return false;
        }
        say.get()
                .warn(
                        "Node {} at {} belongs to another group named {} (identity {}) than node {} (identity {}); its"
                                + " messages are ignored. Was a backup restored on some nodes only, or is data left from an"
                                + " earlier cluster? See \"Two groups of one name\" in docs/operate/runbook.md.",
                        envelope.message().from(),
                        ForeignNodes.addressOf(envelope),
                        given.group(),
                        other.get(),
                        given.self(),
                        group().get());
        return true;
    }

    /**
     * Sends a notice to each foreign node that is still running.
     *
     * @param weight of this node's group, see {@link ForeignNodes}
     * @return whether there is any
     */
    boolean notifyForeignNodes(int weight) {
        foreignNodes.expire(nowNanos());
        foreignNodes.forEach((node, address) -> sendNotice(node, address, weight));
        return !foreignNodes.isEmpty();
    }

    private void sendNotice(NodeId to, String address, int weight) {
        given.transport().sendTo(to, address, notice(weight, SenderInfo.told(group())));
    }

    private PeerEnvelope notice(int weight, SenderInfo allegiance) {
        return new PeerEnvelope(
                given.group(),
                storages.ownStart(),
                given.contact(),
                ForeignNodes.notice(given.self(), storages.ownStart(), weight),
                allegiance.speaking(given.settings().version()));
    }

    /** Asks other nodes whether the group exists. The query is a notice without an identity, which version 0.1 can read too. */
    void discover() {
        given.transport().discover(notice(0, SenderInfo.SILENT));
    }

    /** Returns whether {@code envelope} is from {@link #discover}. */
    static boolean isDiscovery(PeerEnvelope envelope) {
        return ForeignNodes.isNotice(envelope) && envelope.allegiance().kind() == SenderInfo.Kind.SILENT;
    }

    /** Replies to {@link #discover} with the identity of this node's group, if it has one. */
    void onDiscovery(PeerEnvelope query, int weight) {
        if (group().isPresent()) {
            sendNotice(query.message().from(), ForeignNodes.addressOf(query), weight);
        }
    }

    /** Returns the conflict with another group that this node reports, if any. */
    Optional<String> conflict(int weight) {
        return group().flatMap(own -> foreignNodes.conflict(own, weight));
    }

    /** From which start of its sender {@code envelope}, which has come now from a peer, is. */
    SenderStart startOf(PeerEnvelope envelope) {
        return storages.startOf(envelope, nowNanos());
    }

    /** Returns why this node must halt, if a recovery has fenced it off. */
    Optional<String> fencing() {
        return strangers
                .succeededBy()
                .map(survivor ->
                        "most of its nodes, this one among them, were given up for lost, and the group goes on without them: "
                                + survivor
                                + " has told so. This node's data of this group are left as they are, and of no use to it any more. Look at"
                                + " \"recover\" in docs/operate/backup.md for how the node takes part again. Its folder has the data of all its groups:"
                                + " empty it only if no other group needs them");
    }

    private Optional<GroupIdentity> group() {
        return storages.record().group();
    }

    /** Ignores what {@code peer}, which is said to have crashed, has sent before, for no longer than its silence would go unnoticed. */
    void ignoreRemainsOf(NodeId peer) {
        storages.ended(peer, nowNanos() + given.settings().electionTimeoutMax().toNanos());
    }

    private long nowNanos() {
        return given.clock().getAsLong();
    }
}
