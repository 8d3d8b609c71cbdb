package org.uitto.role.internal;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.uitto.core.PeerMessage;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.role.internal.PeerIncarnations.SenderIncarnation;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * One replica's connection to its peers: sends messages, and tracks the group identity, incarnation and storage of each
 * sender. Not thread-safe.
 */
final class Peers {
    /** After this many maximum election timeouts of silence, a node of another group counts as stopped. */
    private static final int EXPIRY_TIMEOUTS = 4;

    private final RaftSetup setup;
    private final Supplier<Logger> logger;
    private final ForeignGroupFilter groupFilter;
    private final PeerIncarnations storages;
    private final LogView log;
    private final DeclaredVersion version;
    private final GroupNameConflictTracker foreignNodes;
    private final PeerVersionFilter versions;
    private final long expiryNanos;

    /** The group of the first leader that a node without an identity has followed. It must not mix the logs or terms of two groups. */
    private Optional<GroupIdentity> followed = Optional.empty();

    private long followedAtNanos;

    /** The peers whose last request for a vote has shown a log. If that is old, they count only the votes of updated nodes. */
    private final Set<NodeId> candidatesWithLog = new HashSet<>();

    Peers(RaftSetup setup, Supplier<Logger> logger, StorageRecord record, NodeIncarnation ownStart, LogView log) {
        this.setup = setup;
        this.logger = logger;
        this.log = log;
        this.version = new DeclaredVersion(setup, log);
        long maxTimeoutNanos = setup.settings().electionTimeoutMax().toNanos();
        this.expiryNanos = EXPIRY_TIMEOUTS * maxTimeoutNanos;
        this.groupFilter = new ForeignGroupFilter();
        this.foreignNodes = new GroupNameConflictTracker(expiryNanos);
        // A node with nothing else to send sends a hello on each election timeout.
        this.storages = new PeerIncarnations(
                record,
                ownStart,
                setup.random()::nextLong,
                groupFilter,
                2 * maxTimeoutNanos,
                version::initial,
                setup.settings().oldestVersion());
        this.versions = new PeerVersionFilter(setup, logger, log);
    }

    PeerIncarnations storages() {
        return storages;
    }

    PeerVersionFilter versions() {
        return versions;
    }

    /** Sends a message, without any guarantee of delivery. */
    void send(Outbound outbound) {
        setup.observer().onSent(outbound.to(), outbound.message());
        SenderGroupAndVersion senderInfo = groupFilter
                .senderInfoFor(outbound.to(), group())
                .withVersion(version.inMessages(group().isPresent() || candidatesWithLog.contains(outbound.to())));
        setup.transport()
                .send(
                        outbound.to(),
                        new PeerEnvelope(
                                setup.group(), storages.ownStart(), setup.contact(), outbound.message(), senderInfo));
    }

    /** Classifies the sender of a newly received {@code envelope}. */
    ForeignGroupFilter.Origin originOf(PeerEnvelope envelope) {
        NodeId peer = envelope.message().from();
        switch (envelope.message()) {
            case PeerMessage.RequestPreVote request -> recordCandidate(peer, request.lastLog());
            case PeerMessage.RequestVote request -> recordCandidate(peer, request.lastLog());
            default -> {}
        }
        StorageId storage = envelope.start().storage();
        boolean isDeclaredLost = storages.record().isLost(storage);
        // After a restore the former cluster may still be running, and only a node without an identity could mistake
        // this group for its own.
        boolean isFenced = isDeclaredLost && (storages.record().isFenced(storage) || hasNoIdentity(envelope));
        groupFilter.recordStorage(peer, storage, isFenced);
        ForeignGroupFilter.Origin origin =
                groupFilter.originOf(envelope, group().isPresent() ? group() : follow(envelope));
        Optional<GroupIdentity> known = group().or(() -> log.identityAt(Long.MAX_VALUE));
        if (groupFilter.isFromSuccessor(envelope, known, storages.ownStart().storage())) {
            return ForeignGroupFilter.Origin.FOREIGN;
        }
        boolean isLost = isFenced
                || ForeignGroupFilter.isFromPredecessor(envelope, group())
                || (isDeclaredLost && origin != ForeignGroupFilter.Origin.FOREIGN);
        return isLost ? ForeignGroupFilter.originOfLostNode(envelope) : origin;
    }

    /**
     * Makes the sender of {@code envelope} reachable for the hello that asks it to declare its group. Neither the settings nor the log
     * need to have its address. The nodes of a cluster that was restored elsewhere are not contacted.
     */
    void onUndeclared(PeerEnvelope envelope) {
        StorageId storage = envelope.start().storage();
        if (!storages.record().isLost(storage) || storages.record().isFenced(storage)) {
            setup.transport().heardFromUndeclared(envelope.message().from(), envelope.contact());
        }
    }

