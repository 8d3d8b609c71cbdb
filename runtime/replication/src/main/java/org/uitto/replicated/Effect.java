package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.effect.AppendedList;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Send;
import org.uitto.replicated.internal.effect.Step;

/**
 * The result of a command handler: events to replicate, and side effects that run once these events and everything the
 * handler saw are committed. Immutable; created by {@link EffectFactory}.
 *
 * <p>Side effects run on the leader that handled the command, at most once, in the order in which they were added and
 * in the order of the commands. They do not run if that leader fails before it learns of the commit, although the
 * events may still be committed. The reply to the command's own reply-to reference is an exception: it is stored in the
 * log with the events, so any later leader can send it.
 */
public class Effect<Event, State> {
    private static final int MAX_COPIED_STEPS = 8;

    private final List<Event> events;
    private final List<PostCommitSideEffect<State>> steps;

    Effect(List<Event> events, List<PostCommitSideEffect<State>> steps) {
        this.events = events;
        this.steps = steps;
    }

    /**
     * Creates a copy of {@code effect}, for the subclasses that restrict the next calls. Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected Effect(Effect<Event, State> effect) {
        this(effect.events, effect.steps);
    }

    List<Event> events() {
        return events;
    }

    List<PostCommitSideEffect<State>> steps() {
        return steps;
    }

    /**
     * Runs {@code callback} after the commit, with the state after this command's events.
     *
     * @param <S> the expected subtype of that state, as in {@code thenRun((Opened account) -> ...)}; the callback fails
     *     if the state has another type
     */
    @SuppressWarnings("unchecked")
    public <S extends State> Effect<Event, State> thenRun(Consumer<S> callback) {
        return then(new PostCommitSideEffect.Run<>((Consumer<State>) callback));
    }

    /** Runs {@code callback} after the commit. */
    public Effect<Event, State> thenRun(Runnable callback) {
        return then(new PostCommitSideEffect.Run<>(_ -> callback.run()));
    }

    /**
     * Sends a reply to {@code replyTo} after the commit. The reply is computed from the state after this command's
     * events.
     *
     * @param message a pure function. It is called right after the command is handled, before the commit. A reply
     *     to the command's sender is stored in the log with the events; if it cannot be serialized, the command is rejected.
     *     A reply to another actor that follows {@code thenRun} is computed after that callback
     */
    public <R> Effect<Event, State> thenReply(ActorRef<? super R> replyTo, Function<State, R> message) {
        return then(new PostCommitSideEffect.Reply<>(replyTo.unsafeUpcast(), message::apply));
    }

    /**
     * Sends a durable message. Unlike a side effect, it is committed with the events, and takes effect exactly once, in order for each
     * sender and receiver. If the outbox is full, the command fails with {@link ReplicationException.OutboxFull}. In a trace, the
     * receiver's span is a child of the sender's.
     *
     * @param receiver an {@code EntityRef}, or a reference from {@code Raft.start} or {@code Raft.ref}
     * @param message a serializable command of the receiver
     * @throws IllegalArgumentException for any other reference
     */
    public <M> Effect<Event, State> thenSend(RecipientRef<M> receiver, M message) {
        return receiver instanceof EntityType.Ref<?> entity
                ? sendTo(entity.typeKey(), entity.entityId(), message)
                : then(new Send<>(Send.groupOf(receiver), "", 0, message));
    }

    /** Like {@link #thenSend(RecipientRef, Object)}, to the entity with this {@code EntityTypeKey} and id. */
    public <M> Effect<Event, State> thenSend(EntityType<M> type, String entityId, M message) {
        return sendTo(type, entityId, message);
    }

    /** Like {@link #thenSend(RecipientRef, Object)}, to the single replicated actor with this command type and name. */
    public <M> Effect<Event, State> thenSend(Class<M> commands, String name, M message) {
        return then(new Send<>(new GroupId(name).value(), "", 0, message));
    }

    private Effect<Event, State> sendTo(EntityType<?> type, String entityId, Object message) {
        if (entityId.isEmpty() || entityId.length() > Send.MAX_ID_LENGTH) {
            throw new IllegalArgumentException("The entity id of thenSend must have 1 to " + Send.MAX_ID_LENGTH
                    + " characters, not " + entityId.length());
        }
        return then(new Send<>(type.group(), entityId, type.sliceOf(entityId), message));
    }

    /** Documents that the command deliberately has no reply. Has no other effect. */
    public Effect<Event, State> thenNoReply() {
        return this;
    }

    /** Handles the entity's {@linkplain EffectFactory#stash() stashed} commands after the commit, before any other. */
    public Effect<Event, State> thenUnstashAll() {
        return then(new PostCommitSideEffect.Constant<>(Step.Control.UNSTASH_ALL));
    }

    /** Stops the entity, or the replica of a single actor, after the commit; see {@link EffectFactory#stop()}. */
    public Effect<Event, State> thenStop() {
        return then(new PostCommitSideEffect.Constant<>(Step.Control.STOP));
    }

    private Effect<Event, State> then(PostCommitSideEffect<State> step) {
        if (steps.isEmpty()) {
            return new Effect<>(events, List.of(step));
        }
        if (steps.size() >= MAX_COPIED_STEPS) {
            return new Effect<>(events, AppendedList.of(steps, step));
        }
        List<PostCommitSideEffect<State>> more = new ArrayList<>(steps);
        more.add(step);
        return new Effect<>(events, more);
    }
}
