package org.uitto.entity.transactions;

import java.util.Optional;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.routing.EntityTypeRouter;

/**
 * A command for the group of an entity type.
 *
 * @param onlyLog the group of the log that must have the type; empty for any
 */
record TransactionStep(
        EntityTypeRouter router, EntityTypeKey<?> type, EntityCommand<?> command, Optional<String> onlyLog) {
    /** Names its entity, or else its type. */
    String target() {
        return command instanceof ShardingEnvelope<?> envelope ? describe(type, envelope.entityId()) : type.name();
    }

    static String describe(EntityTypeKey<?> type, String entityId) {
        return type.name() + " \"" + entityId + "\"";
    }
}
