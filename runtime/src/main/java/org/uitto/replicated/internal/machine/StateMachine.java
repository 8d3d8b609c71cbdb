package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;

/**
 * What a replica replicates: a single actor, or the entities of a group. The replica owns the log, the sessions and the
 * order of commands, and calls application code only through this interface.
 *
 * <p>A state is an immutable value, because the replica holds several versions at once: the committed one, those after
 * uncommitted commands, and those that other threads serialize. Every method is called on the replica's thread, and must not block.
 */
public interface StateMachine<Command, Event, State> {
    /** Returns the state before the first event. */
    State emptyState();

    /**
     * Starts to load the snapshot at index 0; empty if the log starts from the empty state. If it does not complete on this
     * node, the replica fetches a later snapshot from a peer.
     */
    Optional<CompletionStage<?>> load();

    /** Decides the effect of a command on the leader, without running it. An exception rejects the command. */
    Effect<Event, State> handle(State state, Command command);

    /** Like {@link #handle}, on any replica. Only the reply of the effect is used. */
    Effect<Event, State> read(State state, Command command);

    /** Returns the state after an event that is not in the log yet. An exception rejects its command. */
    State speculate(State state, Event event);

    /**
     * Returns the state after events from the log, which must be the same on every replica. They can no longer be rejected, so an
     * exception halts the replica.
     */
    State apply(State state, List<Event> events);

    /** Returns the value that a snapshot stores; empty if only the log can hold {@code state}. */
    Optional<Object> snapshot(State state);

    /** Returns the state that {@code snapshot} stores. An exception halts the replica. */
    State restore(Object snapshot);

    /** Returns the means to compare {@code state} between replicas; empty if it is known to depend on this node's code. */
    Optional<Checksum> checksum(State state);

    /** Returns whether a command or a read serves to end a dispute, in which the replicas' states differ and none has a majority. */
    default boolean isRepair(Object command) {
        return false;
    }

    /** Returns whether the leader handles {@code command} during a dispute. Called only then. */
    default boolean isAllowedInDispute(State state, Object command) {
        return false;
    }

    /** Returns a command for the same entity that the leader must handle before {@code command}, if there is one. Needs protocol version 4. */
    default @Nullable Command prerequisite(State state, Command command) {
        return null;
    }

    Lifecycle<Command, State> lifecycle();

    StateInspector<State> inspector();

    EntityAddressing addressing();

    /** Returns null if the state is always on the heap. */
    default @Nullable StateStore<State> store() {
        return null;
    }

    /** The checksum of one state. Any thread may compute it, which takes as long as serializing the state. */
    interface Checksum {
        /** Returns the checksum of {@code sessions}, followed by the state. */
        StateChecksum compute(byte[] sessions) throws KryoSerializationException;
    }
}
