package org.uitto.testkit.persistence;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Deletable;
import org.uitto.entity.internal.actor.Stash;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/** One activation of a behavior, run by the adapter that runs entities. Events commit at once. Not thread-safe. */
final class InMemoryEntity<Command, Event, State> {
    private final NestedBehaviorAdapter<Command, Event, State> behavior;
    private final @Nullable Deletable<State> deletable;
    private final SerializationVerifier verifier;
    private final InMemoryJournal journal;
    private final Stash<Command> stash = new Stash<>();
    private State state;
    private long sequenceNr;

    /**
     * The result of a command.
     *
     * @param state the state after the events, even if it is a deleted one
     * @param isStopped whether the effect requested a stop
     */
    record Outcome<Event, State>(
            List<Event> events, State state, List<SentMessage> sent, boolean isUnhandled, boolean isStopped) {}

    /** Recovers the state from {@code journal}, and delivers the signals of an activation. */
    @SuppressWarnings("unchecked")
    InMemoryEntity(
            ReplicatedBehavior<Command, Event, State> own, SerializationVerifier verifier, InMemoryJournal journal) {
        this.behavior = new NestedBehaviorAdapter<>(own, verifier.copier());
        this.deletable = own instanceof Deletable ? (Deletable<State>) own : null;
        this.verifier = verifier;
        this.journal = journal;
        behavior.endAt(this::isDeleted);
        Object snapshot = journal.snapshot();
        state = snapshot == null ? behavior.emptyState() : behavior.fromSnapshot(snapshot);
        for (NumberedEvent event : journal.events()) {
            advance(behavior.apply(state, event), event.sequenceNr());
        }
        verify(state);
        behavior.setSequenceNr(sequenceNr);
        behavior.signal(state, new ReplicaSignal.RecoveryCompleted());
        behavior.signal(state, new ReplicaSignal.LeadershipGained(1));
    }

    /** Returns a journal that holds {@code state}, unless it is null, and then {@code events}. */
    InMemoryJournal journalOf(@Nullable State initial, List<Event> events) {
        InMemoryJournal filled =
                new InMemoryJournal(initial == null ? null : verifier.state(behavior.toSnapshot(initial)));
        List<NumberedEvent> stored = new ArrayList<>();
        events.forEach(event -> stored.add(readBack(behavior.toStored(event, stored.size() + 1, ""))));
        filled.append(stored);
        return filled;
    }

    State state() {
        return state;
    }

    /** Returns whether the behavior has a handler for {@code signal}. */
    boolean signal(Signal signal) {
        return behavior.signal(state, signal);
    }

    /** Delivers {@code PostStop}, and drops the stash. */
    void stop() {
        stash.items().forEach(verifier.system().deadLetters()::tell);
        signal(PostStop.instance());
    }

    /** Handles a command, and then those that it releases from the stash. The outcome has the events of all. */
    Outcome<Event, State> handle(Command command) {
        Outcome<Event, State> first = handleOne(command);
        Outcome<Event, State> last = first;
        List<Event> events = new ArrayList<>(first.events());
        List<SentMessage> sent = new ArrayList<>(first.sent());
        while (!last.isStopped()) {
            Command next = stash.poll();
            if (next == null) {
                break;
            }
            last = handleOne(next);
            events.addAll(last.events());
            sent.addAll(last.sent());
        }
        return new Outcome<>(
                List.copyOf(events), last.state(), List.copyOf(sent), first.isUnhandled(), last.isStopped());
    }

    /** Handles a command and runs its side effects. Nothing is persisted if a handler throws or a value cannot be serialized. */
    private Outcome<Event, State> handleOne(Command command) {
        Invocation invocation = new Invocation();
        Effect<NumberedEvent, Object> effect = behavior.handle(state, command, invocation, Optional.empty());
        List<Runnable> sideEffects = new ArrayList<>();
        List<SentMessage> sent = new ArrayList<>();
        boolean isUnhandled = false;
        for (PostCommitSideEffect<Object> step : Inside.steps(effect)) { // They ignore the host's state.
            if (step instanceof PostCommitSideEffect.Reply<Object> reply) {
                Object message = reply.messageFor(invocation);
                verifier.reply(message);
                sideEffects.add(() -> reply.replyTo().tell(message));
            } else if (step instanceof PostCommitSideEffect.Run<Object> run) {
                sideEffects.add(() -> run.callback().accept(invocation));
            } else if (step instanceof PostCommitSideEffect.Send<Object> send) {
                verifier.command(send.message());
                sent.add(new SentMessage(send.group(), send.entityId(), send.message()));
            } else if (step instanceof PostCommitSideEffect.Stash) {
                stash.requireRoom(behavior.stashCapacity(), verifier.system());
                stash.add(command);
            } else if (step instanceof PostCommitSideEffect.UnstashAll) {
                sideEffects.add(stash::unstashAll);
            }
            invocation.isStopped |= step instanceof PostCommitSideEffect.Stop;
            isUnhandled |= step instanceof PostCommitSideEffect.Unhandled;
        }
        List<NumberedEvent> stored = Inside.events(effect);
        journal.append(stored);
        advance(invocation.after, sequenceNr + stored.size());
        sideEffects.forEach(Runnable::run);
        return new Outcome<>(List.copyOf(invocation.events), invocation.after, sent, isUnhandled, invocation.isStopped);
    }

    private void advance(State next, long lastSequenceNr) {
        state = isDeleted(next) ? behavior.emptyState() : next;
        sequenceNr = lastSequenceNr;
    }

    private boolean isDeleted(@Nullable State candidate) {
        return candidate != null && deletable != null && deletable.isDeleted(candidate);
    }

    private NumberedEvent readBack(NumberedEvent event) {
        return event.withEvent(verifier.event(event.event()));
    }

    private void verify(@Nullable State candidate) {
        if (candidate != null && verifier.states()) {
            behavior.fromSnapshot(verifier.state(behavior.toSnapshot(candidate)));
        }
    }

    /** Collects the results of one command. */
    private final class Invocation implements NestedBehaviorAdapter.Host<State, NumberedEvent> {
        final List<Event> events = new ArrayList<>();
        State after = state;
        boolean isStopped;

        @Override
        public long lastSequenceNr() {
            return sequenceNr;
        }

        @Override
        public boolean isFinal(State candidate) {
            return isDeleted(candidate);
        }

        @Override
        public NumberedEvent asStored(NumberedEvent event) {
            return readBack(event);
        }

        @Override
        public NumberedEvent wrap(NumberedEvent event, State before, State next) {
            NumberedEvent stored = readBack(event);
            verify(next);
            events.addAll(behavior.eventsOf(event));
            after = next;
            return stored;
        }

        @Override
        public Optional<NumberedEvent> additionalEvent(State last) {
            return Optional.empty();
        }
    }
}
