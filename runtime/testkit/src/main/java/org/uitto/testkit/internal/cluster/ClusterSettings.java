package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.internal.settings.EventSettings;
import org.uitto.internal.settings.LeaderSettings;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Members;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.role.internal.RaftSettings;

/** The settings of simulated nodes, with limits that are small enough to be reached. A change applies from a node's next start. */
public final class ClusterSettings {
    /** The command timeout of the clients' proxies. */
    public static final Duration GIVE_UP_AFTER = Duration.ofSeconds(2);

    private static final String DISPATCHER = "pekko.actor.default-dispatcher";
    private static final LeaderSettings LEADERS =
            new LeaderSettings(false, Duration.ofSeconds(5), Duration.ofSeconds(10));

    /**
     * The limits on client sessions.
     *
     * @param expiry the idle time after which a session expires, in the group's time
     */
    public record SessionBounds(Duration expiry, int maxCount) {
        /** Limits under which no simulated client's session expires. */
        public static final SessionBounds GENEROUS = new SessionBounds(Duration.ofHours(1), 1_000);
    }

    private final RaftSettings raft;
    private final long snapshotAfterBytes;
    private final Map<NodeId, Integer> versions = new HashMap<>();
    private final Map<NodeId, List<NodeId>> members = new HashMap<>();
    private final Map<NodeId, List<NodeId>> contactPoints = new HashMap<>();
    private SessionBounds sessions = SessionBounds.GENEROUS;
    private ProxySettings proxy = new ProxySettings(
            100,
            16,
            1 << 16,
            1 << 16,
            2,
            Duration.ofMillis(50),
            Duration.ofMillis(200),
            Duration.ofMillis(400),
            GIVE_UP_AFTER);
    private Duration bootstrapDelay = Duration.ZERO;
    private int initialVersion = ProtocolVersion.PRESENT;
    private boolean comparesStates;
    private double diskStoreChance;
    private EventSettings.Scope eventScope = EventSettings.Scope.NONE;
    private Function<NodeId, RepairSettings> repair = _ -> RepairSettings.NO_MONITORING;

    /** @param snapshotAfterBytes the bytes applied between snapshots; {@code Long.MAX_VALUE} for only those that are requested */
    public ClusterSettings(RaftSettings raft, long snapshotAfterBytes) {
        this.raft = raft;
        this.snapshotAfterBytes = snapshotAfterBytes;
    }

    /** Returns settings with the given range of election timeouts. */
    public static RaftSettings withElectionTimeout(Duration electionMin, Duration electionMax) {
        return new RaftSettings(
                Duration.ofMillis(50), electionMin, electionMax, Duration.ofMillis(200), 64, 2, 64_000, 100, 100, 64);
    }

    public RaftSettings raft() {
        return raft;
    }

    /** Sets {@code uitto.sessions}. */
    public ClusterSettings sessions(SessionBounds value) {
        sessions = value;
        return this;
    }

    /** Sets {@code uitto.proxy}. */
    public ClusterSettings proxy(ProxySettings value) {
        proxy = value;
        return this;
    }

    /** Sets the proxy's timeouts: {@code retry} for all of its retries, and the total timeout of a command. */
    public ClusterSettings proxyTimeouts(Duration retry, Duration giveUpAfter) {
        return proxy(new ProxySettings(
                proxy.maxWaitingCommands(),
                proxy.maxBatchCommands(),
                proxy.maxBatchBytes(),
                proxy.maxCommandBytes(),
                proxy.maxBatchesInFlight(),
                retry,
                retry,
                retry,
                giveUpAfter));
    }

    /** Sets {@code uitto.raft.bootstrap-delay}, which is off by default. */
    public ClusterSettings bootstrapDelay(Duration value) {
        bootstrapDelay = value;
        return this;
    }

    /** Sets {@code uitto.raft.initial-protocol-version}. */
    public ClusterSettings initialVersion(int value) {
        initialVersion = value;
        return this;
    }

    /** Sets {@code uitto.zone} and {@code uitto.auto-balance} of each machine. */
    public ClusterSettings repair(Function<NodeId, RepairSettings> value) {
        repair = value;
        return this;
    }

    /** Sets whether replicas compare their states. */
    public ClusterSettings comparesStates(boolean value) {
        comparesStates = value;
        return this;
    }

    /** Sets whether {@code uitto.events.keep} is {@code all} instead of {@code log}. */
    public ClusterSettings keepsEvents(boolean value) {
        return keepsEvents(value ? EventSettings.Scope.ALL : EventSettings.Scope.NONE);
    }

    /** Sets the groups that retain their events. */
    public ClusterSettings keepsEvents(EventSettings.Scope scope) {
        eventScope = scope;
        return this;
    }

    /** Sets the highest protocol version that {@code node} supports. */
    public void update(NodeId node, int version) {
        versions.put(node, version);
    }

    /** Sets {@code uitto.members} and {@code uitto.contact-points} of {@code node}. */
    public void configure(NodeId node, List<NodeId> itsMembers, List<NodeId> itsContactPoints) {
        members.put(node, List.copyOf(itsMembers));
        contactPoints.put(node, List.copyOf(itsContactPoints));
    }

    /** Makes {@code node} one of the {@code initial} members or, if it is not among them, gives it these as contact points. */
    public void configure(NodeId node, List<NodeId> initial) {
        boolean isMember = initial.contains(node);
        configure(node, isMember ? initial : List.of(), isMember ? List.of() : initial);
    }

    UittoSettings of(NodeId id, boolean hostsReplicas) {
        Optional<NodeId> node = Optional.of(id).filter(_ -> hostsReplicas);
        return new UittoSettings(
                node,
                node.map(SimulatedCluster::contactOf),
                new Members(
                        "simulation",
                        members.getOrDefault(id, List.of()).stream()
                                .collect(Collectors.toMap(member -> member, SimulatedCluster::contactOf))),
                contactPoints.getOrDefault(id, List.of()).stream()
                        .map(SimulatedCluster::contactOf)
                        .toList(),
                OptionalInt.empty(),
                raft.withVersion(versions.getOrDefault(id, raft.version())),
                false, // Crash detection needs sockets. FaultGenerator sends its notices instead.
                bootstrapDelay,
                initialVersion,
                DISPATCHER,
                new ReplicaSettings(
                        1_000, 1 << 20, 1 << 16, 1 << 16, snapshotAfterBytes, sessions.expiry(), sessions.maxCount()),
                DISPATCHER,
                proxy,
                Duration.ofSeconds(30),
                LEADERS,
                Duration.ofSeconds(comparesStates ? 2 : 0),
                new EventSettings(eventScope, Optional.empty()),
                repair.apply(id));
    }

    /** Sets the probability that a process uses the disk store. Between 0 and 1, restarts move entities between the stores. */
    public ClusterSettings diskStoreChance(double chance) {
        diskStoreChance = chance;
        return this;
    }

    double diskStoreChance() {
        return diskStoreChance;
    }
}
