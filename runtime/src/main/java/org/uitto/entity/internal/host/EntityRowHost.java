package org.uitto.entity.internal.host;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.internal.machine.RowHost;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.store.internal.rows.Rows;

/**
 * Connects durable messages to the entities of a group.
 *
 * @param configuredGroups the number of groups that the type gets if none is set yet
 */
record EntityRowHost(EntityTypeKey<?> key, int configuredGroups) implements RowHost {
    @Override
    public Rows rowsOf(Object state) {
        return ((EntityTable) state).rows();
    }

    @Override
    public Object withRows(Object state, Rows rows) {
        return ((EntityTable) state).withRows(rows);
    }

    @Override
    public String nameOf(String group) {
        return key.group();
    }

    @Override
    public Optional<RowHost.Slices> slicesOf(Object state) {
        EntityTable entities = (EntityTable) state;
        return entities.groups() == 0 && configuredGroups > 1
                ? Optional.empty()
                : Optional.of(entities.rangeOrAll().slices());
    }

    @Override
    public List<RowHost.Route> routesOf(Object state, String group) {
        return ((EntityTable) state)
                .layout().ranges().stream()
                        .map(range -> new RowHost.Route(range.groupOf(key), range.slices()))
                        .toList();
    }

    @Override
    public int sliceOf(String entityId) {
        return key.sliceOf(entityId);
    }

    @Override
    public boolean hasHandover(Object state) {
        return ((EntityTable) state).splitState().handover() != null;
    }

    @Override
    public Object commandFor(String entityId, Object message) {
        return new ShardingEnvelope<>(entityId, message);
    }

    @Override
    public Object messageIn(Object command) {
        return EntityEnvelopes.messageIn(command);
    }

    @Override
    public Object withMessage(Object command, Object message) {
        return command instanceof ActivationCommand<?> own
                ? new ActivationCommand<>(own.entityId(), own.actor(), message)
                : commandFor(((ShardingEnvelope<?>) command).entityId(), message);
    }

    @Override
    public boolean isInternal(Object command) {
        return command instanceof ActivationCommand;
    }

    @Override
    public @Nullable String erasedBy(Object command) {
        return command instanceof EntityCommand.Erase<?> erase ? erase.entityId() : null;
    }

    @Override
    public @Nullable StashChange stashChangeOf(Object value) {
        if (value instanceof EntityEvent.Stashed stashed) {
            return new StashChange.Added(stashed.entityId(), stashed.number());
        } else if (value instanceof EntityEvent.Unstashed removed) {
            return new StashChange.Removed(removed.entityId(), removed.number());
        } else if (value instanceof EntityCommand.Delete<?> delete) {
            return dropOfAll(delete.entityId(), Activations.DELETED);
        } else if (value instanceof EntityCommand.ForgetImport<?> forget) {
            return dropOfAll(forget.entityId(), Activations.DELETED);
        } else if (!(value instanceof ActivationCommand<?> own)) {
            return null;
        } else if (own.message() instanceof ActivationCommand.Drop drop) {
            return new StashChange.Drop(
                    own.entityId(), drop.stashed().number(), drop.reason().message());
        } else {
            return own.message() == ActivationCommand.Step.STOP ? dropOfAll(own.entityId(), Activations.STOPPED) : null;
        }
    }

    private static StashChange dropOfAll(String entityId, Rejection reason) {
        return new StashChange.Drop(entityId, StashChange.Drop.ALL, reason.message());
    }

    @Override
    public byte[] stashedCommand(Object state, String entityId, long stashNumber) {
        return ((EntityTable) state)
                .mailboxOf(entityId)
                .stash()
                .apply(stashNumber)
                .toBytes();
    }

    @Override
    public Object removalFromStash(String entityId, long stashNumber) {
        return new EntityEvent.Unstashed(entityId, stashNumber, true);
    }
}
