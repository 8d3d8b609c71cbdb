package org.uitto.testkit.persistence;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.actor.Stash;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.HeldReplies;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** One activation of a behavior, run by the {@link HandlerRunner} that nodes use. Events commit at once. Not thread-safe. */
final class InMemoryEntity<Command, Event, State> {
    private final HandlerRunner<Command, Event, State> behavior;
    private final SerializationVerifier verifier;
    private final InMemoryJournal journal;
    private final Stash<Command> stash = new Stash<>();
    private Life<State> life;

    /**
     * The result of a command.
     *
     * @param state the state after the events, even if it is a deleted one
     * @param isStopped whether the effect requested a stop
     */
    record Outcome<Event, State>(
            List<Event> events, State state, List<SentMessage> sent, boolean isUnhandled, boolean isStopped) {}

    /** Recovers the state from {@code journal}, and delivers the signals of an activation. */
    InMemoryEntity(
            ReplicatedBehavior<Command, Event, State> own, SerializationVerifier verifier, InMemoryJournal journal) {
        this.behavior = HandlerRunner.ofEntity(own, verifier.copier().forUnitTest());

        this.verifier = verifier;
        this.journal = journal;

        Object snapshot = journal.snapshot();
        life = snapshot == null ? behavior.newLife() : behavior.lifeFrom(behavior.fromSnapshot(snapshot));
        for (NumberedEvent event : journal.events()) {
            // The numbers of a test's initial events depend on which of them delete the entity.
            NumberedEvent numbered = new NumberedEvent(
                    life.sequenceNr() + 1, event.tags(), event.manifest(), event.persistenceId(), event.event());
            life = behavior.lifeAfter(behavior.apply(life, numbered));
        }
        verify(life.state());
        behavior.setSequenceNr(life.sequenceNr());
        behavior.signal(life.state(), new ReplicaSignal.RecoveryCompleted());
        behavior.signal(life.state(), new ReplicaSignal.LeadershipGained(1));
    }

    /** Returns a journal that holds {@code state}, unless it is null, and then {@code events}. */
    InMemoryJournal journalOf(@Nullable State initial, List<Event> events) {
        InMemoryJournal filled =
                new InMemoryJournal(initial == null ? null : verifier.state(behavior.toSnapshot(initial)));
        filled.append(events.stream()
                .map(event -> readBack(behavior.toStored(event, 0, "")))
                .toList());
        return filled;
    }

    State state() {
        return life.state();
    }

    /** Returns whether it has a stored state or an event that was not followed by a deletion. */
    boolean exists() {
        Object snapshot = journal.snapshot();
        return life.sequenceNr() > 0
                || (journal.events().isEmpty()
                        && snapshot != null
                        && !behavior.isDeleted(behavior.fromSnapshot(snapshot)));
    }

    /** Returns whether the behavior has a handler for {@code signal}. */
    boolean signal(Signal signal) {
        return behavior.signal(life.state(), signal);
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
        Decision<AppliedEvent<State>, State> decision = behavior.handle(life, command, "", verifier::event);
        List<Event> events = new ArrayList<>();
        for (AppliedEvent<State> applied : decision.events()) {
            verify(applied.state());
            events.addAll(behavior.eventsOf(applied.event()));
        }
        List<SentMessage> sent = new ArrayList<>();
        for (PostCommitSideEffect.Send<?> send : decision.messages()) {
            verifier.command(send.message());
            sent.add(new SentMessage(send.group(), send.entityId(), send.message()));
        }
        ReplyTargets.of(command).map(decision::replyTo).ifPresent(reply -> verifier.reply(reply.message()));
        if (decision.has(Step.Control.STASH)) {
            stash.requireRoom(behavior.stashCapacity(), verifier.system());
            stash.add(command);
        }
        journal.append(decision.events().stream()
                .map(applied -> readBack(applied.event()))
                .toList());
        decision.events().forEach(applied -> life = behavior.lifeAfter(applied));
        decision.steps().forEach(this::run);
        if (decision.events().stream().anyMatch(AppliedEvent::endsLife)) {
            stash.unstashAll(); // A node offers the stash to the next life.
        }
        return new Outcome<>(
                List.copyOf(events),
                decision.state(),
                sent,
                decision.unhandledReason() != null,
                decision.has(Step.Control.STOP));
    }

    private void run(Step step) {
        if (step instanceof Step.Reply reply) {
            verifier.reply(reply.message());
        } else if (step == Step.Control.UNSTASH_ALL) {
            stash.unstashAll();
        }
        HeldReplies.perform(step);
    }

    private NumberedEvent readBack(NumberedEvent event) {
        return event.withEvent(verifier.event(event.event()));
    }

    private void verify(@Nullable State candidate) {
        if (candidate != null && verifier.states()) {
            behavior.fromSnapshot(verifier.state(behavior.toSnapshot(candidate)));
        }
    }
}
