package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.Deadline;
import org.uitto.log.GroupId;
import org.uitto.node.Members;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.MessageBatching;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.StopReplica;

/** Starts, stops and tracks the replicas of one node, each independently of the others. Thread-safe. */
final class HostedGroups {
    private record Watch(GroupId group, ActorRef<ReplicaInput> replica) implements NoSerializationVerificationNeeded {}

    private record ReplicaTerminated(Watch watch) implements NoSerializationVerificationNeeded {}

    private final ActorSystem<?> system;
    private final Props props;
    private final Duration transferTimeout;
    private final CriticalActorWatcher criticalActors;
    private final Consumer<GroupId> onUnexpectedStop;
    private final Consumer<ActorPath> onDemand;
    private final ActorRef<Object> watcher;

    private final SortedMap<GroupId, ActorRef<ReplicaInput>> running = new ConcurrentSkipListMap<>();

    private final Set<GroupId> hidden = ConcurrentHashMap.newKeySet();

    // The fields below are guarded by this object's lock.
    private final Map<GroupId, Lifecycle> groups = new HashMap<>();
    private final Map<GroupId, ActorRef<Object>> forwarders =
            new HashMap<>(); // Forwarders live as long as the actor system.

    /** A running replica, with its pending stop and restart requests, if any. */
    private static final class Lifecycle {
        final ActorRef<ReplicaInput> replica;
        Optional<CompletableFuture<Done>> stopping = Optional.empty();
        Optional<IntFunction<Behavior<ReplicaInput>>> pendingStart = Optional.empty();

        Lifecycle(ActorRef<ReplicaInput> replica) {
            this.replica = replica;
        }
    }

    /**
     * Creates an instance without groups.
     *
     * @param props the props of the replica actors
     * @param transferTimeout how long a stopping replica may take to transfer leadership
     * @param onUnexpectedStop called with the group of a replica that terminated without being asked to
     * @param onDemand called with the path of a Raft actor that has a request waiting; see {@link ReplicaForwarder}
     */
    HostedGroups(
            ActorSystem<?> system,
            Props props,
            Duration transferTimeout,
            CriticalActorWatcher criticalActors,
            Consumer<GroupId> onUnexpectedStop,
            Consumer<ActorPath> onDemand) {
        this.system = system;
        this.props = props;
        this.transferTimeout = transferTimeout;
        this.criticalActors = criticalActors;
        this.onUnexpectedStop = onUnexpectedStop;
        this.onDemand = onDemand;
        this.watcher = criticalActors.add(system.systemActorOf(watcher(), "uitto-hosted", Props.empty()));
    }

    private Behavior<Object> watcher() {
        return Behaviors.setup(context -> Behaviors.receive(Object.class)
                .onMessage(Watch.class, watch -> {
                    context.watchWith(watch.replica(), new ReplicaTerminated(watch));
                    return Behaviors.same();
                })
                .onMessage(ReplicaTerminated.class, onTerminated -> {
                    onTerminated(onTerminated.watch());
                    return Behaviors.same();
                })
                .build());
    }

    /**
     * Starts a replica of {@code group} unless one is running. If one is stopping, starts the new one after it has
     * stopped.
     *
     * @param behavior creates the behavior for an incarnation number; see {@link ReplicaAddress}
     */
    synchronized void start(GroupId group, IntFunction<Behavior<ReplicaInput>> behavior) {
        Lifecycle current = groups.get(group);
        if (current == null) {
            spawn(group, behavior);
        } else if (current.stopping.isPresent()) {
            current.pendingStart = Optional.of(behavior);
        } else {
            system.log().debug("The replica of {} is already running", group);
        }
    }

    /** Each incarnation gets a new actor name; see {@link ReplicaAddress}. */
    private void spawn(GroupId group, IntFunction<Behavior<ReplicaInput>> behavior) {
        int start = MessageBatching.get(system).nextIncarnation(criticalActors::add);
        ActorRef<ReplicaInput> replica =
                system.systemActorOf(behavior.apply(start), Members.replicaName(group, start), props);
        groups.put(group, new Lifecycle(replica));
        running.put(group, replica);
        watcher.tell(new Watch(group, replica));
        ActorRef<Object> forwarder = forwarders.get(group);
        if (forwarder == null) {
            forwarders.put(
                    group,
                    criticalActors.add(system.systemActorOf(
                            ReplicaForwarder.create(replica, onDemand), Members.gateName(group), Props.empty())));
        } else {
            forwarder.tell(new ReplicaForwarder.SwitchTo(replica));
        }
    }

