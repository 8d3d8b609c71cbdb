package org.uitto.role.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.uitto.core.StorageView;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** Tracks the storage ids and incarnations of a node and its peers. Owned by one actor; not thread-safe. */
final class PeerIncarnations implements StorageView {
    /** The relation of a message's incarnation to the known incarnations of its sender. */
    enum SenderIncarnation {
        /**
         * The message must be ignored. Its incarnation is superseded, is reported to have crashed, runs on rolled-back
         * data, or runs on another storage while the known one is still active.
         */
        STALE,
        SAME,
        /** A later incarnation on the same storage. */
        RESTARTED,
        /** An incarnation on another storage. */
        NEW_STORAGE
    }

    /**
     * An incarnation, the time of its last message, and the time until which its messages count as sent before its
     * crash.
     */
    private record LastSeen(NodeIncarnation start, long atNanos, long staleUntilNanos) {}

    private final Map<NodeId, LastSeen> latest = new HashMap<>();

    /** The latest known incarnation on each storage, since a replaced storage may come back. */
    private final Map<StorageId, NodeIncarnation> latestOn = new HashMap<>();

    private final LongSupplier random;
    private final ForeignGroupFilter groupFilter;
    private final long silenceNanos;
    private final IntSupplier initialVersion;
    private final int oldestVersion;
    private StorageRecord record;
    private NodeIncarnation ownIncarnation;

    /**
     * Creates the tracker from the persistent {@code record}.
     *
     * @param random generates storage ids
     * @param silenceNanos the silence after which a storage counts as out of use. Nothing else shows which of two
     *     storages is newer, since old messages may arrive last
     */
    PeerIncarnations(
            StorageRecord record,
            NodeIncarnation ownIncarnation,
            LongSupplier random,
            ForeignGroupFilter groupFilter,
            long silenceNanos,
            IntSupplier initialVersion,
            int oldestVersion) {
        this.oldestVersion = oldestVersion;
        this.record = record;
        this.ownIncarnation = ownIncarnation;
        this.random = random;
        this.groupFilter = groupFilter;
        this.silenceNanos = silenceNanos;
        this.initialVersion = initialVersion;
    }

    void apply(StorageSaved mutation) {
        record = mutation.value();
        ownIncarnation = new NodeIncarnation(record.own(), ownIncarnation.incarnation(), ownIncarnation.nonce());
    }

    /** Classifies and records the incarnation of a newly received {@code envelope}. */
    SenderIncarnation classify(PeerEnvelope envelope, long nowNanos) {
        NodeId peer = envelope.message().from();
        NodeIncarnation start = envelope.start();
        LastSeen known = latest.get(peer);
        SenderIncarnation from = known == null
                ? SenderIncarnation.SAME
                : hasForgotten(start) ? SenderIncarnation.STALE : classify(start, known, nowNanos);
        if (from != SenderIncarnation.STALE) {
            latest.put(peer, new LastSeen(start, nowNanos, nowNanos));
        }
        latestOn.merge(start.storage(), start, (before, now) -> now.isLaterThan(before) ? now : before);
        return from;
    }

    /**
     * Records a report that the process of {@code peer} has crashed. Its earlier messages may still be in flight and
     * are no sign of life; a message after {@code untilNanos} shows that the report was false.
     */
    void onCrashed(NodeId peer, long untilNanos) {
        latest.computeIfPresent(peer, (_, known) -> new LastSeen(known.start(), known.atNanos(), untilNanos));
    }

    private SenderIncarnation classify(NodeIncarnation start, LastSeen known, long nowNanos) {
        if (start.equals(known.start())) {
            return nowNanos - known.staleUntilNanos() >= 0 ? SenderIncarnation.SAME : SenderIncarnation.STALE;
        } else if (start.storage().equals(known.start().storage())) {
            return start.isLaterThan(known.start()) ? SenderIncarnation.RESTARTED : SenderIncarnation.STALE;
        }
        return nowNanos - known.atNanos() >= silenceNanos ? SenderIncarnation.NEW_STORAGE : SenderIncarnation.STALE;
    }

    @Override
    public StorageRecord record() {
        return record;
    }

    @Override
    public NodeIncarnation ownStart() {
        return ownIncarnation;
    }

    @Override
    public Optional<NodeIncarnation> latestStart(NodeId peer) {
        return Optional.ofNullable(latest.get(peer)).map(LastSeen::start);
    }

    @Override
    public boolean hasForgotten(NodeIncarnation start) {
        NodeIncarnation known = latestOn.get(start.storage());
        return known != null && known.isRolledBackBy(start);
    }

    @Override
    public Optional<GroupIdentity> groupOf(NodeId peer) {
        return groupFilter.groupOf(peer);
    }

    @Override
    public boolean tellsItsGroup(NodeId peer) {
        return groupFilter.tellsItsGroup(peer);
    }

    @Override
    public int versionOf(NodeId peer) {
        return groupFilter.versionOf(peer);
    }

    @Override
    public StorageId unusedName() {
        return StorageId.drawn(random.getAsLong());
    }

    @Override
    public int oldestVersion() {
        return oldestVersion;
    }

    @Override
    public int initialVersion() {
        return initialVersion.getAsInt();
    }
}
