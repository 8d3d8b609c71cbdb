package org.uitto.entity;

import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.DecidingBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;

/** The handlers of a state machine of entities, for a {@link Rehearsal}. */
final class MachineHandlers<Command> extends DecidingBehavior<EntityCommand<Command>, EntityEvent, EntityTable>
        implements StateMachineDefinition.Provider<EntityCommand<Command>, EntityEvent, EntityTable> {
    final StateMachine<EntityCommand<Command>, EntityEvent, EntityTable> machine;
    private final ReplicatedBehavior<EntityCommand<Command>, EntityEvent, EntityTable> host;

    MachineHandlers(Entity<Command, ?> entity, ActorSystem<?> system, LongSupplier clock) {
        host = entity.host(system, EntityHostParameters.singleGroup());
        machine = StateMachineDefinition.of(host).create(StateMachineContext.standalone(system, clock));
    }

    @Override
    public StateMachineDefinition<EntityCommand<Command>, EntityEvent, EntityTable> definition() {
        return StateMachineDefinition.of(host).withFactory(_ -> machine);
    }

    @Override
    protected EntityTable emptyState() {
        return machine.emptyState();
    }

    @Override
    public Decision<EntityEvent, EntityTable> decide(
            EntityTable state, EntityCommand<Command> command, UnaryOperator<Object> readBack) {
        return machine.handle(state, command);
    }

    @Override
    protected EventHandler<EntityTable, EntityEvent> eventHandler() {
        return Inside.eventHandler(host);
    }

    @Override
    protected Timers<EntityCommand<Command>> timers(EntityTable state) {
        return machine.timers(state).next();
    }
}
