package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.core.RoleState;
import org.uitto.damage.DamagedEvents;
import org.uitto.damage.DamagedSnapshot;
import org.uitto.failure.internal.Backoff;
import org.uitto.log.GroupId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RoleObserver;
import org.uitto.store.internal.StoreException;

/**
 * Restarts a replica whose journal, snapshot store or disk store has failed. No write is retried: the replica stops, and a new one
 * recovers from durable data, as after a process restart. Restarts back off exponentially until a write succeeds,
 * or the replica has run for a minute. Corruption that prevents a start is permanent, so it causes no restart and is left to the operator.
 */
final class ReplicaSupervisor {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private static final Duration BACKOFF_RESET_TIME = Duration.ofMinutes(1);

    /**
     * The delay of a group's latest restart, and the time at which that was due.
     *
     * @param isOfState whether the storage of the state has failed, about which a write to the log proves nothing
     */
    private record Restart(Duration delay, long dueAtNanos, boolean isOfState) {}

    private final ActorSystem<?> system;
    private final HostedGroups hosted;
    private final NodeEnvironment environment;
    private final Consumer<ReplicaDefinition> start;
    private final Map<GroupId, ReplicaDefinition> actors = new ConcurrentHashMap<>();
    private final Map<GroupId, Restart> backoffs = new ConcurrentHashMap<>();

    /** @param start starts a replica of an actor after the previous one has terminated */
    ReplicaSupervisor(NodeEnvironment environment, HostedGroups hosted, Consumer<ReplicaDefinition> start) {
        this.environment = environment;
        this.system = environment.system();
        this.hosted = hosted;
        this.start = start;
    }

    /** Registers {@code actor} for restarts. */
    void register(ReplicaDefinition actor) {
        actors.put(actor.group(), actor);
    }

    /** Returns the actor registered for {@code group}; empty if it was never started or was stopped. */
    Optional<ReplicaDefinition> actorOf(GroupId group) {
        return Optional.ofNullable(actors.get(group));
    }

    /** Prevents further restarts of {@code group}. */
    void unregister(GroupId group) {
        actors.remove(group);
    }

    /** Schedules the restart of a replica that terminated unexpectedly, through a failure or a remote message. */
    void onUnexpectedTermination(GroupId group) {
        Duration backoff = nextBackoff(group, false);
        logTermination("The replica of " + group, backoff);
        system.scheduler()
                .scheduleOnce(
                        backoff,
                        () -> Optional.ofNullable(actors.get(group)).ifPresent(start),
                        system.executionContext());
    }

    private void logTermination(String subject, Duration backoff) {
        environment
                .log()
                .error(
                        "{} terminated unexpectedly. If no failure is logged above, a remote message may have stopped it: restrict"
                                + " the remoting port to members and clients, see docs/operate/security.md. The replica restarts in {} s"
                                + " from its durable data.",
                        subject,
                        backoff.toSeconds());
    }

    private Duration nextBackoff(GroupId group, boolean isOfState) {
        long nowNanos = environment.nanoTime();
        Restart last = backoffs.get(group);
        Duration delay = last == null || nowNanos - last.dueAtNanos() > BACKOFF_RESET_TIME.toNanos()
                ? BACKOFF.first()
                : BACKOFF.next(last.delay());
        backoffs.put(group, new Restart(delay, nowNanos + delay.toNanos(), isOfState));
        return delay;
    }

    /** Returns the observer for one incarnation of a replica. */
    RoleObserver observer(GroupId group, int incarnation) {
        return new Observer(group, incarnation);
    }

    private void scheduleRestart(Duration backoff, GroupId group, int incarnation) {
        system.scheduler().scheduleOnce(backoff, () -> restart(group, incarnation), system.executionContext());
    }

    /** Restarts the replica, unless it was stopped or restarted in the meantime. */
    void restart(GroupId group, int incarnation) {
        ReplicaDefinition actor = actors.get(group);
        if (actor != null && isRunning(group, incarnation)) {
            hosted.stop(group);
            start.accept(actor);
        }
    }

    private boolean isRunning(GroupId group, int incarnation) {
        return hosted.find(group, incarnation).isPresent();
    }

    private final class Observer implements RoleObserver {
        private final GroupId group;
        private final int incarnation;
        private boolean hasWritten;
        private boolean isRefused;
        private volatile boolean hasFailed;

        Observer(GroupId group, int incarnation) {
            this.group = group;
            this.incarnation = incarnation;
        }

        /** Watches the replica's log and snapshot actors, whose termination nothing else would detect. */
        @Override
        public void onStarted(RoleState initial, LogView log) {
            hosted.find(group, incarnation)
                    .ifPresent(replica -> watchChildren(replica.path().child(PeerTransport.RAFT)));
        }

        private void watchChildren(ActorPath raft) {
            for (String part : List.of("log-*", PeerTransport.SNAPSHOTS)) {
                CompletionStageConverter.of(
                                system,
                                Adapter.toClassic(system)
                                        .actorSelection(raft.child(part))
                                        .resolveOne(BACKOFF.max()))
                        .thenAccept(found -> environment
                                .watcher()
                                .whenTerminated(Adapter.toTyped(found), () -> onChildTerminated(found)));
            }
        }

        /**
         * Waits briefly before restarting: the child also terminates when the whole replica stops or reports a failure,
         * which becomes apparent a moment later.
         */
        private void onChildTerminated(org.apache.pekko.actor.ActorRef part) {
            if (environment.watcher().isSystemTerminating()) {
                return;
            }
            system.scheduler()
                    .scheduleOnce(
                            BACKOFF.first(),
                            () -> {
                                if (!hasFailed && isRunning(group, incarnation)) {
                                    logTermination("Actor " + part.path().toStringWithoutAddress(), Duration.ZERO);
                                    restart(group, incarnation);
                                }
                            },
                            system.executionContext());
        }

        @Override
        public void onRefused(String reason, Throwable cause) {
            isRefused = true;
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
                backoffs.computeIfPresent(group, (_, last) -> last.isOfState() ? last : null);
            }
        }

        @Override
        public void onStorageFailed(Throwable cause) {
            hasFailed = true;
            if (isRefused && (DamagedEvents.in(cause).isPresent() || DamagedSnapshot.isIn(cause))) {
                return;
            }
            Duration backoff = nextBackoff(group, cause instanceof StoreException);
            environment
                    .log()
                    .warn("The replica of {} restarts in {} s from its durable data.", group, backoff.toSeconds());
            scheduleRestart(backoff, group, incarnation);
        }
    }
}
