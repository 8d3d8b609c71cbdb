package org.uitto.internal.types;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.ClusterNameCheck;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.PlacementCensus;
import org.uitto.internal.hosting.Proxies;
import org.uitto.internal.hosting.TypeLocations;
import org.uitto.internal.hosting.TypeLookup;
import org.uitto.internal.registry.GroupInventory;
import org.uitto.internal.types.PlacedType.Phase;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.replicated.ReplicaStatus;

/**
 * Finds out where each entity type of this node lives, and runs it there: in its own groups, or in a shared log. The
 * settings decide only for a type that no node has; see {@code docs/internals/mechanisms/shared-log.md}. The methods
 * that are private or serve the {@link NewTypeSearch} run in one actor, and all others are thread-safe.
 */
public final class TypePlacement implements TypeLocations {
    private static final Duration MIN_PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private final NodeEnvironment environment;
    private final Supplier<LocalReplicaRunner> hosting;
    private final Aliases aliases;
    private final TypeLookup lookup;

    private final CatalogReads catalogs;
    private final RemoteLogs remoteLogs;
    private final NewTypeSearch search;
    private final OwnGroupCloser ownGroups;
    private final AbsentTypes absentTypes;
    private final Map<GroupId, PlacedType> types = new ConcurrentSkipListMap<>();
    private volatile @Nullable ActorRef<Runnable> actor;

    private final Set<PlacedType> pending = new LinkedHashSet<>();

    private volatile @Nullable LocalSharedLogs logs;
    private boolean isWaiting;
    private boolean isScheduled;

    /** @param hosting not called during construction */
    public TypePlacement(
            NodeEnvironment environment,
            Supplier<LocalReplicaRunner> hosting,
            Proxies proxies,
            CensusTaker census,
            ClusterNameCheck names) {
        this.environment = environment;
        this.hosting = hosting;
        this.aliases = proxies.aliases();
        this.lookup = proxies.lookup();

        this.catalogs = new CatalogReads(environment, proxies, () -> execute(() -> {}));
        this.remoteLogs = new RemoteLogs(environment, proxies, census, names);
        this.absentTypes = new AbsentTypes(environment, hosting, aliases, types::containsKey, this::runsLog);
        this.search = new NewTypeSearch(environment, this, proxies, census, catalogs, remoteLogs);
        this.ownGroups = new OwnGroupCloser(environment, hosting, aliases, this::execute);
    }

    /**
     * Runs a type. Without a configured log, its own groups start before this method returns. A repeated call starts
     * those that were stopped.
     */
    public void host(HostedType type) {
        hosting.get().onHosted(new GroupId(type.group()));
        type.configuredLog().map(GroupId::new).ifPresent(hosting.get()::requireNoActorNamed);
        PlacedType placed = new PlacedType(type, catalogs.nextTypeNumber(), environment.nanoTime());
        PlacedType earlier = types.putIfAbsent(placed.group(), placed);
        Phase phase = (earlier == null ? placed : earlier).phase;
        try {
            if (phase == Phase.UNCONFIRMED || phase == Phase.OWN) {
                ownGroups.startUnlessPart(type);
            }
            LocalSharedLogs local = logs;
            if (earlier != null && local != null) {
                aliases.logOf(placed.group()).ifPresent(local::restart);
            }
        } finally {
            if (earlier == null) {
                open(type);
                onChange(placed.group());
            }
        }
    }

    /**
     * Runs the new group of a move in its {@linkplain HostedType#configuredLog log}, which is started if necessary.
     *
     * @param isWanted false if the move was cancelled. The part then runs only if the log has it
     */
    public void hostPart(HostedType part, boolean isWanted) {
        PlacedType placed = types.computeIfAbsent(new GroupId(part.group()), _ -> {
            PlacedType added = new PlacedType(part, catalogs.nextTypeNumber(), environment.nanoTime());
            added.phase = Phase.MOVING;
            return added;
        });
        placed.isWanted = isWanted;
        open(part);
        onChange(placed.group());
    }

    /** Makes a log add the part of a move, and returns whether it has it. */
    public CompletionStage<Boolean> addPart(String log, String part) {
        return catalogs.add(new GroupId(log), List.of(part))
                .thenApply(_ -> aliases.logOf(part).isPresent());
    }

    private synchronized void open(HostedType first) {
        if (actor == null) {
            hosting.get().prepare();
            absentTypes.load();
            actor = environment
                    .watcher()
                    .add(environment.spawn(
                            Behaviors.receiveMessage(task -> {
                                run(task);
                                return Behaviors.same();
                            }),
                            "uitto-placement",
                            DispatcherSelector.blocking()));
            execute(() -> {
                logs = new LocalSharedLogs(environment, hosting.get(), aliases, first, this::execute);
                aliases.all().keySet().forEach(ownGroups::close);
            });
        }
    }

    private record Task(Runnable action) implements Runnable, NoSerializationVerificationNeeded, DeadLetterSuppression {
        @Override
        public void run() {
            action.run();
        }
    }

