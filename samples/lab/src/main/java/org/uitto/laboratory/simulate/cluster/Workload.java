package org.uitto.laboratory.simulate.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** The entity type of a run, with its requests and its checkers. Methods that check may run the world. */
public interface Workload {
    /** Returns the entity type for a process that starts. */
    Entity<?, ?> entity(SimulatedProcess process);

    /** Returns the entities that get requests. The first gets the most. */
    List<String> entityIds();

    /** Adds checks to a replica that starts. */
    default ReplicaInstrumentation instrument(NodeId node, GroupId group, ReplicaInstrumentation base) {
        return base;
    }

    /** Creates the entities that get no requests. Called whenever the cluster may lack them. */
    void populate();

    /** Sends one request, in a step of {@code sender}. */
    void send(EntityProcess sender, String entityId);

    /** Starts an operation that depends on the application's classes. */
    default CompletionStage<?> perform(Operation operation) {
        throw new IllegalArgumentException("This workload does not support " + operation);
    }

    /** Prepares for an action of the operator, and returns false if the checkers cannot judge its outcome. */
    default boolean prepare(OperatorAction action) {
        return true;
    }

    /** Returns what follows from the releases of the application that the run has deployed so far. */
    default Releases releases() {
        return new Releases() {};
    }

    /** The specification of the releases of a run. The defaults hold for a single release. */
    interface Releases {
        /** Returns whether all compute the same state from the same events, so that a rebuild changes none. */
        default boolean computeEqualStates() {
            return true;
        }

        /** Returns whether, since that time, a node has run a release that needs a field which another has removed from its snapshots. */
        default boolean lacksStateSince(long startNanos) {
            return false;
        }
    }

    /** Returns the next entity to erase, if there is one. */
    Optional<String> nextToErase();

    /** Called when an erasure is committed, and again when it is reported as complete. */
    void onErased(String entityId, boolean isComplete);

    /** Notes what is acknowledged now. The result must run whenever a new history continues from this point. */
    Runnable checkpoint();

    /** Called before a group falls behind splits that its recovery will not undo. The events in between are lost. */
    default void beforeMissedSplits() {}

    /** Called directly before most members are lost, while the clients are running. */
    default void beforeLossOfMajority() {}

    /** Called when a recovery starts a history, in which the affected entities may lack their latest events. */
    void onRecovery(Predicate<String> isAffected);

    /** Makes the state of {@code node} differ from that of the other replicas. */
    default void corrupt(NodeId node) {
        throw new UnsupportedOperationException("This workload cannot corrupt a state");
    }

    /** Checks that the current history serves {@code process}. */
    void checkService(EntityProcess process);

    /** Runs all checks. The cluster is healthy, and no other history is running. */
    void check();

    int requestCount();

    /** Returns the type with this key as {@code process} has it. */
    default SimulatedEntityType<?> typeOn(EntityProcess process, EntityTypeKey<?> key) {
        return process.entities();
    }

    /** Initializes the entity type on a node that has started, and whatever else the node runs. */
    default void host(EntityProcess node) {
        node.entities().host();
    }
}
