package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.laboratory.simulate.cluster.ClusterSetup;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;
import org.uitto.laboratory.simulate.cluster.Workload;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.World;

/**
 * Runs a generated {@link Program}, in the cluster and in the unit test kits, and compares the results with the {@link
 * ReferenceModel}.
 *
 * <p>The order of each entity's commands comes from the event stream, because a search for a linearization would have
 * to guess when timers, messages and stashed commands were handled. The check uses only what an application can
 * observe, so it does not change with the layers that it tests.
 */
public final class ProgramWorkload implements Workload {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Bounds the cost of an action that lasts long. */
    private static final int MAX_REQUESTS_PER_CHECK = 400;
    /** The actions during which clients may be served by nodes of another history. */
    private static final Set<OperatorAction> WITH_FOREIGN_NODES = EnumSet.of(
            OperatorAction.RESTORE_ON_MAJORITY,
            OperatorAction.RESTORE_ON_MINORITY,
            OperatorAction.RECOVER,
            OperatorAction.NEW_CLUSTER,
            OperatorAction.OLD_NODES_RETURN);

    private final World world;
    private final Program program;
    private final SeededRandom random;
    private final EntityCluster cluster;
    private final ProgramRequests client;
    private final ViewChecker views;
    private final UniqueChecker unique;
    private final Rollouts rollouts;
    private final HostedTypes types;
    private final TransactionRequests transactions;
    private final ErasureChecker erasures = new ErasureChecker();
    private final Map<ActorSystem<?>, ActorRef<StatusReply<View>>> observers = new HashMap<>();
    /** The time by which the latest erasure of an entity was committed. */
    private final Map<String, Long> erasedNanos = new HashMap<>();
    /** The last time at which all replicas had everything, and no message was in flight. */
    private long settledNanos;
    /** The last time at which requests may have been undone. */
    private long undoneNanos = -1;

    private List<Runnable> settledTypes = List.of();
    private int sentSinceCheck;
    private boolean hasForeignNodes;
    private boolean followsClockJump;
    private boolean isReceiverFailing;

    private ProgramWorkload(Program program, EntityCluster cluster, @Nullable ReleasePlan plan) {
        this.world = cluster.world();
        this.program = program;
        this.cluster = cluster;
        this.random = world.random("schedule");
        this.client = new ProgramRequests(program, cluster);
        this.views = new ViewChecker(program, cluster, this::mayRefuseSince);
        this.unique = new UniqueChecker(program, cluster);
        this.types = new HostedTypes(cluster);
        this.transactions = new TransactionRequests(program, cluster, client, types);
        this.rollouts = new Rollouts(program, cluster, random, plan, types, hasMixedViews -> {
            if (!hasForeignNodes) {
                transactions.onRolloutStep(hasMixedViews);
            }
        });
        Stream.concat(Stream.of(program.style(), program.state()), program.features().stream())
                .forEach(choice -> cluster.count("PROGRAM: " + choice));
    }

    /** Returns a cluster with the program of the world's seed. The setup must keep all events. */
    public static EntityCluster cluster(World world, ClusterSetup setup, @Nullable ReleasePlan plan) {
        SeededRandom choices = world.random("program");
        Program drawn = Stream.generate(() -> Program.generate(choices, setup.operations()))
                .filter(each -> plan == null || plan.suits(each))
                .findFirst()
                .orElseThrow();
        Program program =
                setup.groups() == 1 && world.random("unique keys").chance(0.5) ? drawn.withUniqueKeys() : drawn;
        Set<Edit> edits =
                new TreeSet<>(plan == null ? Rollouts.firstEdits(program, world.random("first release")) : plan.first);
        if (setup.isShared()) {
            edits.addAll(
                    world.random("first types").chance(0.5)
                            ? List.of(Edit.ADD_SHARED_LOG)
                            : List.of(Edit.ADD_SHARED_LOG, Edit.ADD_TYPE));
        }
        return new EntityCluster(
                world,
                setup,
                Cart.KEY,
                new Release(program, edits).config(),
                cluster -> new ProgramWorkload(program, cluster, plan));
    }