    private void execute(Runnable task) {
        ActorRef<Runnable> started = actor;
        if (started != null) {
            started.tell(new Task(task));
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
            proceed();
        } catch (RuntimeException e) {
            environment
                    .log()
                    .error(
                            "Cannot start the entity types {}",
                            pending.stream().map(PlacedType::group).toList(),
                            e);
            scheduleRound(MAX_PAUSE);
        }
    }

    LocalSharedLogs logs() {
        return Objects.requireNonNull(logs);
    }

    boolean isPending(PlacedType placed) {
        return pending.contains(placed);
    }

    @Override
    public void onCall(Contact from) {
        remoteLogs.onCall(from);
    }

    @Override
    public void onChange(GroupId part) {
        PlacedType placed = types.get(part);
        LocalSharedLogs local = logs;
        if (placed != null) {
            aliases.logOf(part)
                    .filter(_ -> local != null)
                    .ifPresent(log -> Objects.requireNonNull(local).attachIfStarted(placed.type, log));
            execute(() -> pending.add(placed));
        }
        execute(() -> ownGroups.close(part));
    }

    @Override
    public long startDelayNanos(GroupId group) {
        return search.startDelayNanos(group);
    }

    @Override
    public Optional<String> bootstrapObstacle(GroupId group) {
        PlacedType placed = types.get(group);
        if (placed == null) {
            return Optional.empty();
        } else if (placed.phase != Phase.OWN || !catalogs.isAbsentFrom(remoteLogs.announced(), placed)) {
            return Optional.of("a shared log may have its type. Each log needs a leader to rule that out");
        }
        // Only a replica that has no data asks, so the first group may be lost. It may also have yet to get a leader's
        // log.
        return search.lostFirstGroup(placed).or(() -> possibleRename(placed));
    }

    /** Returns why a type without data may be a stored one under another name. For any thread. */
    Optional<String> possibleRename(PlacedType placed) {
        return absentTypes.obstacleTo(placed.group());
    }

    @Override
    public boolean mayShare(NodeCensus node, GroupId group) {
        PlacedType placed = types.get(group);
        return placed != null
                && (!catalogs.isAbsentFrom(PlacementCensus.logsOn(node), placed)
                        || search.lostFirstGroup(placed).isPresent());
    }

    @Override
    public boolean cannotHave(String address, GroupId group) {
        PlacedType placed = types.get(group);
        GroupInventory inventory = environment.registry().inventory();
        return inventory.excludes(address, group)
                && (placed == null || catalogs.isAbsentFrom(inventory.groups(PlacementCensus::isLog), placed));
    }

    @Override
    public Function<List<ReplicaStatus>, List<String>> obstacles() {
        List<Map.Entry<PlacedType, Phase>> phases = types.values().stream()
                .map(placed -> Map.entry(placed, placed.phase))
                .toList();
        return starting -> phases.stream()
                .flatMap(each -> obstacleOf(each.getKey(), each.getValue(), starting)
                        .map(reason -> each.getKey().group() + ": " + reason + ".")
                        .stream())
                .toList();
    }

    private boolean isNewLog(GroupId log, List<ReplicaStatus> starting) {
        return search.hasStartedEmpty(log)
                && starting.stream()
                        .map(ReplicaStatus::group)
                        .anyMatch(replica ->
                                replica.group().equals(log) && replica.lastLog().index() > 0);
    }

    private Optional<String> obstacleOf(PlacedType placed, Phase phase, List<ReplicaStatus> starting) {
        return switch (phase) {
            case READING, SEARCHING -> Optional.of("the node is still looking for its data");
            case NEW ->
                Optional.ofNullable(placed.refusal)
                        .or(() -> possibleRename(placed))
                        .or(() -> Optional.of("it is not added to " + placed.log() + " yet: " + placed.waitReason)
                                .filter(_ -> isNewLog(placed.log(), starting)));
            case UNCONFIRMED, OWN ->
                starting.stream()
                        .map(ReplicaStatus::group)
                        .filter(replica -> replica.group().equals(placed.group())
                                && replica.lastLog().index() == 0)
                        .findAny()
                        .flatMap(_ -> possibleRename(placed));
            case MOVING, SHARED -> Optional.empty();
        };
    }

    Optional<String> bootstrapRefusal() {
        return hosting.get().bootstrapRefusal();
    }

    @Override
    public boolean runsLog(GroupId group) {
        LocalSharedLogs local = logs;
        return local != null && local.isStarted(group);
    }

    @Override
    public CompletionStage<Void> giveUpLog(GroupId log) {
        return CompletableFuture.supplyAsync(() -> logs().giveUp(log), this::execute)
                .thenCompose(done -> done);
    }

