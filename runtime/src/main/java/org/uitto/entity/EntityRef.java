package org.uitto.entity;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.Consistency;

/**
 * A reference to an entity. The entity need not exist: one without events is in its empty state. References to the same
 * entity are equal. It is a {@link RecipientRef}, and so a target for {@code ActorContext.ask} and {@code AskPattern}. Immutable and thread-safe.
 *
 * @param <Command> the entity's command type
 */
public final class EntityRef<Command> implements InternalRecipientRef<Command> {
    private final ActorSystem<?> system;
    private final EntityTypeKey<Command> typeKey;
    private final String entityId;
    private final EntityTypeRouter groups;
    private final ActorRef<EntityCommand<Command>> host;

    EntityRef(ActorSystem<?> system, EntityTypeKey<Command> typeKey, String entityId, EntityTypeRouter groups) {
        this.system = system;
        this.typeKey = typeKey;
        this.entityId = entityId;
        this.groups = groups;
        this.host = groups.hostOf(entityId);
    }

    /** Returns the entity id. */
    public String getEntityId() {
        return entityId;
    }

    /** Returns the entity type. */
    public EntityTypeKey<Command> getTypeKey() {
        return typeKey;
    }

    /** Sends a command, which takes effect at most once. */
    @Override
    public void tell(Command command) {
        host.tell(new ShardingEnvelope<>(entityId, command));
    }

    /**
     * Sends a command and waits for the reply. A reply guarantees that everything it depends on is committed.
     *
     * @param command creates the command from the reply-to reference
     * @return the reply; fails with a {@link org.uitto.replicated.ReplicationException}, or with a
     *     {@link java.util.concurrent.TimeoutException} if the outcome is not known within {@code timeout}
     */
    public <Reply> CompletionStage<Reply> ask(Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return AskPattern.ask(
                host, replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)), timeout, system.scheduler());
    }

    /**
     * Like {@link #ask}, but unwraps a {@link StatusReply}: an error reply fails the result with a
     * {@link StatusReply.ErrorMessage}.
     */
    public <Reply> CompletionStage<Reply> askWithStatus(
            Function<ActorRef<StatusReply<Reply>>, Command> command, Duration timeout) {
        return AskPattern.askWithStatus(
                host, replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)), timeout, system.scheduler());
    }

    /** Runs a read-only command on any replica at the given consistency level; see {@link Raft#read}. */
    public <Reply> CompletionStage<Reply> read(
            Consistency consistency, Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return groups.ask(timeout, (count, remaining) -> {
            SliceRange range = SliceRange.of(typeKey.sliceOf(entityId), count);
            return CompletionStageConverter.direct(Raft.get(system)
                    .read(
                            range.groupOf(typeKey),
                            consistency instanceof Consistency.After after
                                    ? Consistency.after(after.token().of(range.number()))
                                    : consistency,
                            replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                            remaining));
        });
    }

    /**
     * Deletes the entity. A later command finds a new entity with the empty state.
     *
     * @return whether the entity existed
     */
    public CompletionStage<Boolean> delete(Duration timeout) {
        return CompletionStageConverter.of(
                system,
                AskPattern.ask(
                        host, replyTo -> new EntityCommand.Delete<>(entityId, replyTo), timeout, system.scheduler()));
    }

    /** Returns the provider of the references for asks. Not for users. */
    @InternalApi
    @Override
    public ActorRefProvider provider() {
        return ((ExtendedActorSystem) system.classicSystem()).provider();
    }

    /** Returns false, because an entity never terminates. Not for users. */
    @InternalApi
    @Override
    public boolean isTerminated() {
        return false;
    }

    /** Returns the prefix of the names of the references for asks. Not for users. */
    @InternalApi
    @Override
    public String refPrefix() {
        return typeKey.name();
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
