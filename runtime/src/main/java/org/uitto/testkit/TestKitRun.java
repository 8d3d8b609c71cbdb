package org.uitto.testkit;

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
import java.util.stream.IntStream;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Rehearsal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorClasses;
import org.uitto.replicated.internal.behavior.GuardedBehavior;
import org.uitto.replicated.internal.behavior.HostingBehavior;
import org.uitto.replicated.internal.behavior.InterceptedBehavior;
import org.uitto.replicated.internal.behavior.StateGuard;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.Finding.Kind;
import org.uitto.testkit.KitSettings.HandlerChecks;

/** One run of a user's replicated actor by a plan: trouble, then its end, then agreement, then judgment. */
final class TestKitRun<Command, Event, State> {
    private static final Duration RECOVERY = Duration.ofMinutes(2);
    private static final long CHECK_STEPS = 100_000;

    private final KitSettings<Command, Event, State> settings;
    private final RunPlan plan;
    private final SequentialSemantics<Command> semantics;
    private final World world;
    private final List<NodeId> nodes;
    private final Story story;
    private final Coverage coverage = new Coverage();
    private final SimulatedCluster cluster;
    private final UserValues values;
    private final SimulatedClients<Command> clientele;
    private final FaultInjector faults;
    private final ReplicaMonitor replicas;
    private final RebalanceDriver moves;
    private final HandlerChecker<Command, Event, State> examiner;
    private final StateCorruptor spoiled = new StateCorruptor();
    private final SimulatedSystem system;
    private final Map<Integer, List<PlannedCommand>> toSend = new HashMap<>();
    private final Map<Integer, Boolean> gotReplyAfterwards = new HashMap<>();
    private int busyClients;
    private int openFaults;
    private boolean isAfterwards;

    /**
     * What came of a run.
     *
     * @param finding what is wrong, if something is
     * @param failures the reason of each command that got no reply
     * @param isUndecided whether the history was too hard to judge
     */
    record Outcome<Event, State>(
            RunPlan plan,
            Optional<Finding> finding,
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
        this.nodes = IntStream.rangeClosed(
                        1, plan.nodeCount() + settings.faults().spareNodes())
                .mapToObj(number -> new NodeId("n" + number))
                .toList();
        this.story = new Story(nodes.stream().map(NodeId::value).toList());
        this.system = world.boot(settings.config());
        this.values = new UserValues(system.system());
        SeededRandom shape = world.random("shape");
        this.cluster = new SimulatedCluster(
                world,
                system,
                nodes.subList(0, plan.nodeCount()),
                nodes.subList(plan.nodeCount(), nodes.size()),
                SimulatedCluster.withElectionTimeout(Duration.ofMillis(250), Duration.ofMillis(500)),
                shape.chance(0.5) ? shape.between(200, 5_000) : Long.MAX_VALUE,
                SimulatedCluster.SessionBounds.GENEROUS,
                this::watching);
        this.clientele = new SimulatedClients<>(cluster, values, story);
        this.faults = new FaultInjector(cluster, this::start, story, false, coverage);
        this.replicas = new ReplicaMonitor(cluster, settings.name(), spoiled);
        this.moves = new RebalanceDriver(cluster, faults, replicas, story);
        settings.script().ifPresent(script -> cluster.compareStates());
        this.examiner = new HandlerChecker<>(
                nameOf(newBehavior()), values, world::fail, clientele::replied, world::runnableCount);
    }

    /** Returns the name of the application's class, also if the behavior hosts entities. */
    private static String nameOf(ReplicatedBehavior<?, ?, ?> behavior) {
        List<Class<?>> hosted = behavior instanceof HostingBehavior host ? host.hostedClasses() : List.of();
        Class<?> type = hosted.isEmpty() ? behavior.getClass() : hosted.get(0);
        return type.isAnonymousClass() ? type.getName() : type.getSimpleName();
    }

    private RoleObserver watching(NodeId node) {
        return faults.observeNextIncarnation(node, InjectedBug.NONE);
    }

    private ReplicatedBehavior<Command, Event, State> newBehavior() {
        return settings.factory().apply(system.system());
    }

    Outcome<Event, State> run() {
        boolean isUndecided = false;
        Optional<Finding> finding = Optional.empty();
        try {
            isUndecided = live();
        } catch (SimulationFailure | Finding e) {
            finding = Optional.of(inBetterWords(Finding.in(e)));
        }
        return new Outcome<>(
                plan,
                finding,
                story,
                clientele.repliedCount(),
                clientele.unknownCount(),
                clientele.failures(),
                isUndecided,
                struck(),
                examiner.applied());
    }

