package org.uitto.entity.internal.rebuild;

import java.util.List;
import java.util.Optional;
import org.uitto.entity.EntityEvent;
import org.uitto.replicated.internal.events.EventReader.Persisted;

/**
 * The part of a log entry that a replay of one entity needs.
 *
 * @param timeMillis the group's time when its command was handled
 * @param events the entity's {@link EntityEvent.Happened} and {@link EntityEvent.Deleted} events, without rebuilt states
 */
record HistoryEntry(long timeMillis, Source source, List<EntityEvent> events) {
    enum Source {
        COMMAND,

        /** A batch of an import that has not started the entity's timers. */
        RUNNING_IMPORT,

        /** The last batch of an import, which always sets the timers, even if there are none. */
        FINISHED_IMPORT
    }

    /** Returns the part of {@code command} that concerns an entity, if there is one. */
    static Optional<HistoryEntry> of(String entityId, Persisted command) {
        List<EntityEvent> own = command.withoutBlanks().stream()
                .map(EntityEvent.class::cast)
                .filter(event -> event.entityId().equals(entityId) && !RebuiltState.isIn(event))
                .toList();
        Source source = sourceOf(own);
        List<EntityEvent> events = own.stream()
                .filter(event -> event instanceof EntityEvent.Happened || event instanceof EntityEvent.Deleted)
                .toList();
        return events.isEmpty() && source == Source.COMMAND
                ? Optional.empty()
                : Optional.of(new HistoryEntry(command.timeMillis(), source, events));
    }

    private static Source sourceOf(List<EntityEvent> events) {
        if (events.stream().noneMatch(EntityEvent.Imported.class::isInstance)) {
            return Source.COMMAND;
        }
        return events.stream().anyMatch(EntityEvent.TimersSet.class::isInstance)
                ? Source.FINISHED_IMPORT
                : Source.RUNNING_IMPORT;
    }
}
