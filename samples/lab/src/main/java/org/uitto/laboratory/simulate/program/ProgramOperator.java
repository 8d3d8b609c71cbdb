package org.uitto.laboratory.simulate.program;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.GroupLayout;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.ImportedState;
import org.uitto.entity.OldEvent;
import org.uitto.entity.RebuildReport;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.Operation;
import org.uitto.laboratory.simulate.program.Program.StateKind;
import org.uitto.laboratory.simulate.program.Program.Style;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Change;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.SnapshotOutcome.Result;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Performs the operations of a program while the client sends commands. Those that restart no node run in the background, and overlap. */
final class ProgramOperator {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** The time by which the latest erasure of an entity was committed. */
    final Map<String, Long> erasedNanos = new HashMap<>();

    private final Program program;
    private final EntityTypesCluster cluster;
    private final ProgramClient client;
    private final Consumer<String> timeline;
    private final World world;
    private final SeededRandom random;
    private final List<CompletionStage<?>> inProgress = new ArrayList<>();

    /** For each restore, the time from the start of its backup to its end. */
    private final Map<Long, Long> undoneNanos = new HashMap<>();

    private boolean isOnDisk;
    private boolean isUpdating;

    ProgramOperator(Program program, EntityTypesCluster cluster, ProgramClient client, Consumer<String> timeline) {
        this.timeline = timeline;
        this.program = program;
        this.cluster = cluster;
        this.client = client;
        this.world = cluster.world();
        this.random = world.random("operator");
        this.isOnDisk = program.has(Feature.DISK_STORE);
    }

    void perform(Operation operation) {
        timeline.accept(operation + " at " + client.nowMillis() + " ms");
        client.sendBurst();
        switch (operation) {
            case REBUILD -> inProgress.add(rebuild(1 + random.below(6)));
            case IMPORT -> inProgress.add(importEntity());
            case SPLIT -> inProgress.add(split(Cart.KEY.sliceOf(client.anyEntity())));
            case ERASE -> inProgress.add(erase(client.anyEntity()));
            case CHANGE_STORE -> changeStore();
            case RESTORE -> restore();
            case UPDATE -> update();
            case UPGRADE -> groups().forEach(group -> inProgress.add(upgrade(group)));
        }
    }

    /** Waits for the operations that run in the background. */
    void awaitAll() {
        inProgress.forEach(this::await);
        inProgress.clear();
    }

    /** Retries the messages that are parked because a stop or a deletion has dropped them from a stash too often. Returns whether there were any. */
    boolean retryDroppedMessages() {
        boolean mayDrop = program.has(Feature.STASH) && (program.has(Feature.STOP) || program.has(Feature.DELETE));
        if (!mayDrop || !program.has(Feature.MESSAGES)) {
            return false;
        }
        var messages = cluster.client().operations().messages();
        boolean isFound = false;
        for (String group : groups()) {
            for (MessageStatus.Problem problem : await(
                            retry("A list of messages", () -> messages.list(group, 100, TIMEOUT)))
                    .problems()) {
                if (problem.kind() == MessageStatus.Kind.PARKED
                        && problem.error().endsWith("while the command was stashed")) {
                    await(retry("A retry of a message", () -> messages.retry(group, problem.id(), TIMEOUT)));
                    isFound = true;
                }
            }
        }
        return isFound;
    }

    private SimulatedEntityType<?> type() {
        return cluster.typeOnRunningNode(Cart.KEY);
    }

    private CompletionStage<?> rebuild(int times) {
        client.sendBurst();
        return retry("A rebuild", () -> type().rebuild().run()).thenCompose(report -> {
            check(report);
            return times == 1
                    ? CompletableFuture.completedFuture(true)
                    : rebuild(times - 1).thenApply(done -> true);
        });
    }

    /** The event handler stays the same. A replica that has installed a snapshot may lack events for a while, and an old leader cannot represent new ones. */
    private void check(RebuildReport report) {
        // Only the immutable state changes its class, and only Kryo reports skipped fields.
        boolean mayHaveNewerEvents = isUpdating
                && program.style() == Style.DURABLE_STATE
                && program.state() != StateKind.MUTABLE
                && !program.has(Feature.ADAPTERS)
                && !program.has(Feature.JACKSON);
        boolean isRefusalAllowed = report.refusals().values().stream()
                .allMatch(reason -> !program.isFailureFree()
                        && (reason.contains("incomplete")
                                || (mayHaveNewerEvents && reason.contains("cannot represent"))));
        if (report.changedCount() > 0 || !isRefusalAllowed) {
            world.fail(new AssertionError("A rebuild with the same handler changed or refused an entity: " + report));
        }
    }