    /**
     * Runs it, and says what it was like.
     *
     * @throws SimulationFailure if something is wrong
     */
    RaftSimulation.Report report() {
        Outcome<Event, State> outcome = run();
        outcome.finding().ifPresent(finding -> {
            throw new SimulationFailure(world, finding);
        });
        int operationCount = clientele.operations().size();
        return RaftSimulation.Report.of(cluster, counts(), operationCount, outcome.isUndecided(), coverage);
    }

    private Map<Fault, Integer> counts() {
        Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
        counts.putAll(faults.counts());
        if (moves.doneCount() > 0) {
            counts.put(Fault.MOVE, moves.doneCount());
        }
        return counts;
    }

    private Map<Faults.Kind, Integer> struck() {
        Map<Faults.Kind, Integer> struck = new EnumMap<>(Faults.Kind.class);
        counts().forEach((fault, count) -> struck.put(Faults.Kind.valueOf(fault.name()), count));
        return struck;
    }

    /** Whether the history was too hard to judge. */
    private boolean live() {
        world.trace().keepLast(20);
        requireSerializableState();
        faults.activate(plan.isRough(), UnaryOperator.identity());
        nodes.forEach(this::start);
        replicas.start();
        replicas.startPolling();
        for (PlannedFault fault : plan.faults()) {
            openFaults++;
            world.after(fault.atNanos(), () -> strike(fault));
            world.after(fault.atNanos() + fault.lasting().toNanos(), () -> openFaults--);
        }
        plan.clients().forEach(this::startClient);
        settings.script().ifPresent(this::play);
        recover();
        settings.ending().ifPresent(this::playLast);
        replicas.stopPolling();
        applyAgain();
        return Finding.isUndecided(
                settings.name(), semantics.check(newBehavior(), values, clientele.operations(), CHECK_STEPS));
    }

    private void strike(PlannedFault fault) {
        if (fault.kind() == Fault.MOVE) {
            moves.startMove(fault);
        } else {
            faults.inject(fault);
        }
    }

    private void requireSerializableState() {
        BehaviorClasses.missingForLog(values.system(), newBehavior()).ifPresent(missing -> {
            throw new Finding(Kind.NOT_SERIALIZABLE, "The events or commands of " + settings.name() + ": " + missing);
        });
        State empty = Rehearsal.of(newBehavior()).emptyState();
        values.trouble(empty).ifPresent(trouble -> {
            throw new Finding(
                    Kind.NOT_SERIALIZABLE,
                    "The state of " + settings.name() + " can't be serialized, so there can be no snapshots of it: "
                            + trouble + ". The kit uses what application.conf says about uitto.kryo and"
                            + " pekko.actor.serializ...; ReplicatedTestKit.config(...) adds to it.");
        });
    }

    private void start(NodeId node) {
        ReplicatedBehavior<Command, Event, State> behavior = newBehavior();
        StateGuard guard = (behavior instanceof HostingBehavior host ? host.guard() : Optional.<StateGuard>empty())
                .orElseGet(() -> StateGuard.exact(system.system()));
        if (settings.checksHandlers()) {
            guard.reportTo(examiner.listener(settings.checks() == HandlerChecks.MUTABLE_STATE_ALLOWED));
        }
        cluster.start(node, new InterceptedBehavior<>(GuardedBehavior.of(behavior, guard), new NodeWatch(node)));
    }

    private void startClient(int number) {
        String name = "c" + number;
        busyClients++;
        toSend.put(
                number,
                new ArrayList<>(plan.commands().stream()
                        .filter(each -> each.client() == number)
                        .toList()));
        clientele.start(name, () -> sendNext(number, name));
    }

    /** Sends the client's next command when it is time, and then the one after it. */
    private void sendNext(int number, String name) {
        List<PlannedCommand> left = toSend.getOrDefault(number, List.of());
        if (left.isEmpty() || (left.get(0).isAfterFaults() && !isAfterwards)) {
            busyClients--;
            return;
        }
        PlannedCommand next = left.remove(0);
        world.after(next.atNanos() - world.nowNanos(), () -> {
            CommandGenerator<Command> generator = settings.generator().orElseThrow();
            SeededRandom random = SeededRandom.named(plan.seed(), "command " + next.number());
            clientele.ask(name, replyTo -> generator.draw(random, replyTo), outcome -> {
                if (next.isAfterFaults()) {
                    gotReplyAfterwards.merge(number, outcome != Operation.Outcome.UNKNOWN, Boolean::logicalOr);
                }
                sendNext(number, name);
            });
        });
    }

