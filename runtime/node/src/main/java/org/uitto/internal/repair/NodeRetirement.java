package org.uitto.internal.repair;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.balance.NodesStatus.State;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.Deadline;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Retry;
import org.uitto.internal.registry.NodeRecord;
import org.uitto.internal.registry.Registry;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.registry.ReplicaSummary;
import org.uitto.internal.repair.NodeHealth.Level;
import org.uitto.internal.repair.RepairPolicy.Plan;
import org.uitto.internal.repair.RepairPolicy.Step;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;

/**
 * One call of {@link org.uitto.Operations#retireNodes}: marks the nodes as retiring in the registry, moves their replicas, and has them forgotten.
 * Each round starts from a new survey, so the call can be interrupted and repeated at any time. Blocks its thread.
 */
public final class NodeRetirement {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The delay before a refusal is reported, because its cause may be an election. */
    private static final Duration REFUSAL_DELAY = Duration.ofSeconds(3);

    private static final Duration MAX_PLAN_AGE = Duration.ofSeconds(30);
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(1);

    /** More than the longest interval at which a removed replica checks whether it may delete its data. */
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(75);

    private final ActorSystem<?> system;
    private final Platform platform;
    private final RegistryClient client;
    private final AdminClient admin;
    private final Balancing balancing;
    private final SortedSet<NodeId> leaving;
    private final Duration timeout;
    private final Consumer<String> progress;

    private Registry known = Registry.EMPTY;

    /** The reports of the nodes that replied in this round, by address. */
    private Map<String, NodeReport> reports = Map.of();

    private Optional<Deadline> deletionDeadline = Optional.empty();
    private boolean isStarted;
    private String lastReason = "";

    public NodeRetirement(
            ActorSystem<?> system,
            RegistryClient client,
            AdminClient admin,
            Balancing balancing,
            Set<NodeId> leaving,
            Duration timeout,
            Consumer<String> progress) {
        if (leaving.isEmpty()) {
            throw new IllegalArgumentException("Name at least one node to retire.");
        }
        this.system = system;
        this.platform = Platform.of(system);
        this.client = client;
        this.admin = admin;
        this.balancing = balancing;
        this.leaving = new TreeSet<>(leaving);
        this.timeout = timeout;
        this.progress = progress;
    }

