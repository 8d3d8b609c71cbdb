package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.BitSet;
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
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.Deadline;
import org.uitto.log.GroupId;
import org.uitto.node.Members;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.StopReplica;

/** Starts, stops and tracks the replicas of one node, each independently of the others. Thread-safe. */
final class HostedGroups {

    private final ActorSystem<?> system;
    private final Props props;
    private final Duration transferTimeout;
    private final NodeEnvironment environment;
    private final Consumer<GroupId> onUnexpectedStop;
    private final Consumer<ActorPath> onDemand;

    private final SortedMap<GroupId, ActorRef<ReplicaInput>> running = new ConcurrentSkipListMap<>();

    private final Set<GroupId> hidden = ConcurrentHashMap.newKeySet();
    private final Map<GroupId, BitSet> fences = new ConcurrentHashMap<>();

    // The fields below are guarded by this object's lock.
    private final Map<GroupId, Lifecycle> groups = new HashMap<>();
    private final Map<GroupId, ActorRef<Object>> forwarders =
            new HashMap<>(); // Forwarders live as long as the actor system.

    /** A running replica, with its pending stop and restart requests, if any. */
    private static final class Lifecycle {
        final ActorRef<ReplicaInput> replica;
        final int incarnation;
        Optional<CompletableFuture<Done>> stopping = Optional.empty();
        Optional<IntFunction<Behavior<ReplicaInput>>> pendingStart = Optional.empty();

        Lifecycle(ActorRef<ReplicaInput> replica, int incarnation) {
            this.incarnation = incarnation;
            this.replica = replica;
        }
    }

    /**
     * Creates an instance without groups.
     *
     * @param onUnexpectedStop called with the group of a replica that terminated without being asked to
     * @param onDemand called with the path of a Raft actor that has a request waiting; see {@link ReplicaForwarder}
     */
    HostedGroups(NodeEnvironment environment, Consumer<GroupId> onUnexpectedStop, Consumer<ActorPath> onDemand) {
        this.environment = environment;
        this.system = environment.system();
        this.props = DispatcherSelector.fromConfig(environment.settings().replicaDispatcher());
        this.transferTimeout = environment.settings().raft().electionTimeoutMax();
        this.onUnexpectedStop = onUnexpectedStop;
        this.onDemand = onDemand;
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
            environment.log().debug("The replica of {} is already running", group);
        }
    }

    /** Each incarnation gets a new actor name; see {@link ReplicaAddress}. */
    private void spawn(GroupId group, IntFunction<Behavior<ReplicaInput>> behavior) {
        int start = environment.nextIncarnation();
        ActorRef<ReplicaInput> replica =
                environment.spawn(behavior.apply(start), Members.replicaName(group, start), props);
        groups.put(group, new Lifecycle(replica, start));
        running.put(group, replica);
        environment.watcher().whenTerminated(replica, () -> onTerminated(group, replica));
        ActorRef<Object> forwarder = forwarders.get(group);
        if (forwarder == null) {
            forwarders.put(
                    group,
                    environment
                            .watcher()
                            .add(environment.spawn(
                                    ReplicaForwarder.create(replica, onDemand),
                                    Members.gateName(group),
                                    DispatcherSelector.fromConfig(
                                            environment.settings().raftDispatcher()))));
        } else {
            forwarder.tell(new ReplicaForwarder.SwitchTo(replica));
        }
    }

    /** Refers the proxies of {@code part} to {@code log} from now on. */
    synchronized void alias(GroupId part, GroupId log) {
        ActorRef<Object> forwarder = forwarders.get(part);
        if (forwarder == null) {
            forwarders.put(
                    part, environment.spawnService(ReplicaForwarder.ofPart(log, onDemand), Members.gateName(part)));
        } else {
            forwarder.tell(new ReplicaForwarder.SwitchToLog(log));
        }
    }

    /** Ends an {@link #alias}. */
    synchronized void removeAlias(GroupId part) {
        Optional.ofNullable(forwarders.get(part))
                .ifPresent(forwarder -> forwarder.tell(new ReplicaForwarder.SwitchToLog(null)));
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
        return transferLeadership(replica, Deadline.in(system, transferTimeout));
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
                .handle((outcome, _) -> outcome != null
                        && outcome.result() == TransferOutcome.Result.ABANDONED
                        && !deadline.isExpired())
                .thenCompose(again -> again
                        ? transferLeadership(replica, deadline)
                        : CompletableFuture.completedFuture(Done.getInstance()));
    }

    /** Returns this incarnation of the replica of {@code group}; empty if it has terminated. */
    synchronized Optional<ActorRef<ReplicaInput>> find(GroupId group, int incarnation) {
        return Optional.ofNullable(groups.get(group))
                .filter(current -> current.incarnation == incarnation)
                .map(current -> current.replica);
    }

    /** Records that this incarnation of the replica is about to stop at the request of its behavior. */
    synchronized void onSelfStop(GroupId group, int start) {
        Lifecycle current = groups.get(group);
        if (current != null && current.stopping.isEmpty() && current.incarnation == start) {
            current.stopping = Optional.of(new CompletableFuture<>());
        }
    }

    private void onTerminated(GroupId group, ActorRef<ReplicaInput> replica) {
        Optional<CompletableFuture<Done>> waiting;
        synchronized (this) {
            Lifecycle current = groups.get(group);
            if (current == null || !current.replica.equals(replica)) {
                return;
            }
            groups.remove(group);
            running.remove(group);
            waiting = current.stopping;
            current.pendingStart.ifPresent(behavior -> start(group, behavior));
        }
        waiting.ifPresentOrElse(stopped -> stopped.complete(Done.getInstance()), () -> {
            if (!environment.watcher().isSystemTerminating()) {
                onUnexpectedStop.accept(group);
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

    /** Returns the slices that a recovery has forbidden each replica to serve. */
    Map<GroupId, BitSet> fences() {
        return fences;
    }
}
