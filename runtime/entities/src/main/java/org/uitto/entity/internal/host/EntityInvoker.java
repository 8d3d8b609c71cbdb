package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.CopyState;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.NumberedEventSerializer;
import org.uitto.entity.internal.timers.FiredTimer;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.entity.internal.timers.TimerOwner;
import org.uitto.entity.records.RecordBehavior.Changed;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.DeterminismCheck;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.codec.SerializedEvent;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyedCall;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;

/** Activates one entity, passes a command to its {@link HandlerRunner}, and turns the decision into one of the group. */
final class EntityInvoker<Command> {

    private final EntityTypeKey<Command> key;
    private final EntityEventHandler<Command> events;
    private final GroupCount groupCount;
    private final EventAndStateRoundTripCheck roundTrips;
    private final DeterminismCheck determinism;
    private final StateMachineContext context;
    private final MutableStateCopier guard;
    private final KryoCodec codec;

    /** Null unless this node leads. */
    private @Nullable ActivationHandler<Command> activations;

    private List<Integer> restoreIds = List.of();

    EntityInvoker(
            StateMachineContext context,
            EntityTypeKey<Command> key,
            EntityEventHandler<Command> events,
            GroupCount groupCount,
            MutableStateCopier guard) {
        this.context = context;
        this.key = key;
        this.events = events;
        this.groupCount = groupCount;
        this.guard = guard;
        this.codec = KryoCodec.get(context.system());
        this.determinism = DeterminismCheck.of(context.changes());

        this.roundTrips =
                new EventAndStateRoundTripCheck(context.system(), true, context.checks(), context.protocolVersion());
    }

    void onLeadership(@Nullable ActivationHandler<Command> ofTerm) {
        activations = ofTerm;
    }

    void onRestores(List<Integer> ids) {
        restoreIds = ids;
    }

    /** Returns the restores and recoveries of this group, and of those that moves have taken its entities from. */
    List<Integer> restoreIdsIn(EntityTable entities) {
        CopyState copy = entities.splitState().copy();
        return copy == null ? restoreIds : copy.restoreIdsWith(restoreIds);
    }

    /** Activates an entity for one command. */
    Invocation start(EntityTable entities, String id) {
        return new Invocation(entities, id, activations, groupCount.isPending(entities));
    }

    /** Like {@link #start}, for the command of a client, which must not overtake the stash. */
    Invocation startForClient(EntityTable entities, String id) {
        return startAfterStash(entities, id, groupCount.isPending(entities));
    }

    /** Loads an entity for a read or an import, which start no activation. */
    Invocation startPassive(EntityTable entities, String id) {
        return new Invocation(entities, id, null, groupCount.isPending(entities));
    }

    /** Activates an entity for the command of one of its timers, which need not wait for the group count. */
    TimerOwner<Command> startForTimer(EntityTable entities, String id) {
        return startAfterStash(entities, id, false);
    }

    /** An entity with a stash is started before each command. If that has failed, the command fails too, even if it can start the entity. */
    private Invocation startAfterStash(EntityTable entities, String id, boolean awaitsGroupCount) {
        boolean overtakes = activations != null && activations.activations.hasInactiveStash(entities, id);
        Invocation invocation = new Invocation(entities, id, activations, awaitsGroupCount);
        if (overtakes) {
            throw new TemporaryRejectionException("Entity " + id + " of " + key.name()
                    + " has just started after a failure, and handles its stashed commands first. Retry the command.");
        }
        return invocation;
    }

    /** Handles a client's command or read for a {@linkplain PlainRecords plain} record; null for any other entity. */
    @Nullable
    Decision<EntityEvent, EntityTable> handlePlain(EntityTable entities, String id, Object received) {
        KeyedCall call = received instanceof KeyedCall keyed ? keyed : null;
        Object message = call == null ? received : call.message();
        if (!(message instanceof RecordCommand)
                || (call != null && call.repeat() != null)
                || groupCount.isPending(entities)
                || !entities.mailboxOf(id).isEmpty()) {
            return null;
        }
        EntityRecord found = entities.findOwned(key, id);
        Effect<Changed<?>, Object> effect = events.plain.handle(id, found, message);
        if (effect == null) {
            return null;
        }
        var reply = (PostCommitSideEffect.Reply<Object>) Inside.steps(effect).getFirst();
        if (!Inside.events(effect).isEmpty()) {
            Changed<?> changed = Inside.events(effect).getFirst();
            boolean isImmutable =
                    changed.value().filter(Immutability::followsFromClass).isPresent();
            return change(entities, id, found, isImmutable ? changed : guard.detached(changed), reply);
        }
        events.failures().onRemoved(id);
        List<Step> steps = List.of(Step.Reply.of(reply.replyTo(), () -> reply.messageFor(Done.getInstance())));
        return Decision.ofConsumed(List.of(), entities, steps, false);
    }

