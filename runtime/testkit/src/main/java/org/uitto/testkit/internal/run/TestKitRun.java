package org.uitto.testkit.internal.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.RehearsedBehavior;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.CommandGenerator;
import org.uitto.testkit.Faults;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SequentialSemantics;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.DetectedBug.Kind;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.PlannedCommand;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.RebalanceDriver;
import org.uitto.testkit.internal.cluster.ReplicaMonitor;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.run.KitSettings.HandlerChecks;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.support.StateCorruptor;
import org.uitto.testkit.internal.support.ValueComparator;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.testkit.internal.world.World;

/**
 * Executes one plan against a user's replicated actor: injects the faults, heals them, waits for convergence, and
 * checks the history.
 *
 * <p>See the laboratory's Raft simulation for why the simulation of Raft itself has another driver.
 */
final class TestKitRun<Command, Event, State> {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final long CHECK_STEPS = 100_000;

    private final KitSettings<Command, Event, State> settings;
    private final RunPlan plan;
    private final SequentialSemantics<Command> semantics;
    private final World world;
    private final List<NodeId> nodes;
    private final Story story;
    private final Coverage coverage = new Coverage();
    private final SingleGroupCluster cluster;
    private final ValueComparator values;
    private final SimulatedClients<Command> clients;
    private final FaultInjector faults;
    private final ReplicaMonitor replicas;
    private final RebalanceDriver moves;
    private final HandlerChecker<Command, Event, State> checker;
    private final StateCorruptor corruptor = new StateCorruptor();
    private final SimulatedSystem system;
    private final Map<Integer, List<PlannedCommand>> toSend = new HashMap<>();
    private final Map<Integer, Boolean> gotReplyAfterFaults = new HashMap<>();
    private int busyClients;
    private int openFaults;
    private boolean isAfterFaults;

    /**
     * The result of a run.
     *
     * @param finding the bug found, if any
     * @param failures the reason of each command that got no reply
     * @param isUndecided whether the linearizability check reached its step limit
     */
    record Outcome<Event, State>(
            RunPlan plan,
            Optional<DetectedBug> finding,
            Story story,
            int answeredCount,
            int unknownCount,
            List<String> failures,
            boolean isUndecided,
            Map<Faults.Kind, Integer> faults,
            List<HandlerChecker.Applied<Event, State>> applied)
            implements Shrinker.Run {}

    TestKitRun(KitSettings<Command, Event, State> settings, RunPlan plan, SequentialSemantics<Command> semantics) {
        this.settings = settings;
        this.plan = plan;
        this.semantics = semantics;
        this.world = World.ofSeed(plan.seed(), plan.interleaving());
        this.nodes =
                SimulatedCluster.nodes("n", plan.nodeCount() + settings.faults().spareNodes());
        this.story = new Story(nodes.stream().map(NodeId::value).toList());
        this.system = world.boot(settings.config());
        this.values = new ValueComparator(system.system());
        SeededRandom setupRandom = world.random("shape");
        this.cluster = new SingleGroupCluster(
                world,
                system,
                nodes.subList(0, plan.nodeCount()),
                nodes.subList(plan.nodeCount(), nodes.size()),
                new ClusterSettings(
                        ClusterSettings.withElectionTimeout(Duration.ofMillis(250), Duration.ofMillis(500)),
                        setupRandom.chance(0.5) ? setupRandom.between(200, 5_000) : Long.MAX_VALUE),
                this::observerOf);

        this.clients = new SimulatedClients<>(cluster, values, story);
        this.faults = new FaultInjector(cluster, this::start, story, false, coverage);
        this.replicas = new ReplicaMonitor(cluster, settings.name(), corruptor);
        this.moves = new RebalanceDriver(cluster, faults, replicas, story);
        settings.script().ifPresent(_ -> cluster.settings().comparesStates(true));
        this.checker = new HandlerChecker<>(
                nameOf(newBehavior()), values, world::fail, clients::replied, world::runnableCount);
    }

    /** Returns the name of the application's class, also if the behavior hosts entities. */
    private static String nameOf(ReplicatedBehavior<?, ?, ?> behavior) {
        Class<?> type = StateMachineDefinition.of(behavior).behaviorClass();
        return type.isAnonymousClass() ? type.getName() : type.getSimpleName();
    }

    private RoleObserver observerOf(NodeId node) {
        return faults.observeNextIncarnation(node, InjectedBug.NONE);
    }

    private ReplicatedBehavior<Command, Event, State> newBehavior() {
        return settings.factory().apply(system.system());
    }

    Outcome<Event, State> run() {
        boolean isUndecided = false;
        Optional<DetectedBug> finding = Optional.empty();
        try {
            isUndecided = execute();
        } catch (SimulationFailure | DetectedBug e) {
            finding = Optional.of(rootCause(DetectedBug.in(e)));
        }
        return new Outcome<>(
                plan,
                finding,
                story,
                clients.repliedCount(),
                clients.unknownCount(),
                clients.failures(),
                isUndecided,
                injectedCounts(),
                checker.applied());
    }

