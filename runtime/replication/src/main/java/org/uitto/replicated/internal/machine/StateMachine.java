package org.uitto.replicated.internal.machine;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Timers;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.part.CallHandler;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;

/**
 * The state machine of a replica: a single actor, or the entities of a group. The replica owns the log, the sessions
 * and the order of commands, and calls application code only through this interface.
 *
 * <p>A state is an immutable value, because the replica holds several versions at once: the committed one, those after
 * uncommitted commands, and those that other threads serialize. Every method is called on the replica's thread, and
 * must not block.
 */
public interface StateMachine<Command, Event, State> {
    /** Returns the state before the first event. */
    State emptyState();

    /** Decides a command on the leader, and stores and sends nothing. An exception rejects the command. */
    Decision<Event, State> handle(State state, Command command);

    /** Like {@link #handle}, on any replica. Only the reply of the decision is used. */
    Decision<Event, State> read(State state, Command command);

    /**
     * Returns the state after events from the log, which must be the same on every replica. They can no longer be
     * rejected, so an exception halts the replica.
     */
    State apply(State state, List<Event> events);

    /** Returns the state for one that was read from a snapshot. An exception halts the replica. */
    State restore(Object snapshot);

    /**
     * Returns the means to compare {@code state} between replicas; empty if it is known to depend on this node's code.
     */
    Optional<Checksum> checksum(State state);

    /**
     * Returns whether a command or a read is served during a dispute, in which the replicas' states differ and none has
     * a majority.
     */
    default boolean isAllowedInDispute(State state, Object command, boolean isRead) {
        return false;
    }

    /** Returns whether the receiver of {@code command} has stashed one with the idempotency key {@code key}. Only for the leader. */
    default boolean hasStashedKey(State state, Object command, String key) {
        return false;
    }

    /**
     * Returns a command for the same entity that the leader must handle before {@code command}, if there is one. Needs
     * protocol version 4.
     */
    default @Nullable Command prerequisite(State state, Command command) {
        return null;
    }

    void onNotice(State state, ReplicaNotice notice);

    /** Returns the timers that the leader runs in {@code state}. */
    TimerSchedule<Command> timers(State state);

    default FailedEntities failures(State state) {
        return FailedEntities.NONE;
    }

    default Constraints constraints(State state) {
        return Constraints.NONE;
    }

    /** Called once if this is a part of a shared log, which then runs the returned check; null if it needs none. */
    default @Nullable PartCheck joinLog() {
        return null;
    }

    /** Returns the name of a stored constraint that depends on another entity type, if there is one. */
    default Optional<String> constraintOn(State state, String type) {
        return Optional.empty();
    }

    /** Returns null unless this is the state machine of a shared log. */
    default @Nullable Parts<State> parts() {
        return null;
    }

    /** Returns whether this is a shared log, and one of its parts runs on this node. */
    default boolean runsPart(String part) {
        Parts<State> parts = parts();
        return parts != null && parts.isRunning(part);
    }

    /** Returns null unless this is a shared log. */
    default @Nullable CallHandler<State> calls() {
        return null;
    }

    /** Returns null if the state is always on the heap. */
    default @Nullable StateStore<State> store() {
        return null;
    }

    /**
     * The timers of a state.
     *
     * @param next those that the leader runs now
     * @param corrections returns the commands that correct all stored deadlines, after the clock was found to have been
     *     ahead. An empty element asks for a pause
     */
    record TimerSchedule<Command>(Timers<Command> next, Supplier<Iterator<Optional<Command>>> corrections) {}

    /**
     * The unique constraints of a group of entities.
     *
     * @param unenforceable those because of which this node's release would reject commands as the leader
     * @param isChecking whether this follower must still compare the index with its functions before it can lead
     */
    record Constraints(List<ViewStatus> statuses, UnreadableValues unenforceable, boolean isChecking) {
        public static final Constraints NONE = new Constraints(List.of(), UnreadableValues.NONE, false);
    }

    /** The checksum of one state. Any thread may compute it, which takes as long as serializing the state. */
    interface Checksum {
        /** Returns the checksum of {@code sessions}, followed by the state. */
        StateChecksum compute(byte[] sessions) throws KryoSerializationException;
    }
}
