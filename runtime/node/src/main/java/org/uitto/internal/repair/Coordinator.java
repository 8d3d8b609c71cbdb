package org.uitto.internal.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.balance.NodesStatus.State;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.registry.Registry;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.registry.RegistryMessage.Activity;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.registry.ReplicaSummary;
import org.uitto.internal.repair.NodeHealth.Level;
import org.uitto.internal.repair.RepairPolicy.Plan;
import org.uitto.internal.repair.RepairPolicy.Step;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;

/**
 * Surveys the cluster and executes the plans of {@link RepairPolicy}, while most nodes name this node as their coordinator. It stores
 * nothing: a group completes a started move on its own, and a successor plans again. Runs in the {@link NodeMonitor}.
 */
final class Coordinator {
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(1);
    private static final int DEFAULT_REPLICAS = 3;

    /** The age at which a plan is replaced, and the time after which a failed move is repeated. */
    private static final int PLAN_ROUNDS = 6;

    /** After this many times {@code repair-after}, waiting for the same cause needs an operator. */
    private static final int MAX_WAIT_FACTOR = 3;

    private final NodeEnvironment environment;
    private final RepairSettings settings;
    private final NodeRegistry registry;
    private final RegistryClient client;
    private final FailureDetector detector;
    private final Balancing balancing;
    private final Executor actor;
    private final int minReplicas;

    /** The round in which the latest move of a group failed. */
    private final Map<String, Long> failedInRound = new HashMap<>();

    private Activity activity;
    private String lastFailure = "";

    /** The nodes at the last plan, if it had no moves. There is no survey until they change. */
    private List<NodeHealth> examined = List.of();

    private long pauseVersion;
    private long round;
    private long activitySinceRound;
    private boolean isBusy;

    Coordinator(
            NodeEnvironment environment,
            NodeRegistry registry,
            RegistryClient client,
            FailureDetector detector,
            Balancing balancing,
            Executor actor) {
        this.environment = environment;
        this.settings = environment.settings().repair();
        this.registry = registry;
        this.client = client;
        this.detector = detector;
        this.balancing = balancing;
        this.actor = actor;
        this.minReplicas = environment.settings().expectedVoters().orElse(DEFAULT_REPLICAS);
        this.activity = settings.isEnabled()
                ? new Activity(State.WAITING, "The nodes have not agreed on a coordinator yet.")
                : new Activity(State.OFF, "");
    }

    Activity activity() {
        return activity;
    }

    private List<NodeHealth> nodes() {
        return registry.value().current().map(detector::healthOf).toList();
    }

    private boolean mayMove() {
        return settings.isEnabled() && !registry.value().isPaused();
    }

    /** Returns whether most of the nodes that may be voters name this node, so that only one side of a partition acts. */
    private boolean hasMajority(List<NodeHealth> nodes) {
        NodeId self = environment.settings().node().orElseThrow();
        return Configuration.isMajority(
                nodes.stream().filter(NodeHealth::mayVote).map(NodeHealth::id).collect(Collectors.toSet()),
                detector.reports()
                        .filter(report -> report.coordinator().equals(self))
                        .map(NodeReport::node)
                        .collect(Collectors.toSet()));
    }

    /** Runs once per round on the node that takes itself for the coordinator. */
    void onRound() {
        round++;
        if (registry.value().pauseVersion() != pauseVersion) {
            pauseVersion = registry.value().pauseVersion();
            examined = List.of();
            activitySinceRound = round;
        }
        if (activity.state() == State.WAITING
                && round - activitySinceRound
                        > MAX_WAIT_FACTOR * settings.repairAfter().dividedBy(settings.interval())) {
            report(new Activity(State.STOPPED, activity.reason()));
        }
        List<NodeHealth> nodes = nodes();
        List<NodeId> absent = nodes.stream()
                .filter(node -> node.isAtLeast(Level.ABSENT))
                .map(NodeHealth::id)
                .toList();
        if (!hasMajority(nodes)) {
            examined = List.of();
            if (!absent.isEmpty()) {
                report(new Activity(State.STOPPED, RepairPolicy.severalSilent(absent)));
            }
            return;
        }
        replaceInitialMembers(nodes);
        if (!isBusy && !nodes.equals(examined) && (mayMove() || !absent.isEmpty())) {
            survey(nodes);
        }
    }

