package org.uitto.testkit;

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
import org.uitto.testkit.Finding.Kind;

/** Asks the replicas of a run how they stand: those that have applied the same must have the same state. */
final class ReplicaWatch {
    private static final Duration GLANCE = Duration.ofMillis(100);

    private final World world;
    private final SimulatedCluster cluster;
    private final String name;
    private final StateCorruptor spoiled;
    private final Map<NodeId, ReplicaStatus> latest = new TreeMap<>();
    private final Map<Long, ReplicaStatus> firstAt = new HashMap<>();
    private @Nullable ActorRef<ReplicaStatus> inbox;
    private boolean isWatching;

    /** @param spoiled the replicas that may differ for a while */
    ReplicaWatch(SimulatedCluster cluster, String name, StateCorruptor spoiled) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.name = name;
        this.spoiled = spoiled;
    }

    /** From now on replicas can be asked. */
    void begin() {
        cluster.system().spawn("statuses", Behaviors.<ReplicaStatus>receiveMessage(this::note), ref -> inbox = ref);
    }

    /** Asks again and again until {@link #end}. */
    void keepAsking() {
        isWatching = true;
        askAgain();
    }

    void end() {
        isWatching = false;
    }

    private void askAgain() {
        if (isWatching) {
            askAll();
            world.after(GLANCE, this::askAgain);
        }
    }

    private void askAll() {
        ActorRef<ReplicaStatus> replyTo = inbox;
        if (replyTo != null) {
            cluster.nodes().forEach(node -> cluster.askStatus(node, replyTo));
        }
    }

    private Behavior<ReplicaStatus> note(ReplicaStatus status) {
        latest.put(status.group().node(), status);
        ReplicaStatus first = firstAt.putIfAbsent(status.appliedIndex(), status);
        if (first != null
                && spoiled.spoiled().isEmpty()
                && !first.stateDigest().isEmpty()
                && !status.stateDigest().isEmpty()
                && !first.stateDigest().equals(status.stateDigest())) {
            world.fail(new Finding(
                    Kind.REPLICAS_DIFFER,
                    "The replicas of " + name + " differ after index " + status.appliedIndex() + ": the state of "
                            + first.group().node() + " has digest " + first.stateDigest() + ", that of "
                            + status.group().node() + " has " + status.stateDigest()
                            + ". Either the event handler is not deterministic: it must look at nothing but the state"
                            + " and the event. Or equal states have different bytes, as with hash maps and sets: use"
                            + " collections that keep an order."));
        }
        return Behaviors.same();
    }

    /** The node that leads, as far as the replicas know. */
    Optional<NodeId> leader() {
        return latest.entrySet().stream()
                .filter(each -> world.node(each.getKey()).isUp()
                        && each.getValue().group().role() == Role.LEADER)
                .max((one, other) -> Long.compare(
                        one.getValue().group().term(), other.getValue().group().term()))
                .map(Map.Entry::getKey);
    }

    /** What the replica of {@code node}, which is up and goes on, has said last. */
    Optional<ReplicaStatus> latestOf(NodeId node) {
        boolean isThere = world.node(node).isUp() && !world.node(node).isPaused();
        return Optional.ofNullable(latest.get(node)).filter(status -> isThere);
    }

    /** Forgets what it knows, and asks how things are now. */
    Map<NodeId, ReplicaStatus> refresh() {
        latest.clear();
        askAll();
        world.runFor(GLANCE);
        return latest;
    }

    /** Waits until all members are equal below one leader, and rest if they may. */
    void awaitAgreement(Duration limit) {
        await(limit, Kind.NO_AGREEMENT, "The replicas of " + name + " did not come to agree", false);
    }

    /** Waits until the replicas whose state was spoiled, if any was, have that of the others. */
    void awaitMended(Duration limit) {
        if (!spoiled.spoiled().isEmpty()) {
            String what =
                    "The state of " + spoiled.spoiled() + ", which was spoiled, was not replaced by that of the others";
            await(limit, Kind.REPLICAS_DIFFER, what, true);
        }
    }

    private void await(Duration limit, Kind kind, String what, boolean isAboutStates) {
        for (Duration waited = Duration.ZERO; waited.compareTo(limit) <= 0; waited = waited.plus(GLANCE)) {
            refresh();
            if (agree(isAboutStates)) {
                return;
            }
        }
        throw new Finding(
                kind,
                what + " within " + limit.toSeconds() + " s after the last fault, among "
                        + cluster.invariants().committedConfiguration() + ": " + latest.values());
    }

    private boolean agree(boolean isAboutStates) {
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
                        isAboutStates || spoiled.spoiled().isEmpty() ? status.stateDigest() : ""))
                .distinct()
                .count();
        return isSettled
                && latest.size() == members.size()
                && leaders == 1
                && views == 1
                && latest.values().stream()
                        .allMatch(status -> status.appliedIndex()
                                        == status.group().lastLog().index()
                                && (!cluster.mayRest() || status.group().quiescent()));
    }
}
