package org.uitto.replicated;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.NoOpEventAdapter;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.internal.NoOpSnapshotAdapter;

/**
 * The common part of {@link EventSourcedBehavior} and {@code DurableStateBehavior}; extend one of these.
 * Tags, adapters and sequence numbers are available to entities only.
 */
public abstract class PersistentBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State> {
    private final PersistenceId persistenceId;

    /** Set by the host before each call of a handler; negative if there are no sequence numbers. */
    long sequenceNr = -1;

    /**
     * Creates the behavior. Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected PersistentBehavior(PersistenceId persistenceId) {
        this.persistenceId = Objects.requireNonNull(persistenceId, "persistenceId");
    }

    /**
     * Creates a behavior that was given features without an effect. Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected PersistentBehavior(PersistenceId persistenceId, List<String> ignored) {
        this(persistenceId);
        this.ignored = ignored;
    }

    /** Returns the id of this behavior's events in queries. The entity's type and id, or the actor's name, identify the stored data. */
    public final PersistenceId persistenceId() {
        return persistenceId;
    }

    /** Returns the tags that are stored with {@code event}, for queries by tag. Called once per event, on the leader. The default is none. */
    public Set<String> tagsFor(Event event) {
        return Set.of();
    }

    /**
     * Returns the adapter between the events and their stored form. Called once. Every replica, the leader too, applies the result of
     * {@code fromJournal}. Event streams contain the stored form.
     */
    public EventAdapter<Event, ?> eventAdapter() {
        return NoOpEventAdapter.instance();
    }

    /**
     * Returns the adapter between the state and its form in snapshots and passivated entities. Called once. Its {@code toJournal} runs
     * after every event, so keep that cheap.
     */
    public SnapshotAdapter<State> snapshotAdapter() {
        return NoOpSnapshotAdapter.instance();
    }

    /**
     * Returns the maximum number of stashed commands; empty for {@code pekko.persistence.typed.stash-capacity}. Messages to
     * {@code getSelf()} are counted separately.
     */
    public Optional<Integer> stashCapacity() {
        return Optional.empty();
    }

    /**
     * Returns the sequence number of the entity's latest event, from 1, or 0 if it has none. In the event handler that is the event being
     * applied, and in a side effect the last event of its command.
     *
     * @throws IllegalStateException if this behavior is not running as an entity
     */
    public final long lastSequenceNumber() {
        if (sequenceNr < 0) {
            throw new IllegalStateException(
                    getClass().getName()
                            + " has no sequence numbers, because it is not running as an entity. Start it with ClusterSharding.init, or test it with EventSourcedBehaviorTestKit.");
        }
        return sequenceNr;
    }

    /** Returns {@link #lastSequenceNumber()}; the context is not used. */
    public final long lastSequenceNumber(ActorContext<?> context) {
        return lastSequenceNumber();
    }

    @Override
    protected final SignalHandlerBuilder<State> newSignalHandlerBuilder() {
        return SignalHandlerBuilder.builder();
    }
}
