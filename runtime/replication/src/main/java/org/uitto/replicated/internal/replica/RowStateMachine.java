package org.uitto.replicated.internal.replica;

import static org.uitto.replicated.internal.machine.ActorWithRows.rewrap;
import static org.uitto.replicated.internal.machine.ActorWithRows.unwrap;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.GroupKeys;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.machine.ActorWithRows;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.Address;
import org.uitto.replicated.internal.machine.PartCheck;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.Traced;
import org.uitto.replicated.internal.messaging.GroupMessages;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.part.CallHandler;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * Adds idempotency keys and durable messages to the state machine of an application. Both are rows in the group's
 * state. The leader decides their changes together with each command, and logs them as {@link RowsChanged}, which the
 * application's machine never sees.
 */
final class RowStateMachine implements StateMachine<Object, Object, Object> {
    private final StateMachine<Object, Object, Object> machine;
    private final EntityAddressing entities;
    private final GroupKeys keys;
    private final GroupMessages messages;

    @SuppressWarnings("unchecked") // It receives only its own commands, events and states.
    private RowStateMachine(
            StateMachineDefinition<?, ?, ?> definition, StateMachineContext context, GroupMessages.Setup setup) {
        this.machine = (StateMachine<Object, Object, Object>) definition.create(context);
        this.entities = definition.addressing();
        this.keys = new GroupKeys(entities, context);
        this.messages = new GroupMessages(entities, context, setup, (state, event) -> apply(state, List.of(event)));
    }

    @SuppressWarnings("unchecked") // A replica only passes these values back to its state machine.
    static <Command, Event, State> StateMachine<Command, Event, State> create(
            StateMachineDefinition<Command, Event, State> definition,
            StateMachineContext context,
            GroupMessages.Setup setup) {
        return (StateMachine<Command, Event, State>) new RowStateMachine(definition, context, setup);
    }

    @Override
    public Decision<Object, Object> handle(Object state, Object command) {
        return command instanceof Traced traced
                ? handle(state, traced.command(), traced.trace())
                : handle(state, command, Handling.NONE);
    }

    private Decision<Object, Object> handle(Object state, Object command, Handling trace) {
        if (command instanceof KeyTask task) {
            return keys.run(state, task);
        } else if (GroupMessages.isRequest(command)) {
            return messages.handleRequest(state, command);
        }
        GroupMessages.Received received = null;
        if (GroupMessages.isDelivery(command)) {
            received = messages.take(state, command, trace);
            if (received == null) {
                return Decision.none(state);
            }
        }
        Object delivered = received == null ? command : received.command;
        Address address = entities.addressOf(delivered);
        return messages.complete(state, address, trace, received, handleInMachine(state, delivered, address));
    }

    /** Passes a command to the application's machine, and records its idempotency key if it has one. */
    private Decision<Object, Object> handleInMachine(Object state, Object command, Address address) {
        if (!(address.message() instanceof KeyedCommand keyed)) {
            return withRowsOf(state, machine.handle(unwrap(state), command));
        }
        GroupKeys.Use use = keys.check(state, address, keyed);
        return use.command == null
                ? Decision.of(state, use.answer())
                : use.record(withRowsOf(state, machine.handle(unwrap(state), use.command)));
    }

    private static Decision<Object, Object> withRowsOf(Object before, Decision<Object, Object> own) {
        return before instanceof ActorWithRows ? own.withEvents(own.events(), rewrap(before, own.state())) : own;
    }

    @Override
    public Decision<Object, Object> read(Object state, Object command) {
        Decision<Object, Object> decision = Objects.requireNonNullElseGet(
                messages.read(state, command), () -> machine.read(unwrap(state), command));
        if (!decision.messages().isEmpty()) {
            throw new IllegalStateException("A read cannot send a durable message. Send the command with ask or tell.");
        }
        return decision;
    }

    @Override
    public Object apply(Object state, List<Object> events) {
        Object after = state;
        int first = 0;
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof RowsChanged changed) {
                after = changed.applyToState(applyOwn(after, events.subList(first, i)));
                first = i + 1;
            }
        }
        return applyOwn(after, first == 0 ? events : events.subList(first, events.size()));
    }

    private Object applyOwn(Object state, List<Object> events) {
        return events.isEmpty() ? state : rewrap(state, machine.apply(unwrap(state), events));
    }

    /**
     * An erasure waits for the entity's messages and keys. A message waits for the same as any command of its receiver.
     */
    @Override
    public @Nullable Object prerequisite(Object state, Object command) {
        if (command instanceof KeyTask || GroupMessages.isRequest(command)) {
            return null;
        } else if (command instanceof EntityAddressing.Addressed own) {
            return own.entityId().isEmpty()
                    ? null
                    : machine.prerequisite(unwrap(state), entities.commandFor(own.entityId(), own, null));
        }
        Address address = entities.addressOf(command);
        Object first = messages.prerequisite(state, address);
        first = first == null && address.isErasure() ? keys.beforeErasure(state, address) : first;
        return first != null ? first : machine.prerequisite(unwrap(state), command);
    }

    /** An erasure needs the peers, also while the replicas disagree. */
    @Override
    public boolean isAllowedInDispute(Object state, Object command, boolean isRead) {
        return (isRead && command instanceof MessageCommand.GetPeers)
                || machine.isAllowedInDispute(unwrap(state), command, isRead);
    }

    @Override
    public boolean hasStashedKey(Object state, Object command, String key) {
        return machine.hasStashedKey(unwrap(state), command, key);
    }

    @Override
    public void onNotice(Object state, ReplicaNotice notice) {
        messages.onNotice(state, notice);
        keys.onNotice(state, notice);
        machine.onNotice(unwrap(state), notice);
    }

    /** A single actor's snapshot and checksum are those of any value, here that of its state with its rows. */
    @Override
    public Object restore(Object snapshot) {
        return machine.restore(snapshot);
    }

    @Override
    public Optional<Checksum> checksum(Object state) {
        return machine.checksum(state);
    }

    @Override
    public Object emptyState() {
        return machine.emptyState();
    }

    @Override
    public @Nullable StateStore<Object> store() {
        return machine.store();
    }

    @Override
    public TimerSchedule<Object> timers(Object state) {
        return machine.timers(unwrap(state));
    }

    @Override
    public FailedEntities failures(Object state) {
        return machine.failures(unwrap(state));
    }

    @Override
    public Constraints constraints(Object state) {
        return machine.constraints(unwrap(state));
    }

    @Override
    public @Nullable PartCheck joinLog() {
        return machine.joinLog();
    }

    @Override
    public Optional<String> constraintOn(Object state, String type) {
        return machine.constraintOn(unwrap(state), type);
    }

    @Override
    public @Nullable Parts<Object> parts() {
        return machine.parts();
    }

    @Override
    public boolean runsPart(String part) {
        return machine.runsPart(part);
    }

    @Override
    public @Nullable CallHandler<Object> calls() {
        return machine.calls();
    }
}
