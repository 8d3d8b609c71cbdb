package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * Handles an {@link Import}: applies the imported events with the entity's event handler, and persists the import
 * offset together with them. This makes imports idempotent, so a batch can safely be retried.
 */
final class ImportHandler {
    private ImportHandler() {}

    /** Thrown for an imported event that the entity cannot apply. */
    static final class RefusedException extends Exception {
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

    static ImportAnswer accepted(long upTo) {
        return new ImportAnswer(upTo, Optional.empty());
    }

    static ImportAnswer refused(long upTo, String refusal) {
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

    /** Applies the next imported events to an entity, and returns them. */
    static <Command> List<AppliedEvent<Object>> apply(
            Import<Command> command, EntityInvoker<Command>.Invocation invocation) throws RefusedException {
        List<AppliedEvent<Object>> all = new ArrayList<>();
        HandlerRunner<Command, Object, Object> runner =
                invocation.entity().instance().runner();
        Life<Object> life = invocation.entity().life();
        for (OldEvent old : command.events()) {
            for (Object sent : old.events()) {
                // An event of another serializer is sent in a wrapper, because Kryo writes the list.
                Object event = sent instanceof NumberedEvent wrapper ? wrapper.event() : sent;
                if (event instanceof ImportedState snapshot) {
                    check(runner, snapshot.state());
                }
                NumberedEvent stored = toStored(runner, event, old.number(), invocation.defaultPersistenceId());
                AppliedEvent<Object> applied = applyEvent(runner, life, stored, invocation.readBack(stored.event()));
                all.add(applied);
                life = runner.lifeAfter(applied);
            }
        }
        return all;
    }

    /** An imported durable state becomes an ordinary event, so that it appears in streams. */
    private static NumberedEvent toStored(
            HandlerRunner<?, Object, Object> runner, Object event, long number, String defaultId) {
        if (event instanceof ImportedState snapshot) {
            return runner.isDurableState()
                    ? runner.toStored(snapshot.state(), number, defaultId)
                    : NumberedEvent.of(number, event);
        }
        return runner.toStored(event, number, defaultId);
    }

    private static void check(HandlerRunner<?, Object, Object> runner, Object state) throws RefusedException {
        Class<?> expected = runner.stateClass();
        if (!expected.isInstance(state)) {
            throw new RefusedException(
                    "Its snapshot is a " + state.getClass().getName() + ", but its state is a " + expected.getName()
                            + ". Convert it with withSnapshotAdapter or translatingSnapshots.",
                    null);
        }
    }

    private static AppliedEvent<Object> applyEvent(
            HandlerRunner<?, Object, Object> runner, Life<Object> life, NumberedEvent event, Object readBack)
            throws RefusedException {
        try {
            return runner.apply(life, event, _ -> readBack);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new RefusedException(
                    "Event " + event.sequenceNr() + " is a "
                            + event.event().getClass().getName() + ", and the event handler failed: " + e,
                    e);
        }
    }
}
