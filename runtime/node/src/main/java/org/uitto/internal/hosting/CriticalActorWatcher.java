package org.uitto.internal.hosting;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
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
import org.uitto.concurrent.internal.CompletionStageConverter;

/**
 * Watches actors that must live as long as their actor system. This process never stops them, but anyone who can reach
 * the remoting port can, with a single message. A node would then be unresponsive while appearing healthy, so it logs
 * an error and shuts down, to be restarted with its data intact. A client system, which may be any application, logs
 * the error and continues.
 */
final class CriticalActorWatcher implements ActorWatcher {
    /** The name prefix of the remoting streams. */
    private static final String REMOTE = "remote";

    /** The reason for the node's shutdown. */
    private record ActorTerminated(String text) implements CoordinatedShutdown.Reason {
        @Override
        public String toString() {
            return text;
        }
    }

    private record Watch(ActorRef<?> actor, Runnable onTerminated) implements NoSerializationVerificationNeeded {}

    private record WatchedTerminated(Watch watch) implements NoSerializationVerificationNeeded {}

    /** The Pekko actors without which a node can neither receive nor send. */
    private static final List<String> REMOTING_ACTORS = List.of(
            "/system/IO-TCP",
            "/system/IO-TCP/selectors",
            "/system/IO-TCP/selectors/*",
            "/system/Materializers",
            "/system/Materializers/*/" + REMOTE + "*");

    /** The Pekko actor that an actor system waits for when it terminates. */
    private static final String REMOTING_TERMINATOR = "/system/remoting-terminator";

    private final ActorSystem<?> system;
    private final boolean isNode;
    private final ActorRef<Object> watcher;
    private final AtomicBoolean isShuttingDown = new AtomicBoolean();

    /** @param isNode whether the system hosts replicas */
    CriticalActorWatcher(ActorSystem<?> system, boolean isNode) {
        this.system = system;
        this.isNode = isNode;
        this.watcher = system.systemActorOf(watcher(), "uitto-lasting", Props.empty());
    }

    private Behavior<Object> watcher() {
        return Behaviors.setup(context -> {
            org.apache.pekko.actor.ActorRef self = Adapter.toClassic(context.getSelf());
            for (String path : REMOTING_ACTORS) {
                Adapter.toClassic(system).actorSelection(path).tell(new Identify(path), self);
            }
            return watcher(new HashSet<>());
        });
    }

    private Behavior<Object> watcher(Set<org.apache.pekko.actor.ActorRef> remotingActors) {
        return Behaviors.setup(context -> Behaviors.receive(Object.class)
                .onMessage(ActorIdentity.class, identity -> {
                    identity.getActorRef()
                            .map(CriticalActorWatcher::longLived)
                            .filter(remotingActors::add)
                            .ifPresent(found -> {
                                ActorRef<Object> actor = Adapter.toTyped(found);
                                context.watchWith(
                                        actor,
                                        new WatchedTerminated(new Watch(actor, () -> onUnexpectedTermination(actor))));
                            });
                    return Behaviors.same();
                })
                .onMessage(Watch.class, watch -> {
                    context.watchWith(watch.actor(), new WatchedTerminated(watch));
                    return Behaviors.same();
                })
                .onMessage(WatchedTerminated.class, terminated -> {
                    terminated.watch().onTerminated().run();
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, _ -> {
                    onUnexpectedTermination(context.getSelf());
                    return Behaviors.same();
                })
                .build());
    }

    /** Returns the parent for a stream actor: streams are short-lived, but their supervisor is not. */
    private static org.apache.pekko.actor.ActorRef longLived(org.apache.pekko.actor.ActorRef actor) {
        return actor.path().name().startsWith(REMOTE) ? ((InternalActorRef) actor).getParent() : actor;
    }

    @Override
    public void whenTerminated(ActorRef<?> actor, Runnable onTerminated) {
        watcher.tell(new Watch(actor, onTerminated));
    }

    @Override
    public boolean isSystemTerminating() {
        ExtendedActorSystem all = (ExtendedActorSystem) Adapter.toClassic(system);
        return all.isTerminating() || all.guardian().isTerminated();
    }

    @Override
    public void onUnexpectedTermination(ActorRef<?> actor) {
        if (isSystemTerminating()) {
            return;
        }
        String message = "Actor " + actor.path().toStringWithoutAddress()
                + " terminated unexpectedly. If no failure is logged above, a"
                + " remote message may have stopped it: restrict the remoting port to members and clients, see"
                + " docs/operate/security.md.";
        if (!isNode) {
            system.log().error("{} Restart this process if replicated actors no longer reply to it.", message);
        } else if (isShuttingDown.compareAndSet(false, true)) {
            system.log()
                    .error(
                            "{} This node cannot run without it and is shutting down. Restart it; its data is intact.",
                            message);
            CompletionStageConverter.of(system, CoordinatedShutdown.get(system).runAll(new ActorTerminated(message)))
                    .whenComplete((_, _) -> stopRemoting());
        }
    }

    /**
     * Forces remoting to stop. After its actors were stopped from outside, remoting may wait forever for a stream that
     * it started in the meantime, and block the system's termination. This is safe, because everything else has stopped
     * or timed out.
     */
    private void stopRemoting() {
        if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
            Adapter.toClassic(system)
                    .actorSelection(REMOTING_TERMINATOR)
                    .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
        }
    }
}
