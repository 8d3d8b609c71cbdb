package org.uitto.replicated.internal.divergence;

import java.util.function.BiConsumer;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/**
 * The parameters that a replica needs to compare its state with those of the others.
 *
 * @param contact the unique address of this incarnation of the replica
 * @param network sends a message to the replica at an address, at most once
 * @param budget the CPU budget for comparisons, shared by all replicas of the node
 * @param checks the node's budget for serialization checks
 */
public record ConsistencyCheckSetup(
        GroupId group,
        String contact,
        BiConsumer<String, ReplicaInput> network,
        ComparisonBudget budget,
        CheckBudget checks) {}
