package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Builds the next state from a series of writes; later writes see earlier ones. Used both by the command handler, to
 * compute the reply, and by the event handler. Single-use and not thread-safe.
 */
final class RevisionBuilder {
    private final Store before;
    private final long number;
    private final Revision.Next next;
    private TreePMap<Long, Lease> leases;
    private long deletedCount;

    RevisionBuilder(Store before) {
        this.before = before;
        this.number = before.revision() + 1;
        this.next = new Revision.Next(before.latest());
        this.leases = before.leasesById();
    }

    /** Returns the revision that a reader would see: the previous one until something has changed. */
    long revision() {
        return next.isEmpty() ? number - 1 : number;
    }

    TreePMap<ByteString, KeyValue> keys() {
        return next.keys();
    }

    /** Puts a value under a key whose current entry is {@code previous}, and attaches it to a lease; 0 means no lease. */
    void put(ByteString key, @Nullable KeyValue previous, ByteString value, long lease) {
        KeyValue change = KeyValue.newBuilder()
                .setKey(previous == null ? key : previous.getKey()) // All revisions share one key instance.
                .setValue(value)
                .setLease(lease)
                .setCreateRevision(previous == null ? number : previous.getCreateRevision())
                .setModRevision(number)
                .setVersion(previous == null ? 1 : previous.getVersion() + 1)
                .build();
        if (previous != null && previous.getLease() != lease) {
            detach(previous);
        }
        Lease holder = leases.get(lease);
        if (holder != null && (previous == null || previous.getLease() != lease)) {
            leases = leases.plus(lease, holder.with(key));
        }
        next.add(change, previous);
    }

    /** Deletes the keys in {@code span} and returns their previous entries. */
    Collection<KeyValue> delete(KeySpan span) {
        Collection<KeyValue> deleted = span.of(keys()).values();
        deletedCount += deleted.size();
        RequestBudget.releaseEventLoop(deletedCount);
        for (KeyValue each : deleted) {
            delete(each);
        }
        return deleted;
    }

    private void delete(KeyValue each) {
        detach(each);
        KeyValue deletion = KeyValue.newBuilder()
                .setKey(each.getKey())
                .setModRevision(number)
                .build();
        next.add(deletion, each);
    }

    private void detach(KeyValue from) {
        Lease holder = leases.get(from.getLease());
        if (holder != null) {
            leases = leases.plus(holder.id(), holder.without(from.getKey()));
        }
    }

    /** Removes a lease and deletes its keys. */
    void revoke(long lease) {
        Lease revoked = leases.get(lease);
        if (revoked != null) {
            RequestBudget.releaseEventLoop(revoked.keys().size());
            for (ByteString key : revoked.keys()) {
                KeyValue attached = keys().get(key);
                if (attached != null) {
                    delete(attached);
                }
            }
            leases = leases.minus(lease);
        }
    }

    /** Returns the state with all writes applied as one event. */
    Store build() {
        return before.next(next.isEmpty() ? before.latest() : next.build(), leases);
    }
}
