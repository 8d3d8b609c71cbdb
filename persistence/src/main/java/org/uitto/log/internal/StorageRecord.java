package org.uitto.log.internal;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;

/**
 * What a node has to remember of its own storage and of its peers', so that nobody's lost disk goes unnoticed.
 *
 * @param own this node's
 * @param admission whether this node's word counts
 * @param peers the first storage that each peer has shown; it stays, whatever a peer shows later
 * @param group whose log this is; empty until an entry that says so is known to be committed
 */
public record StorageRecord(
        StorageId own, Admission admission, SortedMap<NodeId, StorageId> peers, Optional<GroupIdentity> group) {
    /** Whether a node's word counts, and why. */
    public enum Admission {
        /** It does not: an earlier storage of the same node may have voted or acknowledged something that this one does not know of. */
        NEWCOMER,
        /** It counts since the log says so: whatever an earlier storage has promised makes no difference any more. */
        BY_THE_LOG,
        /** It counts since all peers have said that this is the first storage of this node. */
        FIRST
    }

    private static final String GIVEN_UP = "0.given.up.";
    private static final String FENCED = "0.fenced.";

    public StorageRecord {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** A storage that has just begun. */
    public static StorageRecord begun(StorageId own) {
        return new StorageRecord(own, Admission.NEWCOMER, Collections.emptySortedMap(), Optional.empty());
    }

    /** Whether this node's word counts. */
    public boolean admitted() {
        return admission != Admission.NEWCOMER;
    }

    /** The same, with another admission. */
    public StorageRecord as(Admission newAdmission) {
        return new StorageRecord(own, newAdmission, peers, group);
    }

    /** The same data under another name, without a say. */
    public StorageRecord renamed(StorageId name) {
        return new StorageRecord(name, Admission.NEWCOMER, peers, group);
    }

    /** The same, knowing {@code storage} as the first of {@code peer}, if it knew none. */
    public StorageRecord knowing(NodeId peer, StorageId storage) {
        SortedMap<NodeId, StorageId> more = new TreeMap<>(peers);
        more.putIfAbsent(peer, storage);
        return new StorageRecord(own, admission, more, group);
    }

    /**
     * The same, believing nothing any more that comes from {@code storages}: their group goes on without them. They stand among the peers,
     * under names that no node has, as version 0.1 keeps them too.
     */
    public StorageRecord givingUp(Collection<StorageId> storages) {
        return marking(GIVEN_UP, storages);
    }

    /** Like {@link #givingUp}, and the nodes on {@code storages} are also told to halt. Only a recovery does this. */
    public StorageRecord fencing(Collection<StorageId> storages) {
        return givingUp(storages).marking(FENCED, storages);
    }

    /** Whether nothing that comes from {@code storage} counts any more, see {@link #givingUp}. */
    public boolean hasGivenUp(StorageId storage) {
        return isMarked(GIVEN_UP, storage);
    }

    /** Returns whether the node on {@code storage} must halt, see {@link #fencing}. */
    public boolean hasFenced(StorageId storage) {
        return isMarked(FENCED, storage);
    }

    private StorageRecord marking(String mark, Collection<StorageId> storages) {
        SortedMap<NodeId, StorageId> more = new TreeMap<>(peers);
        for (StorageId storage : storages) {
            more.put(new NodeId(mark + storage), storage);
        }
        return new StorageRecord(own, admission, more, group);
    }

    private boolean isMarked(String mark, StorageId storage) {
        for (Map.Entry<NodeId, StorageId> known : peers.entrySet()) { // For each message: no name is made for it.
            if (known.getValue().equals(storage) && known.getKey().value().startsWith(mark)) {
                return true;
            }
        }
        return false;
    }

    /** The same, of this group. */
    public StorageRecord of(GroupIdentity identity) {
        return new StorageRecord(own, admission, peers, Optional.of(identity));
    }
}
