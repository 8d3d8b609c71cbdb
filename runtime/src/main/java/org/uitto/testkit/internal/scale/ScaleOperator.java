package org.uitto.testkit.internal.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.BalanceRun;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.admin.LeadershipTransferOperation;
import org.uitto.internal.admin.MembershipOperation;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory;
import org.uitto.node.internal.Remoting;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.testkit.ScaleSimulation;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.split.SimulatedProcess;

/**
 * Runs the {@code balance} command with the production planner, moves and admin client, and with all nodes as contact points.
 * Requests cross the simulated network; replies arrive without delay. It replies in place of the replicas that are omitted.
 */
final class ScaleOperator implements Balancing.Access {
    /** The default of {@code --timeout}. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    /** The deadline of a move is on the real clock, so it must never expire. */
    private static final Duration MOVE_TIMEOUT = Duration.ofDays(1);

    private static final LogStatus EMPTY_LOG =
            new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0);
    private static final DiskStatus IDLE_DISK = new DiskStatus(0, 0, 0);

    private final ScaleCluster cluster;
    private final List<GroupId> groups;
    private final SimulatedProcess process;
    private final AdminClient admin;
    private final LeaderSearch search;
    private final Balancing balancing;
    private final Map<String, ActorSelection> selections = new HashMap<>();

    /** The replies for the next plan. They are collected beforehand, because planning blocks until they are complete. */
    private final Map<String, CompletableFuture<NodeAnswer>> replies = new HashMap<>();

    private final List<Move> moves = new ArrayList<>();
    private int planCount;
    private long statusRequestCount;

    ScaleOperator(ScaleCluster cluster, List<GroupId> groups) {
        this.cluster = cluster;
        this.groups = groups;
        this.process = cluster.startProcess("operator");
        this.admin = new AdminClient(cluster.system(), cluster.settings(), new Remoting() {
            @Override
            public ActorSelection select(String path) {
                return selections.computeIfAbsent(path, ScaleOperator.this::select);
            }

            @Override
            public <T> ActorRef<T> resolve(String path) {
                return Adapter.toTyped(select(path).anchor());
            }

            @Override
            public boolean isLocal(ActorRef<?> actor) {
                return false;
            }

            @Override
            public Stream<String> addressesOf(String host) {
                return Stream.of(host);
            }
        });
        this.search = new LeaderSearch(admin, group -> new KnownAddresses(cluster.addresses()));
        this.balancing = new Balancing(cluster.system(), this);
    }

    /** Runs the world until the cluster is balanced. */
    ScaleSimulation.Rebalancing balance(BalanceGoal goal) {
        moves.clear();
        planCount = 0;
        statusRequestCount = 0;
        World world = cluster.world();
        long startNanos = world.nowNanos();
        BalancePlan last = BalanceRun.execute(
                plan(() -> balancing.plan(goal, REPLY_TIMEOUT)),
                () -> plan(() -> balancing.planAgain(goal, REPLY_TIMEOUT)),
                (move, number, count) -> execute(move),
                world::nowNanos);
        cluster.require(
                last.obstacle().isEmpty()
                        && last.moves().isEmpty()
                        && last.remarks().isEmpty(),
                "The cluster is not balanced: " + last);
        int leaderMoves = (int) moves.stream()
                .filter(move -> move.coming().isEmpty() && move.leaving().isEmpty())
                .count();
        return new ScaleSimulation.Rebalancing(
                TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - startNanos),
                moves.size() - leaderMoves,
                leaderMoves,
                planCount,
                statusRequestCount);
    }

    private BalancePlan plan(Supplier<CompletionStage<BalancePlan>> planner) {
        planCount++;
        cluster.nodes().forEach(node -> replies.put(node.contact().toString(), collect(node)));
        cluster.await(CompletableFuture.allOf(replies.values().toArray(CompletableFuture[]::new))
                .handle((done, failure) -> true));
        return cluster.await(planner.get());
    }

    /** Requests the status of each group on {@code node}, as {@link AdminClient#node} does. A lost node times out once. */
    private CompletableFuture<NodeAnswer> collect(ScaleNode node) {
        List<GroupId> asked = node.process().isAlive() ? groups : groups.subList(0, 1);
        statusRequestCount += asked.size();
        List<CompletableFuture<ReplicaStatus>> statuses = asked.stream()
                .map(group -> node.runs(group) || !node.process().isAlive()
                        ? admin.status(group, node.contact().toString(), false, REPLY_TIMEOUT)
                                .toCompletableFuture()
                        : CompletableFuture.completedFuture(statusOfOmitted(node, group)))
                .toList();
        return CompletableFuture.allOf(statuses.toArray(CompletableFuture[]::new))
                .thenApply(done -> new NodeAnswer(
                        statuses.stream().map(status -> status.join().group()).toList(), List.of()));
    }

    private MoveOutcome execute(Move move) {
        moves.add(move);
        move.coming()
                .keySet()
                .forEach(node -> cluster.node(node).start(new GroupId(move.group()), Configuration.UNKNOWN));
        return cluster.await(balancing.carryOut(move, MOVE_TIMEOUT));
    }

    /** Returns a selection that sends to the replica at {@code path}. */
    private ActorSelection select(String path) {
        ActorPath parsed = ActorPaths.fromString(path);
        Address address = parsed.address();
        ScaleNode node = cluster.nodeAt(
                new Contact(address.getHost().orElseThrow(), address.getPort().orElseThrow()));
        ActorRef<Object> anchor = process.functionRef(
                "selection",
                request -> process.sendToPeer(node.id(), request, arrived -> deliver(node, parsed.name(), arrived)));
        return ActorSelection.apply(Adapter.toClassic(anchor), "");
    }

    private void deliver(ScaleNode node, String actorName, Object request) {
        if (request instanceof GroupDirectory.ListGroups list) {
            // Only the check of a new member asks, and it needs only one group.
            list.replyTo().tell(new GroupDirectory.Groups(groups.subList(0, 1), false));
            return;
        }
        GroupId group = new GroupId(actorName.substring(actorName.indexOf(ScaleRun.GROUP_PREFIX)));
        if (request instanceof ReplicaInput.GetReplicaStatus status && !node.runs(group)) {
            status.replyTo().tell(statusOfOmitted(node, group));
        } else {
            node.deliver(group, (ReplicaInput) request);
        }
    }

    /** Returns the status of a replica that has never been a member. */
    private static ReplicaStatus statusOfOmitted(ScaleNode node, GroupId group) {
        GroupStatus status = new GroupStatus(
                group,
                node.id(),
                1,
                GroupStatus.Role.NEWCOMER,
                0,
                Optional.empty(),
                Optional.empty(),
                EMPTY_LOG,
                IDLE_DISK,
                Configuration.UNKNOWN,
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.THIRD);
        return new ReplicaStatus(status, 0, false, 0, "");
    }

    @Override
    public List<String> contacts() {
        return cluster.addresses();
    }

    @Override
    public CompletionStage<NodeAnswer> replicas(String contact, Duration timeout) {
        return Objects.requireNonNull(replies.get(contact));
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
            String group, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        return MembershipOperation.run(
                cluster.system(), admin, search, new GroupId(group), Optional.of(voters), change, timeout);
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
            String group, Optional<NodeId> target, Duration timeout) {
        return new LeadershipTransferOperation(admin, search, new GroupId(group), target, timeout).run();
    }
}
