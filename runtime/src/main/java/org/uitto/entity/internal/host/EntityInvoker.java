package org.uitto.entity.internal.host;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.entity.internal.timers.TimerOwner;
import org.uitto.replicated.Effect;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.idempotency.KeyedCall;

/** Runs the command handler of one entity, and turns its events and timers into events of the group. */
final class EntityInvoker<Command> {

    private final EntityTypeKey<Command> key;
    private final EntityEventHandler<Command> events;
    private final GroupCount groupCount;
    private final EventAndStateRoundTripCheck roundTrips;
    private final LongSupplier clock;
    private final BooleanSupplier hasThirdVersion;

    /** Null unless this node leads. */
    private @Nullable ActivationHandler<Command> activations;

    EntityInvoker(
            ActorSystem<?> system,
            EntityTypeKey<Command> key,
            EntityEventHandler<Command> events,
            GroupCount groupCount,
            LongSupplier clock,
            BooleanSupplier hasThirdVersion) {
        this.hasThirdVersion = hasThirdVersion;
        this.key = key;
        this.events = events;
        this.groupCount = groupCount;
        this.clock = clock;
        this.roundTrips = new EventAndStateRoundTripCheck(system, true, clock);
    }

    void onLeadership(@Nullable ActivationHandler<Command> ofTerm) {
        activations = ofTerm;
    }

    /** Activates an entity for one command. */
    Invocation start(EntityTable entities, String id) {
        return new Invocation(entities, id, activations, groupCount.isPending(entities));
    }

    /** Loads an entity for a read or an import, which start no activation. */
    Invocation startPassive(EntityTable entities, String id) {
        return new Invocation(entities, id, null, groupCount.isPending(entities));
    }

    /** Activates an entity for the command of one of its timers, which need not wait for the group count. */
    TimerOwner<Command> startForTimer(EntityTable entities, String id) {
        return new Invocation(entities, id, activations, false);
    }

    /** The handling of one command by one entity. */
    final class Invocation implements NestedBehaviorAdapter.Host<Object, EntityEvent>, TimerOwner<Command> {
        private final EntityTable entities;
        private final String id;
        private final @Nullable ActivationHandler<Command> leader;
        private final ActiveEntity<Command> entity;
        private final EntityInstance<Command> instance;
        private final boolean awaitsGroupCount;
        private long[] timesBefore;

        /** The timer deadlines that apply if the command changes nothing. */
        private long[] times;

        private boolean isChanged;

        /** The latest result of {@link #asStored}. */
        private @Nullable NumberedEvent applied;

        private Invocation(
                EntityTable entities,
                String id,
                @Nullable ActivationHandler<Command> leader,
                boolean awaitsGroupCount) {
            this.id = id;
            this.entities = entities;
            this.leader = leader;
            this.entity = events.failures()
                    .activate(entities, id, entities.findOwned(key, id), leader == null ? null : leader.activations);
            this.instance = entity.instance();
            this.awaitsGroupCount = awaitsGroupCount;
            this.timesBefore = EntityEventHandler.timesOf(entity.record());
            this.times = timesBefore;
            events.startCommand();
        }

        ActiveEntity<Command> entity() {
            return entity;
        }

        /** Recomputes the timers even if the command persists no event. */
        void recomputeTimers() {
            isChanged = true;
        }

        @Override
        public Object state() {
            return entity.state();
        }

        @Override
        public @Nullable NestedBehaviorTimers<Command, Object> timers() {
            return instance.timers();
        }

        @Override
        public Effect<EntityEvent, EntityTable> fire(Command command, long[] newTimes) {
            times = newTimes;
            return handle(command, ActivationHandler.Source.SELF);
        }

        /** Returns the action that delivers the initial signals, unless they are delivered now or were before. */
        Optional<Runnable> initialSignals() {
            instance.behavior().setSequenceNr(lastSequenceNr());
            return instance.initialSignals(entity.state(), leader == null ? 0 : leader.activations.term());
        }

        Effect<EntityEvent, EntityTable> handle(Command command, ActivationHandler.Source source) {
            if (leader == null) {
                return runHandler(command);
            }
            return command instanceof KeyedCall call
                    ? leader.complete(entities, instance, call.command(), source, call.apply(this::runHandler))
                    : leader.complete(entities, instance, command, source, runHandler(command));
        }

        @SuppressWarnings("unchecked") // Its references accept only commands.
        private Effect<EntityEvent, EntityTable> runHandler(Object message) {
            Command command = (Command) message;
            Optional<Runnable> signals = initialSignals();
            if (leader != null) {
                instance.actor().onMessage(command);
            }
            return instance.behavior().handle(entity.state(), command, this, signals);
        }

        @Override
        public long lastSequenceNr() {
            EntityRecord record = entity.record();
            return record == null ? 0 : record.sequenceNr();
        }

        @Override
        public String defaultPersistenceId() {
            return instance.behavior().isPersistentBehavior() ? key.persistenceIdOf(id) : "";
        }

        @Override
        public boolean isFinal(Object after) {
            boolean isDeleted = instance.isDeleted(after);
            if (isDeleted) { // An entity that is created again starts without timers.
                timesBefore = EntityRecord.NO_TIMERS;
                times = EntityRecord.NO_TIMERS;
            }
            return isDeleted;
        }

        @Override
        public NumberedEvent asStored(NumberedEvent event) {
            applied = event.withEvent(roundTrips.asStored(event.event()));
            return applied;
        }

        @Override
        public EntityEvent wrap(NumberedEvent event, Object before, Object after) {
            if (awaitsGroupCount) {
                throw new IllegalStateException("The entities of " + key.name() + " are about to be spread over "
                        + groupCount.configured() + " groups. Retry the command through ClusterSharding.entityRefFor.");
            }
            // A PersistentBehavior gets commands only in a group that has agreed on version 3.
            boolean isNumbered = instance.behavior().isPersistentBehavior() || hasThirdVersion.getAsBoolean();
            roundTrips.require(
                    List.of(event.event()),
                    after == null ? null : instance.behavior().toSnapshot(after));
            isChanged = true;
            Happened happened = new Happened(id, isNumbered ? event : event.event());
            events.propose(new EntityEventHandler.Transition(
                    instance, happened, Objects.requireNonNull(applied), before, after));
            return happened;
        }

        @Override
        public Optional<EntityEvent> additionalEvent(@Nullable Object after) {
            NestedBehaviorTimers<Command, Object> timers = instance.timers();
            boolean isUnchanged = !isChanged && times == timesBefore;
            if (timers == null || isUnchanged || after == null || instance.isDeleted(after)) {
                return Optional.empty();
            }
            long[] next = timers.after(entity.state(), times, after, clock.getAsLong());
            return Arrays.equals(next, timesBefore) ? Optional.empty() : Optional.of(EntityRecord.timersSet(id, next));
        }
    }
}
