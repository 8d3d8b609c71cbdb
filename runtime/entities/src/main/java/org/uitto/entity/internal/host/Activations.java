package org.uitto.entity.internal.host;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.host.ActivationCommand.Step;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.timers.FiredTimer;
import org.uitto.entity.internal.timers.RepeatedFiring;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.messaging.StashedAsks;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Starts and stops the entities of one group during one term of leadership. Not thread-safe. */
final class Activations<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(Activations.class);

    static final Rejection STOPPED =
            new Rejection(ErrorCode.STASH_DROPPED, "The entity has stopped while the command was stashed");
    static final Rejection DELETED =
            new Rejection(ErrorCode.STASH_DROPPED, "The entity was deleted while the command was stashed");

    /** Remembered entities are started in steps, between which the commands of clients are handled. */
    private static final int STARTS_PER_STEP = 100;

    private static final Duration START_INTERVAL = Duration.ofMillis(10);
    private static final Duration MIN_IDLE_CHECK_INTERVAL = Duration.ofMillis(50);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Other actors can add messages without end. */
    private static final int MAX_DELAYED_COUNT = 10_000;

    final StashedAsks asks;
    private final long term;
    private final EntityHost<Command> definition;
    private final StateMachineContext context;
    private final Mailboxes<EntityCommand<Command>> mailboxes;
    private final ActiveEntityCache<Command> cache;
    private final EntityActor.Home home;

    /** The least recently used first. */
    private final Map<String, Activation<Command>> byId = new LinkedHashMap<>(16, 0.75f, true);

    /** The entities with a stash that have failed to start, until the next attempt is due. */
    private final Set<String> backingOff = new HashSet<>();

    /** The entities whose next command has waited for an attempt to start them. */
    private final Set<String> attempted = new HashSet<>();

    private @Nullable SliceRange range;
    private boolean isIdleCheckScheduled;
    private boolean hasEnded;

    Activations(
            long term,
            EntityHost<Command> definition,
            StateMachineContext context,
            Mailboxes<EntityCommand<Command>> mailboxes,
            ActiveEntityCache<Command> cache) {
        this.term = term;
        this.definition = definition;
        this.context = context;
        this.mailboxes = mailboxes;
        this.cache = cache;
        this.home = new EntityActor.Home(
                mailboxes.actors(), (actor, message) -> mailboxes.execute(() -> deliver(actor, message)));
        this.asks = new StashedAsks(context);
    }

    long term() {
        return term;
    }

    /** Starts the entities that were remembered, or had stashed commands, at the previous leader. The latter precede all new commands. */
    void resume(EntityTable entities) {
        Queue<String> remembered = new ArrayDeque<>();
        entities.mailboxes().forEach((id, mailbox) -> {
            if (!mailbox.stash().isEmpty()) {
                start(id);
            } else if (definition.activation.remembers()) {
                remembered.add(id);
            }
        });
        startSome(remembered);
    }

    private void startSome(Queue<String> ids) {
        for (int i = 0; i < STARTS_PER_STEP && !ids.isEmpty(); i++) {
            start(ids.remove());
        }
        if (!ids.isEmpty()) {
            after(START_INTERVAL, () -> startSome(ids));
        }
    }

    private void start(String id) {
        mailboxes.addFirst(new ActivationCommand<>(id, null, Step.START));
    }

    /** Tries again later to start an entity that has stashed commands. */
    void onStartRejected(EntityTable entities, String id) {
        if (!entities.mailboxOf(id).stash().isEmpty() && backingOff.add(id)) {
            after(definition.activation.restartBackoff(), () -> {
                backingOff.remove(id);
                start(id);
            });
        }
    }

    /** Returns the step that must precede a command, which would otherwise start its entity and overtake the stash; null if there is none. */
    @Nullable
    EntityCommand<Command> startBeforeCommand(EntityTable entities, String id) {
        if (attempted.remove(id) || !hasInactiveStash(entities, id)) {
            return null;
        }
        attempted.add(id);
        return new ActivationCommand<>(id, null, Step.START);
    }

    /** Returns whether an entity has stashed commands, but no activation that offers them. */
    boolean hasInactiveStash(EntityTable entities, String id) {
        return !entities.mailboxOf(id).stash().isEmpty() && !byId.containsKey(id);
    }

    /** Stops an entity and starts it again, even if it is not remembered, unless it was deleted or is being passivated. */
    void restart(Activation<Command> activation, EntityTable entities) {
        stopAndResume(activation, entities, Duration.ZERO);
        if (!activation.isPassivating) {
            mailboxes.addFirst(new ActivationCommand<>(activation.id, null, Step.RESUME));
        }
    }

    /** Runs {@code task} on the replica's thread after {@code delay}, if this leadership lasts. */
    Cancellable after(Duration delay, Runnable task) {
        return ReplicaScheduler.scheduleOnce(
                context.system(),
                delay,
                () -> mailboxes.execute(() -> {
                    if (!hasEnded) {
                        task.run();
                    }
                }));
    }

    private void deliver(EntityActor<?> actor, Object message) {
        if (hasEnded) {
            actor.drop(message);
        } else {
            mailboxes.add(new ActivationCommand<>(actor.entityId(), actor, message));
        }
    }

    /** Makes {@code step} the next command of the entity. */
    void next(Activation<Command> activation, Object step) {
        mailboxes.addFirst(new ActivationCommand<>(activation.id, activation.instance.actor(), step));
    }

    @Nullable
    Activation<Command> find(String id) {
        return byId.isEmpty() ? null : byId.get(id);
    }

    /** Returns the entity for a command, which starts it if necessary. */
    ActiveEntity<Command> activate(EntityTable entities, @Nullable EntityRecord record, String id) {
        ActiveEntity<Command> entity = cache.activateOnLeader(record, id, term, home);
        if (context.changes() != null && entity.instance().needsActivation()) {
            context.changes().mayUseActor();
        }
        if (entity.instance().needsActivation()
                || definition.activation.stopMessage().isPresent()
                || !entities.mailboxOf(id).stash().isEmpty()) {
            of(entity.instance(), entities);
        }
        return entity;
    }

    /** Returns the activation of the entity that is handling a command, and creates it if necessary. */
    Activation<Command> of(EntityInstance<Command> instance, EntityTable entities) {
        Activation<Command> known = find(instance.actor().entityId());
        if (known != null) {
            return known;
        }
        if (byId.size() >= definition.maxActiveCount) {
            makeRoom(entities);
            makeRoom(entities);
        }
        Activation<Command> activation =
                new Activation<>(instance, context.clock().getAsLong());
        byId.put(activation.id, activation);
        cache.pin(activation.id);
        activation.lastStashNumber = entities.mailboxOf(activation.id).nextNumber() - 1;
        EntityRecord record = entities.find(definition.key.sliceOf(activation.id), activation.id);
        activation.mayHaveEarlierTimers = EntityRecord.timesOf(record).length > 0;
        entities.mailboxOf(activation.id)
                .commands()
                .forEach((number, command) -> activation.addToStash(new Activation.StashedCommand(number, command)));
        if (activation.hasStashedCommands()) {
            unstashAll(activation);
        }
        scheduleIdleCheck();
        return activation;
    }

    void unstashAll(Activation<Command> activation) {
        if (activation.hasStashedCommands() || activation.mayHaveEarlierTimers) {
            activation.stash.unstashAll();
            next(activation, Step.UNSTASH);
        }
    }

    /** Puts a message of the entity's actor behind those that are delayed. */
    void delayLast(Activation<Command> activation, Object message) {
        if (EntityActor.isFiring(message)) {
            if (activation.delayedFirings.add(message)) {
                activation.delayed.add(message);
            }
        } else if (activation.delayed.size() < MAX_DELAYED_COUNT || message instanceof Terminated) {
            activation.delayed.add(message);
        } else {
            activation.instance.actor().drop(message);
            logUnhandled(
                    activation.id,
                    "a " + message.getClass().getName(),
                    Rejection.of(MAX_DELAYED_COUNT + " earlier messages wait for memory or for space in the outbox"));
        }
    }

    /** Offers the delayed messages again after a pause. */
    void pause(Activation<Command> activation) {
        activation.isPaused = true;
        after(RETRY_DELAY, () -> {
            activation.isPaused = false;
            next(activation, Step.RETRY);
        });
    }

    /** Removes the first delayed message, and lets the others follow it. Returns null if none is due. */
    @Nullable
    Object takeDelayed(Activation<Command> activation) {
        Object message = activation.isPaused ? null : activation.delayed.poll();
        if (message != null) {
            if (EntityActor.isFiring(message)) {
                activation.delayedFirings.remove(message);
            }
            next(activation, Step.RETRY);
        }
        return message;
    }

    /** Passivates the least recently used entity, unless it has work to do or an actor, which only being idle ends. */
    private void makeRoom(EntityTable entities) {
        Activation<Command> oldest =
                byId.isEmpty() ? null : byId.get(byId.keySet().iterator().next());
        if (oldest == null
                || !isAtRest(oldest)
                || oldest.instance.actor().isStarted()
                || definition.activation.remembers()) {
            return;
        } else if (definition.activation.stopMessage().isPresent()) {
            next(oldest, Step.PASSIVATE);
        } else {
            stop(oldest, entities);
        }
    }

    private boolean isAtRest(Activation<Command> activation) {
        return !activation.hasWork() && !mailboxes.isOccupied(activation.id);
    }

    private void scheduleIdleCheck() {
        Duration timeout = definition.activation.idleTimeout();
        if (!isIdleCheckScheduled && !timeout.isZero() && !byId.isEmpty()) {
            isIdleCheckScheduled = true;
            after(Collections.max(List.of(timeout.dividedBy(2), MIN_IDLE_CHECK_INTERVAL)), this::passivateIdle);
        }
    }

    private void passivateIdle() {
        long idleSinceMillis = context.clock().getAsLong()
                - definition.activation.idleTimeout().toMillis();
        for (Activation<Command> activation : byId.values()) {
            if (activation.lastCommandMillis <= idleSinceMillis && !activation.hasWork()) {
                deliver(activation.instance.actor(), Step.PASSIVATE);
            }
        }
        isIdleCheckScheduled = false;
        scheduleIdleCheck();
    }

    /** Restarts the entity whose state the events of one command have deleted or replaced, and removes the timers that they cancel from its stash. */
    void onProposed(Decision<?, ?> decision) {
        List<?> events = decision.events();
        Activation<Command> activation = events.getFirst() instanceof EntityEvent first ? find(first.entityId()) : null;
        if (activation == null || activation.evicted != null) {
            return;
        } else if (decision.endsLife()
                || events.getFirst() instanceof EntityEvent.Deleted
                || RebuiltState.isIn(events.getFirst())) {
            activation.evicted = cache.evictPinned(activation.id);
            next(activation, Step.RESTART);
            return;
        }
        for (Object event : events) {
            if (event instanceof EntityEvent.TimersSet set) {
                activation.retainTimers(set.times());
            }
        }
    }

    /** Stops the entities that a split has moved, after the effects that were committed with it. */
    void onCommitted(EntityTable entities) {
        if (!Objects.equals(range, entities.range())) {
            range = entities.range();
            mailboxes.execute(() -> List.copyOf(byId.values()).stream()
                    .filter(activation -> !owns(entities, activation.id))
                    .forEach(activation -> stop(activation, entities)));
        }
    }

    boolean owns(EntityTable entities, String id) {
        return entities.rangeOrAll().contains(definition.key.sliceOf(id));
    }

    /** Stops all entities, because the leadership has ended. */
    void end(EntityTable committed) {
        hasEnded = true;
        List.copyOf(byId.values()).forEach(activation -> stop(activation, committed));
    }

    /** Stops an entity, and starts it again if it is remembered or has stashed commands left. */
    void stopAndResume(Activation<Command> activation, EntityTable entities, Duration delay) {
        stop(activation, entities);
        DurableMailbox mailbox = entities.mailboxOf(activation.id);
        if (!mailbox.stash().isEmpty()) {
            start(activation.id);
        } else if (mailbox.isRemembered()) {
            after(delay, () -> start(activation.id));
        }
    }

    private void stop(Activation<Command> activation, EntityTable entities) {
        if (!activation.equals(byId.get(activation.id))) {
            return;
        }
        for (Activation.StashedCommand stashed : activation.stash.items()) {
            if (stashed.number() == 0) {
                drop(activation.id, stashed, STOPPED);
            }
        }
        activation.delayed.forEach(message -> activation.instance.actor().drop(ActivationCommand.unwrap(message)));
        byId.remove(activation.id);
        ActiveEntity<Command> last =
                activation.evicted == null ? Objects.requireNonNull(cache.unpin(activation.id)) : activation.evicted;
        boolean isOwned = owns(entities, activation.id);
        try {
            // The cache may have a state that was never committed.
            if (activation.instance.handlesStop()) {
                EntityRecord record = activation.evicted == null
                        ? entities.find(definition.key.sliceOf(activation.id), activation.id)
                        : null;
                boolean isLastValid = !isOwned || activation.evicted != null || (last.isOf(record) && !last.isStale());
                activation.instance.sendSignal(
                        (isLastValid ? last : cache.activateWith(activation.instance, record)).state(),
                        PostStop.instance());
            }
        } catch (Throwable e) {
            LOG.error(
                    "Cannot load entity {} of {} for PostStop",
                    activation.id,
                    definition.key.name(),
                    ApplicationExceptionPolicy.contain(e));
        }
        activation.stopTimer.cancel();
        activation.instance.actor().stop();
    }

    /** Returns the action that reports the stashed commands of an entity, once its deletion is committed. */
    Runnable dropOfStash(EntityTable before, String id) {
        Map<Long, StoredValue> commands = before.mailboxOf(id).commands();
        return () -> commands.forEach(
                (number, command) -> drop(id, new Activation.StashedCommand(number, command), DELETED));
    }

    /** Reports a stashed command that will never be handled. */
    void drop(String id, Activation.StashedCommand stashed, Rejection reason) {
        Object command = stashed.command();
        if (command instanceof FiredTimer) {
            return; // It fires again.
        }
        try {
            command = KeyedCommand.unwrap(RepeatedFiring.unwrap(stashed.decode(KryoCodec.get(context.system()))));
        } catch (KryoSerializationException e) {
            LOG.error(
                    "Entity {} of {} drops a stashed command that this node cannot read", id, definition.key.name(), e);
        }
        // A message to the entity's actor may have the ask of a command that has taken effect.
        if (stashed.number() != 0) {
            asks.fail(command, reason);
        }
        logUnhandled(id, "a stashed " + command.getClass().getName(), reason);
        context.system().deadLetters().tell(command);
    }

    /** Logs once per activation. */
    void logUnhandled(String id, String subject, Rejection reason) {
        Activation<Command> activation = find(id);
        if (activation == null || !activation.hasLoggedDrop) {
            LOG.warn("Entity {} of {} has not handled {}: {}", id, definition.key.name(), subject, reason.message());
        }
        if (activation != null) {
            activation.hasLoggedDrop = true;
        }
    }
}
