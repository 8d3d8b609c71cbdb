package org.uitto.entity.internal.host;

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
import org.uitto.entity.internal.host.Activation.StashedCommand;
import org.uitto.entity.internal.host.ActivationCommand.Step;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step.Control;
import org.uitto.replicated.internal.idempotency.KeyedCall;
import org.uitto.replicated.internal.machine.Decisions;
import org.uitto.replicated.internal.machine.StateMachineContext;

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
        SELF,
        STASH
    }

    final Activations<Command> activations;
    private final EntityHost<Command> definition;
    private final StateMachineContext context;
    private final EntityInvoker<Command> invoker;
    private final KryoCodec codec;
    private final EntityEventHandler<Command> eventHandler;

    ActivationHandler(
            Activations<Command> activations,
            EntityHost<Command> definition,
            StateMachineContext context,
            EntityInvoker<Command> invoker,
            EntityEventHandler<Command> eventHandler) {
        this.activations = activations;
        this.definition = definition;
        this.context = context;
        this.invoker = invoker;
        this.codec = KryoCodec.get(context.system());
        this.eventHandler = eventHandler;
        if (definition.activation.remembers() && !context.hasFourthVersion()) {
            LOG.warn(
                    "The entities of {} are not remembered until their group is upgraded; see docs/operate/upgrade.md.",
                    definition.key.name());
        }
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
        return remembers(entities, id, own) || source == Source.STASH || needsBarrier(instance, command, source, own)
                ? activations.of(instance, entities)
                : null;
    }

    /** A decision with events cannot leave its command unhandled. */
    private boolean remembers(EntityTable entities, String id, Decision<?, ?> decision) {
        return definition.activation.remembers()
                && context.hasFourthVersion()
                && !entities.mailboxOf(id).isRemembered()
                && decision.unhandledReason() == null;
    }

    /** Adds what {@code decision} does to the stash and to the activation, and the barrier after which that takes effect. */
    Decision<EntityEvent, EntityTable> complete(
            Activation<Command> activation,
            Object command,
            Source source,
            Decision<EntityEvent, EntityTable> decision) {
        List<EntityEvent> events = new ArrayList<>();
        if (remembers(decision.state(), activation.id, decision)) {
            events.add(new Remembered(activation.id, true));
        }
        StashedCommand unstashed =
                source == Source.STASH && decision.unhandledReason() == null ? activation.unstashed : null;
        StashedCommand stashed = !decision.has(Control.STASH)
                ? null
                : Objects.requireNonNullElseGet(unstashed, () -> stash(activation, command, source, events));
        if (unstashed != null && stashed == null) {
            events.addAll(removalOf(activation, unstashed, false));
        }
        Runnable onComplete = () -> {
            if (unstashed != null) {
                activation.unstashed = null;
            }
            if (stashed != null) {
                activation.stash.add(stashed);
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
        if (source != Source.CLIENT
                && completed.isReadOnly()
                && completed.steps().isEmpty()) {
            onComplete.run(); // Usually stashed again, which needs no quorum.
            return completed;
        }
        return completed.withBarrier(onComplete);
    }

    /** Returns the decision that persists {@code events}, and then calls {@code onComplete} with the state after them. */
    private Decision<EntityEvent, EntityTable> persist(
            EntityTable entities, List<EntityEvent> events, Consumer<EntityTable> onComplete) {
        Decision<EntityEvent, EntityTable> decision =
                Decision.<EntityEvent, EntityTable>none(entities).andEvents(events, eventHandler::speculate);
        return decision.withBarrier(() -> onComplete.accept(decision.state()));
    }

    /** Returns whether the next command could observe that {@code own} is not complete, or act on its uncommitted events. */
    private static boolean needsBarrier(EntityInstance<?> instance, Object command, Source source, Decision<?, ?> own) {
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

    /** Returns the item for the stash. A client's command is replicated by one of the {@code events}, because its session counts it as done. */
    private StashedCommand stash(
            Activation<Command> activation, Object command, Source source, List<EntityEvent> events) {
        activation.stash.requireRoom(activation.instance.runner().stashCapacity(), context.system());
        if (source == Source.SELF) {
            return new StashedCommand(0, command);
        } else if (!context.hasFourthVersion()) {
            throw new IllegalStateException(
                    "An entity of " + definition.key.name()
                            + " cannot stash a command before its group is upgraded. Update all nodes, then run \"uitto upgrade\".");
        } else if (!Decisions.acceptsLateReply(command)) {
            throw new IllegalStateException(
                    "An entity cannot stash a command of a ReplicatedFlow. Send it with ask, for example in mapAsync.");
        }
        long number = ++activation.lastStashNumber;
        try {
            events.add(new Stashed(activation.id, number, StoredValue.of(codec.rest(command))));
        } catch (KryoSerializationException e) {
            throw new IllegalStateException("A stashed command must be serializable: " + e.getMessage(), e);
        }
        return new StashedCommand(number, command);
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
        return activation == null ? signals : complete(activation, Step.START, Source.CLIENT, signals);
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
            if (!(message instanceof Step || message instanceof KeyedCall)) {
                actor.drop(message);
            }
            return Decision.none(entities);
        } else if (message == Step.STOP) {
            return stop(entities, activation);
        } else if (message == Step.RESTART || activation.evicted != null) {
            return persist(entities, List.of(), after -> activations.restart(activation, after));
        } else if (message == Step.UNSTASH) {
            return unstash(entities, activation);
        } else if (message instanceof KeyedCall) {
            return receive(entities, activation, message, Source.STASH);
        } else if (message instanceof ClusterSharding.Passivate<?> request
                && !request.entity().equals(actor.self())) {
            request.entity().unsafeUpcast().tell(request);
            return Decision.none(entities);
        } else if (message == Step.PASSIVATE || message instanceof ClusterSharding.Passivate) {
            return passivate(entities, activation);
        }
        Object resolved = actor.resolve(message);
        return resolved == null ? Decision.none(entities) : receive(entities, activation, resolved, Source.SELF);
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
        return stop(entities, activation);
    }

    private Decision<EntityEvent, EntityTable> unstash(EntityTable entities, Activation<Command> activation) {
        StashedCommand rejected = activation.unstashed;
        StashedCommand next = rejected == null ? activation.stash.poll() : null;
        activation.unstashed = next;
        if (rejected != null) {
            activations.next(activation, Step.UNSTASH);
            return persist(
                    entities,
                    removalOf(activation, rejected, true),
                    after -> activations.drop(activation, rejected, "it was rejected or unhandled"));
        } else if (next == null) {
            return Decision.none(entities);
        }
        activations.next(activation, Step.UNSTASH);
        if (next.number() != 0 && !entities.mailboxOf(activation.id).stash().contains(next.number())) {
            activation.unstashed = null; // A durable message that was erased, or has returned to the inbox.
            return Decision.none(entities);
        }
        Object command = next.decode(codec);
        if (command instanceof KeyedCommand) { // The row of its key must be loaded and checked first.
            activations.next(activation, command);
            return Decision.none(entities);
        }
        return receive(entities, activation, command, Source.STASH);
    }

    private Decision<EntityEvent, EntityTable> passivate(EntityTable entities, Activation<Command> activation) {
        if (activation.isPassivating) {
            return Decision.none(entities);
        }
        activation.isPassivating = true;
        Optional<Command> stopMessage = definition.activation.stopMessage();
        if (stopMessage.isEmpty()) {
            return stop(entities, activation);
        }
        activation.stopTimer = activations.after(STOP_TIMEOUT, () -> activations.next(activation, Step.STOP));
        return receive(entities, activation, stopMessage.get(), Source.SELF);
    }

    /** Reports a message of an entity's actor that is lost. If it might succeed later, the entity restarts, as after a failed write in Pekko. */
    void onRejected(ActivationCommand<Command> command, String reason, boolean isTemporary) {
        Activation<Command> activation = activations.find(command.entityId());
        if (activation == null) {
            return;
        }
        if (!(command.message() instanceof Step || command.message() instanceof KeyedCommand)) {
            activation.instance.actor().drop(command.message());
        }
        activations.logUnhandled(activation, describe(command.message()), "it was rejected: " + reason);
        if (isTemporary && activation.stopTimer.isCancelled()) {
            activation.stopTimer = activations.after(
                    definition.activation.restartBackoff(), () -> activations.next(activation, Step.RESTART));
        }
    }

    private static String describe(Object message) {
        if (message instanceof Step step) {
            return step == Step.UNSTASH ? "a stashed command" : "its own step " + step;
        }
        return "a " + KeyedCommand.unwrap(message).getClass().getName();
    }

    private Decision<EntityEvent, EntityTable> stop(EntityTable entities, Activation<Command> activation) {
        DurableMailbox mailbox = entities.mailboxOf(activation.id);
        List<EntityEvent> events = new ArrayList<>();
        mailbox.commands().keySet().forEach(number -> events.add(new Unstashed(activation.id, number, true)));
        if (activation.isPassivating && mailbox.isRemembered()) {
            events.add(new Remembered(activation.id, false));
        }
        return persist(
                entities,
                events,
                after -> activations.stopAndResume(activation, after, definition.activation.restartBackoff()));
    }
}
