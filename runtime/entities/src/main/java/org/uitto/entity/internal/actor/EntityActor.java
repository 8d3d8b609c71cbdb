package org.uitto.entity.internal.actor;

import java.lang.invoke.MethodType;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRefFactory;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.TimerSchedulerImpl;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.scaladsl.ActorContext;
import org.apache.pekko.event.EventStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Function1;
import scala.concurrent.duration.FiniteDuration;
import scala.runtime.BoxedUnit;

/**
 * The actor of one activation of an entity. A Pekko actor is started on first use. Its messages go to the entity's mailbox, and
 * are {@linkplain #resolve resolved} on the thread that runs the handlers, so the entity needs no locks.
 *
 * <p>An instance that only applies events or serves reads is <em>passive</em>, and so is a stopped one: it starts and sends nothing.
 * Not thread-safe.
 */
public final class EntityActor<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityActor.class);

    /**
     * Where an activation runs.
     *
     * @param parent creates and stops its Pekko actor
     * @param mailbox receives its messages, on any thread
     */
    public record Home(ActorRefFactory parent, BiConsumer<EntityActor<?>, Object> mailbox) {
        /** Returns a home without a replica, for a test kit. */
        public static Home standalone(ActorSystem<?> system, BiConsumer<EntityActor<?>, Object> mailbox) {
            return new Home(cellOf(((ExtendedActorSystem) system.classicSystem()).systemGuardian()), mailbox);
        }
    }

    private record ToAdapt(Object message) implements NoSerializationVerificationNeeded {}

    private record MessageAdapter(Class<?> type, Function1<Object, ?> function) {}

    private record ReceiveTimeout(FiniteDuration delay, Object message) {}

    private record ReceiveTimedOut(long number) implements NoSerializationVerificationNeeded {}

    /** The resources of a started actor. */
    private static final class Started {
        final ActorCell cell;

        /** The latest first. */
        final Deque<MessageAdapter> adapters = new ArrayDeque<>(1);

        /** The message of {@code watchWith} for each watched actor; empty for {@code watch}. */
        final Map<ActorRef<?>, Optional<Object>> watched = new HashMap<>();

        @Nullable
        ActorRef<Object> adapterRef;

        @Nullable
        ReceiveTimeout receiveTimeout;

        Cancellable receiveTimer = Cancellable.alreadyCancelled();
        long receiveTimerNumber;

        Started(ActorCell cell) {
            this.cell = cell;
        }
    }

    private final ActorSystem<?> system;
    private final String entityId;
    private @Nullable Home home;
    private volatile @Nullable Started started;
    private @Nullable TimerSchedulerImpl<Command> timers;
    private boolean isExposed;
    private BooleanSupplier isApplyingEvent = () -> false;

    /** @param home null for a passive instance */
    public EntityActor(ActorSystem<?> system, String entityId, @Nullable Home home) {
        this.system = system;
        this.entityId = entityId;
        this.home = home;
    }

    public ActorSystem<?> system() {
        return system;
    }

    public String entityId() {
        return entityId;
    }

    boolean isPassive() {
        return home == null;
    }

    /** Records that application code has got access to this actor. */
    void expose() {
        isExposed = true;
    }

    /** Returns whether application code can use this actor at any time. */
    public boolean isExposed() {
        return isExposed;
    }

    /** Sets how to find out whether the entity's event handler is running. */
    public void observe(BooleanSupplier isInEventHandler) {
        isApplyingEvent = isInEventHandler;
    }

    boolean isApplyingEvent() {
        return isApplyingEvent.getAsBoolean();
    }

    public boolean isStarted() {
        return started != null;
    }

    /** Synchronized, because any thread may ask for {@link #self}. */
    private synchronized Started start() {
        if (started == null) {
            Home where = Objects.requireNonNull(home);
            // Its name is the entity id, as in Pekko. It has its own parent, because the previous activation may still
            // be stopping.
            ActorCell parent = cellOf(where.parent().actorOf(Props.empty()));
            started = new Started(cellOf(parent.actorOf(
                    ForwardingActor.props(message -> where.mailbox().accept(this, message)), name())));
        }
        return started;
    }

    private String name() {
        return URLEncoder.encode(entityId, StandardCharsets.UTF_8);
    }

    private static ActorCell cellOf(org.apache.pekko.actor.ActorRef actor) {
        return ((LocalActorRef) actor).underlying();
    }

    /** Returns the context of the Pekko actor. Only its operations on children may be used, which are thread-safe. */
    ActorCell cell() {
        return start().cell;
    }

    /** Returns the reference of this activation. That of a passive instance ignores its messages. */
    public synchronized ActorRef<Object> self() {
        expose();
        if (started == null && isPassive()) {
            ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
            return Adapter.toTyped(new EmptyLocalActorRef(
                    classic.provider(), system.ignoreRef().path().child(name()), new EventStream(classic)));
        }
        return Adapter.toTyped(cell().self());
    }

    TimerSchedulerImpl<Command> timers(ActorContext<Command> context) {
        start();
        if (timers == null) {
            timers = new TimerSchedulerImpl<>(context);
        }
        return timers;
    }

    ActorRef<Object> messageAdapter(Class<?> type, Function1<Object, ?> function) {
        Started actor = start();
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        actor.adapters.removeIf(adapter -> adapter.type() == boxed);
        actor.adapters.addFirst(new MessageAdapter(boxed, function));
        if (actor.adapterRef == null) {
            ActorRef<Object> self = self();
            actor.adapterRef = Adapter.toTyped(actor.cell.addFunctionRef(
                    (_, message) -> {
                        self.tell(new ToAdapt(message));
                        return BoxedUnit.UNIT;
                    },
                    "adapter"));
        }
        return actor.adapterRef;
    }

    void watch(ActorRef<?> other, Optional<Object> message) {
        var classic = Adapter.toClassic(other);
        if (RemoteWatcher.isNeededFor(classic, system.classicSystem()) && !RemoteWatcher.canWatch(classic)) {
            throw new UnsupportedOperationException(
                    "Entity " + entityId + " cannot watch " + other
                            + ", which belongs to an ask, a message adapter or a stream in another actor system."
                            + " Watch an actor, or set pekko.remote.use-unsafe-remote-features-outside-cluster = on in both systems; see docs/reference/entities.md.");
        }
        Optional<Object> earlier = start().watched.putIfAbsent(other, message);
        if (earlier != null && !earlier.equals(message)) {
            throw new IllegalStateException(
                    "Entity " + entityId + " already watches " + other + " with another message. Call unwatch first.");
        }
        self().tell(new ForwardingActor.Watch(classic, true));
    }

    void unwatch(ActorRef<?> other) {
        start().watched.remove(other);
        self().tell(new ForwardingActor.Watch(Adapter.toClassic(other), false));
    }

    void stopChild(ActorRef<?> child) {
        if (!child.path().parent().equals(self().path())) {
            throw new IllegalArgumentException("Entity " + entityId + " cannot stop " + child
                    + ", which is not its child. To stop the entity, return Effect().stop().");
        }
        cell().stop(Adapter.toClassic(child));
    }

    void setReceiveTimeout(FiniteDuration delay, Object message) {
        start().receiveTimeout = new ReceiveTimeout(delay, message);
        restartReceiveTimer();
    }

    void cancelReceiveTimeout() {
        start().receiveTimeout = null;
        restartReceiveTimer();
    }

    /** Records that the entity is about to handle {@code message}. */
    public void onMessage(Object message) {
        if (started != null && !(message instanceof NotInfluenceReceiveTimeout)) {
            restartReceiveTimer();
        }
    }

    private void restartReceiveTimer() {
        Started actor = start();
        actor.receiveTimer.cancel();
        actor.receiveTimerNumber++;
        if (actor.receiveTimeout != null) {
            actor.receiveTimer =
                    scheduleOnce(actor.receiveTimeout.delay(), self(), new ReceiveTimedOut(actor.receiveTimerNumber));
        }
    }

    Cancellable scheduleOnce(FiniteDuration delay, ActorRef<Object> target, Object message) {
        return system.scheduler().scheduleOnce(delay, () -> target.tell(message), system.executionContext());
    }

    /** Returns the command or the signal that a message from the mailbox stands for; null if it is obsolete, like that of a cancelled timer. */
    public @Nullable Object resolve(Object message) {
        Started actor = start();
        return switch (message) {
            case TimerSchedulerImpl.TimerMsg timer ->
                Objects.requireNonNull(timers).interceptTimerMsg(LOG, timer);
            case AdaptMessage<?, ?> result -> result.adapt();
            case ToAdapt adapted -> adapt(actor, adapted.message());
            case ReceiveTimedOut timeout -> {
                if (timeout.number() != actor.receiveTimerNumber) {
                    yield null;
                }
                restartReceiveTimer();
                yield Objects.requireNonNull(actor.receiveTimeout).message();
            }
            case Terminated terminated -> {
                Optional<Object> custom = actor.watched.remove(terminated.getRef());
                yield custom == null ? null : custom.orElse(terminated);
            }
            default -> message;
        };
    }

    private @Nullable Object adapt(Started actor, Object message) {
        for (MessageAdapter adapter : actor.adapters) {
            if (adapter.type().isInstance(message)) {
                return adapter.function().apply(message);
            }
        }
        drop(message);
        return null;
    }

    /** Returns whether a message from the mailbox is that of a timer or of the receive timeout. */
    public static boolean isFiring(Object message) {
        return message instanceof TimerSchedulerImpl.TimerMsg || message instanceof ReceiveTimedOut;
    }

    /** Publishes a dead letter for a message that the entity will not handle, unless it is only that of a timer or a watch. */
    public void drop(Object message) {
        if (!(isFiring(message) || message instanceof Terminated)) {
            system.deadLetters().tell(message instanceof ToAdapt adapted ? adapted.message() : message);
        }
    }

    /** Stops the Pekko actor with its children and timers. */
    public synchronized void stop() {
        if (started != null && home != null) {
            cancelReceiveTimeout();
            if (timers != null) {
                timers.cancelAll();
            }
            home.parent().stop(started.cell.parent());
        }
        home = null;
    }

    @Override
    public String toString() {
        return "the actor of " + entityId;
    }
}
