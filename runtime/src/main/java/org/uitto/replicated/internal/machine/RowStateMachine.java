package org.uitto.replicated.internal.machine;

import static org.uitto.replicated.internal.machine.ActorWithRows.unwrap;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Lineage;
import org.uitto.replicated.Effect;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/** Adds {@link RowsChanged} to the events of a state machine, which sees neither these events nor an {@link ActorWithRows}. */
public class RowStateMachine
        implements StateMachine<Object, Object, Object>, Lifecycle<Object, Object>, StateInspector<Object> {
    protected final RowHost host;
    private final StateMachine<Object, Object, Object> machine;

    @SuppressWarnings("unchecked") // It receives only its own commands, events and states.
    public RowStateMachine(StateMachineDefinition<?, ?, ?> definition, StateMachineContext context) {
        this.host = definition.rowHost();
        this.machine = (StateMachine<Object, Object, Object>) definition.create(context);
    }

    @Override
    public Effect<Object, Object> handle(Object state, Object command) {
        Effect<Object, Object> effect = machine.handle(unwrap(state), command);
        return state instanceof ActorWithRows ? withUnwrappedSteps(effect) : effect;
    }

    @Override
    public Effect<Object, Object> read(Object state, Object command) {
        Effect<Object, Object> effect = machine.read(unwrap(state), command);
        return state instanceof ActorWithRows ? withUnwrappedSteps(effect) : effect;
    }

    /** Returns {@code effect} with {@code changed} as its last event. */
    protected final Effect<Object, Object> withRows(Effect<Object, Object> effect, RowsChanged changed) {
        if (changed.changes().isEmpty()) {
            return effect;
        }
        List<Object> events = new ArrayList<>(Inside.events(effect));
        events.add(changed);
        Effect<Object, Object> extended = Inside.effect(events, Inside.steps(effect));
        return host.equals(RowHost.ACTOR) ? withUnwrappedSteps(extended) : extended;
    }

    private static Effect<Object, Object> withUnwrappedSteps(Effect<Object, Object> effect) {
        return Inside.effect(
                Inside.events(effect),
                Inside.steps(effect).stream().map(RowStateMachine::unwrapping).toList());
    }

    private static PostCommitSideEffect<Object> unwrapping(PostCommitSideEffect<Object> step) {
        if (step instanceof PostCommitSideEffect.Run<Object> run) {
            return new PostCommitSideEffect.Run<>(state -> run.callback().accept(unwrap(state)), run.isRepeatable());
        }
        return step instanceof PostCommitSideEffect.Reply<Object> reply
                ? new PostCommitSideEffect.Reply<>(
                        reply.replyTo(), reply.message().compose(ActorWithRows::unwrap))
                : step;
    }

    /** Returns {@code own} with the rows of {@code before}, unless it holds its rows itself. */
    private static Object rewrap(Object before, Object own) {
        return before instanceof ActorWithRows wrapped ? new ActorWithRows(own, wrapped.rows()) : own;
    }

    @Override
    @SuppressWarnings("NullAway") // The caller rejects a null state.
    public Object speculate(Object state, Object event) {
        if (event instanceof RowsChanged changed) {
            return host.withRows(state, changed.applyTo(host.rowsOf(state)));
        }
        Object after = machine.speculate(unwrap(state), event);
        return after == null ? null : rewrap(state, after);
    }

    @Override
    public Object apply(Object state, List<Object> events) {
        Object after = state;
        int first = 0;
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof RowsChanged changed) {
                after = speculate(applyOwn(after, events.subList(first, i)), changed);
                first = i + 1;
            }
        }
        return applyOwn(after, first == 0 ? events : events.subList(first, events.size()));
    }

    private Object applyOwn(Object state, List<Object> events) {
        return events.isEmpty() ? state : rewrap(state, machine.apply(unwrap(state), events));
    }

    private static List<?> ownEvents(List<?> events) {
        int count = events.size();
        while (count > 0 && events.get(count - 1) instanceof RowsChanged) {
            count--;
        }
        return count == events.size() ? events : events.subList(0, count);
    }

    @Override
    public void requireRoundTrip(List<?> events, Object after) {
        List<?> own = ownEvents(events);
        if (!own.isEmpty()) {
            machine.inspector().requireRoundTrip(own, unwrap(after));
        }
    }

    /** A single actor's snapshot and checksum are those of any value, here that of its state with its rows. */
    @Override
    public Optional<Object> snapshot(Object state) {
        return machine.snapshot(state);
    }

    @Override
    public Object restore(Object snapshot) {
        return machine.restore(snapshot);
    }

    @Override
    public Optional<StateMachine.Checksum> checksum(Object state) {
        return machine.checksum(state);
    }

    @Override
    public Object emptyState() {
        return machine.emptyState();
    }

    @Override
    public Optional<CompletionStage<?>> load() {
        return machine.load();
    }

    @Override
    public boolean isRepair(Object command) {
        return machine.isRepair(command);
    }

    @Override
    public boolean isAllowedInDispute(Object state, Object command) {
        return machine.isAllowedInDispute(unwrap(state), command);
    }

    @Override
    public @Nullable Object prerequisite(Object state, Object command) {
        return machine.prerequisite(unwrap(state), command);
    }

    @Override
    public Lifecycle<Object, Object> lifecycle() {
        return this;
    }

    @Override
    public StateInspector<Object> inspector() {
        return this;
    }

    @Override
    public EntityAddressing addressing() {
        return machine.addressing();
    }

    @Override
    public @Nullable StateStore<Object> store() {
        return machine.store();
    }

    @Override
    public void signal(Object state, ReplicaSignal signal) {
        machine.lifecycle().signal(unwrap(state), signal);
    }

    @Override
    public void onLeading(Mailboxes<Object> mailboxes) {
        machine.lifecycle().onLeading(mailboxes);
    }

    @Override
    public void onRejected(Object command, String reason, boolean isTemporary) {
        machine.lifecycle().onRejected(command, reason, isTemporary);
    }

    @Override
    public void onStopped(Object state) {
        machine.lifecycle().onStopped(unwrap(state));
    }

    @Override
    public Timers<Object> timers(Object state) {
        return machine.lifecycle().timers(unwrap(state));
    }

    @Override
    public Iterator<Optional<Object>> timerCorrections(Object state) {
        return machine.lifecycle().timerCorrections(unwrap(state));
    }

    @Override
    public void onLineage(Lineage lineage) {
        machine.lifecycle().onLineage(lineage);
    }

    @Override
    public int growth(Object before, List<?> events, Object after) throws CodecException {
        return machine.inspector().growth(unwrap(before), ownEvents(events), unwrap(after));
    }

    @Override
    public boolean isMemoryExhaustedBy(int count) {
        return machine.inspector().isMemoryExhaustedBy(count);
    }

    @Override
    public FailedEntities failures(Object state) {
        return machine.inspector().failures(unwrap(state));
    }
}
