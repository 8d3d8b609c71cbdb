package org.uitto.entity.importing;

/** Why an entity can't be brought, or not further. The others go on. */
final class EntitySkippedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    EntitySkippedException(String reason) {
        super(reason, null, false, false); // Told to a user, who has no use for a stack trace.
    }
}
