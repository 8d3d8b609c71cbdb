package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.database.ImportProgress;

/**
 * The state of {@link RevisionedStore}: all uncompacted revisions, the leases, and the users. It is immutable, so a reader such as
 * a slow watcher can keep using one instance indefinitely.
 */
@Immutable
final class Store implements KryoSerializable {
    static final Store EMPTY = new Store(
            0,
            0,
            -1,
            History.of(Revision.FIRST),
            TreePMap.empty(),
            AuthState.EMPTY,
            ImportProgress.NONE,
            TreePMap.empty());

    private final long position;
    private final long timeMillis;
    private final long compactedRevision;
    private final History history;
    private final TreePMap<Long, Lease> leases;
    private final AuthState auth;
    private final ImportProgress imported;
    private final TreePMap<Long, Long> tokenUses;

    Store(
            long position,
            long timeMillis,
            long compactedRevision,
            History history,
            TreePMap<Long, Lease> leases,
            AuthState auth,
            ImportProgress imported,
            TreePMap<Long, Long> tokenUses) {
        this.position = position;
        this.timeMillis = timeMillis;
        this.compactedRevision = compactedRevision;
        this.history = history;
        this.leases = leases;
        this.auth = auth;
        this.imported = imported;
        this.tokenUses = tokenUses;
    }

    /** Returns a number that increases with each event, and so orders the states of different replicas. */
    long position() {
        return position;
    }

    /**
     * Returns the replicated time that governs lease expiry. It advances only while there is a leader, so neither a
     * failover nor clock skew expires a lease.
     */
    long timeMillis() {
        return timeMillis;
    }

    /** Returns the revision before which history is discarded; -1 if nothing was compacted. */
    long compactedRevision() {
        return compactedRevision;
    }

    AuthState auth() {
        return auth;
    }

    /** Returns the last reported use of each token by its id, in milliseconds since the epoch. */
    TreePMap<Long, Long> tokenUses() {
        return tokenUses;
    }

    /** Records the use of tokens, and drops those that have expired. */
    Store withTokenUses(List<Long> ids, long atMillis, long ttlMillis) {
        TreeMap<Long, Long> uses = new TreeMap<>(tokenUses);
        uses.values().removeIf(usedMillis -> atMillis - usedMillis >= ttlMillis);
        ids.forEach(id -> uses.merge(id, atMillis, Math::max));
        return new Store(
                position + 1,
                timeMillis,
                compactedRevision,
                history,
                leases,
                auth,
                imported,
                TreePMap.fromSortedMap(uses));
    }

    /** Returns this state without the revisions after {@code revision}, which must be retained. */
    Store until(long revision) {
        return new Store(
                position, timeMillis, compactedRevision, history.until(revision), leases, auth, imported, tokenUses);
    }

    ImportProgress imported() {
        return imported;
    }

    /** Returns whether this store is unused, or has begun with the snapshot {@code snapshotId}. */
    boolean accepts(ByteString snapshotId) {
        if (imported.batchCount() > 0) {
            return imported.snapshotId().equals(snapshotId);
        }
        return oldest().number() == revision()
                && latest().keys().isEmpty()
                && latest().changes().isEmpty()
                && leases.isEmpty()
                && auth.equals(AuthState.EMPTY);
    }

    History history() {
        return history;
    }

    Revision latest() {
        return history.latest();
    }

    /** The number of the latest revision. */
    long revision() {
        return latest().number();
    }

    /** Returns the revision {@code number}, or null if it is compacted or in the future. */
    @Nullable
    Revision at(long number) {
        return history.at(number);
    }

    /** Returns the retained revisions from {@code number} on, in order. */
    Collection<Revision> from(long number) {
        return history.from(number);
    }

    /** Returns the oldest retained revision. */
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

    /** Returns the approximate size of a snapshot of this state. */
    long bytes() {
        return oldest().storedBytes() + historyBytes();
    }

    /** Returns the part of {@link #bytes} that is needed only for reads at older revisions. */
    long historyBytes() {
        return latest().writtenBytes() - oldest().writtenBytes();
    }

    /** Returns the state after one more event. */
    Store next(Revision revision, TreePMap<Long, Lease> nextLeases) {
        History nextHistory = revision.number() == latest().number() ? history : history.append(revision);
        return new Store(
                position + 1, timeMillis, compactedRevision, nextHistory, nextLeases, auth, imported, tokenUses);
    }

    Store with(Lease lease) {
        return next(latest(), leases.plus(lease.id(), lease));
    }

    Store with(AuthState nextAuth) {
        return new Store(position + 1, timeMillis, compactedRevision, history, leases, nextAuth, imported, tokenUses);
    }

    /** Returns the leases by id, for building the next state. */
    TreePMap<Long, Lease> leasesById() {
        return leases;
    }

    Store advanceTime(long millis) {
        return new Store(
                position + 1, timeMillis + millis, compactedRevision, history, leases, auth, imported, tokenUses);
    }

    DiscardedDeletions discardedDeletions() {
        return history.discarded();
    }

    /** Starts the summary of deletions again, because until now each replica had its own. */
    Store withReplicatedDeletions() {
        History restarted = history.with(DiscardedDeletions.startingAt(oldest().number(), true));
        return new Store(position + 1, timeMillis, compactedRevision, restarted, leases, auth, imported, tokenUses);
    }

    /** Returns the summary of deletions if it is part of the replicated state. */
    Optional<DiscardedDeletions> replicatedDeletions() {
        return Optional.of(history.discarded()).filter(DiscardedDeletions::isReplicated);
    }

    Store compacted(long revision) {
        return new Store(
                position + 1, timeMillis, revision, history.since(revision), leases, auth, imported, tokenUses);
    }

    /**
     * Returns the same keys and leases at a later revision, with everything before it compacted. The position jumps too, so that this
     * state counts as later than any state of a lost history that a node still holds.
     */
    Store bumped(long revision) {
        Revision last = latest();
        Revision only = new Revision(revision, last.keys(), List.of(), last.storedBytes(), last.writtenBytes());
        return new Store(
                Math.max(position + 1, revision),
                timeMillis,
                revision,
                History.of(only),
                leases,
                auth,
                imported,
                tokenUses);
    }

    /** Returns the entry of {@code key} before revision {@code number}; null if there was none, or it was compacted. */
    @Nullable
    KeyValue before(long number, ByteString key) {
        Revision previous = at(number - 1);
        return previous == null ? null : previous.keys().get(key);
    }

    /**
     * Two stores are equal if their oldest keys and all later changes are, which implies equal keys at every revision.
     */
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
                && replicatedDeletions().equals(store.replicatedDeletions())
                && auth.equals(store.auth)
                && imported.equals(store.imported)
                && tokenUses.equals(store.tokenUses)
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