    /** Makes the checks of an {@link Invocation}, and logs the same event. */
    private Decision<EntityEvent, EntityTable> change(
            EntityTable entities,
            String id,
            @Nullable EntityRecord found,
            Changed<?> changed,
            PostCommitSideEffect.Reply<Object> reply) {
        SerializedEvent serialized = roundTrips.asStored(changed) instanceof SerializedEvent own ? own : null;
        Changed<?> readBack = serialized == null ? changed : (Changed<?>) serialized.readBack();
        Object value = readBack.value().orElse(null);

        roundTrips.require(List.of(changed), value);

        NumberedEvent event = NumberedEvent.of(found == null ? 1 : found.sequenceNr() + 1, changed);
        if (context.storage() != null) { // A test kit compares the events with those that it reads back.
            event = serialized != null ? event.withBytes(serialized.bytes()) : withSerialized(event, value);
        }
        int slice = key.sliceOf(id);
        EntityTable after = events.withValue(entities, slice, id, found, readBack, event);
        Step step = Step.Reply.of(
                reply.replyTo(), () -> reply.messageFor(value == null ? Done.getInstance() : guard.copyOf(value)));
        return Decision.ofConsumed(
                List.of(new Happened(id, event)), after.withOwnEvent(slice, id), List.of(step), value == null);
    }

    /** Serializes the value of a record once, for the state and for the log. */
    private NumberedEvent withSerialized(NumberedEvent event, @Nullable Object value) {
        try {
            RestingValue bytes = value == null ? null : codec.rest(value, NumberedEventSerializer.VALUE_DEPTH);
            return bytes == null || bytes.isDelegated() ? event : event.withValue(bytes);
        } catch (KryoSerializationException _) {
            return event; // Writing its entry fails in the same way, and rejects the command.
        }
    }

    /** The handling of one command by one entity. */
    final class Invocation implements TimerOwner<Command> {
        private final EntityTable entities;
        private final String id;
        private final @Nullable ActivationHandler<Command> leader;
        private final @Nullable EntityRecord found;
        private final ActiveEntity<Command> entity;
        private final EntityInstance<Command> instance;
        private final boolean awaitsGroupCount;
        private final long[] timesBefore;

        /** The timer deadlines that apply if the command changes nothing. */
        private long[] times;

        private Invocation(
                EntityTable entities,
                String id,
                @Nullable ActivationHandler<Command> leader,
                boolean awaitsGroupCount) {
            this.id = id;
            this.entities = entities;
            this.leader = leader;
            this.found = entities.findOwned(key, id);
            this.entity = events.failures().activate(entities, id, found, leader == null ? null : leader.activations);
            this.instance = entity.instance();
            this.awaitsGroupCount = awaitsGroupCount;
            this.timesBefore = EntityRecord.timesOf(entity.record());
            this.times = timesBefore;
        }

