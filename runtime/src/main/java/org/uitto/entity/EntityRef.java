package org.uitto.entity;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.Consistency;

/**
 * Refers to an entity, whether or not there was one of this id before: one that has never had an event is in its empty state. Equal to each
 * other that refers to the same. Immutable and thread-safe.
 *
 * @param <Command> what it is told
 */
public final class EntityRef<Command> {
    private final ActorSystem<?> system;
    private final EntityTypeKey<Command> typeKey;
    private final String entityId;
    private final GroupsOfType groups;
    private final ActorRef<EntityCommand<Command>> host;

    EntityRef(ActorSystem<?> system, EntityTypeKey<Command> typeKey, String entityId, GroupsOfType groups) {
        this.system = system;
        this.typeKey = typeKey;
        this.entityId = entityId;
        this.groups = groups;
        this.host = groups.hostOf(entityId);
    }

    /** Which of its type it is. */
    public String getEntityId() {
        return entityId;
    }

    /** The type of the entity. */
    public EntityTypeKey<Command> getTypeKey() {
        return typeKey;
    }

    /** Sends a command, which takes effect at most once. */
    public void tell(Command command) {
        host.tell(new ShardingEnvelope<>(entityId, command));
    }

    /**
     * Sends a command and awaits the reply, which tells that all it depends on is committed.
     *
     * @param command makes the command, given whom it is to have answered
     * @return fails with a {@link org.uitto.replicated.ReplicationException}, or with a {@link java.util.concurrent.TimeoutException} if
     *     {@code timeout} is shorter than it takes to know
     */
    public <Reply> CompletionStage<Reply> ask(Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return AskPattern.ask(
                host, replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)), timeout, system.scheduler());
    }

    /** Does what {@link #ask} does; an error in the reply fails the answer with a {@link StatusReply.ErrorMessage}. */
    public <Reply> CompletionStage<Reply> askWithStatus(
            Function<ActorRef<StatusReply<Reply>>, Command> command, Duration timeout) {
        return AskPattern.askWithStatus(
                host, replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)), timeout, system.scheduler());
    }

    /** Asks for something that changes nothing, of any replica, with the freshness that {@code consistency} says: see {@link Raft#read}. */
    public <Reply> CompletionStage<Reply> read(
            Consistency consistency, Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return groups.ask(timeout, (count, left) -> {
            SliceRange part = SliceRange.of(typeKey.slotOf(entityId), count);
            return Stages.direct(Raft.get(system)
                    .read(
                            part.groupOf(typeKey),
                            consistency instanceof Consistency.After after
                                    ? Consistency.after(after.token().of(part.number()))
                                    : consistency,
                            replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                            left));
        });
    }

    /**
     * Deletes the entity. Whoever tells it something later finds one without a past.
     *
     * @return whether there was anything to delete
     */
    public CompletionStage<Boolean> delete(Duration timeout) {
        return Stages.of(
                system,
                AskPattern.ask(
                        host, replyTo -> new EntityCommand.Delete<>(entityId, replyTo), timeout, system.scheduler()));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntityRef<?> ref
                && ref.system == system
                && ref.typeKey.equals(typeKey)
                && ref.entityId.equals(entityId);
    }

    @Override
    public int hashCode() {
        return Objects.hash(typeKey, entityId);
    }

    @Override
    public String toString() {
        return "EntityRef(" + typeKey.name() + ", " + entityId + ")";
    }
}
