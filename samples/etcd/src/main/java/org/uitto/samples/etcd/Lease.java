package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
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