        ActiveEntity<Command> entity() {
            return entity;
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
        public Decision<EntityEvent, EntityTable> fire(
                NestedBehaviorTimers.Due<Command> timer, long[] newTimes, boolean isFromStash) {
            times = newTimes;
            return handle(
                    timer.command(),
                    Objects.requireNonNullElse(timer.oneTime(), timer.command()),
                    isFromStash ? ActivationHandler.Source.STASH : ActivationHandler.Source.TIMER);
        }

        /** Returns {@code decision} with the delivery of the initial signals, unless they are delivered now or were before. */
        <E, S> Decision<E, S> withInitialSignals(Supplier<Decision<E, S>> decision) {
            instance.runner().setSequenceNr(entity.life().sequenceNr());
            Optional<Runnable> signals =
                    instance.initialSignals(entity.state(), leader == null ? 0 : leader.activations.term());
            return signals.isEmpty()
                    ? decision.get()
                    : decision.get().withFirstStep(new Step.Callback(signals.get(), true));
        }

        /** @param received a command, or a {@link KeyedCall} */
        Decision<EntityEvent, EntityTable> handle(Object received, ActivationHandler.Source source) {
            return handle(received, received instanceof KeyedCall call ? call.command() : received, source);
        }

        /** @param stashable what a stash would keep in place of {@code received} */
        @SuppressWarnings("ReferenceEquality")
        private Decision<EntityEvent, EntityTable> handle(
                Object received, Object stashable, ActivationHandler.Source source) {
            KeyedCall call = received instanceof KeyedCall keyed ? keyed : null;
            Object message = call == null ? received : call.message();
            Decision<AppliedEvent<Object>, Object> own = call != null && call.repeat() != null
                    ? Decision.of(entity.state(), call.repeat())
                    : withInitialSignals(() -> runHandler(message));

            if (stashable instanceof FiredTimer timer) {
                times = timer.recordIn(times, own.has(Step.Control.STASH));
            }
            // Before the events are recorded, because a deletion removes an entity without an activation from the
            // cache.
            Activation<Command> activation =
                    leader == null ? null : leader.activationFor(entities, instance, message, source, own);
            Decision<EntityEvent, EntityTable> decision =
                    record(own, !own.events().isEmpty() || times != timesBefore);
            return leader == null || activation == null
                    ? decision
                    : leader.complete(
                            activation,
                            stashable,
                            source,
                            decision,
                            source != ActivationHandler.Source.CLIENT
                                    || ActivationHandler.needsBarrier(instance, message, source, own));
        }

        @SuppressWarnings("unchecked") // Its references accept only commands.
        private Decision<AppliedEvent<Object>, Object> runHandler(Object message) {
            Command command = (Command) message;
            if (leader != null) {
                instance.actor().onMessage(command);
            }
            instance.runner().giveRestores(restoreIdsIn(entities));
            return instance.runner()
                    .handle(
                            entity.life(),
                            command,
                            defaultPersistenceId(),
                            this::readBack,
                            Function.identity(),
                            determinism);
        }

        /** Returns the persistence id that need not be stored with the events. */
        String defaultPersistenceId() {
            return instance.runner().isPersistentBehavior() ? key.persistenceIdOf(id) : "";
        }

        /** Returns a new event as it will be read from the log. */
        Object readBack(Object event) {
            return roundTrips.asStored(event);
        }

        /**
         * Turns the decision of the entity into that of its group.
         *
         * @param updatesTimers whether to set the timers of the entity's new state
         */
        Decision<EntityEvent, EntityTable> record(Decision<AppliedEvent<Object>, Object> own, boolean updatesTimers) {
            List<EntityEvent> logged = new ArrayList<>(own.events().size());
            boolean endsLife = false;
            for (AppliedEvent<Object> applied : own.events()) {
                endsLife |= applied.endsLife();
                logged.add(toLogged(applied));
            }
            EntityTable after = logged.isEmpty() ? entities : events.record(entities, id, found, entity, own.events());
            return (endsLife ? own.withEndOfLife() : own)
                    .withEvents(logged, after)
                    .andEvents(updatesTimers ? timerEvents(own.state(), endsLife) : List.of(), events::speculate);
        }

        private EntityEvent toLogged(AppliedEvent<Object> applied) {
            if (awaitsGroupCount) {
                throw new IllegalStateException("The entities of " + key.name() + " are about to be spread over "
                        + groupCount.configured() + " groups. Retry the command through ClusterSharding.entityRefFor.");
            }
            // A test kit compares the events with those that it reads back.
            NumberedEvent event = context.storage() == null ? applied.event().withBytes(null) : applied.event();
            roundTrips.require(
                    List.of(event.event()),
                    applied.state() == null ? null : instance.runner().toSnapshot(applied.state()));
            return new Happened(id, event);
        }

        /** Returns the event that sets the timers of {@code state}, if they change. A new life starts without timers. */
        private List<EntityEvent> timerEvents(Object state, boolean isNewLife) {
            NestedBehaviorTimers<Command, Object> timers = instance.timers();
            if (timers == null) {
                return List.of();
            }

            long[] next = timers.after(
                    entity.state(),
                    isNewLife ? EntityRecord.NO_TIMERS : times,
                    state,
                    context.clock().getAsLong());
            return Arrays.equals(next, isNewLife ? EntityRecord.NO_TIMERS : timesBefore)
                    ? List.of()
                    : List.of(EntityRecord.timersSet(id, next));
        }
    }
}
