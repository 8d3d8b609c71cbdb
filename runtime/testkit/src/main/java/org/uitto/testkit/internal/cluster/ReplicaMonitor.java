package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.internal.cluster.DetectedBug.Kind;
import org.uitto.testkit.internal.support.StateCorruptor;
import org.uitto.testkit.internal.world.World;

/** Polls the status of a run's replicas, and checks that replicas at the same applied index have the same state. */
public final class ReplicaMonitor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final World world;
    private final SingleGroupCluster cluster;
    private final String name;
    private final StateCorruptor corruptor;
    private final Map<NodeId, ReplicaStatus> latest = new TreeMap<>();
    private final Map<Long, ReplicaStatus> firstAt = new HashMap<>();
    private @Nullable ActorRef<ReplicaStatus> inbox;
    private boolean isPolling;

    /**
     * Creates a monitor.
     *
     * @param corruptor knows the replicas whose state may diverge temporarily
     */
    public ReplicaMonitor(SingleGroupCluster cluster, String name, StateCorruptor corruptor) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.name = name;
        this.corruptor = corruptor;
    }

    /** Spawns the actor that receives the status replies. */
    public void start() {
        cluster.system().spawn("statuses", Behaviors.<ReplicaStatus>receiveMessage(this::onStatus), ref -> inbox = ref);
    }

    /** Polls until {@link #stopPolling}. */
    public void startPolling() {
        isPolling = true;
        poll();
    }

    public void stopPolling() {
        isPolling = false;
    }

    private void poll() {
        if (isPolling) {
            askAll();
            world.after(POLL_INTERVAL, this::poll);
        }
    }

    private void askAll() {
        ActorRef<ReplicaStatus> replyTo = inbox;
        if (replyTo != null) {
            cluster.nodes().forEach(node -> cluster.askStatus(node, replyTo));
        }
    }

    private Behavior<ReplicaStatus> onStatus(ReplicaStatus status) {
        latest.put(status.group().node(), status);
        ReplicaStatus first = firstAt.putIfAbsent(status.appliedIndex(), status);
        if (first != null
                && corruptor.corrupted().isEmpty()
                && !first.stateDigest().isEmpty()
                && !status.stateDigest().isEmpty()
                && !first.stateDigest().equals(status.stateDigest())) {
            world.fail(
                    new DetectedBug(
                            Kind.REPLICAS_DIFFER,
                            "The replicas of " + name + " differ after index " + status.appliedIndex()
                                    + ": the state of " + first.group().node() + " has digest " + first.stateDigest()
                                    + ", that of " + status.group().node() + " has " + status.stateDigest()
                                    + ". Either the event handler is not deterministic: it must depend only on the state and the event. Or equal states serialize to different bytes, as with hash maps and sets: use ordered collections."));
        }
        return Behaviors.same();
    }

    /** Returns the leader, according to the latest status replies. */
    public Optional<NodeId> leader() {
        return latest.entrySet().stream()
                .filter(each -> world.node(each.getKey()).isUp()
                        && each.getValue().group().role() == Role.LEADER)
                .max((one, other) -> Long.compare(
                        one.getValue().group().term(), other.getValue().group().term()))
                .map(Map.Entry::getKey);
    }

    /** Returns the latest status of {@code node}; empty if it is down or paused. */
    Optional<ReplicaStatus> latestOf(NodeId node) {
        boolean isRunning = world.node(node).isUp() && !world.node(node).isPaused();
        return Optional.ofNullable(latest.get(node)).filter(_ -> isRunning);
    }

    /** Discards the known statuses, and polls once. */
    public Map<NodeId, ReplicaStatus> refresh() {
        latest.clear();
        askAll();
        world.runFor(POLL_INTERVAL);
        return latest;
    }

    /** Waits until all members have converged under one leader, and are quiescent if that is enabled. */
    public void awaitAgreement(Duration limit) {
        await(limit, Kind.NO_AGREEMENT, "The replicas of " + name + " did not converge", false);
    }

    /** Waits until any replicas with a corrupted state have been repaired. */
    public void awaitRepair(Duration limit) {
        if (!corruptor.corrupted().isEmpty()) {
            String problem =
                    "The corrupted state of " + corruptor.corrupted() + " was not replaced by that of the others";
            await(limit, Kind.REPLICAS_DIFFER, problem, true);
        }
    }

    private void await(Duration limit, Kind kind, String problem, boolean comparesStates) {
        for (Duration waited = Duration.ZERO; waited.compareTo(limit) <= 0; waited = waited.plus(POLL_INTERVAL)) {
            refresh();
            if (agree(comparesStates)) {
                return;
            }
        }
        throw new DetectedBug(
                kind,
                problem + " within " + limit.toSeconds() + " s after the last fault, among "
                        + cluster.invariants().committedConfiguration() + ": " + latest.values());
    }

    private boolean agree(boolean comparesStates) {
        Configuration last = cluster.invariants().committedConfiguration();
        Set<NodeId> members = last.members().keySet();
        latest.keySet().retainAll(members);
        boolean isSettled = !last.isJoint() && last.target().isEmpty();
        long leaders = latest.values().stream()
                .filter(status -> status.group().role() == Role.LEADER)
                .count();
        long views = latest.values().stream()
                .map(status -> List.of(
                        status.group().term(),
                        status.group().lastLog(),
                        status.group().commitIndex(),
                        status.appliedIndex(),
                        comparesStates || corruptor.corrupted().isEmpty() ? status.stateDigest() : ""))
                .distinct()
                .count();
        return isSettled
                && latest.size() == members.size()
                && leaders == 1
                && views == 1
                && latest.values().stream()
                        .allMatch(status -> status.appliedIndex()
                                        == status.group().lastLog().index()
                                && (cluster.settings().raft().quiesceAfter().isZero()
                                        || status.group().quiescent()));
    }
}
