package org.uitto.replicated.internal.protocol;

/**
 * Says whether the members with the same release should copy a replica's state, after the rollback of a migration.
 *
 * @param origin that of the state; see {@code StateOrigin}
 */
public record StateOffer(Kind kind, long origin) {
    public static final StateOffer NONE = new StateOffer(Kind.NONE, 0);

    public enum Kind {
        /** The state must not be copied. */
        NONE,
        /** The members with a higher origin copy it. */
        ORDINARY,
        /** Its owner leads as the only voter and cannot install a state, so the members with any other origin copy it. */
        OF_SOLE_VOTER
    }

    /** Returns whether it should replace a state of {@code otherOrigin}. */
    public boolean replaces(long otherOrigin) {
        return switch (kind) {
            case NONE -> false;
            case ORDINARY -> origin < otherOrigin;
            case OF_SOLE_VOTER -> origin != otherOrigin;
        };
    }
}