    /** Sends two batches as {@code EntityImport} does, to a new entity for which the client's commands compete. */
    private CompletionStage<?> importEntity() {
        String entityId = "imported" + client.entityIds.size();
        client.entityIds.add(entityId);
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Kind kind = program.has(Feature.DURABLE_TIMERS) && random.chance(0.3) ? Kind.SET_ALARM : Kind.ADD;
            Action action = client.generator.next(kind, client.nowMillis());
            requests.add(new Request(entityId, action, world.nowNanos(), 0));
        }
        client.requests.addAll(requests);
        client.sendBurst();
        return importBatch(requests, 0, 2).thenCompose(done -> importBatch(requests, 2, 4));
    }

    private CompletionStage<?> importBatch(List<Request> requests, int from, int to) {
        String entityId = requests.get(0).entityId;
        ActorSystem<?> system = client.system();
        Cart cart = new Cart(program, Release.of(system), entityId, system.ignoreRef(), () -> false, null);
        List<OldEvent> events = new ArrayList<>();
        State state = cart.emptyState();
        for (Request request : requests) {
            List<Change> changes = Cart.changesOf(state, request.action);
            state = cart.applyToCopy(state, changes);
            // The importer wraps an event of another serializer in this way.
            Object event = program.style() == Style.DURABLE_STATE
                    ? new ImportedState(state)
                    : new EntityEvent.Happened(entityId, changes.get(0)).numbered();
            events.add(new OldEvent(events.size() + 1, List.of(event)));
        }
        Supplier<CompletionStage<ImportAnswer>> send =
                () -> type().layout(TIMEOUT).thenCompose(layout -> {
                    String owner = GroupLayout.nameOf(Cart.KEY, layout.ownerOf(Cart.KEY.sliceOf(entityId)));
                    return AskPattern.<Object, ImportAnswer>ask(
                            cluster.client().ref(Object.class, owner),
                            replyTo -> new EntityCommand.Import<>(
                                    entityId, "Cart|", from, events.subList(from, to), to == events.size(), replyTo),
                            TIMEOUT,
                            system.scheduler());
                });
        return retry("An import", send).thenAccept(answer -> {
            if (answer.upTo() >= to) {
                requests.subList(from, to).forEach(request -> request.repliedNanos = world.nowNanos());
            }
        });
    }

    private CompletionStage<?> split(int slice) {
        return retry("A split", () -> type().split(slice, LIMIT));
    }

    private CompletionStage<?> erase(String entityId) {
        return retry("An erasure", () -> type().erasure().erase(Cart.KEY, entityId, TIMEOUT))
                .thenRun(() -> erasedNanos.put(entityId, world.nowNanos()));
    }

    private List<String> groups() {
        GroupLayout layout = await(retry("A query", () -> type().layout(TIMEOUT)));
        return layout.groups(Cart.KEY).stream().map(EntityGroup::name).toList();
    }

    private CompletionStage<?> upgrade(String group) {
        MembershipChange change = MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT);
        return retry(
                "An upgrade",
                () -> cluster.client()
                        .operations()
                        .changeMembers(group, change, TIMEOUT)
                        .thenAccept(outcome -> require(outcome.result() == MembershipOutcome.Result.DONE, outcome)));
    }

    private void changeStore() {
        isOnDisk = !isOnDisk;
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(this::restart);
    }

    private void restart(NodeId node) {
        cluster.restart(node);
        world.runFor(Duration.ofMillis(random.between(100, 1_200)));
    }

    /** Updates the nodes and the client, one at a time. The third release must not read the states of the first. */
    private void update() {
        if (Release.of(client.system()) == Release.FIRST) {
            if (random.chance(0.8)) { // Otherwise the next release probably computes all states from the log.
                groups().forEach(group -> cluster.nodes().forEach(node -> requestSnapshot(group, node)));
                world.runFor(Duration.ofMillis(500));
            }
            updateTo(Release.SECOND);
        }
        // The events of a durable state are its old states.
        if (Release.of(client.system()) == Release.SECOND
                && program.style() != Style.DURABLE_STATE
                && random.chance(0.7)) {
            endFaults();
            world.runFor(Duration.ofSeconds(2));
            awaitAll();
            groups().forEach(group -> cluster.nodes().forEach(node -> awaitMigration(group, node)));
            updateTo(Release.THIRD);
        }
    }

    private CompletionStage<SnapshotOutcome> requestSnapshot(String group, NodeId node) {
        return cluster.client().operations().takeSnapshot(group, SimulatedCluster.addressOf(node), TIMEOUT);
    }

    /** Takes snapshots until the status shows that the node stores no old state, as the manual requires before a migration is removed. */
    private void awaitMigration(String group, NodeId node) {
        await(retry(
                "The migration of " + group + " on " + node,
                () -> requestSnapshot(group, node)
                        .thenCompose(outcome -> {
                            require(
                                    outcome.result() == Result.TAKEN || outcome.result() == Result.NOTHING_NEW,
                                    outcome);
                            return cluster.client()
                                    .operations()
                                    .status(group, SimulatedCluster.addressOf(node), TIMEOUT);
                        })
                        .thenAccept(status -> require(hasNoOldState(status.oldVersions()), status.oldVersions()))));
    }

    private static boolean hasNoOldState(OldVersions versions) {
        return versions.isComplete()
                && versions.found().stream()
                        .noneMatch(use -> use.place() == Place.SNAPSHOT || use.place() == Place.DISK_STORE);
    }

    private void updateTo(Release release) {
        timeline.accept("release " + release + " at " + client.nowMillis() + " ms");
        SimulatedSystem system = world.boot(release.config(program));
        List<NodeId> machines = new ArrayList<>(cluster.nodes());
        machines.add(random.below(machines.size() + 1), EntityTypesCluster.CLIENT);
        isUpdating = true;
        for (NodeId machine : machines) {
            if (machine.equals(EntityTypesCluster.CLIENT)) {
                awaitAll();
                cluster.update(machine, system);
                client.restart();
            } else {
                cluster.update(machine, system);
                restart(machine);
            }
        }
        isUpdating = false;
    }

    private void endFaults() {
        if (program.has(Feature.FAULTS)) {
            cluster.faults().healAll();
            world.runFor(Duration.ofSeconds(3)); // The end of a fault would start a node that is down.
        }
    }

    /** Takes a backup under load, and a little later replaces all data by it. */
    private void restore() {
        awaitAll();
        try {
            Path folder = Files.createTempDirectory("uitto-simulation");
            try {
                restoreThrough(folder);
            } finally {
                try (Stream<Path> files = Files.list(folder)) {
                    for (Path file : files.toList()) {
                        Files.delete(file);
                    }
                }
                Files.delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("A backup in a temporary folder could not be written or restored: " + e, e);
        }
    }

    private void restoreThrough(Path folder) throws IOException {
        long startNanos = world.nowNanos();
        Path file = await(retry(
                "A backup",
                () -> cluster.client()
                        .operations()
                        .backups()
                        .make(new Backups.Wanted(
                                List.of(), folder.resolve(world.steps() + ".uitto"), Optional.empty(), TIMEOUT))
                        .thenApply(report -> {
                            require(report.failed().isEmpty(), report.failed());
                            return report.file();
                        })));
        endFaults();
        world.runFor(Duration.ofMillis(random.between(1, 500)));

        cluster.stopCheckingLogs();
        Map<String, String> settings =
                new HashMap<>(Map.of("uitto.node", cluster.nodes().get(0).value()));
        for (NodeId node : cluster.nodes()) {
            world.node(node).kill();
            world.disks().of(node).wipe();
            settings.put("uitto.members." + node, SimulatedCluster.addressOf(node));
        }
        world.runFor(Duration.ofMillis(500)); // Longer than any message is in flight.
        Restore.through(
                client.system(),
                ConfigFactory.parseMap(settings)
                        .withFallback(client.system().settings().config()),
                BackupChain.endingWith(file),
                world.disks().of(cluster.nodes().get(0))::storeFiles);
        undoneNanos.put(startNanos, world.nowNanos());
        client.requests.forEach(request -> request.mayBeUndone |= request.repliedNanos >= startNanos);
        client.restart();
        cluster.nodes().forEach(cluster::restart);
    }

    /** Returns whether a restore may have undone a state that existed in this period. */
    boolean mayHaveUndone(long fromNanos, long toNanos) {
        return undoneNanos.entrySet().stream()
                .anyMatch(period -> period.getKey() <= toNanos && fromNanos <= period.getValue());
    }

    private static void require(boolean isDone, Object outcome) {
        if (!isDone) {
            throw new IllegalStateException(outcome.toString());
        }
    }

    /** Repeats a request, from outside the nodes, until it succeeds. Fails the run if it does not in time. */
    <T> CompletionStage<T> retry(String name, Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(name, request, result, world.nowNanos() + LIMIT.toNanos());
        return result;
    }

    private <T> void attempt(
            String name, Supplier<CompletionStage<T>> request, CompletableFuture<T> result, long endNanos) {
        world.after(
                Duration.ZERO,
                () -> request.get()
                        .whenCompleteAsync(
                                (value, failure) -> {
                                    if (failure == null) {
                                        world.after(Duration.ZERO, () -> result.complete(value));
                                    } else if (world.nowNanos() > endNanos) {
                                        world.fail(new AssertionError(name + " keeps failing: " + failure, failure));
                                    } else {
                                        world.after(
                                                Duration.ofMillis(500), () -> attempt(name, request, result, endNanos));
                                    }
                                },
                                world::execute));
    }

    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!world.runUntil(future::isDone, LIMIT.multipliedBy(3))) {
            throw new AssertionError("An operation did not end");
        }
        return future.join();
    }
}
