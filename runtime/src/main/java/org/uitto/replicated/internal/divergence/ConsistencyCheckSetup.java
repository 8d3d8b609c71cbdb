package org.uitto.replicated.internal.divergence;

import java.util.function.BiConsumer;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/**
 * What a replica needs to compare its state with those of the others.
 *
 * @param contact where this start of the replica is reached by the others; no other start has the same
 * @param network sends to the replica at a contact, at most once
 * @param budget of the node, for all its replicas
 */
public record ConsistencyCheckSetup(
        GroupId group, String contact, BiConsumer<String, ReplicaInput> network, ComparisonBudget budget) {
    /** Nothing is ever compared. */
    public static final ConsistencyCheckSetup OFF =
            new ConsistencyCheckSetup(new GroupId("none"), "", (to, message) -> {}, ComparisonBudget.NONE);
}
