package org.uitto.role.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.uitto.core.StorageView;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** On which storages a node and its peers are, and in which start of them. Owned by one actor; not thread-safe. */
final class PeerIncarnations implements StorageView {
    /** From which start of its sender a message is, among those that this node has heard of. */
    enum SenderStart {
        /**
         * From a start that is over, or is said to be, or one that has forgotten a later, or another storage though the one that was heard of
         * last is still heard of: what it says does not count.
         */
        BYGONE,
        SAME,
        /** From a later start than any message before. */
        RESTARTED,
        /** From another storage than the messages before. */
        ELSEWHERE
    }

    /** A start, when it was heard of last, and until when what comes from it is taken for sent before it ended. */
    private record Heard(NodeIncarnation start, long atNanos, long bygoneUntilNanos) {}

    private final Map<NodeId, Heard> latest = new HashMap<>();

    /** The latest start on each storage that was heard of: one that is replaced may come back one day. */
    private final Map<StorageId, NodeIncarnation> latestOn = new HashMap<>();

    private final LongSupplier chance;
    private final ForeignGroupFilter strangers;
    private final long silenceNanos;
    private StorageRecord record;
    private NodeIncarnation ownStart;

    /**
     * What {@code record} says, and nothing heard of yet.
     *
     * @param chance draws names
     * @param silenceNanos no storage that is in use is silent for so long: nothing else tells which of two is the later, and
     *     what was said long ago may arrive last
     */
    PeerIncarnations(
            StorageRecord record,
            NodeIncarnation ownStart,
            LongSupplier chance,
            ForeignGroupFilter strangers,
            long silenceNanos) {
        this.record = record;
        this.ownStart = ownStart;
        this.chance = chance;
        this.strangers = strangers;
        this.silenceNanos = silenceNanos;
    }

    /** Does what {@code mutation} says. */
    void apply(StorageSaved mutation) {
        record = mutation.value();
        ownStart = new NodeIncarnation(record.own(), ownStart.incarnation(), ownStart.nonce());
    }

    /** Notes which start of its sender {@code envelope}, which has come now, is from. */
    SenderStart startOf(PeerEnvelope envelope, long nowNanos) {
        NodeId peer = envelope.message().from();
        NodeIncarnation start = envelope.start();
        Heard known = latest.get(peer);
        SenderStart from = known == null
                ? SenderStart.SAME
                : hasForgotten(start) ? SenderStart.BYGONE : startOf(start, known, nowNanos);
        if (from != SenderStart.BYGONE) {
            latest.put(peer, new Heard(start, nowNanos, nowNanos));
        }
        latestOn.merge(start.storage(), start, (before, now) -> now.isLaterThan(before) ? now : before);
        return from;
    }

    /**
     * The process of {@code peer} has ended, it is said. What it sent before may still be under way, and is no sign of life. What comes
     * later than {@code untilNanos} shows that the news was wrong.
     */
    void ended(NodeId peer, long untilNanos) {
        latest.computeIfPresent(peer, (id, known) -> new Heard(known.start(), known.atNanos(), untilNanos));
    }

    private SenderStart startOf(NodeIncarnation start, Heard known, long nowNanos) {
        if (start.equals(known.start())) {
            return nowNanos - known.bygoneUntilNanos() >= 0 ? SenderStart.SAME : SenderStart.BYGONE;
        } else if (start.storage().equals(known.start().storage())) {
            return start.isLaterThan(known.start()) ? SenderStart.RESTARTED : SenderStart.BYGONE;
        }
        return nowNanos - known.atNanos() >= silenceNanos ? SenderStart.ELSEWHERE : SenderStart.BYGONE;
    }

    @Override
    public StorageRecord record() {
        return record;
    }

    @Override
    public NodeIncarnation ownStart() {
        return ownStart;
    }

    @Override
    public Optional<NodeIncarnation> latestStart(NodeId peer) {
        return Optional.ofNullable(latest.get(peer)).map(Heard::start);
    }

    @Override
    public boolean hasForgotten(NodeIncarnation start) {
        NodeIncarnation known = latestOn.get(start.storage());
        return known != null && known.isForgottenBy(start);
    }

    @Override
    public Optional<GroupIdentity> groupOf(NodeId peer) {
        return strangers.groupOf(peer);
    }

    @Override
    public boolean tellsItsGroup(NodeId peer) {
        return strangers.tellsItsGroup(peer);
    }

    @Override
    public int versionOf(NodeId peer) {
        return strangers.versionOf(peer);
    }

    @Override
    public StorageId unusedName() {
        return StorageId.drawn(chance.getAsLong());
    }
}
