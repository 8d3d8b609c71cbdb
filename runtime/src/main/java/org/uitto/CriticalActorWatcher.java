package org.uitto;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.concurrent.internal.Stages;

/**
 * Watches actors that live as long as their system. Nothing in this process ends one of them, but whoever reaches the port for
 * remoting can, with one message. A node would be silent then and look well, so it says what has happened and ends: whoever runs it
 * starts it again, with all that it had. Another system, which may be an application of any kind, says it and goes on.
 */
final class CriticalActorWatcher {
    /** How the names of remoting's streams begin. */
    private static final String REMOTE = "remote";

    /** Why a node ends. */
    private record ActorEnded(String text) implements CoordinatedShutdown.Reason {
        @Override
        public String toString() {
            return text;
        }
    }

    private record Watch(ActorRef<?> actor, Runnable onEnd) implements NoSerializationVerificationNeeded {}

    private record Gone(Watch watch) implements NoSerializationVerificationNeeded {}

    /** Pekko's own, without which a node neither hears nor speaks. */
    private static final List<String> OF_REMOTING = List.of(
            "/system/IO-TCP",
            "/system/IO-TCP/selectors",
            "/system/IO-TCP/selectors/*",
            "/system/Materializers",
            "/system/Materializers/*/" + REMOTE + "*");

    /** Pekko's own: a system ends when this has ended. */
    private static final String REMOTING_TERMINATOR = "/system/remoting-terminator";

    private final ActorSystem<?> system;
    private final boolean isNode;
    private final ActorRef<Object> watcher;
    private final AtomicBoolean isEnding = new AtomicBoolean();

    /** @param isNode whether the system hosts replicas */
    CriticalActorWatcher(ActorSystem<?> system, boolean isNode) {
        this.system = system;
        this.isNode = isNode;
        this.watcher = system.systemActorOf(watcher(), "uitto-lasting", Props.empty());
    }

    private Behavior<Object> watcher() {
        return Behaviors.setup(context -> {
            org.apache.pekko.actor.ActorRef self = Adapter.toClassic(context.getSelf());
            for (String path : OF_REMOTING) {
                Adapter.toClassic(system).actorSelection(path).tell(new Identify(path), self);
            }
            return watcher(new HashSet<>());
        });
    }

    private Behavior<Object> watcher(Set<org.apache.pekko.actor.ActorRef> ofRemoting) {
        return Behaviors.setup(context -> Behaviors.receive(Object.class)
                .onMessage(ActorIdentity.class, identity -> {
                    identity.getActorRef()
                            .map(CriticalActorWatcher::lasting)
                            .filter(ofRemoting::add)
                            .ifPresent(found -> {
                                ActorRef<Object> actor = Adapter.toTyped(found);
                                context.watchWith(actor, new Gone(new Watch(actor, () -> ended(actor))));
                            });
                    return Behaviors.same();
                })
                .onMessage(Watch.class, watch -> {
                    context.watchWith(watch.actor(), new Gone(watch));
                    return Behaviors.same();
                })
                .onMessage(Gone.class, gone -> {
                    gone.watch().onEnd().run();
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, stopped -> {
                    ended(context.getSelf());
                    return Behaviors.same();
                })
                .build());
    }

    /** Streams come and go, but not what runs them. */
    private static org.apache.pekko.actor.ActorRef lasting(org.apache.pekko.actor.ActorRef actor) {
        return actor.path().name().startsWith(REMOTE) ? ((InternalActorRef) actor).getParent() : actor;
    }

    /** Watches {@code actor} from now on. */
    <T> ActorRef<T> add(ActorRef<T> actor) {
        return add(actor, ended -> {});
    }

    /** @param afterwards is told of the actor when it has ended */
    <T> ActorRef<T> add(ActorRef<T> actor, Consumer<ActorRef<T>> afterwards) {
        whenEnded(actor, () -> {
            ended(actor);
            afterwards.accept(actor);
        });
        return actor;
    }

    /** Runs {@code onEnd}, which must be quick, when {@code actor} has ended, of which nothing else is said here. */
    void whenEnded(ActorRef<?> actor, Runnable onEnd) {
        watcher.tell(new Watch(actor, onEnd));
    }

    /** Whether all actors are about to end, as they should. */
    boolean isSystemEnding() {
        ExtendedActorSystem all = (ExtendedActorSystem) Adapter.toClassic(system);
        return all.isTerminating() || all.guardian().isTerminated();
    }

    private void ended(ActorRef<?> actor) {
        if (isSystemEnding()) {
            return;
        }
        String what =
                "The actor " + actor.path().toStringWithoutAddress() + " has ended, and nothing in this process has"
                        + " ended it, unless a failure was logged before. Whoever reaches the port for remoting can do so: let only"
                        + " members and clients reach it, see docs/operate/security.md.";
        if (!isNode) {
            system.log().error("{} Start this process again if replicated actors don't answer it any more.", what);
        } else if (isEnding.compareAndSet(false, true)) {
            system.log()
                    .error(
                            "{} This node can't do without it and ends. Start it again: its data are as they were.",
                            what);
            Stages.of(system, CoordinatedShutdown.get(system).runAll(new ActorEnded(what)))
                    .whenComplete((done, failure) -> endRemoting());
        }
    }

    /**
     * Remoting whose own actors were ended may wait for ever for a stream that it started in between, and the system for remoting.
     * Nothing is lost any more by not waiting: all else has ended, or had its time to.
     */
    private void endRemoting() {
        if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
            Adapter.toClassic(system)
                    .actorSelection(REMOTING_TERMINATOR)
                    .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
        }
    }
}