    public CompletionStage<Done> start(Duration wait) {
        return CompletableFuture.supplyAsync(
                () -> run(Deadline.in(system, wait)), system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    private Done run(Deadline deadline) {
        ping(client.allAddresses());
        requireKnownNodes();
        Deadline refusal = Deadline.in(system, REFUSAL_DELAY);
        String reason = Retry.unlimited(PAUSE)
                .blockUntil(
                        platform,
                        () -> reportedRound(deadline),
                        outcome -> outcome.isEmpty()
                                || (isStarted ? deadline : refusal).isExpired()
                                || system.getWhenTerminated()
                                        .toCompletableFuture()
                                        .isDone());
        if (reason.isEmpty()) {
            return Done.getInstance();
        }
        throw new IllegalStateException(
                isStarted
                        ? "Nodes " + leaving + " are still retiring, and must keep running. " + reason
                                + " Run \"nodes retire\" again, or end it with --cancel."
                        : "Refused, and nothing has changed: " + reason);
    }

    private String reportedRound(Deadline deadline) {
        String reason;
        try {
            reason = round(deadline);
        } catch (CompletionException _) {
            reason = "A node stopped replying.";
        }
        if (isStarted && !reason.isEmpty() && !reason.equals(lastReason) && !deadline.isExpired()) {
            progress.accept(reason);
        }
        lastReason = reason;
        return reason;
    }

    private Census census(Collection<String> addresses, CensusScope scope) {
        return platform.join(admin.census().take(addresses, scope, timeout));
    }

    private static List<String> addressesOf(List<NodeHealth> nodes) {
        return nodes.stream().map(node -> node.record().address()).toList();
    }

    private void ping(List<String> addresses) {
        reports = platform.join(client.reports(addresses, timeout));
        known = known.merge(RegistryClient.merged(reports));
    }

    private void requireKnownNodes() {
        if (reports.isEmpty()) {
            throw new IllegalStateException("No node replied. Check the contact points.");
        }
        for (NodeId node : leaving) {
            if (!known.nodes().containsKey(node)) {
                throw new IllegalStateException("The cluster has no node " + node + ". Its nodes are "
                        + known.current().map(NodeRecord::id).toList() + ".");
            }
        }
    }

    /** Returns the reason why the nodes cannot be stopped yet; empty if they can. */
    private String round(Deadline deadline) {
        List<NodeHealth> nodes = nodes();
        Map<NodeId, List<ReplicaSummary>> replicas = new TreeMap<>();
        for (NodeHealth node : responsive(nodes)) {
            replicas.put(node.id(), platform.join(client.replicas(node.record().address(), Optional.empty())));
        }
        Plan plan = new RepairPolicy(nodes, GroupSurvey.of(replicas), 1, Duration.ZERO).drain(leaving);
        if (plan.activity().state() == State.STOPPED) {
            return plan.activity().reason();
        }
        Optional<String> unmovable = responsive(nodes).stream()
                .filter(node -> leaving.contains(node.id()))
                .flatMap(node -> unmovableData(node, replicas).stream())
                .findFirst();
        if (unmovable.isPresent()) {
            return unmovable.get();
        } else if (!isStarted) {
            mark();
            send(nodes, "An operator retires nodes " + leaving + ".").ifPresent(refusal -> {
                throw new IllegalStateException(refusal);
            });
            isStarted = true;
        } else {
            mark(); // A node that has restarted needs the mark again.
            Optional<String> failure = send(nodes, "");
            if (failure.isPresent()) {
                return failure.get();
            } else if (plan.activity().state() == State.IDLE && !isCoordinatorMoving()) {
                return finish(nodes);
            }
        }
        return isCoordinatorMoving() ? "Automatic balancing is moving replicas." : move(plan, deadline);
    }

    private Optional<String> unmovableData(NodeHealth node, Map<NodeId, List<ReplicaSummary>> replicas) {
        Set<GroupId> own = new HashSet<>();
        Set<GroupId> elsewhere = new TreeSet<>();
        replicas.forEach((host, summaries) ->
                summaries.forEach(replica -> (host.equals(node.id()) ? own : elsewhere).add(replica.group())));
        elsewhere.removeAll(own);
        String address = node.record().address();
        CensusScope scope = CensusScope.ALL.naming(elsewhere).withStartingNodes();
        return NodeRetirementRules.unmovableData(
                node.id(), census(List.of(address), scope).node(address), own, elsewhere);
    }

    private List<NodeHealth> nodes() {
        ping(known.current().map(NodeRecord::address).toList());
        return known.current()
                .map(node -> {
                    Optional<NodeReport> report = Optional.ofNullable(reports.get(node.address()))
                            .filter(reply -> reply.node().equals(node.id()));
                    return new NodeHealth(
                            node, report.isPresent() ? Level.UP : Level.SILENT, report.map(NodeReport::state));
                })
                .toList();
    }

    private static List<NodeHealth> responsive(List<NodeHealth> nodes) {
        return nodes.stream().filter(NodeHealth::isResponsive).toList();
    }

    /** The coordinator also drains retiring nodes. Its moves and those of this call would invalidate each other's plans. */
    private boolean isCoordinatorMoving() {
        return !known.isPaused()
                && reports.values().stream()
                        .anyMatch(report -> report.coordinator().equals(report.node())
                                && report.activity().state() == State.MOVING);
    }

    private void mark() {
        changeLeaving(node -> node.isRetiring() ? node : node.retiring());
    }

    private void changeLeaving(UnaryOperator<NodeRecord> change) {
        known = known.current()
                .filter(node -> leaving.contains(node.id()))
                .map(node -> Registry.of(change.apply(node)))
                .reduce(known, Registry::merge);
    }

    /** Sends the registry to the responsive nodes, with {@code decision} unless that is empty. Returns the first failure. */
    private Optional<String> send(List<NodeHealth> nodes, String decision) {
        Registry change = decision.isEmpty()
                ? known.withoutDecisions()
                : known.withDecision(platform.currentTimeMillis(), decision);
        return responsive(nodes).stream()
                .map(node -> platform.join(client.update(node.record().address(), change, List.of(), timeout)))
                .flatMap(Optional::stream)
                .findFirst()
                .map(refusal -> refusal + ".");
    }

    private String move(Plan plan, Deadline deadline) {
        Deadline planEnd = Deadline.in(system, MAX_PLAN_AGE);
        String reason = plan.steps().isEmpty() && plan.activity().state() == State.MOVING
                ? plan.activity().reason()
                : "Checking that no group needs " + leaving + ".";
        for (Step step : plan.steps()) {
            if (deadline.isExpired() || planEnd.isExpired()) {
                return "Further groups have yet to move.";
            }
            MoveOutcome outcome = platform.join(balancing.carryOut(step.move(), MOVE_TIMEOUT));
            if (outcome.result() == MoveOutcome.Result.DONE) {
                progress.accept(step.move().describe() + ".");
            } else {
                reason = "The move of " + step.move().group() + " has not completed: " + outcome.reason();
            }
        }
        return reason;
    }

    /** A node that may still have data of entities is not disposed, so that erasures wait for it. */
    private String finish(List<NodeHealth> nodes) {
        Census census = census(addressesOf(responsive(nodes)), CensusScope.STARTED);
        Optional<String> need = NodeRetirementRules.remainingNeed(census, leaving);
        if (need.isPresent()) {
            return need.get();
        }
        Set<NodeId> emptied = new HashSet<>();
        boolean isDeleting = false;
        for (NodeHealth node : responsive(nodes)) {
            NodeCensus found = census.node(node.record().address());
            isDeleting |= leaving.contains(node.id()) && NodeRetirementRules.isDeleting(found);
            if (!NodeRetirementRules.mayHaveEntities(found)) {
                emptied.add(node.id());
            }
        }
        deletionDeadline = deletionDeadline.or(() -> Optional.of(Deadline.in(system, DELETION_TIMEOUT)));
        if (isDeleting && !deletionDeadline.orElseThrow().isExpired()) {
            return "Waiting for " + leaving + " to delete their data.";
        }
        changeLeaving(node -> emptied.contains(node.id()) ? node.disposed() : node.next(true));
        known = known.withInitialMembersReplaced(
                responsive(nodes).stream()
                        .filter(node -> node.mayVote() && !leaving.contains(node.id()))
                        .map(NodeHealth::record)
                        .toList(),
                0,
                platform.currentTimeMillis());
        Optional<String> failure = send(nodes, "Nodes " + leaving + " are retired.");
        leaving.stream()
                .filter(node -> failure.isEmpty()
                        && !Objects.requireNonNull(known.nodes().get(node)).isDisposed())
                .forEach(node -> progress.accept("Node " + node
                        + " may still have data, so erasures wait for it. Delete its data, then run \"nodes forget "
                        + node + "\"."));
        return failure.orElse("");
    }
}
