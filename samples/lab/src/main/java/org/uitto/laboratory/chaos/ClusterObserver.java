package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus.Role;

/** Polls the status of all nodes on its own thread, and records their history. */
final class ClusterObserver implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(600);
    private static final Set<Role> ACTIVE_ROLES = Set.of(Role.FOLLOWER, Role.LEADER);

    /** A node's observed state: a role, unresponsive, or without a process. */
    enum NodeState {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        RECOVERING,
        HALTED,
        SILENT,
        DOWN
    }

    /**
     * A node's state in the store's group, from a point in time on.
     *
     * @param sinceNanos from the start of the run
     * @param term the term of a leader; otherwise 0
     */
    record Observation(long sinceNanos, String node, NodeState part, long term) {}

    private final List<SampleActor> actors;
    private final LocalCluster cluster;
    private final ActorSystem<?> system;
    private final long startNanos;
    private final Thread thread = new Thread(this::observe, "observer");
    private final Map<String, Observation> last = new HashMap<>();
    private final List<Observation> history = new ArrayList<>();
    private final Map<SampleActor, ReplicaStatuses> latest = new HashMap<>();
    private long pollCount;
    private volatile boolean closed;

    /** Polls through {@code system}; times are relative to {@code startNanos}. */
    ClusterObserver(List<SampleActor> actors, LocalCluster cluster, ActorSystem<?> system, long startNanos) {
        this.actors = actors;
        this.cluster = cluster;
        this.system = system;
        this.startNanos = startNanos;
        thread.setDaemon(true);
        thread.start();
    }

    private void observe() {
        try {
            while (!closed) {
                CompletableFuture<ReplicaStatuses> store =
                        ReplicaStatuses.ask(system, cluster, actors.getFirst(), STATUS_TIMEOUT);
                CompletableFuture<ReplicaStatuses> counter =
                        ReplicaStatuses.ask(system, cluster, SampleActor.COUNTER, STATUS_TIMEOUT);
                TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
                record(store.join(), counter.join());
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private synchronized void record(ReplicaStatuses store, ReplicaStatuses counter) {
        latest.put(actors.getFirst(), store);
        latest.put(SampleActor.COUNTER, counter);
        pollCount++;
        long nanos = System.nanoTime() - startNanos;
        for (String node : cluster.nodes()) {
            Observation seen = seen(nanos, node, store);
            Observation before = last.get(node);
            if (before == null || before.part() != seen.part() || before.term() != seen.term()) {
                last.put(node, seen);
                history.add(seen);
            }
        }
    }

    private Observation seen(long nanos, String node, ReplicaStatuses store) {
        Optional<ReplicaStatus> status = store.of(node);
        if (!cluster.isRunning(node)) {
            return new Observation(nanos, node, NodeState.DOWN, 0);
        } else if (status.isEmpty()) {
            return new Observation(nanos, node, NodeState.SILENT, 0);
        }
        Role role = status.get().group().role();
        NodeState part = switch (role) {
            case LEADER -> NodeState.LEADER;
            case FOLLOWER -> NodeState.FOLLOWER;
            case PRE_CANDIDATE, CANDIDATE -> NodeState.CANDIDATE;
            case HALTED -> NodeState.HALTED;
            default -> NodeState.RECOVERING; // Up, but not yet voting.
        };
        return new Observation(
                nanos,
                node,
                part,
                part == NodeState.LEADER ? status.get().group().term() : 0);
    }

    /** Returns the actors that the nodes run, the store first. */
    List<SampleActor> actors() {
        return actors;
    }

    /** Returns the number of completed polls. After two more, the results are certain to postdate this call. */
    synchronized long pollCount() {
        return pollCount;
    }

    /** Returns the reported leader of the store's group. */
    synchronized Optional<String> leader() {
        return replicas(actors.getFirst()).leader();
    }

    /** Returns whether {@code node} is a leader or a follower with a leader in all groups. */
    synchronized boolean isActive(String node) {
        return actors.stream()
                .allMatch(actor -> replicas(actor)
                        .of(node)
                        .filter(status -> ACTIVE_ROLES.contains(status.group().role()))
                        .filter(status -> status.group().leader().isPresent())
                        .isPresent());
    }

    /** Returns whether {@code node} has reported a halted replica. */
    synchronized boolean hasHalted(String node) {
        return actors.stream()
                .anyMatch(actor -> replicas(actor)
                        .of(node)
                        .filter(status -> status.group().role() == Role.HALTED)
                        .isPresent());
    }

    /** Returns whether every node is active in all groups, and all agree on the leaders. */
    synchronized boolean isHealthy() {
        return actors.stream().allMatch(actor -> replicas(actor).areComplete())
                && cluster.nodes().stream().allMatch(this::isActive);
    }

    /** Returns whether all replicas have the same applied index. */
    synchronized boolean haveAppliedTheSame() {
        return actors.stream().allMatch(actor -> replicas(actor).haveAppliedTheSame());
    }

    /** Returns whether all replicas have the same state. */
    synchronized boolean haveTheSameState() {
        return actors.stream().allMatch(actor -> replicas(actor).haveSameState());
    }

    private ReplicaStatuses replicas(SampleActor actor) {
        return latest.getOrDefault(actor, ReplicaStatuses.unknown());
    }

    /** Returns the observed state changes in chronological order. */
    synchronized List<Observation> history() {
        return List.copyOf(history);
    }

    /** Describes the current status of the nodes. */
    synchronized String describe() {
        return latest.toString();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