    private void recordCandidate(NodeId peer, LogPosition lastLog) {
        if (lastLog.index() > 0) {
            candidatesWithLog.add(peer);
        } else {
            candidatesWithLog.remove(peer);
        }
    }

    private static boolean hasNoIdentity(PeerEnvelope envelope) {
        return envelope.senderInfo().kind() == SenderGroupAndVersion.Kind.TOLD
                && envelope.senderInfo().group().isEmpty();
    }

    /** Returns the group that this node, which has no identity yet, follows after {@code envelope}. */
    private Optional<GroupIdentity> follow(PeerEnvelope envelope) {
        Optional<GroupIdentity> sender = envelope.senderInfo().group();
        boolean isFree = followed.isEmpty() || (log.last().term() == 0 && nowNanos() - followedAtNanos >= expiryNanos);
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
        Optional<GroupIdentity> other = envelope.senderInfo().group();
        if (other.isEmpty()
                || group().isEmpty()
                || other.equals(group())
                || storages.record().isFenced(envelope.start().storage())
                || ForeignGroupFilter.isFromPredecessor(envelope, group())
                || !foreignNodes.add(envelope, other.get(), nowNanos())) {
            return false;
        }
        logger.get()
                .warn(
                        "Node {} at {} belongs to another group named {} (identity {}) than node {} (identity {}); its"
                                + " messages are ignored. Was a backup restored on some nodes only, or is data left from an"
                                + " earlier cluster? See docs/operate/runbook.md.",
                        envelope.message().from(),
                        GroupNameConflictTracker.addressOf(envelope),
                        setup.group(),
                        other.get(),
                        setup.self(),
                        group().get());
        return true;
    }

    /**
     * Sends a notice to each foreign node that is still running.
     *
     * @param weight of this node's group, see {@link GroupNameConflictTracker}
     * @return whether there is any
     */
    boolean notifyForeignNodes(int weight) {
        foreignNodes.expire(nowNanos());
        foreignNodes.forEach((node, address) -> sendNotice(node, address, weight));
        return !foreignNodes.isEmpty();
    }

    private void sendNotice(NodeId to, String address, int weight) {
        setup.transport().sendTo(to, address, notice(weight, SenderGroupAndVersion.declaring(group())));
    }

    private PeerEnvelope notice(int weight, SenderGroupAndVersion senderInfo) {
        return new PeerEnvelope(
                setup.group(),
                storages.ownStart(),
                setup.contact(),
                GroupNameConflictTracker.notice(setup.self(), storages.ownStart(), weight),
                senderInfo.withVersion(setup.settings().version()));
    }

    /**
     * Asks other nodes whether the group exists. The query is a notice without an identity, which Uitto 0.1 can read
     * too.
     */
    void discover() {
        setup.transport().discover(notice(0, SenderGroupAndVersion.SILENT));
    }

    /** Returns whether {@code envelope} is from {@link #discover}. */
    static boolean isDiscovery(PeerEnvelope envelope) {
        return GroupNameConflictTracker.isNotice(envelope)
                && envelope.senderInfo().kind() == SenderGroupAndVersion.Kind.SILENT;
    }

    /** Replies to {@link #discover} with the identity of this node's group, if it has one. */
    void onDiscovery(PeerEnvelope query, int weight) {
        if (group().isPresent()) {
            sendNotice(query.message().from(), GroupNameConflictTracker.addressOf(query), weight);
        }
    }

    /** Returns the conflict with another group that this node reports, if any. */
    Optional<String> conflict(int weight) {
        return group().flatMap(own -> foreignNodes.conflict(own, weight));
    }

    /** Classifies and records the incarnation of a newly received {@code envelope}. */
    SenderIncarnation classifyIncarnation(PeerEnvelope envelope) {
        return storages.classify(envelope, nowNanos());
    }

    /** Returns why this node must halt, if a recovery has fenced it off. */
    Optional<String> fencingReason() {
        return groupFilter
                .succeededBy()
                .map(survivor ->
                        "a forced recovery has declared most of its nodes lost, including this one, and the group continues without them, as reported by "
                                + survivor
                                + ". This node's data of this group is unchanged, but can no longer be used. See"
                                + " \"recover\" in docs/operate/backup.md for how the node can rejoin. Its folder has the data of all its groups:"
                                + " empty it only if no other group needs it");
    }

    /** Lifts the fence, because this node continues with a new storage id. */
    void forgetFencing() {
        groupFilter.forgetSuccessor();
        followed = Optional.empty();
    }

    private Optional<GroupIdentity> group() {
        return storages.record().group();
    }

    /**
     * Ignores the messages that {@code peer} sent before its reported crash, for at most the maximum election timeout.
     */
    void ignoreInFlightFrom(NodeId peer) {
        storages.onCrashed(
                peer, nowNanos() + setup.settings().electionTimeoutMax().toNanos());
    }

    private long nowNanos() {
        return setup.clock().getAsLong();
    }
}
