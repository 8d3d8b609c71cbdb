package org.uitto.internal.hosting;

import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RoleObserver;

/**
 * The instrumentation that a {@link NodeEnvironment} adds to one start of a replica: logging in production, and invariant checks in a simulation.
 *
 * @param observer observes the Raft actor, before all other observers
 * @param raft decorates the Raft actor
 * @param replica decorates the replica
 * @param behavior decorates the application's behavior
 */
public record ReplicaInstrumentation(
        RoleObserver observer,
        UnaryOperator<Behavior<RaftInput>> raft,
        UnaryOperator<Behavior<ReplicaInput>> replica,
        UnaryOperator<ReplicatedBehavior<?, ?, ?>> behavior) {}
