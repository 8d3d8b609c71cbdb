package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.Operation;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.testkit.Coverage;
import org.uitto.testkit.Faults;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulationFailure;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.cluster.RunPlan;

/** One run of {@code simulate --programs}: generates a {@link Program}, runs it on three nodes and in the unit test kits, and checks the results. */
public final class ProgramSimulation {
    private static final int NODE_COUNT = 3;

    /** Most runs need fewer than 100,000. */
    private static final long MAX_STEPS = 2_000_000;

    private static final Duration SETTLING_LIMIT = Duration.ofMinutes(3);

    /** Longer than the planned faults. A backup may not succeed for as long as the network loses messages. */
    private static final Duration FAULTS_DURATION = Duration.ofSeconds(15);

    /** The faults that lose no data, so that all events stay readable. */
    private static final Faults FAULTS = Faults.of(
            Faults.Kind.CRASH,
            Faults.Kind.PAUSE,
            Faults.Kind.PARTITION,
            Faults.Kind.ISOLATION,
            Faults.Kind.ONE_WAY_CUT,
            Faults.Kind.SLOW_LINK,
            Faults.Kind.SLOW_DISK,
            Faults.Kind.HAND_OVER);

    private final World world;
    private final Program program;
    private final SeededRandom random;
    private final EntityTypesCluster cluster;
    private final ProgramClient client;
    private final ProgramOperator operator;
    private boolean isReceiverFailing;

    private ProgramSimulation(World world, Program program, List<String> timeline) {
        this.world = world;
        this.program = program;
        this.random = world.random("schedule");
        this.cluster =
                new EntityTypesCluster(world, world.boot(Release.FIRST.config(program)), NODE_COUNT, this::entities);
        this.client = new ProgramClient(program, cluster);
        this.operator = new ProgramOperator(program, cluster, client, timeline::add);
    }

    /**
     * Runs a seed. The report counts the program's choices among its faults.
     *
     * @throws SimulationFailure at the first violation, with the program and the times of its operations
     */
    public static RaftSimulation.Report run(long seed) {
        World world = World.ofSeed(seed);
        world.limitSteps(MAX_STEPS);

        Program program = Program.generate(world.random("program"));
        List<String> timeline = new ArrayList<>();
        try {
            return new ProgramSimulation(world, program, timeline).run();
        } catch (RuntimeException | AssertionError e) {
            Throwable cause = e instanceof SimulationFailure ? e.getCause() : e;
            String what = cause instanceof AssertionError ? cause.getMessage() : String.valueOf(cause);
            throw new SimulationFailure(
                    world, new AssertionError(String.format("%s%n%s%nStarted: %s", what, program, timeline), cause));
        }
    }

    private List<Entity<?, ?>> entities(ActorSystem<?> system) {
        ActorRef<StatusReply<View>> observer =
                observer(system, "message-replies", reply -> client.onMessageReply(reply));
        return List.of(Entity.of(
                        Cart.KEY,
                        context -> CartBehaviors.of(new Cart(
                                program,
                                Release.of(system),
                                context.getEntityId(),
                                observer,
                                () -> isReceiverFailing,
                                null)))
                .withGroups(program.groupCount())
                .withViews(CartView.of(program, Release.of(system)).stream()
                        .map(each -> each.view)
                        .toArray(org.uitto.entity.View<?, ?>[]::new)));
    }

    /** Spawns an actor that belongs to no node, and passes on the replies that it gets. */
    static ActorRef<StatusReply<View>> observer(ActorSystem<?> system, String name, Consumer<View> receiver) {
        return system.systemActorOf(
                Behaviors.<StatusReply<View>>receiveMessage(reply -> {
                    receiver.accept(reply.getValue());
                    return Behaviors.same();
                }),
                name,
                Props.empty());
    }

    private RaftSimulation.Report run() {
        operator.await(operator.retry(
                "The first query", () -> cluster.typeOnRunningNode(Cart.KEY).count(SETTLING_LIMIT)));
        client.send(ProgramClient.IDLE_ENTITY, Kind.ADD);
        injectFaults();
        client.start();
        ViewChecker views = new ViewChecker(program, cluster, client);
        views.start();
        runForUpTo(2_000);
        for (Operation operation : program.operations()) {
            operator.perform(operation);
            runForUpTo(random.chance(0.3) ? 20 : 2_000);
        }
        runForUpTo(3_000);
        client.stop();
        cluster.faults().healAll();
        operator.awaitAll();

        Map<String, View> finalStates = settle();
        List<EntityEvent> events = readEvents();
        HistoryChecker history = new HistoryChecker(program, client.requests, client.deleted, operator.erasedNanos);
        history.check(events, finalStates);
        if (program.has(Operation.UPGRADE)) {
            operator.perform(Operation.UPGRADE); // A restore, or a split before a slow upgrade, leaves the old version.
            operator.awaitAll();
        }
        views.checkFinalStates(finalStates, operator);
        views.checkAnswers(history, operator, finalStates.keySet());
        ExportChecker.checkEvents(export(EntityExport::events), events);
        ExportChecker.checkStates(
                export(EntityExport::states),
                finalStates,
                operator.await(operator.retry(
                        "The count", () -> cluster.typeOnRunningNode(Cart.KEY).count(SETTLING_LIMIT))));
        KitChecker kits = new KitChecker(program, world, client.system());
        kits.checkEntityKit();
        kits.checkHandlerKit();
        return report();
    }