    /**
     * Stops the replica of {@code group}, if there is one, after trying to transfer leadership.
     *
     * @return completes when the replica has terminated
     */
    CompletionStage<Done> stop(GroupId group) {
        ActorRef<ReplicaInput> replica;
        CompletableFuture<Done> stopped = new CompletableFuture<>();
        synchronized (this) {
            Lifecycle current = groups.get(group);
            if (current == null) {
                return CompletableFuture.completedFuture(Done.getInstance());
            }
            current.pendingStart = Optional.empty();
            if (current.stopping.isPresent()) {
                return current.stopping.get();
            }
            current.stopping = Optional.of(stopped);
            replica = current.replica;
        }
        transferLeadership(replica).thenRun(() -> replica.tell(new StopReplica()));
        return stopped;
    }

    private CompletionStage<Done> transferLeadership(ActorRef<ReplicaInput> replica) {
        return transferLeadership(replica, Deadline.in(transferTimeout));
    }

    /** Retries until the deadline, because a transfer that was already in progress may time out early. */
    private CompletionStage<Done> transferLeadership(ActorRef<ReplicaInput> replica, Deadline deadline) {
        return CompletionStageConverter.of(
                        system,
                        AskPattern.<ReplicaInput, TransferOutcome>ask(
                                replica,
                                replyTo -> new RequestTransfer(Optional.empty(), replyTo),
                                deadline.remaining(),
                                system.scheduler()))
                .handle((outcome, failure) -> outcome != null
                        && outcome.result() == TransferOutcome.Result.ABANDONED
                        && !deadline.isExpired())
                .thenCompose(again -> again
                        ? transferLeadership(replica, deadline)
                        : CompletableFuture.completedFuture(Done.getInstance()));
    }

    /** Records that this incarnation of the replica is about to stop at the request of its behavior. */
    synchronized void onSelfStop(GroupId group, int start) {
        Lifecycle current = groups.get(group);
        if (current != null
                && current.stopping.isEmpty()
                && current.replica.path().name().equals(Members.replicaName(group, start))) {
            current.stopping = Optional.of(new CompletableFuture<>());
        }
    }

    private void onTerminated(Watch watch) {
        Optional<CompletableFuture<Done>> waiting;
        synchronized (this) {
            Lifecycle current = groups.get(watch.group());
            if (current == null || !current.replica.equals(watch.replica())) {
                return;
            }
            groups.remove(watch.group());
            running.remove(watch.group());
            waiting = current.stopping;
            current.pendingStart.ifPresent(behavior -> start(watch.group(), behavior));
        }
        waiting.ifPresentOrElse(stopped -> stopped.complete(Done.getInstance()), () -> {
            if (!criticalActors.isSystemTerminating()) {
                onUnexpectedStop.accept(watch.group());
            }
        });
    }

    /**
     * Transfers leadership of all groups that this node leads. Completes when every transfer has succeeded or failed.
     */
    CompletableFuture<Void> transferAllLeaderships() {
        return CompletableFuture.allOf(running().values().stream()
                .map(replica -> transferLeadership(replica).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** Leaves {@code group} out of {@link #listed} until {@code isInUse} completes. */
    void hideUntil(GroupId group, CompletionStage<?> isInUse) {
        hidden.add(group);
        isInUse.thenRun(() -> hidden.remove(group));
    }

    /** Returns the running replicas that operators see and that count for the health of this node, sorted by group name. */
    SortedMap<GroupId, ActorRef<ReplicaInput>> listed() {
        if (hidden.isEmpty()) {
            return running();
        }
        SortedMap<GroupId, ActorRef<ReplicaInput>> listed = new TreeMap<>();
        running.forEach((group, replica) -> {
            if (!hidden.contains(group)) {
                listed.put(group, replica);
            }
        });
        return listed;
    }

    /** Returns a live view of the running replicas, sorted by group name. */
    SortedMap<GroupId, ActorRef<ReplicaInput>> running() {
        return Collections.unmodifiableSortedMap(running);
    }
}
