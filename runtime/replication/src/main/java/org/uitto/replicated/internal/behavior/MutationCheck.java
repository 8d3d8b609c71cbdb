package org.uitto.replicated.internal.behavior;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.ChangeDetector.Change;
import org.uitto.replicated.internal.copy.ViewOfPart;

/** Rejects a command whose handlers change a mutable state in a way that other replicas would not repeat. Serves one command. */
final class MutationCheck<Event, State> {
    private final String name;
    private final StateIsolation<Event, State> isolation;
    private final MutableStateCopier copier;
    private final Predicate<State> isDeleted;

    MutationCheck(Class<?> behavior, StateIsolation<Event, State> isolation, Predicate<State> isDeleted) {
        this.name = behavior.getName();
        this.isolation = isolation;
        this.copier = isolation.copier;
        this.isDeleted = isDeleted;
    }

    /** Checks the call of the command handler, which has returned {@code events} for {@code given}, a copy of {@code state}. */
    void require(State state, State given, ChangeDetector handlerChanges, Object command, List<Event> events) {
        Optional<Change> change = handlerChanges.firstChange();
        if (change.isPresent()) {
            copier.changed(true, command, state, given, change.get());
            requireEventsRepeat(change.get(), state, given, command, events);
        }
        if (copier.hasSharedObjects() || copier.mayShareAndChange(command, events.size())) {
            requireNoChangeOfSharedObjects(state, events);
        }
    }

    /** A change by a command handler is harmless only if the events lead to the same state without it. */
    private void requireEventsRepeat(Change change, State state, State changed, Object command, List<Event> events) {
        State replayed = isolation.owns(state) ? isolation.forCall(state) : state;
        State live = changed;
        for (Event event : events) {
            replayed = isolation.apply(replayed, event);
            live = isolation.apply(live, event);
        }
        if (ValueDiff.find(replayed, live, withoutCaches(copier, changed)).isPresent()) {
            throw copier.refusal("The command handler of " + name + " changes " + change.name() + " on "
                    + command.getClass().getName()
                    + ". Only events are replicated, so the change would be lost; nothing was persisted. Persist an event"
                    + " and make the change in the event handler, or declare the field transient if it is a cache.");
        }
    }

    /** Ignores a field that the serializer of {@code state} skips, and an empty collection that a getter has put in place of null. */
    static ValueDiff.Rules withoutCaches(MutableStateCopier copier, Object state) {
        return new ValueDiff.Rules() {
            @Override
            public boolean compares(FieldModel field, Object replayed, Object live) {
                Object value = field.read(live);
                boolean isEmpty = (value instanceof Collection<?> collection && collection.isEmpty())
                        || (value instanceof Map<?, ?> map && map.isEmpty());
                return field.isSerialized()
                        && !(isEmpty && field.read(replayed) == null)
                        && (!field.isIgnoredByJackson()
                                || (copier.isWrittenByKryo(state) && copier.isWrittenByKryo(live)));
            }
        };
    }

    /** Copies and snapshots split an object that a state holds twice, so a change would reach only one of the two places. */
    void requireNoChangeOfSharedObjects(State state, List<Event> events) {
        State current = state;
        for (Event event : events) {
            current = isDeleted.test(current) ? isolation.emptyState : current;
            if (current == null) {
                current = isolation.apply(current, event);
                continue;
            }
            Optional<State> next = isolation.applyToConstant(current, event);
            if (next.isPresent()) {
                current = next.get();
                continue;
            }
            State copy = copier.copy(current, isolation.declared.state());
            ChangeDetector detector = new ChangeDetector(copy, isolation.declared.state());
            Map<ViewOfPart, Set<Object>> views = new HashMap<>();
            copier.viewsOfParts().forEach(view -> views.put(view, view.valuesIn(copy)));
            State after = isolation.applyInPlace(copy, event);
            views.forEach((view, before) -> requireNotStale(view, before, after, detector, event));
            current = after;
            Optional<Change> change = copier.changeOfSharedObject(detector);
            if (change.isPresent()) {
                throw copier.refusal("The event handler of " + name + " changes "
                        + change.get().name() + " on " + event.getClass().getName()
                        + ", in an object that the state holds in several places: " + copier.sharedPlaces()
                        + ". A snapshot stores each place separately, so they would diverge; nothing was persisted. Keep the"
                        + " object in one place and refer to it by key.");
            }
        }
    }

    /** An event handler may change a collection if it also replaces the view of it, which had the values {@code before}. */
    private void requireNotStale(
            ViewOfPart view, Set<Object> before, State after, ChangeDetector detector, Event event) {
        if (after != null
                && !before.isEmpty()
                && detector.firstChangeAt(view::shows).isPresent()
                && view.valuesIn(after).containsAll(before)) {
            throw copier.refusal("The event handler of " + name + " changes " + view.viewed() + " on "
                    + event.getClass().getName() + ", and the field " + view.holder()
                    + " holds a view of that collection. A snapshot stores the two separately, so the view would miss"
                    + " the change; nothing was persisted. Return the view from a method instead, or store a copy, as with Set.copyOf."
                    + " If only an earlier release has stored a view there, list the field in "
                    + RoundTripComparisonRules.SETTING + ".");
        }
    }
}