    private void injectFaults() {
        if (program.has(Feature.FAULTS)) {
            cluster.faults().activate(true, UnaryOperator.identity());
            RunPlan.generate(world.seed(), NODE_COUNT, 0, 0, FAULTS)
                    .faults()
                    .forEach(fault ->
                            world.after(fault.atNanos(), () -> cluster.faults().inject(fault)));
            world.after(FAULTS_DURATION, () -> {
                if (cluster.faults().isActive()) { // Otherwise it would start the nodes that a restore has stopped.
                    cluster.faults().healAll();
                }
            });
        }
        if (program.has(Feature.FAILING_RECEIVER)) {
            long startMillis = random.between(0, 3_000);
            world.after(Duration.ofMillis(startMillis), () -> isReceiverFailing = true);
            world.after(Duration.ofMillis(startMillis + random.between(100, 2_000)), () -> isReceiverFailing = false);
        }
    }

    private void runForUpTo(int millis) {
        world.runFor(Duration.ofMillis(random.between(1, millis)));
    }

    /** Resumes the entities, waits until nothing is left to do and the states stay the same, and returns these. */
    private Map<String, View> settle() {
        long endNanos = world.nowNanos() + SETTLING_LIMIT.toNanos();
        Map<String, Long> sums = new TreeMap<>();
        while (true) {
            Optional<String> pending = client.isIdle()
                    ? pendingWork()
                    : Optional.of("a command has no outcome: " + client.describePending());
            Map<String, View> states = new TreeMap<>();
            List<Request> reads = Stream.concat(client.entityIds.stream(), Stream.of(ProgramClient.IDLE_ENTITY))
                    .map(id -> client.send(id, Kind.GET))
                    .toList();
            world.runUntil(() -> reads.stream().noneMatch(Request::isInProgress), SETTLING_LIMIT);
            for (Request read : reads) {
                View state = read.view().orElse(null);
                if (state == null || state.isPaused() || state.alarm() != 0) {
                    pending = Optional.of("an entity is unavailable or paused, or its timer has not fired: " + read);
                } else if (!Long.valueOf(state.sum()).equals(sums.put(read.entityId, state.sum()))) {
                    pending = pending.or(() -> Optional.of("an entity keeps changing: " + read));
                }
                read.view().ifPresent(view -> states.put(read.entityId, view));
                if (state != null && state.isPaused()) {
                    client.send(read.entityId, Kind.RESUME);
                }
            }
            if (pending.isEmpty()) {
                return states;
            }
            HistoryChecker.require(world.nowNanos() < endNanos, "The run does not settle", pending.get());
            world.runFor(Duration.ofSeconds(1));
        }
    }

    /** The cluster reports only its first busy group, which may wait for a parked message in another. */
    private Optional<String> pendingWork() {
        try {
            Optional<String> pending = cluster.pendingWork();
            pending.ifPresent(work -> operator.retryDroppedMessages());
            return pending;
        } catch (DetectedBug bug) {
            if (bug.kind() == DetectedBug.Kind.OTHER && operator.retryDroppedMessages()) {
                return Optional.of("a message was parked");
            }
            throw bug;
        }
    }

    private List<EntityEvent> readEvents() {
        Events events = new Events(client.system(), cluster.client()::eventPages);
        return operator.await(operator.retry(
                "The event stream",
                () -> events.currentEventsBySlices(Cart.KEY, 0, EntityTypeKey.SLICES - 1, EventOffset.NONE)
                        .map(EventEnvelope::event)
                        .runWith(Sink.<EntityEvent>seq(), client.system())));
    }

    private List<String> export(Function<EntityExport, Source<ExportPage, ?>> pages) {
        return operator.await(operator.retry(
                "An export",
                () -> pages.apply(cluster.typeOnRunningNode(Cart.KEY).export())
                        .mapConcat(ExportPage::lines)
                        .runWith(Sink.<String>seq(), client.system())));
    }

    private RaftSimulation.Report report() {
        Map<String, Integer> counts = new TreeMap<>();
        cluster.faults().counts().forEach((fault, count) -> counts.put(fault.name(), count));
        program.operations().forEach(operation -> counts.merge("OPERATION: " + operation, 1, Integer::sum));
        Stream.concat(Stream.of(program.style(), program.state()), program.features().stream())
                .forEach(choice -> counts.put("PROGRAM: " + choice, 1));
        return cluster.report(counts, client.requests.size(), false, new Coverage());
    }
}