    /** Does what needs no other node, and starts the next round of requests if it is due. */
    private void proceed() {
        if (logs == null || !logs.isLoaded()) {
            return;
        }
        pending.removeIf(this::settle);
        logs.stopUnlisted(log -> search.hasSeenData(log)
                || in(Phase.NEW).stream().anyMatch(placed -> placed.log().equals(log))
                || in(Phase.MOVING).stream()
                        .anyMatch(placed -> placed.isWanted && placed.log().equals(log)));
        if (pending.isEmpty() || isWaiting) {
            return;
        }
        List<PlacedType> reading = in(Phase.READING);
        if (!reading.isEmpty()) {
            await(
                    hosting.get()
                            .withData(reading.stream().map(PlacedType::group).toList()),
                    found -> reading.forEach(placed -> onRead(placed, found)));
        } else if (!in(Phase.SEARCHING).isEmpty()) {
            search.takeCensus(in(Phase.SEARCHING), true);
        } else if (!isScheduled) {
            long waitedNanos = environment.nanoTime()
                    - pending.stream()
                            .mapToLong(placed -> placed.sinceNanos)
                            .max()
                            .orElseThrow();
            scheduleRound(
                    Duration.ofNanos(Math.max(MIN_PAUSE.toNanos(), Math.min(MAX_PAUSE.toNanos(), waitedNanos / 32))));
        }
    }

    private void scheduleRound(Duration pause) {
        isScheduled = true;
        environment
                .system()
                .scheduler()
                .scheduleOnce(
                        pause,
                        () -> execute(() -> {
                            isScheduled = false;
                            List<PlacedType> open = new ArrayList<>(in(Phase.NEW));
                            in(Phase.SHARED).stream().filter(this::mayBeMissing).forEach(open::add);
                            if (!isWaiting && !open.isEmpty()) {
                                search.takeCensus(open, false);
                            }
                        }),
                        environment.system().executionContext());
    }

    private List<PlacedType> in(Phase phase) {
        return pending.stream().filter(placed -> placed.phase == phase).toList();
    }

    /** Returns whether the place of a type is final. */
    private boolean settle(PlacedType placed) {
        Optional<GroupId> log = aliases.logOf(placed.group());
        if (log.isPresent()) {
            return share(placed, log.get()) && !mayBeMissing(placed);
        } else if (placed.phase == Phase.MOVING) {
            return offer(placed);
        } else if (placed.phase == Phase.UNCONFIRMED && catalogs.isAbsentFrom(logs().listed(), placed)) {
            placed.phase = Phase.OWN;
        }
        return placed.phase == Phase.OWN || placed.phase == Phase.SHARED;
    }

    /**
     * Returns whether only another node says that the configured log has a type. That node may have kept its data from
     * before a restore, and then the log must still add the type.
     */
    boolean mayBeMissing(PlacedType placed) {
        GroupId type = placed.group();
        return aliases.logOf(type)
                .filter(log -> placed.type.configuredLog().equals(Optional.of(log.value()))
                        && SliceOwners.firstGroupOf(type).equals(type)
                        && !placed.isOnLeader
                        && !logs().hasPart(log, type))
                .isPresent();
    }

    /** Returns whether nothing is left to do until the log adds the part. A log is listed only once it exists. */
    private boolean offer(PlacedType placed) {
        if (placed.isWanted) {
            logs().attach(placed.type, placed.log());
            placed.isAttached = true;
            return catalogs.ensureRead(placed.log(), placed.number) && logs().ensureListed(placed.log());
        } else if (placed.isAttached) {
            placed.isAttached = false;
            logs().detach(placed.type, Optional.empty());
        }
        return true;
    }

    private boolean share(PlacedType placed, GroupId log) {
        if (placed.phase != Phase.SHARED && logs().ensureListed(log)) {
            if (!placed.type.configuredLog().equals(Optional.of(log.value()))) {
                environment.log().info("{} stays in {}, whatever uitto.entities.shared-log is", placed.group(), log);
            }

            logs().attach(placed.type, log);
            placed.phase = Phase.SHARED;
            lookup.setWaiting(placed.group(), Optional.empty());
            placed.type.onShared();
        }
        return placed.phase == Phase.SHARED;
    }

    void useOwnGroups(PlacedType placed) {
        lookup.setWaiting(placed.group(), Optional.empty());
        logs().detach(placed.type, Optional.empty());
        placed.type.startOwnGroups();
        placed.phase = Phase.UNCONFIRMED;
    }

    private void onRead(PlacedType placed, Collection<GroupId> found) {
        if (placed.phase == Phase.READING && found.contains(placed.group())) {
            useOwnGroups(placed);
        } else if (placed.phase == Phase.READING) {
            placed.phase = Phase.SEARCHING;
        }
    }

    /** Runs {@code next} with the result. After a failure, the step is repeated later. */
    <T> void await(CompletionStage<T> step, Consumer<T> next) {
        isWaiting = true;
        step.whenComplete((result, failure) -> environment
                .system()
                .scheduler()
                .scheduleOnce(
                        failure == null ? Duration.ZERO : MAX_PAUSE,
                        () -> execute(() -> {
                            isWaiting = false;
                            if (failure == null) {
                                next.accept(result);
                            } else if (!pending.isEmpty()) {
                                environment
                                        .log()
                                        .warn(
                                                "Cannot place the entity types {} yet: {}",
                                                pending.stream()
                                                        .map(PlacedType::group)
                                                        .toList(),
                                                StageFailures.causeOf(failure).getMessage());
                            }
                        }),
                        environment.system().executionContext()));
    }
}
