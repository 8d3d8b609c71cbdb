package org.uitto.entity.internal.host;

import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.storage.EntitiesSerializer;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.NumberedEventSerializer;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Route;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Describes the commands, events and states of a group of entities.
 *
 * @param configuredGroups the number of groups that the type gets if none is set yet
 */
public record EntityEnvelopes(EntityTypeKey<?> key, String firstGroup, int configuredGroups)
        implements EntityAddressing {

    /** Describes a part of a shared log by its name, which need not be valid. */
    public static EntityEnvelopes ofPart(String part) {
        EntityTypeKey<?> key = new EntityTypeKey<>(SliceOwners.typeOf(part)
                .filter(type -> type.matches("[A-Za-z0-9._-]+"))
                .orElse("unknown"));
        return new EntityEnvelopes(key, key.group(), 1);
    }

    /** Returns what {@code command} passes to the handler of an entity, or else {@code command}. */
    static Object messageIn(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return envelope.message();
        }
        return command instanceof ActivationCommand<?> own ? ActivationCommand.unwrap(own.message()) : command;
    }

    /** Like {@link EntityCommands#entityOf}, but also for the commands of the layers above. */
    static @Nullable String addresseeOf(Object command) {
        if (command instanceof EntityCommand) {
            return EntityCommands.entityOf(command);
        } else if (command instanceof Addressed addressed) {
            return addressed.entityId();
        }
        return command instanceof KeyTask task ? task.entityId() : null;
    }

    @Override
    public Address addressOf(Object command) {
        String id = addresseeOf(command);
        return new Address(
                id,
                key.sliceOf(id == null ? "" : id),
                messageIn(command),
                command instanceof ActivationCommand<?> own ? own.actor() : null,
                command instanceof EntityCommand.Erase,
                dropReasonOf(command).message());
    }

    @Override
    public Object messageOf(Object command) {
        return messageIn(command);
    }

    @Override
    public @Nullable String erasedBy(Object command) {
        return switch (command) {
            case EntityCommand.Erase<?> erase -> erase.entityId();
            case SplitCommand.EraseMoved<?> erase -> erase.entityId();
            default -> null;
        };
    }

    /** Only selects a text. The events of a command decide whether it drops anything. */
    private static Rejection dropReasonOf(Object command) {
        if (!(command instanceof ActivationCommand<?> own)) {
            return Activations.DELETED;
        }
        return own.message() instanceof ActivationCommand.Drop drop ? drop.reason() : Activations.STOPPED;
    }

    @Override
    public Object commandFor(String entityId, Object message, @Nullable Object activation) {
        return activation == null
                ? new ShardingEnvelope<>(entityId, message)
                : new ActivationCommand<>(entityId, (EntityActor<?>) activation, message);
    }

    @Override
    public Subject subjectOf(Object event) {
        if (!(event instanceof EntityEvent own)) {
            return EntityAddressing.super.subjectOf(event);
        }
        String id = own.entityId();
        return own instanceof Happened happened
                ? new Subject(id, key.sliceOf(id), happened.event(), true, Impact.NONE, null)
                : new Subject(id, key.sliceOf(id), own, false, impactOf(own), stashChangeOf(own));
    }

    @Override
    public MoveRole moveRoleOf(Object content) {
        return switch (content) {
            case EntityEvent.ChunkCopied _ -> MoveRole.COPY;
            case EntityEvent.SlicesMoved _ -> MoveRole.CUT;
            case EntityEvent.SplitUpdated _,
                    EntityEvent.SlicesReleased _,
                    EntityEvent.TimersSet _,
                    EntityEvent.Stashed _,
                    EntityEvent.Unstashed _,
                    EntityEvent.Remembered _ -> MoveRole.BOOKKEEPING;
            case Object _ -> MoveRole.NONE;
        };
    }

    private static @Nullable StashChange stashChangeOf(EntityEvent event) {
        return switch (event) {
            case EntityEvent.Stashed stashed -> new StashChange(stashed.number(), StashChange.Kind.ADDED);
            case EntityEvent.Unstashed removed ->
                new StashChange(
                        removed.number(), removed.isDropped() ? StashChange.Kind.DROPPED : StashChange.Kind.HANDLED);
            case EntityEvent.Deleted _ -> new StashChange(StashChange.ALL, StashChange.Kind.DROPPED);
            case EntityEvent.ChunkCopied _,
                    EntityEvent.Divided _,
                    EntityEvent.Erased _,
                    EntityEvent.HandoverErased _,
                    Happened _,
                    EntityEvent.Imported _,
                    EntityEvent.Remembered _,
                    EntityEvent.SlicesMoved _,
                    EntityEvent.SlicesReleased _,
                    EntityEvent.SplitUpdated _,
                    EntityEvent.TimersSet _ -> null;
        };
    }

    private static Impact impactOf(EntityEvent event) {
        return switch (event) {
            case EntityEvent.Erased _ -> Impact.ERASES;
            case EntityEvent.HandoverErased _ -> Impact.ERASES_EXCEPT_COPY;
            case EntityEvent.SlicesReleased _ -> Impact.DROPS_COPIES;
            case EntityEvent.ChunkCopied _,
                    EntityEvent.Deleted _,
                    EntityEvent.Divided _,
                    Happened _,
                    EntityEvent.Imported _,
                    EntityEvent.Remembered _,
                    EntityEvent.SlicesMoved _,
                    EntityEvent.SplitUpdated _,
                    EntityEvent.Stashed _,
                    EntityEvent.TimersSet _,
                    EntityEvent.Unstashed _ -> Impact.NONE;
        };
    }

    @Override
    public Placement placementOf(Object state, String group) {
        EntityTable entities = (EntityTable) state;
        return new Placement(
                firstGroup,
                entities.groups() == 0 && configuredGroups > 1
                        ? Optional.empty()
                        : Optional.of(
                                entities.isOutOfService()
                                        ? Slices.NONE
                                        : entities.rangeOrAll().slices()),
                entities.splitState().handover() != null,
                () -> Stream.concat(entities.layout().vacated().stream(), entities.layout().ranges().stream())
                        .map(range -> new Route(range.groupOf(key), range.slices()))
                        .toList());
    }

    @Override
    public StashRemoval removalFromStash(Object state, String entityId, long number) {
        var stash = ((EntityTable) state).mailboxOf(entityId).stash();
        return new StashRemoval(
                new EntityEvent.Unstashed(entityId, number, true), stash.contains(number) ? stash.apply(number) : null);
    }

    @Override
    public Optional<byte[]> rebuiltStateIn(Object event) {
        return RebuiltState.isIn(event) ? RebuiltState.bytesOf((Happened) event) : Optional.empty();
    }

    /** The record layout of {@link Happened} is the number of its components, the entity id, and the event with its class id. */
    @Override
    public Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs) {
        if (!manifest.equals(Integer.toString(EntitiesSerializer.HAPPENED)) || event.readVarInt(true) != 2) {
            return Optional.empty();
        }
        return Optional.ofNullable(event.readString()).map(id -> new Happened(id, unread(event, writtenAs)));
    }

    /** Returns the rest of {@code event} as a {@link StoredValue}, inside its metadata if it has any. */
    private static Object unread(Input event, ClassShapes writtenAs) {
        int start = event.position();
        if (event.readVarInt(true) - 1 == EntitiesSerializer.NUMBERED_EVENT) {
            return NumberedEventSerializer.read(event, () -> StoredValue.ofRemaining(event, writtenAs));
        }
        event.setPosition(start);
        return StoredValue.ofRemaining(event, writtenAs);
    }
}
