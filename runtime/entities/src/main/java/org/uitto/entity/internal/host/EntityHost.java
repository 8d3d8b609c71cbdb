package org.uitto.entity.internal.host;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.CopyState;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.entity.internal.table.Reference;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.DecidingBehavior;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;

/**
 * The definition of an {@link EntityStateMachine}, as the behavior that nodes and test kits start. Only the synchronous
 * test kits call its handlers.
 */
public final class EntityHost<Command> extends DecidingBehavior<EntityCommand<Command>, EntityEvent, EntityTable>
        implements StateMachineDefinition.Provider<EntityCommand<Command>, EntityEvent, EntityTable> {
    final EntityTypeKey<Command> key;
    final Function<EntityActor<Command>, ReplicatedBehavior<Command, ?, ?>> behaviors;
    final ActivationSettings<Command> activation;
    final EntityInspector<Command> inspector;
    final List<Class<?>> hostedClasses;
    final List<View<?, ?>> views;
    final List<Unique<?>> constraints;
    final boolean hasUniqueKeys;
    final int maxActiveCount;
    final EntityHostParameters setup;
    private final ActorSystem<?> system;
    private @Nullable EntityStateMachine<Command> standalone;

    /** @param behaviors creates the behavior of an entity for its actor */
    public EntityHost(
            ActorSystem<?> system,
            EntityTypeKey<Command> key,
            Function<EntityActor<Command>, ReplicatedBehavior<Command, ?, ?>> behaviors,
            ActivationSettings<Command> activation,
            EntityInspector<Command> inspector,
            List<View<?, ?>> views,
            List<Unique<?>> constraints,
            EntityHostParameters setup) {
        this.system = system;
        this.key = key;
        this.behaviors = behaviors;
        this.activation = activation;
        this.inspector = inspector;
        this.hostedClasses = inspector.hostedClasses();
        this.views = views;
        this.constraints = constraints;
        this.hasUniqueKeys = constraints.stream().anyMatch(each -> !Reference.isConstraintName(each.name()));
        this.maxActiveCount = CacheBudget.get(system).maxCount;
        this.setup = setup;
    }

    @Override
    public StateMachineDefinition<EntityCommand<Command>, EntityEvent, EntityTable> definition() {
        SliceRange range = setup.range();
        return new StateMachineDefinition<>(
                context -> new EntityStateMachine<>(this, context),
                new EntityEnvelopes(key, key.group(), setup.groups()),
                hostedClasses.getFirst(),
                !views.isEmpty(),
                range == null || range.number() < range.groups() || setup.isCopied()
                        ? null
                        : () -> setup.handovers().initialStateOf(range.number()));
    }

    /** Creates a behavior that only applies events. Thread-safe. */
    ReplicatedBehavior<Command, ?, ?> passiveBehavior(String entityId) {
        return behaviors.apply(new EntityActor<>(system, entityId, null));
    }

    private EntityStateMachine<Command> standalone() {
        if (standalone == null) {
            standalone =
                    new EntityStateMachine<>(this, StateMachineContext.standalone(system, System::currentTimeMillis));
        }
        return standalone;
    }

    @Override
    protected EntityTable emptyState() {
        EntityTable empty = EntityTable.none(KryoCodec.get(system), setup.range());
        return setup.isCopied() ? empty.withSplitState(SplitState.NONE.withCopy(CopyState.START)) : empty;
    }

    @Override
    public Decision<EntityEvent, EntityTable> decide(
            EntityTable entities, EntityCommand<Command> command, UnaryOperator<Object> readBack) {
        Decision<EntityEvent, EntityTable> decision;
        try {
            decision = standalone().handle(entities, command);
        } catch (RejectionException e) {
            throw e.forCaller();
        }
        if (decision.has(Step.Control.STASH)) {
            throw new IllegalStateException(
                    "An entity of " + key.name()
                            + " stashes a command, but has no mailbox here. Test it with EventSourcedBehaviorTestKit, or give ReplicatedTestKit a model of your own.");
        }
        // The event handler computes the rows of unique keys again.
        List<?> events = decision.events();
        return decision.withEvents(
                events.stream()
                        .filter(EntityEvent.class::isInstance)
                        .map(EntityEvent.class::cast)
                        .toList(),
                decision.state());
    }

    @Override
    protected EventHandler<EntityTable, EntityEvent> eventHandler() {
        return standalone()::speculate;
    }

    @Override
    protected Timers<EntityCommand<Command>> timers(EntityTable entities) {
        return standalone().timers(entities).next();
    }
}
