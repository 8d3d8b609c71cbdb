package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A lease. Its keys are deleted when it expires.
 *
 * @param id never 0
 * @param ttlSeconds its lifetime after a grant or keep-alive
 * @param endsAtMillis its expiry in replicated time, see {@link Store#timeMillis}
 * @param keys the attached keys, in order
 */
record Lease(long id, long ttlSeconds, long endsAtMillis, TreePSet<ByteString> keys) {
    static final TreePSet<ByteString> NO_KEYS = TreePSet.empty(KeySpan.ORDER);

    static Lease granted(long id, long ttlSeconds, long nowMillis) {
        return new Lease(id, ttlSeconds, expiryMillis(ttlSeconds, nowMillis), NO_KEYS);
    }

    Lease keptAlive(long nowMillis) {
        return new Lease(id, ttlSeconds, expiryMillis(ttlSeconds, nowMillis), keys);
    }

    /** Adds one tick, because the next one may be imminent and a lease must never expire early. */
    private static long expiryMillis(long ttlSeconds, long nowMillis) {
        return nowMillis + ttlSeconds * 1000 + LeaseClock.TICK.toMillis();
    }

    /** Returns {@code leases}, which have no keys yet, with the keys that are attached to them at {@code revision}. */
    static TreePMap<Long, Lease> withKeysOf(Revision revision, Map<Long, Lease> leases) {
        TreeMap<Long, Lease> attached = new TreeMap<>(leases);
        for (KeyValue each : revision.keys().values()) {
            attached.computeIfPresent(each.getLease(), (_, lease) -> lease.with(each.getKey()));
        }
        return TreePMap.fromSortedMap(attached);
    }

    Lease with(ByteString key) {
        return new Lease(id, ttlSeconds, endsAtMillis, keys.plus(key));
    }

    Lease without(ByteString key) {
        return new Lease(id, ttlSeconds, endsAtMillis, keys.minus(key));
    }

    /** Returns the remaining TTL in whole seconds; 0 if the lease is about to expire. */
    long remainingSeconds(long nowMillis) {
        return Math.max(0, endsAtMillis - LeaseClock.TICK.toMillis() - nowMillis - 1) / 1000;
    }
}
