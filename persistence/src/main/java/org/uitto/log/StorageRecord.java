package org.uitto.log;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;

/**
 * A node's persistent record of its own and its peers' storage ids, with which lost disks are detected.
 *
 * @param own this node's storage id
 * @param admission this node's voting status
 * @param peers the first storage id that each peer has announced; later ones do not replace it
 * @param group the group identity; empty until an entry with it is known to be committed
 */
@InternalApi
public record StorageRecord(
        StorageId own, Admission admission, SortedMap<NodeId, StorageId> peers, Optional<GroupIdentity> group) {
    /** Whether a node's votes and acknowledgements count, and why. */
    public enum Admission {
        /**
         * They do not count: an earlier storage of the same node may have voted or acknowledged something that this one
         * does not know.
         */
        NEWCOMER,
        /**
         * They count because a committed configuration names this storage, so the promises of earlier storages no
         * longer matter.
         */
        BY_THE_LOG,
        /** They count because all peers have confirmed that this is the node's first storage. */
        FIRST
    }

    private static final String LOST = "0.given.up.";
    private static final String FENCED = "0.fenced.";

    public StorageRecord {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** Returns the record of a new storage. */
    public static StorageRecord initial(StorageId own) {
        return new StorageRecord(own, Admission.NEWCOMER, Collections.emptySortedMap(), Optional.empty());
    }

    /** Returns whether this node's votes and acknowledgements count. */
    public boolean admitted() {
        return admission != Admission.NEWCOMER;
    }

    public StorageRecord withAdmission(Admission newAdmission) {
        return new StorageRecord(own, newAdmission, peers, group);
    }

    /** Returns a copy with a new storage id, which must be admitted again. */
    public StorageRecord withNewStorageId(StorageId id) {
        return new StorageRecord(id, Admission.NEWCOMER, peers, group);
    }

    /** Returns a copy with {@code storage} as the first storage of {@code peer}, unless one is already recorded. */
    public StorageRecord withPeerIfAbsent(NodeId peer, StorageId storage) {
        SortedMap<NodeId, StorageId> more = new TreeMap<>(peers);
        more.putIfAbsent(peer, storage);
        return new StorageRecord(own, admission, more, group);
    }

    /**
     * Returns a copy that ignores all messages from {@code storages}, because the group continues without them. They
     * are recorded among the peers, under reserved names, so that Uitto 0.1 preserves them.
     */
    public StorageRecord withLost(Collection<StorageId> storages) {
        return withMark(LOST, storages);
    }

    /** Like {@link #withLost}, and the nodes on {@code storages} are also told to halt. Only a recovery does this. */
    public StorageRecord withFenced(Collection<StorageId> storages) {
        return withLost(storages).withMark(FENCED, storages);
    }

    /** Returns whether messages from {@code storage} are ignored, see {@link #withLost}. */
    public boolean isLost(StorageId storage) {
        return isMarked(LOST, storage);
    }

    /** Returns whether the node on {@code storage} must halt, see {@link #withFenced}. */
    public boolean isFenced(StorageId storage) {
        return isMarked(FENCED, storage);
    }

    private StorageRecord withMark(String mark, Collection<StorageId> storages) {
        SortedMap<NodeId, StorageId> more = new TreeMap<>(peers);
        for (StorageId storage : storages) {
            more.put(new NodeId(mark + storage), storage);
        }
        return new StorageRecord(own, admission, more, group);
    }

    private boolean isMarked(String mark, StorageId storage) {
        for (Map.Entry<NodeId, StorageId> known :
                peers.entrySet()) { // Runs for each message, so it avoids building the name.
            if (known.getValue().equals(storage) && known.getKey().value().startsWith(mark)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy with the group identity. */
    public StorageRecord withGroup(GroupIdentity identity) {
        return new StorageRecord(own, admission, peers, Optional.of(identity));
    }
}
