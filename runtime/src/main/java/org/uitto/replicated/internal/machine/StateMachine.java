package org.uitto.replicated.internal.machine;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Decision;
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

    /** Decides a command on the leader, and stores and sends nothing. An exception rejects the command. */
    Decision<Event, State> handle(State state, Command command);

    /** Like {@link #handle}, on any replica. Only the reply of the decision is used. */
    Decision<Event, State> read(State state, Command command);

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

    /** Returns whether a command or a read is served during a dispute, in which the replicas' states differ and none has a majority. */
    default boolean isAllowedInDispute(State state, Object command, boolean isRead) {
        return false;
    }

    /** Returns a command for the same entity that the leader must handle before {@code command}, if there is one. Needs protocol version 4. */
    default @Nullable Command prerequisite(State state, Command command) {
        return null;
    }

    void onNotice(State state, ReplicaNotice notice);

    /** Returns the timers that the leader runs in {@code state}. */
    Timers<Command> timers(State state);

    /** Returns the commands that correct the stored deadlines of timers, after the clock was found to have been ahead. An empty element asks for a pause. */
    default Iterator<Optional<Command>> timerCorrections(State state) {
        return Collections.emptyIterator();
    }

    /** Returns whether {@code count} versions of the state hold as much memory as they may. */
    default boolean isMemoryExhaustedBy(int count) {
        return false;
    }

    /** Returns the entities that this node's code cannot bring up to date. */
    default FailedEntities failures(State state) {
        return FailedEntities.NONE;
    }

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