    private void play(Consumer<ScriptedRun<Command>> script) {
        replicas.awaitAgreement(RECOVERY);
        try {
            script.accept(new ScriptedRun<>(world, nodes, clientele, faults, replicas, spoiled));
        } catch (AssertionError e) {
            throw e instanceof Finding ? e : new Finding(Kind.SCRIPT_FAILED, "The script failed: " + e.getMessage(), e);
        }
    }

    private void playLast(Consumer<ScriptedRun<Command>> script) {
        play(script);
        faults.healAll();
        replicas.awaitAgreement(RECOVERY);
        if (settings.script().isEmpty() && !spoiled.corrupted().isEmpty()) {
            throw new IllegalStateException(
                    "States are spoiled in script(...): only then do the replicas of a run compare theirs");
        }
        replicas.awaitRepair(RECOVERY);
    }

    /** Waits until faults and clients are through, mends everything, and demands agreement and answers. */
    private void recover() {
        Duration limit = Duration.ofSeconds(30L + 6L * plan.commands().size());
        world.runUntil(() -> busyClients == 0 && openFaults == 0, limit);
        faults.healAll();
        replicas.awaitAgreement(RECOVERY);
        isAfterwards = true;
        if (!world.runUntil(() -> busyClients == 0, RECOVERY)) {
            throw new Finding(Kind.NO_ANSWER, "Clients wait in vain although nothing is broken any more");
        }
        toSend.forEach((number, left) -> {
            if (!left.isEmpty()) {
                busyClients++;
                sendNext(number, "c" + number);
            }
        });
        world.runUntil(() -> busyClients == 0, RECOVERY);
        gotReplyAfterwards.forEach((client, gotReply) -> {
            if (!gotReply) {
                throw new Finding(
                        Kind.NO_ANSWER,
                        "Client c" + client + " got no reply although nothing was broken any more. Does the command"
                                + " handler of " + settings.name() + " forget to reply?");
            }
        });
        replicas.awaitAgreement(RECOVERY);
        replicas.awaitRepair(RECOVERY);
    }

    /** What handlers do wrong shows in many ways, and says more than they do. */
    private Finding inBetterWords(Finding finding) {
        boolean isIndirect = finding.kind() == Kind.REPLICAS_DIFFER
                || finding.kind() == Kind.NOT_LINEARIZABLE
                || finding.kind() == Kind.NO_AGREEMENT;
        return isIndirect && settings.checksHandlers()
                ? examiner.changedState().or(this::notDeterministic).orElse(finding)
                : finding;
    }

    private Optional<Finding> notDeterministic() {
        List<Finding> found = new ArrayList<>();
        reapply(settings, values, examiner.applied(), "at the end of the run", found);
        return found.stream().findFirst();
    }

    private void applyAgain() {
        if (settings.checksHandlers()) {
            examiner.changedState().or(this::notDeterministic).ifPresent(finding -> {
                throw finding;
            });
        }
    }

    /** Applies events again, some time after they were applied first, to see whether the same comes of it. */
    static <Command, Event, State> void reapply(
            KitSettings<Command, Event, State> settings,
            UserValues values,
            List<HandlerChecker.Applied<Event, State>> applied,
            String when,
            List<Finding> found) {
        ReplicatedBehavior<Command, Event, State> behavior = settings.factory().apply(values.system());
        Rehearsal<Command, Event, State> rehearsal = Rehearsal.of(behavior);
        HandlerChecker<Command, Event, State> examiner =
                new HandlerChecker<>(nameOf(behavior), values, found::add, List::of, () -> 0);
        applied.forEach(each -> examiner.requireSame(each, rehearsal.apply(each.before(), each.event()), when));
    }

    /** Tells the story of one node's handlers, and has each call examined. */
    private final class NodeWatch implements InterceptedBehavior.Interceptor<Command, Event, State> {
        private final NodeId node;

        NodeWatch(NodeId node) {
            this.node = node;
        }

        @Override
        public Effect<Event, State> command(
                State state, Command command, CommandHandler<Command, Event, State> handler) {
            clientele.onHandle(node, command);
            return reportingAssertions(() -> settings.checksHandlers()
                    ? examiner.command(state, command, handler)
                    : handler.apply(state, command));
        }

        /** A replica only rejects the command whose handler fails an assertion; a simulation ends. */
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
                    settings.checksHandlers() ? examiner.event(state, event, handler) : handler.apply(state, event));
            State after = spoiled.applyOrSkip(node, state, applied);
            String text = "applies " + ValueFormatter.text(event) + ": " + ValueFormatter.text(after);
            story.note(world.nowNanos(), Story.Kind.NOTE, node.value(), text);
            return after;
        }
    }
}
