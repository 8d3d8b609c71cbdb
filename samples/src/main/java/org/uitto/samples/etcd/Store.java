package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;

/**
 * The state of {@link RevisionedStore}: every revision that was not compacted, and the leases. An immutable value, so whoever has
 * one, such as a slow watcher, reads from it for as long as it likes.
 */
@Immutable
final class Store implements KryoSerializable {
    static final Store EMPTY = new Store(0, 0, -1, History.of(Revision.FIRST), TreePMap.empty());

    private final long position;
    private final long timeMillis;
    private final long compactedRevision;
    private final History history;
    private final TreePMap<Long, Lease> leases;

    Store(long position, long timeMillis, long compactedRevision, History history, TreePMap<Long, Lease> leases) {
        this.position = position;
        this.timeMillis = timeMillis;
        this.compactedRevision = compactedRevision;
        this.history = history;
        this.leases = leases;
    }

    /** A number that grows with each event: of two replicas' states, the one with the larger number is the later. */
    long position() {
        return position;
    }

    /**
     * The time by which leases end. It is replicated, and passes only while a node leads: so no lease ends because a leader was
     * lost, or because clocks differ.
     */
    long timeMillis() {
        return timeMillis;
    }

    /** The revision behind which all is forgotten; -1 if none was compacted. */
    long compactedRevision() {
        return compactedRevision;
    }

    Revision latest() {
        return history.latest();
    }

    /** The number of the latest revision. */
    long revision() {
        return latest().number();
    }

    /** The revision {@code number}, or null if it was compacted or is yet to come. */
    @Nullable
    Revision at(long number) {
        return history.at(number);
    }

    /** The revisions from {@code number} on that are still there, in order. */
    Collection<Revision> from(long number) {
        return history.from(number);
    }

    /** The oldest one that is there. */
    Revision oldest() {
        return history.oldest();
    }

    @Nullable
    Lease lease(long id) {
        return leases.get(id);
    }

    Collection<Lease> leases() {
        return leases.values();
    }

    /** How much it holds, in about the bytes of a snapshot. */
    long bytes() {
        return oldest().storedBytes() + historyBytes();
    }

    /** How much of that is there for reads at older revisions only. */
    long historyBytes() {
        return latest().writtenBytes() - oldest().writtenBytes();
    }

    /** The same after one more event. */
    Store next(Revision revision, TreePMap<Long, Lease> nextLeases) {
        History nextHistory = revision.number() == latest().number() ? history : history.append(revision);
        return new Store(position + 1, timeMillis, compactedRevision, nextHistory, nextLeases);
    }

    Store with(Lease lease) {
        return next(latest(), leases.plus(lease.id(), lease));
    }

    /** The leases by their ids, for those who make the next state. */
    TreePMap<Long, Lease> leasesById() {
        return leases;
    }

    Store later(long millis) {
        return new Store(position + 1, timeMillis + millis, compactedRevision, history, leases);
    }

    Store compacted(long revision) {
        return new Store(position + 1, timeMillis, revision, history.since(revision), leases);
    }

    /**
     * Returns the same keys and leases at a later revision, with everything before it compacted. The position jumps too, so that this
     * state counts as later than any state of a lost history that a node still holds.
     */
    Store bumped(long revision) {
        Revision last = latest();
        Revision only = new Revision(revision, last.keys(), List.of(), last.storedBytes(), last.writtenBytes());
        return new Store(Math.max(position + 1, revision), timeMillis, revision, History.of(only), leases);
    }

    /** The change of {@code key} before that of revision {@code number}; null if there was none, or it was compacted. */
    @Nullable
    KeyValue before(long number, ByteString key) {
        Revision previous = at(number - 1);
        return previous == null ? null : previous.keys().get(key);
    }

    /** Equal stores have the same oldest keys, the same changes since, and so the same keys at each revision. */
    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof Store store
                && position == store.position
                && timeMillis == store.timeMillis
                && compactedRevision == store.compactedRevision
                && leases.equals(store.leases)
                && revision() == store.revision()
                && oldest().keys().equals(store.oldest().keys())
                && changes().equals(store.changes());
    }

    private List<List<KeyValue>> changes() {
        return from(0).stream().map(Revision::changes).toList();
    }

    @Override
    public int hashCode() {
        return Objects.hash(position, timeMillis, compactedRevision, revision());
    }
}
