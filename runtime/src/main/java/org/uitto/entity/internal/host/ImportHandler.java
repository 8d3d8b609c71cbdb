package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.ImportedState;
import org.uitto.entity.OldEvent;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityRecordWithTimers;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;

/**
 * Handles an {@link Import}: applies the imported events with the entity's event handler, and persists the import
 * offset together with them. This makes imports idempotent, so a batch can safely be retried.
 */
final class ImportHandler {
    private ImportHandler() {}

    /** Thrown for an imported event that the entity cannot apply. */
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        RefusedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Returns the entity's import offset, and whether it accepts more events.
     *
     * @param record null if the entity does not exist
     * @param offset null if it was never imported
     */
    static ImportAnswer status(@Nullable EntityRecord record, @Nullable ImportOffset offset, Import<?> command) {
        if (offset == null) {
            return record == null
                    ? accepted(0)
                    : refused(0, "An entity with this id already exists and has events of its own.");
        } else if (!offset.source().equals(command.source())) {
            return refused(
                    0, "The entity with this id was imported from " + offset.source() + command.entityId() + ".");
        }
        return offset.isClosed()
                ? refused(
                        offset.upTo(),
                        "The entity has persisted events of its own since event " + offset.upTo() + " was imported.")
                : accepted(offset.upTo());
    }

    private static ImportAnswer accepted(long upTo) {
        return new ImportAnswer(upTo, Optional.empty());
    }

    private static ImportAnswer refused(long upTo, String refusal) {
        return new ImportAnswer(upTo, Optional.of(refusal));
    }

    /**
     * Returns whether the command continues the import at the entity's offset and has anything to do.
     *
     * @param status the entity's import status
     */
    static boolean isNext(Import<?> command, ImportAnswer status) {
        return status.refusal().isEmpty()
                && command.after() == status.upTo()
                && (command.isLast() || !command.events().isEmpty());
    }

    /**
     * Applies the next imported events to an entity.
     *
     * @param events receives the events to replicate
     * @param allowsSnapshots whether the group has agreed on the protocol version that {@link ImportedState} needs
     */
    static <Command> ImportAnswer apply(
            Import<Command> command,
            ActiveEntity<Command> entity,
            NestedBehaviorAdapter.Host<Object, EntityEvent> whole,
            List<EntityEvent> events,
            boolean allowsSnapshots) {
        List<EntityEvent> all = new ArrayList<>();
        Object state = entity.state();
        try {
            for (OldEvent old : command.events()) {
                for (Object sent : old.events()) {
                    // An event of another serializer is sent in a wrapper, because Kryo writes the list.
                    Object event = sent instanceof NumberedEvent wrapper ? wrapper.event() : sent;
                    EntityInstance<?> instance = entity.instance();
                    if (event instanceof ImportedState snapshot) {
                        check(instance, snapshot.state(), allowsSnapshots);
                    }
                    Object before = whole.isFinal(state) ? instance.behavior().emptyState() : state;
                    NumberedEvent stored = toStored(instance, event, old.number(), whole.defaultPersistenceId());
                    state = applyEvent(instance, before, whole.asStored(stored));
                    all.add(whole.wrap(stored, before, state));
                }
            }
        } catch (RefusedException e) {
            return refused(command.after(), String.valueOf(e.getMessage()));
        }
        boolean exists = entity.record() != null || !all.isEmpty();
        if (exists && (command.isLast() || entity.record() instanceof EntityRecordWithTimers)) {
            whole.additionalEvent(state).ifPresent(all::add);
        }
        long upTo = command.after();
        if (!command.events().isEmpty()) {
            upTo = command.events().get(command.events().size() - 1).number();
            all.add(new Imported(command.entityId(), command.source(), upTo));
        }
        events.addAll(all);
        return accepted(upTo);
    }

    /** An imported durable state becomes an ordinary event, so that it appears in streams. */
    private static NumberedEvent toStored(EntityInstance<?> instance, Object event, long number, String defaultId) {
        if (event instanceof ImportedState snapshot) {
            return instance.behavior().isDurableState()
                    ? instance.behavior().toStored(snapshot.state(), number, defaultId)
                    : NumberedEvent.of(number, event);
        }
        return instance.behavior().toStored(event, number, defaultId);
    }

    private static void check(EntityInstance<?> instance, Object state, boolean allowsSnapshots)
            throws RefusedException {
        Class<?> expected = instance.behavior().stateClass();
        if (!allowsSnapshots) {
            throw new RefusedException(
                    "This entity can only be imported with its snapshot, and importing one needs protocol version 3. Run `uitto upgrade --yes`, then import again.",
                    null);
        } else if (!expected.isInstance(state)) {
            throw new RefusedException(
                    "Its snapshot is a " + state.getClass().getName() + ", but its state is a " + expected.getName()
                            + ". Convert it with withSnapshotAdapter or translatingSnapshots.",
                    null);
        }
    }

    private static Object applyEvent(EntityInstance<?> instance, Object before, NumberedEvent event)
            throws RefusedException {
        try {
            Object next = instance.apply(before, event);
            if (next != null || instance.behavior().isPersistentBehavior()) {
                return next;
            }
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new RefusedException(failure(event) + "failed: " + e, e);
        }
        throw new RefusedException(failure(event) + "returned null.", null);
    }

    private static String failure(NumberedEvent event) {
        return "Event " + event.sequenceNr() + " is a "
                + event.event().getClass().getName() + ", and the event handler ";
    }
}
