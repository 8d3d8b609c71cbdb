package org.uitto.replicated;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;

/** Creates effects. A command handler obtains it from {@link ReplicatedBehavior#Effect()}. */
public class EffectFactory<Event, State> {
    private final Effect<Event, State> none = new Effect<>(List.of(), List.of());

    /**
     * Creates a factory. Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected EffectFactory() {}

    /** Replicates {@code event}. */
    public Effect<Event, State> persist(Event event) {
        return new Effect<>(List.of(event), List.of());
    }

    /**
     * Replicates {@code events} atomically: all of them or, if this leader fails too early, none. An empty list is
     * equivalent to {@link #none()}.
     */
    public Effect<Event, State> persist(List<? extends Event> events) {
        return new Effect<>(List.copyOf(events), List.of());
    }

    /**
     * Persists nothing. Side effects still wait until everything that the handler saw is committed. With {@code thenRun}, it writes a log
     * entry, so answer a read with {@link #reply}.
     */
    public Effect<Event, State> none() {
        return none;
    }

    /** Persists nothing, because the command is not supported in this state. Unless a reply is added, an ask fails with {@link ReplicationException.Rejected}, and a tell becomes a dead letter. */
    public Effect<Event, State> unhandled() {
        return new Effect<>(
                List.of(),
                List.of(new PostCommitSideEffect.Constant<>(
                        new Step.Unhandled("It is unhandled in the current state"))));
    }

    /**
     * Replies without persisting anything. The reply is linearizable: it is sent once this node has confirmed that it
     * was still the leader after the command arrived, and everything that the handler saw is committed.
     */
    public <R> Effect<Event, State> reply(ActorRef<? super R> replyTo, R message) {
        return none.thenReply(replyTo, _ -> message);
    }

    /** Persists nothing and deliberately sends no reply. */
    public Effect<Event, State> noReply() {
        return none;
    }

    /**
     * Postpones the command until {@link #unstashAll()}. The stash is replicated, and a new leader offers its commands to the entity
     * again. If it is full, the command is rejected. Only entities have a stash.
     */
    public Effect<Event, State> stash() {
        return new Effect<>(List.of(), List.of(new PostCommitSideEffect.Constant<>(Step.Control.STASH)));
    }

    /** Persists nothing, and then handles the stashed commands. Those that are stashed again wait for the next call. */
    public Effect<Event, State> unstashAll() {
        return none.thenUnstashAll();
    }

    /**
     * Stops an entity until its next command. Its stashed commands become dead letters.
     *
     * <p>In a single actor, stops the replica that handles the command, which is the leader, once everything that the handler saw is
     * committed. Its data is kept, and the other nodes of the group elect a new leader. {@code Raft.start} restarts the
     * replica.
     */
    public Effect<Event, State> stop() {
        return none.thenStop();
    }
}
