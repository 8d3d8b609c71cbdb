package org.uitto.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.failure.internal.UserFailures;
import org.uitto.replicated.internal.behavior.HostedBehavior;

/**
 * What an {@link Import} comes to: old events go through the event handler of their entity, and how far it has come is written with them. So
 * the same ones may come again, as often as somebody is in doubt, and count once.
 */
final class ImportedEvents {
    private ImportedEvents() {}

    /** An old event that an entity can't have had. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        Refusal(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * How far an entity is, and whether more may follow.
     *
     * @param cell null if there is no such entity
     * @param mark null if it was never imported
     */
    static ImportAnswer standing(@Nullable EntityRecord cell, @Nullable ImportOffset mark, Import<?> order) {
        if (mark == null) {
            return cell == null
                    ? open(0)
                    : refused(0, "An entity of this id is there already, with events of its own.");
        } else if (!mark.source().equals(order.source())) {
            return refused(0, "The entity of this id is " + mark.source() + order.entityId() + ".");
        }
        return mark.isOver()
                ? refused(
                        mark.upTo(),
                        "The entity has had events of its own since event " + mark.upTo() + " was imported.")
                : open(mark.upTo());
    }

    private static ImportAnswer open(long upTo) {
        return new ImportAnswer(upTo, Optional.empty());
    }

    private static ImportAnswer refused(long upTo, String refusal) {
        return new ImportAnswer(upTo, Optional.of(refusal));
    }

    /**
     * Whether there is anything to do.
     *
     * @param standing of the entity
     */
    static boolean isNext(Import<?> order, ImportAnswer standing) {
        return standing.refusal().isEmpty()
                && order.after() == standing.upTo()
                && (order.isLast() || !order.events().isEmpty());
    }

    /**
     * Tells an entity old events that are next.
     *
     * @param events gets what is to be replicated
     * @param allowsSnapshots whether the group has agreed on the protocol version that {@link ImportedState} needs
     */
    static <Command> ImportAnswer tell(
            Import<Command> order,
            ActiveEntity<Command> entity,
            HostedBehavior.Whole<Object, Object, EntityEvent> whole,
            List<EntityEvent> events,
            boolean allowsSnapshots) {
        List<EntityEvent> all = new ArrayList<>();
        Object state = entity.state();
        try {
            for (OldEvent old : order.events()) {
                for (Object event : old.events()) {
                    EntityInstance<?> life = entity.instance();
                    if (event instanceof ImportedState snapshot) {
                        check(life, snapshot.state(), allowsSnapshots);
                    }
                    Object before = whole.isOver(state) ? life.behavior().emptyState() : state;
                    state = after(life, before, old.number(), event);
                    all.add(whole.inWhole(event, before, state));
                }
            }
        } catch (Refusal e) {
            return refused(order.after(), String.valueOf(e.getMessage()));
        }
        boolean isThere = entity.record() != null || !all.isEmpty();
        if (isThere && (order.isLast() || entity.record() instanceof TimedEntityRecord)) {
            whole.inAddition(state).ifPresent(all::add);
        }
        if (!order.events().isEmpty()) {
            all.add(new Imported(order.entityId(), order.source(), order.upTo()));
        }
        events.addAll(all);
        return open(order.upTo());
    }

    private static void check(EntityInstance<?> life, Object state, boolean allowsSnapshots) throws Refusal {
        Class<?> expected = life.behavior().stateClass();
        if (!allowsSnapshots) {
            throw new Refusal(
                    "It needs its snapshot, and importing one needs protocol version 3. Run `uitto upgrade --yes`, then import again.",
                    null);
        } else if (!expected.isInstance(state)) {
            throw new Refusal(
                    "Its snapshot is a " + state.getClass().getName() + ", but its state is a " + expected.getName()
                            + ". Convert it with withSnapshotAdapter or translatingSnapshots.",
                    null);
        }
    }

    private static Object after(EntityInstance<?> life, Object before, long number, Object event) throws Refusal {
        try {
            Object next = life.apply(before, event);
            if (next != null) {
                return next;
            }
        } catch (Throwable thrown) {
            Throwable e = UserFailures.contain(thrown);
            throw new Refusal(failure(number, event) + "fails: " + e, e);
        }
        throw new Refusal(failure(number, event) + "has no state after it.", null);
    }

    private static String failure(long number, Object event) {
        return "Event " + number + " is a " + event.getClass().getName() + ", and the event handler ";
    }
}
