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
        return command instanceof ActivationCommand || command instanceof EntityCommand.Ring;
    }

    @Override
    public @Nullable String erasedBy(Object command) {
        return command instanceof EntityCommand.Erase<?> erase ? erase.entityId() : null;
    }

    @Override
    public void report(Object event, RowHost.Listener listener) {
        if (event instanceof EntityEvent.Stashed stashed) {
            listener.onStashed(stashed.entityId(), stashed.number());
        } else if (event instanceof EntityEvent.Unstashed removed) {
            listener.onUnstashed(removed.entityId(), removed.number(), removed.isDropped());
        } else if (event instanceof EntityEvent.Deleted deleted) {
            listener.onDeleted(deleted.entityId());
        }
    }

    @Override
    public Object removalFromStash(String entityId, long stashNumber) {
        return new EntityEvent.Unstashed(entityId, stashNumber, true);
    }
}
