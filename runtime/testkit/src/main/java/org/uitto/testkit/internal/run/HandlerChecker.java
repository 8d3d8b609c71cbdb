package org.uitto.testkit.internal.run;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.uitto.entity.internal.host.ActivationCommand;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.DetectedBug.Kind;
import org.uitto.testkit.internal.support.ValueComparator;
import org.uitto.testkit.internal.support.ValueComparator.Fingerprint;
import org.uitto.testkit.internal.support.ValueFormatter;

/**
 * Checks every call of a behavior's handlers in one run. Handlers must not mutate the state that they are given, give
 * different results for the same event, or have side effects before their events are committed.
 *
 * <p>It misses a message to an actor that is already runnable, and reports equivalent states as different if neither
 * {@code equals} nor their bytes agree.
 */
final class HandlerChecker<Command, Event, State>
        implements InterceptedBehavior.EventInterceptor<Command, Event, State> {
    private static final int MAX_TRACKED_STATES = 256;
    private static final int MAX_REPLAYED_EVENTS = 100;

    private final String name;
    private final ValueComparator values;
    private final Consumer<DetectedBug> report;
    private final Supplier<List<String>> replied;
    private final IntSupplier scheduledCount;
    private final IdentityHashMap<Object, TrackedState> known = new IdentityHashMap<>();
    private final Deque<Object> remembered = new ArrayDeque<>();
    private final List<Applied<Event, State>> applied = new ArrayList<>();
    private boolean mayAct;

    /** A state's fingerprint when it was first seen, and where that was. */
    private record TrackedState(Fingerprint print, String source) {}

    /** An event, with the states before and after it. */
    record Applied<Event, State>(State before, Event event, State after) {}

    /**
     * Creates a checker.
     *
     * @param name the behavior's name, for messages
     * @param replied the commands whose clients have received a reply so far
     * @param scheduledCount the number of actor tasks that are ready to run
     */
    HandlerChecker(
            String name,
            ValueComparator values,
            Consumer<DetectedBug> report,
            Supplier<List<String>> replied,
            IntSupplier scheduledCount) {
        this.name = name;
        this.values = values;
        this.report = report;
        this.replied = replied;
        this.scheduledCount = scheduledCount;
    }

    /** Returns the first events that were applied, to be replayed later. */
    List<Applied<Event, State>> applied() {
        return applied;
    }

    /** Returns the listener for changes to the private copies that handlers get of a mutable state. */
    MutableStateCopier.Listener listener(boolean allowsMutableState) {
        return new MutableStateCopier.Listener() {
            @Override
            public void stateChanged(
                    boolean byCommandHandler, Object message, Object before, Object changed, String field) {
                if (byCommandHandler || !allowsMutableState) {
                    report.accept(new DetectedBug(
                            Kind.STATE_CHANGED,
                            "The " + (byCommandHandler ? "command" : "event") + " handler of " + name
                                    + " changes the state in place while handling " + ValueFormatter.text(message)
                                    + " (in " + field + "): it was " + ValueFormatter.text(before)
                                    + " when the handler was called and is now " + ValueFormatter.text(changed) + ". "
                                    + (byCommandHandler
                                            ? "Only events are replicated: make the change in the event handler."
                                            : "This works, but makes the node copy the state for each command. Return a new state, or"
                                                    + " call ReplicatedTestKit.allowingMutableState().")));
                }
            }

            @Override
            public void refused(String reason) {
                report.accept(new DetectedBug(Kind.STATE_CHANGED, reason));
            }

            @Override
            public void mayUseActor() {
                mayAct = true;
            }
        };
    }

    @Override
    public Decision<Event, State> command(State state, Command command, Supplier<Decision<Event, State>> handler) {
        String description = ValueFormatter.text(command);
        Fingerprint before = track(state, "it was given to the command handler for " + description);
        List<String> repliedBefore = replied.get();
        int scheduledBefore = scheduledCount.getAsInt();
        mayAct = command instanceof ActivationCommand || command instanceof UniqueCommand;
        try {
            return handler.get();
        } finally {
            requireUnchanged(
                    state,
                    before,
                    "The command handler of " + name + " changes the state in place while handling " + description);
            requireNoReply(description, repliedBefore);
            requireNoSideEffect(description, scheduledBefore);
        }
    }

    @Override
    public State event(State state, Event event, EventHandler<State, Event> handler) {
        String description = ValueFormatter.text(event);
        Fingerprint stateBefore = track(state, "it was given to the event handler for " + description);
        Fingerprint eventBefore = values.fingerprint(event);
        State after = handler.apply(state, event);
        requireUnchanged(
                state,
                stateBefore,
                "The event handler of " + name + " changes the state in place while handling " + description);
        if (!values.fingerprint(event).matches(eventBefore)) {
            report.accept(new DetectedBug(
                    Kind.STATE_CHANGED,
                    "The event handler of " + name + " changes the event " + eventBefore.text() + ": afterwards it is "
                            + ValueFormatter.text(event)
                            + ". Other replicas apply the event as it was. Modify a copy instead."));
        }
        requireSame(new Applied<>(state, event, after), handler.apply(state, event), "immediately");
        if (applied.size() < MAX_REPLAYED_EVENTS) {
            applied.add(new Applied<>(state, event, after));
        }
        remember(after, "the event handler returned it for " + description);
        return after;
    }

    /** Reports a finding if replaying an event gave a different state. */
    void requireSame(Applied<Event, State> first, State again, String when) {
        // Without a log, an event also changes the rows of unique keys. A replica gets these in an event of their own.
        Object comparable = again;
        if (again instanceof StoredValues stored && !stored.rows().isEmpty()) {
            comparable = stored.withRows(StoredValues.rowsOf(first.after()));
        }
        if (!values.same(first.after(), comparable)) {
            report.accept(
                    new DetectedBug(
                            Kind.EVENT_HANDLER_NOT_DETERMINISTIC,
                            "The event handler of " + name + " is not deterministic: "
                                    + ValueFormatter.text(first.event()) + " applied to "
                                    + ValueFormatter.text(first.before()) + " gave "
                                    + ValueFormatter.text(first.after()) + " and, applied again " + when + ", "
                                    + ValueFormatter.text(again)
                                    + ". Every replica applies every event itself, so the replicas would diverge. Anything that depends on the clock, on randomness or on more than the state and the event belongs in the command handler, which stores the result in the event."));
        }
    }

    /** Returns a finding if any recent state was mutated after it was first seen. */
    Optional<DetectedBug> changedState() {
        return remembered.stream()
                .flatMap(state -> changedState(state, values.fingerprint(state)).stream())
                .findFirst();
    }

    private Optional<DetectedBug> changedState(Object state, Fingerprint now) {
        return Optional.ofNullable(known.get(state))
                .filter(earlier -> !earlier.print().matches(now))
                .map(earlier -> changed(
                        "A state of " + name + " was changed after it had been passed to or returned by a handler",
                        earlier,
                        now.text()));
    }

    private Fingerprint track(State state, String as) {
        Fingerprint now = values.fingerprint(state);
        changedState(state, now).ifPresent(report);
        if (!known.containsKey(state)) {
            remember(state, as);
        }
        return now;
    }

    private void requireUnchanged(State state, Fingerprint before, String problem) {
        Fingerprint now = values.fingerprint(state);
        if (!now.matches(before)) {
            report.accept(changed(problem, new TrackedState(before, "it was given to the handler"), now.text()));
        }
    }

    private static DetectedBug changed(String problem, TrackedState earlier, String now) {
        return new DetectedBug(
                Kind.STATE_CHANGED,
                problem + ": it was " + earlier.print().text() + " when " + earlier.source() + " and is now " + now
                        + ". Replicas keep several versions of a state. Do not change one that is declared @Immutable, or one"
                        + " that an event handler has returned.");
    }

    private void requireNoReply(String command, List<String> repliedBefore) {
        replied.get().stream()
                .filter(each -> !repliedBefore.contains(each))
                .findFirst()
                .ifPresent(
                        _ -> report.accept(
                                new DetectedBug(
                                        Kind.SIDE_EFFECT_BEFORE_COMMIT,
                                        "The command handler of " + name + " replies too early: the reply to " + command
                                                + " was sent while the handler ran, before its event was committed on a majority. If this leader fails now, the client has a reply to a command that never took effect. Leave the reply to the effect: Effect().persist(...).thenReply(replyTo, state -> ...), or Effect().reply(replyTo, ...) if nothing is persisted.")));
    }

    private void requireNoSideEffect(String command, int scheduledBefore) {
        if (!mayAct && scheduledCount.getAsInt() > scheduledBefore) {
            report.accept(
                    new DetectedBug(
                            Kind.SIDE_EFFECT_BEFORE_COMMIT,
                            "The command handler of " + name + " acts too early: on " + command
                                    + " it sent a message or started a task while it ran, before its event was committed on a majority. If this leader fails now, that side effect belongs to a command that never took effect. Leave it to the effect: Effect().persist(...).thenRun(state -> ...)."));
        }
    }

    private void remember(Object state, String source) {
        if (state != null && known.put(state, new TrackedState(values.fingerprint(state), source)) == null) {
            remembered.add(state);
            if (remembered.size() > MAX_TRACKED_STATES) {
                known.remove(remembered.remove());
            }
        }
    }
}
