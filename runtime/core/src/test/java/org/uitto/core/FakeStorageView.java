package org.uitto.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.NodeIncarnation;

/** In-memory {@link StorageView}: the node's own admitted storage and the incarnations that peers have reported. */
final class FakeStorageView implements StorageView {
    private final Map<NodeId, NodeIncarnation> latest = new HashMap<>();
    private final Map<NodeId, Integer> versions = new HashMap<>();
    private StorageRecord record;
    int initialVersion = 1;
    int oldestVersion = 1;

    FakeStorageView(NodeId self) {
        this.record = StorageRecord.initial(storageOf(self))
                .withAdmission(StorageRecord.Admission.FIRST)
                .withGroup(new GroupIdentity(1));
    }

    /** The first storage of {@code node} in these tests. */
    static StorageId storageOf(NodeId node) {
        return new StorageId(node.value().hashCode());
    }

    /** Replaces the stored record. */
    void save(StorageRecord newRecord) {
        record = newRecord;
    }

    /** Records that {@code peer} has started on {@code storage}. */
    NodeIncarnation started(NodeId peer, StorageId storage, long incarnation) {
        NodeIncarnation start = new NodeIncarnation(storage, incarnation, (int) incarnation);
        latest.put(peer, start);
        return start;
    }

    /** Records that {@code peer} supports protocol {@code version}. */
    void setVersion(NodeId peer, int version) {
        versions.put(peer, version);
    }

    @Override
    public int versionOf(NodeId peer) {
        return versions.getOrDefault(peer, 0);
    }

    @Override
    public StorageRecord record() {
        return record;
    }

    @Override
    public NodeIncarnation ownStart() {
        return new NodeIncarnation(record.own(), 1, 1);
    }

    @Override
    public Optional<NodeIncarnation> latestStart(NodeId peer) {
        return Optional.ofNullable(latest.get(peer));
    }

    @Override
    public boolean hasForgotten(NodeIncarnation start) {
        return latest.values().stream().anyMatch(known -> known.isRolledBackBy(start));
    }

    @Override
    public Optional<GroupIdentity> groupOf(NodeId peer) {
        return Optional.empty();
    }

    @Override
    public boolean tellsItsGroup(NodeId peer) {
        return false;
    }

    @Override
    public StorageId unusedName() {
        return new StorageId(record.own().value() + 1_000);
    }

    @Override
    public int oldestVersion() {
        return oldestVersion;
    }

    @Override
    public int initialVersion() {
        return initialVersion;
    }
}
