package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A revision that is being written, from one state to the next: later steps see what earlier ones have changed. Both who handles a
 * command, to know what to answer, and who applies its event write so. Used by one thread, once.
 */
final class RevisionBuilder {
    private final Store before;
    private final long number;
    private final Revision.Next next;
    private TreePMap<Long, Lease> leases;

    RevisionBuilder(Store before) {
        this.before = before;
        this.number = before.revision() + 1;
        this.next = new Revision.Next(before.latest());
        this.leases = before.leasesById();
    }

    /** The revision that a reader would see: the one before for as long as nothing has changed. */
    long revision() {
        return next.isEmpty() ? number - 1 : number;
    }

    TreePMap<ByteString, KeyValue> keys() {
        return next.keys();
    }

    /** Puts a value under a key and attaches it to a lease, or to none if that is 0. */
    void put(ByteString key, ByteString value, long lease) {
        put(key, keys().get(key), value, lease);
    }

    /** Does the same where {@code previous} is what the key has now. */
    void put(ByteString key, @Nullable KeyValue previous, ByteString value, long lease) {
        KeyValue change = KeyValue.newBuilder()
                .setKey(previous == null ? key : previous.getKey()) // So all revisions share one.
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

    /** Deletes keys and gives what they were. */
    Collection<KeyValue> delete(KeySpan span) {
        Collection<KeyValue> deleted = span.of(keys()).values();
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

    /** Ends a lease, with its keys. */
    void revoke(long lease) {
        Lease ended = leases.get(lease);
        if (ended != null) {
            for (ByteString key : ended.keys()) {
                KeyValue attached = keys().get(key);
                if (attached != null) {
                    delete(attached);
                }
            }
            leases = leases.minus(lease);
        }
    }

    /** The state in which all of it has happened, as one event. */
    Store end() {
        return before.next(next.isEmpty() ? before.latest() : next.end(), leases);
    }
}