    /**
     * Executes the run, and returns its statistics.
     *
     * @throws SimulationFailure if it finds a bug
     */
    RunReport report() {
        Outcome<Event, State> outcome = run();
        outcome.finding().ifPresent(finding -> {
            throw new SimulationFailure(world, finding);
        });
        int operationCount = clients.sentCount();
        return cluster.report(counts(), operationCount, outcome.isUndecided(), coverage);
    }

    private Map<Fault, Integer> counts() {
        Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
        counts.putAll(faults.counts());
        if (moves.doneCount() > 0) {
            counts.put(Fault.MOVE, moves.doneCount());
        }
        return counts;
    }

    private Map<Faults.Kind, Integer> injectedCounts() {
        Map<Faults.Kind, Integer> injectedCounts = new EnumMap<>(Faults.Kind.class);
        counts().forEach((fault, count) -> injectedCounts.put(Faults.Kind.valueOf(fault.name()), count));
        return injectedCounts;
    }

    /** Executes the run, and returns whether the linearizability check reached its step limit. */
    private boolean execute() {
        world.trace().keepLast(20);
        requireSerializableState();
        faults.activate(plan.isRough(), UnaryOperator.identity());
        nodes.forEach(this::start);
        replicas.start();
        replicas.startPolling();
        for (PlannedFault fault : plan.faults()) {
            openFaults++;
            world.after(fault.atNanos(), () -> inject(fault));
            world.after(fault.atNanos() + fault.lasting().toNanos(), () -> openFaults--);
        }
        plan.clients().forEach(this::startClient);
        settings.script().ifPresent(this::runScript);
        recover();
        settings.ending().ifPresent(this::runFinalScript);
        replicas.stopPolling();
        checkHandlersAtEnd();
        return DetectedBug.isUndecided(
                settings.name(), semantics.check(newBehavior(), values, clients.operations(), CHECK_STEPS));
    }

    private void inject(PlannedFault fault) {
        if (fault.kind() == Fault.MOVE) {
            moves.startMove(fault);
        } else {
            faults.inject(fault);
        }
    }

    private void requireSerializableState() {
        BehaviorSerializabilityCheck.missingForLog(values.system(), newBehavior())
                .ifPresent(missing -> {
                    throw new DetectedBug(
                            Kind.NOT_SERIALIZABLE,
                            "The events or commands of " + settings.name() + " cannot be serialized: " + missing);
                });
        State empty = ReplicatedBehaviorTestKit.of(newBehavior()).emptyState();
        values.serializationError(empty).ifPresent(error -> {
            throw new DetectedBug(
                    Kind.NOT_SERIALIZABLE,
                    "The state of " + settings.name() + " can't be serialized, so no snapshots can be taken: " + error
                            + ". The kit uses uitto.kryo and Pekko's serializers and serialization bindings from application.conf; ReplicatedTestKit.config(...) adds to them.");
        });
    }

    private void start(NodeId node) {
        cluster.start(node, () -> new InterceptedBehavior<>(newBehavior(), new NodeHandlerHook(node)));
    }

    private void startClient(int number) {
        String name = "c" + number;
        busyClients++;
        toSend.put(
                number,
                new ArrayList<>(plan.commands().stream()
                        .filter(each -> each.client() == number)
                        .toList()));
        clients.start(name, () -> sendNext(number, name));
    }

    /** Sends the client's next command when it is due, followed by the remaining ones. */
    private void sendNext(int number, String name) {
        List<PlannedCommand> left = toSend.getOrDefault(number, List.of());
        if (left.isEmpty() || (left.getFirst().isAfterFaults() && !isAfterFaults)) {
            busyClients--;
            return;
        }
        PlannedCommand next = left.removeFirst();
        world.after(next.atNanos() - world.nowNanos(), () -> {
            CommandGenerator<Command> generator = settings.generator().orElseThrow();
            SeededRandom random = SeededRandom.named(plan.seed(), "command " + next.number());
            boolean waits = next.mode() == PlannedCommand.Mode.ASK_AND_WAIT;
            var _ = clients.send(
                    name,
                    next.mode() == PlannedCommand.Mode.TELL,
                    replyTo -> generator.draw(random, replyTo),
                    outcome -> {
                        if (next.isAfterFaults()) {
                            gotReplyAfterFaults.merge(number, outcome != Operation.Outcome.UNKNOWN, Boolean::logicalOr);
                        }
                        if (waits) {
                            sendNext(number, name);
                        }
                    });
            if (!waits) {
                sendNext(number, name);
            }
        });
    }

    private void runScript(Consumer<ScriptedRun<Command>> script) {
        replicas.awaitAgreement(RECOVERY_TIMEOUT);
        try {
            script.accept(new ScriptDriver<>(world, nodes, clients, faults, replicas, corruptor));
        } catch (AssertionError e) {
            throw e instanceof DetectedBug
                    ? e
                    : new DetectedBug(Kind.SCRIPT_FAILED, "The script failed: " + e.getMessage(), e);
        }
    }

