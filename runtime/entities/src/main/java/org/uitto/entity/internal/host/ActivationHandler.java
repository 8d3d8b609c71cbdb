package org.uitto.entity.internal.host;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Terminated;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Remembered;
import org.uitto.entity.EntityEvent.Stashed;
import org.uitto.entity.EntityEvent.Unstashed;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.actor.Stash;
import org.uitto.entity.internal.host.Activation.StashedCommand;
import org.uitto.entity.internal.host.ActivationCommand.Drop;
import org.uitto.entity.internal.host.ActivationCommand.Resolved;
import org.uitto.entity.internal.host.ActivationCommand.Step;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.timers.EntityTimers;
import org.uitto.entity.internal.timers.FiredTimer;
import org.uitto.entity.internal.timers.RepeatedFiring;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step.Control;
import org.uitto.replicated.internal.idempotency.KeyedCall;
import org.uitto.replicated.internal.machine.Decisions;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Gives the commands of entities the semantics of Pekko on the leader: decides which effects the next command waits for, and
 * carries out the stash, stops, and the messages of the entities' actors. Not thread-safe.
 */
final class ActivationHandler<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(ActivationHandler.class);

    /** The time that an entity has to stop after its stop message; Pekko's default. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    /** Where a command comes from. */
    enum Source {
        CLIENT,
        /** The entity's actor. */
        SELF,
        /** A timer that the state declares. */
        TIMER,
        STASH
    }

    final Activations<Command> activations;
    final StashedKeys stashedKeys;
    private final EntityHost<Command> definition;
    private final StateMachineContext context;
    private final EntityInvoker<Command> invoker;
    private final KryoCodec codec;
    private final EntityEventHandler<Command> eventHandler;
    private final EntityTimers<Command> timers;

    ActivationHandler(
            Activations<Command> activations,
            EntityHost<Command> definition,
            StateMachineContext context,
            EntityInvoker<Command> invoker,
            EntityEventHandler<Command> eventHandler,
            EntityTimers<Command> timers) {
        this.activations = activations;
        this.definition = definition;
        this.context = context;
        this.invoker = invoker;
        this.codec = KryoCodec.get(context.system());
        this.stashedKeys = new StashedKeys(codec);
        this.eventHandler = eventHandler;
        this.timers = timers;
    }

    /** Returns the activation that has to {@linkplain #complete complete} the decision of {@code instance}; null if it needs none. */
    @Nullable
    Activation<Command> activationFor(
            EntityTable entities, EntityInstance<Command> instance, Object command, Source source, Decision<?, ?> own) {
        String id = instance.actor().entityId();
        Activation<Command> known = activations.find(id);
        if (known != null && source == Source.CLIENT) {
            known.lastCommandMillis = context.clock().getAsLong();
        }
        if (known != null && known.readError != null && !own.isReadOnly() && !own.has(Control.UNSTASH_ALL)) {
            activations.next(known, Step.UNSTASH); // An erasure may have removed that command.
            throw new TemporaryRejectionException("Entity " + id + " of " + definition.key.name()
                    + " has a stashed command that this node cannot read, and that no later one may overtake. Update this node. "
                    + known.readError);
        }
        return remembers(entities, id, own) || source == Source.STASH || needsBarrier(instance, command, source, own)
                ? activations.of(instance, entities)
                : null;
    }

    /** A decision with events cannot leave its command unhandled. */
    private boolean remembers(EntityTable entities, String id, Decision<?, ?> decision) {
        return definition.activation.remembers()
                && !entities.mailboxOf(id).isRemembered()
                && decision.unhandledReason() == null;
    }

    /**
     * Adds what {@code decision} does to the stash and to the activation, and the barrier after which that takes effect.
     *
     * @param command in the form in which a stash keeps it
     * @param needsBarrier false if the entity is only remembered, after which a transaction may write to it again
     */
    Decision<EntityEvent, EntityTable> complete(
            Activation<Command> activation,
            Object command,
            Source source,
            Decision<EntityEvent, EntityTable> decision,
            boolean needsBarrier) {
        List<EntityEvent> events = new ArrayList<>();
        if (remembers(decision.state(), activation.id, decision)) {
            events.add(new Remembered(activation.id, true));
        }
        StashedCommand unstashed = source == Source.STASH ? Objects.requireNonNull(activation.stash.peek()) : null;
        String unhandled = decision.unhandledReason();
        StashedCommand stashed = !decision.has(Control.STASH)
                ? null
                : unstashed != null ? unstashed : stash(decision.state(), activation, command, source, events);
        if (unstashed != null && stashed == null && unhandled == null) {
            events.addAll(removalOf(activation, unstashed, false));
        }
        Runnable onComplete = () -> {
            if (unstashed != null && unhandled != null) {
                if (decision.has(Control.UNSTASH_ALL)) {
                    activation.stash.unstashAll();
                }
                activations.next(
                        activation,
                        decision.has(Control.STOP) ? Step.STOP : new Drop(unstashed, Rejection.of(unhandled)));
                return;
            } else if (unstashed != null) {
                continueUnstashing(activation);
            }
            if (stashed != null) {
                activation.addToStash(stashed);
            }
            if (decision.has(Control.STOP)) {
                activations.next(activation, Step.STOP);
            } else if (decision.has(Control.UNSTASH_ALL)) {
                activations.unstashAll(activation);
            }
        };
        Decision<EntityEvent, EntityTable> completed = decision.andEvents(events, eventHandler::speculate)
                .withSteps(decision.steps().stream()
                        .filter(step -> !(step instanceof Control))
                        .toList());
        if (unstashed != null && unstashed.number() != 0) {
            completed = activations.asks.withSendableReply(command, completed);
        }
        if (source != Source.CLIENT
                && completed.isReadOnly()
                && completed.steps().isEmpty()) {
            onComplete.run(); // Usually stashed again, which needs no quorum.
            return completed;
        }
        return needsBarrier ? completed.withBarrier(onComplete) : completed;
    }

    /** Returns the decision that persists {@code events}, and then calls {@code onComplete} with the state after them. */
    private Decision<EntityEvent, EntityTable> persist(
            EntityTable entities, List<EntityEvent> events, Consumer<EntityTable> onComplete) {
        Decision<EntityEvent, EntityTable> decision =
                Decision.<EntityEvent, EntityTable>none(entities).andEvents(events, eventHandler::speculate);
        return decision.withBarrier(() -> onComplete.accept(decision.state()));
    }

    /** Returns whether the next command could observe that {@code own} is not complete, or act on its uncommitted events. */
    static boolean needsBarrier(EntityInstance<?> instance, Object command, Source source, Decision<?, ?> own) {
        if (own.has(Control.STOP) || own.has(Control.STASH) || own.has(Control.UNSTASH_ALL)) {
            return true;
        } else if (!instance.runner().isPersistentBehavior()
                && !instance.actor().isStarted()) {
            return false;
        }
        return source == Source.CLIENT
                ? (instance.needsActivation() && !own.events().isEmpty()) || Decisions.actsAfterCommit(own, command)
                : instance.needsActivation()
                        || !own.steps().isEmpty()
                        || !own.messages().isEmpty();
    }

    /**
     * Returns the item for the stash; null if that has it already. One of the {@code events} replicates what nothing would send again: the
     * command of a client, whose session counts it as done, or of a repeating timer.
     */
    private @Nullable StashedCommand stash(
            EntityTable entities,
            Activation<Command> activation,
            Object command,
            Source source,
            List<EntityEvent> events) {
        if (command instanceof FiredTimer timer) {
            return activation.stashedTimers.contains(timer) ? null : new StashedCommand(0, timer);
        } else if (source == Source.SELF) {
            return stashLocally(activation, command);
        } else if (!Decisions.acceptsLateReply(command)) {
            throw new IllegalStateException(
                    "An entity cannot stash a command of a ReplicatedFlow. Send it with ask, for example in mapAsync.");
        }
        requireRoom(activation, entities.mailboxOf(activation.id).stash().size());
        long number = ++activation.lastStashNumber;
        Object stored = source == Source.TIMER ? new RepeatedFiring(command) : command;
        try {
            events.add(new Stashed(activation.id, number, StoredValue.of(codec.rest(stored))));
        } catch (KryoSerializationException e) {
            if (source == Source.TIMER) {
                return stashLocally(activation, command);
            }
            throw new IllegalStateException("A stashed command must be serializable: " + e.getMessage(), e);
        }
        return new StashedCommand(number, command);
    }

    /** These items have a capacity of their own, because waiting messages can keep the replicated stash full. */
    private StashedCommand stashLocally(Activation<Command> activation, Object command) {
        requireRoom(activation, activation.localCount);
        return new StashedCommand(0, command);
    }

    private void requireRoom(Activation<Command> activation, long count) {
        Stash.requireRoom(count, activation.instance.runner().stashCapacity(), context.system());
    }

    private static List<EntityEvent> removalOf(Activation<?> activation, StashedCommand stashed, boolean isDropped) {
        return stashed.number() == 0 ? List.of() : List.of(new Unstashed(activation.id, stashed.number(), isDropped));
    }

    /** Starts an entity, unless it is running. */
    Decision<EntityEvent, EntityTable> start(EntityTable entities, String id) {
        EntityInvoker<Command>.Invocation invocation = invoker.start(entities, id);
        Decision<EntityEvent, EntityTable> signals = invocation.withInitialSignals(() -> Decision.none(entities));
        Activation<Command> activation =
                activationFor(entities, invocation.entity().instance(), Step.START, Source.CLIENT, signals);
        return activation == null ? signals : complete(activation, Step.START, Source.CLIENT, signals, true);
    }

    Decision<EntityEvent, EntityTable> handle(EntityTable entities, ActivationCommand<Command> command) {
        String id = command.entityId();
        Activation<Command> activation = activations.find(id);
        EntityActor<?> actor = command.actor();
        Object message = command.message();
        if (actor == null) {
            boolean isDue = message == Step.RESUME
                    ? activations.owns(entities, id) && entities.findOwned(definition.key, id) != null
                    : !entities.mailboxOf(id).isEmpty();
            return isDue ? start(entities, id) : Decision.none(entities);
        } else if (activation == null
                || !activation.instance.actor().equals(actor)
                || !activations.owns(entities, id)) {
            if (!(message instanceof Step || message instanceof Drop || message instanceof KeyedCall)) {
                actor.drop(ActivationCommand.unwrap(message));
            }
            return Decision.none(entities);
        } else if (message == Step.STOP) {
            return stop(entities, activation);
        } else if (message == Step.RESTART || activation.evicted != null) {
            return persist(entities, List.of(), after -> activations.restart(activation, after));
        }
        return switch (message) {
            case Step step when step == Step.UNSTASH -> unstash(entities, activation);
            case Step step
            when step == Step.RETRY -> {
                Object delayed = activations.takeDelayed(activation);
                yield delayed == null ? Decision.none(entities) : accept(entities, activation, delayed);
            }
            // It was idle until a moment ago.
            case Step step when step == Step.PASSIVATE && activation.hasWork() -> Decision.none(entities);
            case Resolved own -> receive(entities, activation, own.message(), Source.SELF);
            case Drop drop -> drop(entities, activation, drop);
            case KeyedCall _ -> receive(entities, activation, message, Source.STASH);
            case ClusterSharding.Passivate<?> request
            when !request.entity().equals(actor.self()) -> {
                request.entity().unsafeUpcast().tell(request);
                yield Decision.none(entities);
            }
            default -> {
                if (activation.delayed.isEmpty()) {
                    yield accept(entities, activation, message);
                }
                activations.delayLast(activation, message);
                yield Decision.none(entities);
            }
        };
    }

    /** Resolves a message of the entity's actor when its turn has come, so a timer can be cancelled until then. */
    private Decision<EntityEvent, EntityTable> accept(
            EntityTable entities, Activation<Command> activation, Object message) {
        if (message == Step.PASSIVATE || message instanceof ClusterSharding.Passivate) {
            return passivate(entities, activation);
        }
        Object resolved = message instanceof Resolved own
                ? own.message()
                : activation.instance.actor().resolve(message);
        if (resolved != null) {
            activations.next(activation, new Resolved(resolved));
        }
        return Decision.none(entities);
    }

    private Decision<EntityEvent, EntityTable> receive(
            EntityTable entities, Activation<Command> activation, Object message, Source source) {
        EntityInvoker<Command>.Invocation invocation = invoker.start(entities, activation.id);
        if (!(message instanceof Terminated terminated)) {
            return invocation.handle(message, source);
        } else if (activation.instance.sendSignal(invocation.entity().state(), terminated)) {
            return Decision.none(entities);
        }
        LOG.error(
                "Entity {} of {} stops, because it has no handler for {}. Add one, or use watchWith.",
                activation.id,
                definition.key.name(),
                terminated);
        return stopNext(entities, activation);
    }

    private Decision<EntityEvent, EntityTable> stopNext(EntityTable entities, Activation<Command> activation) {
        activations.next(activation, Step.STOP);
        return Decision.none(entities);
    }

    /** Handles the next released command. It stays in the stash until its decision is complete, or until its {@link Drop}. */
    private Decision<EntityEvent, EntityTable> unstash(EntityTable entities, Activation<Command> activation) {
        activation.readError = null;
        if (activation.stash.peek() == null) {
            releaseEarlierTimers(entities, activation);
        }
        StashedCommand next = activation.stash.peek();
        if (next == null) {
            return Decision.none(entities);
        } else if (hasLeft(entities, activation, next)) {
            return skip(entities, activation);
        } else if (next.command() instanceof FiredTimer timer) {
            return timers.onUnstashed(entities, activation.id, timer).orElseGet(() -> skip(entities, activation));
        }
        Object command;
        try {
            command = next.command() instanceof StoredValue stored ? context.readCommand(stored) : next.command();
        } catch (NotSerializableException e) {
            activation.readError = String.valueOf(e.getMessage());
            activations.logUnhandled(
                    activation.id,
                    "its stash yet",
                    Rejection.of("It waits for a leader that can read its next command. " + e.getMessage()));
            return Decision.none(entities);
        }
        if (command instanceof KeyedCommand) { // The row of its key must be loaded and checked first.
            activations.next(activation, command);
            return Decision.none(entities);
        }
        return receive(entities, activation, RepeatedFiring.unwrap(command), Source.STASH);
    }

    /** A one-time timer that an earlier activation has stashed would otherwise wait for its next retry, for up to an hour. */
    private void releaseEarlierTimers(EntityTable entities, Activation<Command> activation) {
        List<FiredTimer> fired =
                new ArrayList<>(activation.mayHaveEarlierTimers ? timers.stashed(entities, activation.id) : List.of());
        activation.mayHaveEarlierTimers = false;
        fired.removeAll(activation.stashedTimers);
        for (int i = fired.size() - 1; i >= 0; i--) {
            activation.stash.addReleased(new StashedCommand(0, fired.get(i)));
        }
        activation.stashedTimers.addAll(fired);
    }

    /** Returns whether {@code stashed} is a durable message that was erased, or has returned to the inbox. */
    private static boolean hasLeft(EntityTable entities, Activation<?> activation, StashedCommand stashed) {
        return stashed.number() != 0
                && !entities.mailboxOf(activation.id).stash().contains(stashed.number());
    }

    private Decision<EntityEvent, EntityTable> skip(EntityTable entities, Activation<Command> activation) {
        continueUnstashing(activation);
        return Decision.none(entities);
    }

    private void continueUnstashing(Activation<Command> activation) {
        activation.removeFromStash();
        activations.next(activation, Step.UNSTASH);
    }

    private Decision<EntityEvent, EntityTable> drop(EntityTable entities, Activation<Command> activation, Drop drop) {
        if (hasLeft(entities, activation, drop.stashed())) {
            return skip(entities, activation);
        }
        boolean isRepeat = stashedKeys.isRepeat(
                entities.mailboxOf(activation.id).stash(), drop.stashed().number());
        return persist(entities, removalOf(activation, drop.stashed(), true), _ -> {
            activations.drop(
                    activation.id, drop.stashed(), isRepeat ? drop.reason().besideStashedCommand() : drop.reason());
            continueUnstashing(activation);
        });
    }

    private Decision<EntityEvent, EntityTable> passivate(EntityTable entities, Activation<Command> activation) {
        if (activation.isPassivating) {
            return Decision.none(entities);
        }
        activation.isPassivating = true;
        Optional<Command> stopMessage = definition.activation.stopMessage();
        if (stopMessage.isEmpty()) {
            return stopNext(entities, activation);
        }
        activation.stopTimer = activations.after(STOP_TIMEOUT, () -> activations.next(activation, Step.STOP));
        activations.next(activation, new Resolved(stopMessage.get()));
        return Decision.none(entities);
    }

    /** Drops a stashed command that was rejected. A message of the entity's actor waits at a limit, and is otherwise reported as lost. */
    void onRejected(EntityTable entities, ActivationCommand<Command> command, Rejection reason) {
        Activation<Command> activation = activations.find(command.entityId());
        if (reason.code() == ErrorCode.SLICES_MOVED) {
            return;
        } else if (activation == null) {
            activations.onStartRejected(entities, command.entityId());
            return;
        }
        StashedCommand unstashed = activation.stash.peek();
        if (unstashed != null && command.isFromStash()) {
            activations.next(activation, new Drop(unstashed, reason));
        } else if (command.message() instanceof Step || command.message() instanceof Drop) {
            activations.logUnhandled(activation.id, "a step of its own", reason);
            if (command.message() == Step.RETRY) {
                activations.pause(activation);
            }
        } else if (command.message() instanceof Resolved own
                && (reason.code() == ErrorCode.MEMORY_LIMIT
                        || reason.code() == ErrorCode.OUTBOX_FULL
                        || reason.code().is(ErrorCode.UNIQUE_UNAVAILABLE))) {
            activation.delayed.addFirst(own);
            activations.pause(activation);
        } else {
            Object message = ActivationCommand.unwrap(command.message());
            activation.instance.actor().drop(message);
            activations.logUnhandled(activation.id, "a " + message.getClass().getName(), reason);
        }
    }

    /** Drops the stash first, with one log entry for each command, so that no entry can be too large. */
    private Decision<EntityEvent, EntityTable> stop(EntityTable entities, Activation<Command> activation) {
        DurableMailbox mailbox = entities.mailboxOf(activation.id);
        if (!mailbox.stash().isEmpty()) {
            StashedCommand first = new StashedCommand(
                    mailbox.stash().firstKey(), mailbox.stash().head()._2());
            activations.next(activation, Step.STOP);
            return Decision.<EntityEvent, EntityTable>none(entities)
                    .andEvents(removalOf(activation, first, true), eventHandler::speculate)
                    .withFirstStep(new org.uitto.replicated.internal.effect.Step.Callback(
                            () -> activations.drop(activation.id, first, Activations.STOPPED), false));
        }
        return persist(
                entities,
                activation.isPassivating && mailbox.isRemembered()
                        ? List.of(new Remembered(activation.id, false))
                        : List.of(),
                after -> activations.stopAndResume(activation, after, definition.activation.restartBackoff()));
    }
}
