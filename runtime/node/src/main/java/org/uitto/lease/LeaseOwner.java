package org.uitto.lease;

import org.uitto.kryo.KryoSerializable;

/**
 * Identifies one attempt of an owner to acquire a lease.
 *
 * <p>A process that restarts under the same owner name gets its lease back at once, because its predecessor must be
 * dead. Only the predecessor's messages may still be in transit.
 *
 * @param owner the owner name that the application uses; no two processes may use the same name at the same time
 * @param session the id of the keeper; a restarted owner has a new session
 * @param attempt the number of the acquisition attempt in this session, from 1, so that a delayed message of an earlier
 *     attempt cannot affect a later one
 */
record LeaseOwner(String owner, long session, long attempt) implements KryoSerializable {
    /** Returns whether both belong to the same session, and this attempt is not later than {@code other}. */
    boolean isNoLaterThan(LeaseOwner other) {
        return session == other.session && attempt <= other.attempt;
    }
}