    @Override
    public Entity<?, ?> entity(SimulatedProcess process) {
        Release release = Release.of(process.system());
        ActorRef<StatusReply<View>> observer = observers.computeIfAbsent(
                process.system(), system -> observer(system, "message-replies", client::onMessageReply));
        return Entity.of(
                        Cart.KEY,
                        context -> CartBehaviors.of(new Cart(
                                program, release, context.getEntityId(), observer, () -> isReceiverFailing, null)))
                .withUnique(unique.constraintsOf(release).toArray(Unique<?>[]::new))
                .withViews(CartView.of(program, release).stream()
                        .map(each -> each.view)
                        .toArray(org.uitto.entity.View<?, ?>[]::new));
    }

    @Override
    public void host(EntityProcess node) {
        transactions.install(node.process().system());
        types.host(node, rollouts.mayServe(node));
    }

    @Override
    public SimulatedEntityType<?> typeOn(EntityProcess process, EntityTypeKey<?> key) {
        return types.on(process, key);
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

    @Override
    public List<String> entityIds() {
        return client.entityIds;
    }

    @Override
    public void populate() {
        View idle = awaitReply(operator(), ProgramRequests.IDLE_ENTITY, Kind.ADD);
        rollouts.hasUnreadableEntity = idle.id() == VersionedState.UNREADABLE_ID;
        types.checkService();
        if (program.has(Feature.FAILING_RECEIVER)) {
            long startMillis = random.between(0, 3_000);
            world.after(Duration.ofMillis(startMillis), () -> isReceiverFailing = true);
            world.after(Duration.ofMillis(startMillis + random.between(100, 2_000)), () -> isReceiverFailing = false);
        }
    }

    private EntityProcess operator() {
        return cluster.commands().process();
    }

    /** Sends commands of one kind until one has a reply. */
    private View awaitReply(EntityProcess sender, String entityId, Kind kind) {

        long endNanos = world.nowNanos() + EntityCluster.LIMIT.toNanos();
        while (true) {
            Request request = client.send(sender, entityId, kind);
            world.runUntil(() -> !request.isInProgress(), EntityCluster.LIMIT);
            if (request.view().isPresent()) {
                return request.view().get();
            }
            HistoryChecker.require(world.nowNanos() < endNanos, "An entity is unavailable", request);
            world.runFor(Duration.ofSeconds(1));
        }
    }

    @Override
    public void send(EntityProcess sender, String entityId) {
        if (rollouts.mayServe(sender) && sentSinceCheck++ < MAX_REQUESTS_PER_CHECK) {
            client.sendAny(sender, entityId);
            unique.send(sender);
            if (!hasForeignNodes) {
                types.send(sender);
                transactions.send(sender);
            }
            if (program.has(Feature.VIEWS) && random.chance(0.3)) {
                views.send(sender);
            }
        }
    }

    @Override
    public CompletionStage<?> perform(Operation operation) {
        if (operation == Operation.IMPORT) {
            return new Imports(program, cluster, client, random).importEntity();
        }
        sentSinceCheck = Math.min(sentSinceCheck, MAX_REQUESTS_PER_CHECK / 2);
        rollouts.deployNext();
        rollouts.mayRollBackDuringSplit(this::sendToOlderRelease);
        rollouts.mayRollBackBesideBusyTypes(this::sendToOlderRelease);
        return CompletableFuture.completedFuture(true);
    }

    private boolean mayRefuseSince(long startNanos) {
        return rollouts.mayRefuse(startNanos, world.nowNanos());
    }

    /** Reads and changes each entity after a forced rollback. The model later shows whether that release has read or kept only a part of one. */
    private void sendToOlderRelease() {
        for (String id : client.entityIds) {
            for (Kind kind : List.of(Kind.GET, Kind.ADD)) {
                Request request = client.send(operator(), id, kind);
                world.runUntil(() -> !request.isInProgress(), EntityCluster.LIMIT);
                if (unique.isRefusedAsUndeclared(operator(), request)) {
                    cluster.count("UNIQUE: SENDER AHEAD OF ALL NODES");
                    return;
                } else if (request.failures.stream()
                        .anyMatch(each -> ErrorCode.of(each) == ErrorCode.UNREADABLE_ENTITY)) {
                    cluster.count("OUTCOME: NEWER FIELD KEPT");
                }
            }
        }
    }

    /** A wrong clock lets keys expire. The model cannot explain the events of a leader whose state is corrupt. */
    @Override
    public boolean prepare(OperatorAction action) {
        if (!types.prepare(action)) {
            return false;
        }
        hasForeignNodes = WITH_FOREIGN_NODES.contains(action);
        // If all clocks were wrong, the nodes keep that time until they have measured each other's clocks again.
        client.usesKeys = action != OperatorAction.CLOCK_JUMP && !followsClockJump;
        followsClockJump = action == OperatorAction.CLOCK_JUMP;
        boolean splits = action == OperatorAction.SPLIT || action == OperatorAction.MIXED;
        return action != OperatorAction.DIVERGENT_SNAPSHOT && !(splits && program.has(Feature.UNIQUE));
    }

    @Override
    public Releases releases() {
        return rollouts.specification;
    }

    @Override
    public Optional<String> nextToErase() {
        String entityId = cluster.clients().anyEntity();
        if (cluster.setup().isShared() && cluster.checksLogs()) {
            erasures.onRequested(entityId, world.nowNanos());
            world.after(
                    0,
                    () -> events().runForeach(
                                    erasures::onRead, operator().process().system()));
        }
        return Optional.of(entityId);
    }

    @Override
    public void onErased(String entityId, boolean isComplete) {
        if (!isComplete) {
            erasedNanos.put(entityId, world.nowNanos());
        }
    }

    @Override
    public Runnable checkpoint() {
        long nanos = world.nowNanos();
        long settled = settledNanos;
        List<Runnable> others = types.checkpoints();
        return () -> {
            onUndone(nanos, settled);
            others.forEach(Runnable::run);
        };
    }

    /** The current history may lack the commands without a reply by {@code nanos}, and repeat the messages since {@code settled}. */
    private void onUndone(long nanos, long settled) {
        undoneNanos = world.nowNanos();
        for (Request request : client.requests) {
            request.mayRepeatMessages |= request.sentNanos >= settled;
            request.mayBeUndone |= request.sentNanos >= settled && request.repliedNanos >= nanos;
        }
    }

    /** The model needs every event of an entity that survives. */
    @Override
    public void beforeMissedSplits() {
        settle();
        cluster.commands().awaitEventHistories();
    }

    /** The model needs all events of the survivors. One that has just caught up by a snapshot is still copying them. */
    @Override
    public void beforeLossOfMajority() {
        cluster.commands().awaitEventHistories();
    }

    @Override
    public void onRecovery(Predicate<String> isAffected) {
        settledTypes.forEach(Runnable::run);
        onUndone(settledNanos, settledNanos);
        client.requests.forEach(request -> request.mayLoseMessages |= request.sentNanos >= settledNanos);
    }

    @Override
    public void checkService(EntityProcess process) {
        client.entityIds.forEach(id -> awaitReply(process, id, Kind.GET));
    }

    @Override
    public void check() {
        if (hasForeignNodes) {
            onUndone(settledNanos, settledNanos);
            client.requests.forEach(request -> request.mayRepeatMessages = true);
        }
        types.checkService();
        Map<String, View> states = settle();
        types.checkStreams();
        sentSinceCheck = 0;
        transactions.onCheck();
        cluster.commands().upgrade(); // A restore or a split may have left an old version.
        ActorSystem<?> system = operator().process().system();
        List<EventEnvelope<EntityEvent>> stream = readAll(this::events);
        List<EntityEvent> events = stream.stream().map(EventEnvelope::event).toList();
        HistoryChecker history =
                new HistoryChecker(program, cluster.isFailureFree(), client.requests, client.deleted, erasedNanos);
        views.models = history.models;
        client.requests.forEach(
                request -> request.mayBeUnreadable = rollouts.mayRefuse(request.sentNanos, request.failedNanos));
        transactions.calls.forEach(call -> call.mayBeUnreadable = rollouts.mayRefuse(call.sentNanos, call.endedNanos));
        history.check(events, states);
        if (cluster.setup().isShared()) {
            RecordModel records = new RecordModel(transactions.calls, types.records.stream());
            records.checkFinalStates(types.records::get);
            Map<String, RecordType.Item> streamed = types.records.streamed();
            records.checkFinalStates(id -> Optional.ofNullable(streamed.get(id)));
            transactions.calls.forEach(new TransactionChecker(
                    program, cluster, history, stream, records, erasedNanos, undoneNanos)::check);
            if (cluster.checksLogs()) {
                erasures.check(stream, history);
            }
            if (cluster.checksLogs() && !program.has(Operation.UPGRADE)) {
                transactions.calls.stream()
                        .filter(call -> call.sentNanos > undoneNanos)
                        .forEach(call -> erasures.checkResult(call, erasedNanos));
            }
        }
        unique.check(
                events, history, client.requests, erasedNanos.values().stream().reduce(undoneNanos, Math::max));
        unique.checkFinalStates(states);
        views.checkFinalStates(states);
        views.checkAnswers(history, erasedNanos, undoneNanos, states.keySet());
        SimulatedEntityType<?> type = operator().entities();
        ExportChecker.checkEvents(readAll(() -> type.export().events().mapConcat(ExportPage::lines)), events);
        ExportChecker.checkStates(
                readAll(() -> type.export().states().mapConcat(ExportPage::lines)),
                states,
                cluster.retry("A count keeps failing", () -> type.count(TIMEOUT)));
        ExportChecker.checkScan(
                readAll(() -> type.scan().all(Format.EXPORT).mapConcat(EntityScan.Page::lines)),
                readAll(() -> type.export().states().mapConcat(ExportPage::lines)));
        if (cluster.checksLogs()) {
            KitChecker kits = new KitChecker(program, world, system);
            kits.checkEntityKit();
            kits.checkHandlerKit();
        }
        if (program.has(Feature.FAILING_VIEW) && views.brokenIn(states).isEmpty()) {
            Request breaking = client.breakView(operator(), client.entityIds.getFirst());
            world.runUntil(() -> !breaking.isInProgress(), EntityCluster.LIMIT);
            HistoryChecker.require(!breaking.isConfirmed(), "A command has broken a working view", breaking);
            cluster.count("OUTCOME: VIEW KEPT WORKING");
        }
        if (program.has(Operation.REBUILD)) {
            // The history lacks the states between a repair and its reversal, so no query may see them.
            world.runUntil(views::isIdle, EntityCluster.LIMIT);
            HistoryChecker.require(views.isIdle(), "A query has no result");
            history.models.forEach((id, model) -> {
                RepairChecker repairs = new RepairChecker(cluster, id, model);
                repairs.check(expected -> checkRepaired(id, expected, states));
                if (id.equals(client.entityIds.getFirst())) {
                    if (program.has(Feature.DURABLE_TIMERS)) {
                        repairs.checkTimer(expected -> checkRepaired(id, expected, states));
                    }
                    client.deleted.add(id);
                    repairs.delete(expected -> checkRepaired(id, expected, states));
                }
            });
        }
    }

    private void checkRepaired(String id, View expected, Map<String, View> states) {
        int requestCount = client.requests.size();
        View actual = awaitReply(operator(), id, Kind.GET);
        client.requests.subList(requestCount, client.requests.size()).clear(); // No event explains this read.
        HistoryChecker.requireEqual("A repaired state is wrong", expected, HistoryChecker.withoutId(actual), id);
        states.put(id, actual);
        unique.checkFinalStates(states);
        views.checkFinalStates(states);
    }

    private Source<EventEnvelope<EntityEvent>, ?> events() {
        SimulatedProcess reader = operator().process();
        return new Events(reader.system(), reader.raft()::eventPages)
                .currentEventsBySlices(Cart.KEY, 0, EntityTypeKey.SLICES - 1, EventOffset.NONE);
    }

    private <T> List<T> readAll(Supplier<Source<T, ?>> source) {
        return cluster.retry(
                "A stream keeps failing",
                () -> CompletionStageConverter.direct(
                        source.get().runWith(Sink.<T>seq(), operator().process().system())));
    }

    /** Stops the clients, resumes the entities, waits until nothing is left to do and the states stay the same, and returns these. */
    private Map<String, View> settle() {
        cluster.clients().setIdle(true);
        rollouts.awaitEqualReplicas();
        long endNanos = world.nowNanos() + 2 * EntityCluster.LIMIT.toNanos();
        Map<String, View> states = new TreeMap<>();
        while (true) {
            Optional<String> pending = client.isIdle() && transactions.isIdle()
                    ? pendingWork()
                    : Optional.of("a command has no outcome: " + client.describePending());
            for (String id : Stream.concat(client.entityIds.stream(), Stream.of(ProgramRequests.IDLE_ENTITY))
                    .toList()) {
                View state = awaitReply(operator(), id, Kind.GET);
                View before = states.put(id, state);
                if (state.isPaused() || state.alarm() != 0 || before == null || before.sum() != state.sum()) {
                    pending = Optional.of(id + " is paused or keeps changing, or its timer has not fired: " + state);
                }
                if (state.isPaused()) {
                    client.send(operator(), id, Kind.RESUME);
                }
            }
            if (pending.isEmpty()) {
                settledNanos = world.nowNanos();
                settledTypes = types.checkpoints();
                return states;
            }
            HistoryChecker.require(world.nowNanos() < endNanos, "The run does not settle", pending.get());
            world.runFor(Duration.ofSeconds(2));
        }
    }

    /** The cluster reports only its first busy group, which may wait for a parked message in another. */
    private Optional<String> pendingWork() {
        try {
            Optional<String> pending = cluster.commands().pendingWork();
            pending.ifPresent(_ -> retryDroppedMessages());
            return pending;
        } catch (DetectedBug bug) {
            if (bug.kind() == DetectedBug.Kind.OTHER && retryDroppedMessages()) {
                return Optional.of("a message was parked");
            }
            throw bug;
        }
    }

    /** Retries the messages that are parked because a stop or a deletion has dropped them from a stash too often. Returns whether there were any. */
    private boolean retryDroppedMessages() {
        boolean mayDrop = program.has(Feature.STASH) && (program.has(Feature.STOP) || program.has(Feature.DELETE));
        if (!mayDrop || !program.has(Feature.MESSAGES)) {
            return false;
        }
        var messages = operator().operations().messages().perGroup();
        boolean isFound = false;
        for (String group : cluster.commands().groupsOfType()) {
            for (MessageStatus.Problem problem : cluster.retry(
                            "Messages cannot be listed", () -> messages.list(group, 100, TIMEOUT))
                    .problems()) {
                if (problem.kind() == MessageStatus.Kind.PARKED
                        && problem.error().endsWith("while the command was stashed")) {
                    cluster.retry("A message cannot be retried", () -> messages.retry(group, problem.id(), TIMEOUT));
                    isFound = true;
                }
            }
        }
        return isFound;
    }

    @Override
    public int requestCount() {
        return client.requests.size();
    }

    @Override
    public String toString() {
        return program.toString();
    }
}