    private void runFinalScript(Consumer<ScriptedRun<Command>> script) {
        runScript(script);
        faults.healAll();
        replicas.awaitAgreement(RECOVERY_TIMEOUT);
        if (settings.script().isEmpty() && !corruptor.corrupted().isEmpty()) {
            throw new IllegalStateException(
                    "spoilState needs a script(...): replicas compare their states only in a run that has one");
        }
        replicas.awaitRepair(RECOVERY_TIMEOUT);
    }

    /** Waits until the faults and clients are done, heals everything, and requires convergence and replies. */
    private void recover() {
        Duration limit = Duration.ofSeconds(30L + 6L * plan.commands().size());
        world.runUntil(() -> busyClients == 0 && openFaults == 0, limit);
        faults.healAll();
        replicas.awaitAgreement(RECOVERY_TIMEOUT);
        isAfterFaults = true;
        if (!world.runUntil(() -> busyClients == 0, RECOVERY_TIMEOUT)) {
            throw new DetectedBug(Kind.NO_ANSWER, "Clients are still waiting although all faults are healed");
        }
        toSend.forEach((number, left) -> {
            if (!left.isEmpty()) {
                busyClients++;
                sendNext(number, "c" + number);
            }
        });
        world.runUntil(() -> busyClients == 0 && clients.isIdle(), RECOVERY_TIMEOUT);
        gotReplyAfterFaults.forEach((client, gotReply) -> {
            if (!gotReply) {
                throw new DetectedBug(
                        Kind.NO_ANSWER,
                        "Client c" + client
                                + " got no reply although all faults were healed. Does the command handler of "
                                + settings.name() + " forget to reply?");
            }
        });
        replicas.awaitAgreement(RECOVERY_TIMEOUT);
        replicas.awaitRepair(RECOVERY_TIMEOUT);
    }

    /** Replaces an indirect symptom by the handler bug that caused it, if one can be found. */
    private DetectedBug rootCause(DetectedBug finding) {
        boolean isIndirect = finding.kind() == Kind.REPLICAS_DIFFER
                || finding.kind() == Kind.NOT_LINEARIZABLE
                || finding.kind() == Kind.NO_AGREEMENT;
        return isIndirect && settings.checksHandlers()
                ? checker.changedState().or(this::findNondeterminism).orElse(finding)
                : finding;
    }

    private Optional<DetectedBug> findNondeterminism() {
        List<DetectedBug> found = new ArrayList<>();
        reapply(settings, values, checker.applied(), "at the end of the run", found);
        return found.stream().findFirst();
    }

    private void checkHandlersAtEnd() {
        if (settings.checksHandlers()) {
            checker.changedState().or(this::findNondeterminism).ifPresent(finding -> {
                throw finding;
            });
        }
    }

    /** Replays events some time after they were first applied, to check that the results are the same. */
    static <Command, Event, State> void reapply(
            KitSettings<Command, Event, State> settings,
            ValueComparator values,
            List<HandlerChecker.Applied<Event, State>> applied,
            String when,
            List<DetectedBug> found) {
        ReplicatedBehavior<Command, Event, State> behavior = settings.factory().apply(values.system());
        ReplicatedBehaviorTestKit<Command, Event, State> rehearsal =
                ReplicatedBehaviorTestKit.of(RehearsedBehavior.ofActor(behavior));
        HandlerChecker<Command, Event, State> checker =
                new HandlerChecker<>(nameOf(behavior), values, found::add, List::of, () -> 0);
        applied.forEach(each -> checker.requireSame(each, rehearsal.apply(each.before(), each.event()), when));
    }

    /** Records one node's handler calls for the sequence diagram, and passes them to the checker. */
    private final class NodeHandlerHook implements InterceptedBehavior.EventInterceptor<Command, Event, State> {
        private final NodeId node;

        NodeHandlerHook(NodeId node) {
            this.node = node;
        }

        @Override
        public MutableStateCopier.@Nullable Listener changes() {
            return settings.checksHandlers()
                    ? checker.listener(settings.checks() == HandlerChecks.MUTABLE_STATE_ALLOWED)
                    : null;
        }

        @Override
        public Decision<Event, State> command(State state, Command command, Supplier<Decision<Event, State>> handler) {
            return clients.handle(
                    node,
                    command,
                    () -> reportingAssertions(() ->
                            settings.checksHandlers() ? checker.command(state, command, handler) : handler.get()));
        }

        /** A replica would only reject a command whose handler fails an assertion; the simulation fails instead. */
        private <T> T reportingAssertions(Supplier<T> handler) {
            try {
                return handler.get();
            } catch (AssertionError e) {
                world.fail(e);
                throw e;
            }
        }

        @Override
        public State event(State state, Event event, EventHandler<State, Event> handler) {
            State applied = reportingAssertions(() ->
                    settings.checksHandlers() ? checker.event(state, event, handler) : handler.apply(state, event));
            State after = corruptor.applyOrSkip(node, state, applied);
            String text = "applies " + ValueFormatter.text(event) + ": " + ValueFormatter.text(after);
            story.note(world.nowNanos(), Story.Kind.NOTE, node.value(), text);
            return after;
        }
    }
}