    private void survey(List<NodeHealth> nodes) {
        isBusy = true;
        Map<NodeId, List<ReplicaSummary>> replicas = new ConcurrentSkipListMap<>();
        var _ = CompletableFuture.allOf(nodes.stream()
                        .filter(NodeHealth::isResponsive)
                        .map(node -> client.replicas(node.record().address(), Optional.empty())
                                .thenAccept(found -> replicas.put(node.id(), found))
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenAcceptAsync(
                        _ -> {
                            RepairPolicy policy = new RepairPolicy(
                                    nodes, GroupSurvey.of(replicas), minReplicas, settings.repairAfter());
                            Optional<Plan> plan = settings.isEnabled() ? Optional.of(policy.plan()) : Optional.empty();
                            Set<NodeId> unneeded = policy.unneededNodes();
                            actor.execute(() -> onSurvey(nodes, plan, unneeded));
                        },
                        environment.system().dispatchers().lookup(DispatcherSelector.blocking()))
                .exceptionallyAsync(
                        failure -> {
                            isBusy = false;
                            Throwable cause = StageFailures.causeOf(failure);
                            report(
                                    cause instanceof TimeoutException
                                            ? new Activity(State.WAITING, "A node did not list its replicas.")
                                            : new Activity(State.STOPPED, "Planning failed: " + cause));
                            return null;
                        },
                        actor);
    }

    private void onSurvey(List<NodeHealth> nodes, Optional<Plan> plan, Set<NodeId> unneeded) {
        isBusy = false;
        if (!isUnchanged(nodes)) {
            return;
        }
        nodes.stream().filter(node -> unneeded.contains(node.id())).forEach(node -> {
            registry.merge(Registry.of(node.record().next(true)));
            record("Node " + node.id() + " is forgotten, because it is silent and no group lists it.");
        });
        List<Step> steps = plan.map(Plan::steps).orElse(List.of());
        examined = steps.isEmpty() || !mayMove() ? nodes : List.of();
        failedInRound
                .keySet()
                .retainAll(steps.stream().map(step -> step.move().group()).collect(Collectors.toSet()));
        boolean isStuck = !steps.isEmpty() && failedInRound.size() == steps.size();
        plan.ifPresent(found -> report(isStuck ? new Activity(State.STOPPED, lastFailure) : found.activity()));
        ToLongFunction<Step> failedIn =
                step -> failedInRound.getOrDefault(step.move().group(), Long.MIN_VALUE);
        List<Step> due = steps.stream()
                .filter(step -> failedIn.applyAsLong(step) <= round - PLAN_ROUNDS)
                .sorted(Comparator.comparingLong(failedIn))
                .toList();
        new Execution(due, plan.map(Plan::maxMoves).orElse(1), nodes).startMoves();
    }

    /** Returns whether a plan for {@code planned} still holds: this node coordinates, and no node has failed, returned, become full or started to retire. */
    private boolean isUnchanged(List<NodeHealth> planned) {
        return hasMajority(nodes())
                && planned.stream().allMatch(before -> {
                    NodeHealth now =
                            detector.healthOf(registry.value().nodes().getOrDefault(before.id(), before.record()));
                    return now.level() == before.level() && now.acceptsReplicas() == before.acceptsReplicas();
                });
    }

    /** Runs the steps of one plan. No node sends or receives more than one copy at a time. */
    private final class Execution {
        private final List<Step> pending;
        private final List<Step> running = new ArrayList<>();
        private final int maxMoves;
        private final List<NodeHealth> nodes;
        private final long lastRound = round + PLAN_ROUNDS;

        Execution(List<Step> steps, int maxMoves, List<NodeHealth> nodes) {
            this.pending = new ArrayList<>(steps);
            this.maxMoves = maxMoves;
            this.nodes = nodes;
        }

        void startMoves() {
            if (round > lastRound || !mayMove() || !isUnchanged(nodes)) {
                pending.clear();
            }
            for (Iterator<Step> each = pending.iterator(); each.hasNext() && running.size() < maxMoves; ) {
                Step step = each.next();
                if (running.stream().allMatch(other -> Collections.disjoint(other.nodes(), step.nodes()))) {
                    each.remove();
                    start(step);
                }
            }
            isBusy = !running.isEmpty();
        }

        private void start(Step step) {
            running.add(step);
            record(step.move().describe() + ", because " + step.reason() + ".");
            var _ = balancing
                    .carryOut(step.move(), MOVE_TIMEOUT)
                    .exceptionally(failure -> new MoveOutcome(MoveOutcome.Result.REFUSED, failure.toString()))
                    .thenAcceptAsync(outcome -> onOutcome(step, outcome), actor);
        }

        private void onOutcome(Step step, MoveOutcome outcome) {
            if (outcome.result() == MoveOutcome.Result.DONE || outcome.result() == MoveOutcome.Result.LED_ELSEWHERE) {
                ActorSystem<?> system = environment.system();
                system.scheduler()
                        .scheduleOnce(
                                settings.interval().dividedBy(5),
                                () -> actor.execute(() -> finish(step)),
                                system.executionContext());
            } else {
                failedInRound.put(step.move().group(), round);
                lastFailure = "The move of " + step.move().group() + " has not completed: " + outcome.reason();
                record(lastFailure);
                pending.clear();
                finish(step);
            }
        }

        private void finish(Step step) {
            running.remove(step);
            startMoves();
        }
    }

    private void replaceInitialMembers(List<NodeHealth> nodes) {
        Registry known = registry.value();
        Registry next = known.withInitialMembersReplaced(
                nodes.stream()
                        .filter(node -> node.isResponsive() && node.mayVote())
                        .map(NodeHealth::record)
                        .toList(),
                minReplicas,
                environment.clock().millis());
        if (!next.initial().equals(known.initial())) {
            environment
                    .placementLog()
                    .info("Placement decision: {}", next.decisions().getLast().text());
            registry.merge(next);
        }
    }

    /** Sets the state, and records a change of it. */
    void report(Activity next) {
        boolean isSameWait = next.state() == State.WAITING && next.reason().equals(activity.reason());
        if (!mayMove() || isSameWait || next.equals(activity)) {
            return;
        }
        activity = next;
        activitySinceRound = round;
        if (next.state() == State.STOPPED) {
            environment
                    .log()
                    .warn(
                            "Automatic repair has stopped: {} See UittoRepairStopped in docs/operate/runbook.md.",
                            next.reason());
            registry.merge(registry.value().withDecision(environment.clock().millis(), "Stopped: " + next.reason()));
        } else if (next.state() != State.MOVING) {
            record(next.state() == State.IDLE ? "The cluster is balanced." : "Waiting: " + next.reason());
        }
    }

    private void record(String decision) {
        environment.placementLog().info("Placement decision: {}", decision);
        registry.merge(registry.value().withDecision(environment.clock().millis(), decision));
    }
}
