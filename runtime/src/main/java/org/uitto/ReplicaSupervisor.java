package org.uitto;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.concurrent.internal.Stages;
import org.uitto.core.RoleState;
import org.uitto.damage.DamagedEvents;
import org.uitto.damage.DamagedSnapshot;
import org.uitto.log.GroupId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.node.Members;
import org.uitto.replicated.internal.ReplicaInput;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RoleObserver;

/**
 * Starts a replica again that has lost its part because its journal or its snapshot store failed. Nothing is written twice: the
 * replica ends, and another one reads back what is durable, as after a restart of the process. The pauses between such starts
 * grow, until one of them has written something. Damage does not pass, so it is left to whoever looks at the disk.
 */
final class ReplicaSupervisor {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final HostedGroups hosted;
    private final CriticalActorWatcher lasting;
    private final Consumer<ReplicatedActor<?>> start;
    private final Map<GroupId, ReplicatedActor<?>> actors = new ConcurrentHashMap<>();
    private final Map<GroupId, Duration> pauses = new ConcurrentHashMap<>();

    /** @param start starts a replica of an actor, once the one before has ended */
    ReplicaSupervisor(
            ActorSystem<?> system,
            HostedGroups hosted,
            CriticalActorWatcher lasting,
            Consumer<ReplicatedActor<?>> start) {
        this.system = system;
        this.lasting = lasting;
        this.hosted = hosted;
        this.start = start;
    }

    /** What is to be started again if need be. */
    void remember(ReplicatedActor<?> actor) {
        actors.put(actor.group(), actor);
    }

    /** What runs as {@code group}; empty if nothing does, or is to. */
    Optional<ReplicatedActor<?>> actorOf(GroupId group) {
        return Optional.ofNullable(actors.get(group));
    }

    /** It is not to be started again. */
    void forget(GroupId group) {
        actors.remove(group);
    }

    /**
     * Starts the replica of {@code group} again, which has ended though nobody here has stopped it: by a failure, or by a message
     * from whoever reaches the port for remoting.
     */
    void afterItsEnd(GroupId group) {
        Duration pause = nextPause(group);
        tellOfEnd("The replica of " + group, pause);
        system.scheduler()
                .scheduleOnce(
                        pause,
                        () -> Optional.ofNullable(actors.get(group)).ifPresent(start),
                        system.executionContext());
    }

    private void tellOfEnd(String what, Duration pause) {
        system.log()
                .error(
                        "{} has ended, and nothing in this process has ended it, unless a failure was logged before. Whoever"
                                + " reaches the port for remoting can do so: let only members and clients reach it, see"
                                + " docs/operate/security.md. The replica starts over in {} s, from what is durable.",
                        what,
                        pause.toSeconds());
    }

    private Duration nextPause(GroupId group) {
        Duration pause = pauses.getOrDefault(group, FIRST_PAUSE);
        Duration next = pause.multipliedBy(2);
        pauses.put(group, next.compareTo(LONGEST_PAUSE) < 0 ? next : LONGEST_PAUSE);
        return pause;
    }

    /** Watches one start of a replica. */
    RoleObserver observer(GroupId group, int startNumber) {
        return new Observer(group, startNumber);
    }

    private void after(Duration pause, GroupId group, int startNumber) {
        system.scheduler().scheduleOnce(pause, () -> startAgain(group, startNumber), system.executionContext());
    }

    /** Unless somebody has stopped it meanwhile, or started another. */
    private void startAgain(GroupId group, int startNumber) {
        ReplicatedActor<?> actor = actors.get(group);
        if (actor != null && isRunning(group, startNumber)) {
            hosted.stop(group);
            start.accept(actor);
        }
    }

    private boolean isRunning(GroupId group, int startNumber) {
        ActorRef<ReplicaInput> present = hosted.running().get(group);
        return present != null && present.path().name().equals(Members.replicaName(group, startNumber));
    }

    private final class Observer implements RoleObserver {
        private final GroupId group;
        private final int startNumber;
        private boolean hasWritten;
        private volatile boolean hasFailed;

        Observer(GroupId group, int startNumber) {
            this.group = group;
            this.startNumber = startNumber;
        }

        /** The actors that keep its log and its snapshots are its own, and nobody else would notice their end. */
        @Override
        public void onStarted(RoleState initial, LogView log) {
            String raft = "/system/" + Members.replicaName(group, startNumber) + "/" + PeerTransport.RAFT + "/";
            for (String part : List.of("log-*", PeerTransport.SNAPSHOTS)) {
                Stages.of(
                                system,
                                Adapter.toClassic(system)
                                        .actorSelection(raft + part)
                                        .resolveOne(LONGEST_PAUSE))
                        .thenAccept(found -> lasting.whenTerminated(Adapter.toTyped(found), () -> partEnded(found)));
            }
        }

        /** The end of the whole replica, and a failure that it knows of, go along with this: what they are is clear a moment later. */
        private void partEnded(org.apache.pekko.actor.ActorRef part) {
            if (lasting.isSystemTerminating()) {
                return;
            }
            system.scheduler()
                    .scheduleOnce(
                            FIRST_PAUSE,
                            () -> {
                                if (!hasFailed && isRunning(group, startNumber)) {
                                    tellOfEnd("The actor " + part.path().toStringWithoutAddress(), Duration.ZERO);
                                    startAgain(group, startNumber);
                                }
                            },
                            system.executionContext());
        }

        @Override
        public void onRefused(String reason, Throwable cause) {
            hasFailed = true;
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            hasFailed = true;
        }

        @Override
        public void onDurable(Persisted persisted) {
            if (!hasWritten) {
                hasWritten = true;
                pauses.remove(group);
            }
        }

        @Override
        public void onStorageFailed(Throwable cause) {
            hasFailed = true;
            if (DamagedEvents.in(cause).isPresent() || DamagedSnapshot.isIn(cause)) {
                return;
            }
            Duration pause = nextPause(group);
            system.log().warn("The replica of {} starts over in {} s, from what is durable.", group, pause.toSeconds());
            after(pause, group, startNumber);
        }
    }
}
