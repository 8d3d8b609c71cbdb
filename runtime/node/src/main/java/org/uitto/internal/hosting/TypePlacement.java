package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.internal.SharedLogRecords;

/**
 * Finds out where each entity type of this node lives, and runs it there: in its own groups, or in a shared log. The settings decide only for a type that no node has; see
 * {@code docs/internals/mechanisms/shared-log.md}. The methods that are not private are thread-safe, and all others run in one actor.
 */
public final class TypePlacement {
    private static final Duration CENSUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MIN_PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final Duration WARNING_DELAY = Duration.ofSeconds(15);

    private enum Phase {
        /** This node's journal is being searched for a group of the type. */
        READING,
        /** The other nodes are being asked. */
        SEARCHING,
        /** No node that has replied has the type, which waits to be added to its configured log. */
        NEW,
        /** Its own groups run, but must not bootstrap until the logs are known to lack it. */
        UNCONFIRMED,
        /** It is the new group of a move, which adds it to its log. */
        MOVING,
        OWN,
        SHARED
    }

    private static final class Placed {
        final HostedType type;
        final int number;
        final long sinceNanos;
        volatile Phase phase;
        boolean isAttached;
        volatile boolean isWanted;

        /** Why its configured log cannot take it; null if it may. */
        volatile @Nullable String refusal;

        String warning = "";

        Placed(HostedType type, int number, long sinceNanos) {
            this.type = type;
            this.number = number;
            this.sinceNanos = sinceNanos;
            this.phase = type.configuredLog().isPresent() ? Phase.READING : Phase.UNCONFIRMED;
        }

        GroupId group() {
            return new GroupId(type.group());
        }

        GroupId log() {
            return new GroupId(type.configuredLog().orElseThrow());
        }
    }

    private final NodeEnvironment environment;
    private final LocalReplicaRunner hosting;
    private final Aliases aliases;
    private final TypeLookup lookup;
    private final CensusTaker census;
    private final CatalogReads catalogs;
    private final Map<GroupId, Placed> types = new ConcurrentSkipListMap<>();
    private volatile @Nullable ActorRef<Runnable> actor;

    private final Map<GroupId, Long> startDelaysNanos = new ConcurrentSkipListMap<>();

    /** Held while an own group is started or stopped, so that none starts after its type has turned out to be a part. */
    private final Object ownGroupsLock = new Object();

    /** The parts whose own groups this process has stopped. */
    private final Set<GroupId> closed = new HashSet<>();

    private final Set<Placed> pending = new LinkedHashSet<>();

    /** The logs that the last census has shown. */
    private Set<GroupId> seenLogs = Set.of();

    /** The logs of which any census has shown data. */
    private final Set<GroupId> logsWithData = new HashSet<>();

    private volatile @Nullable LocalSharedLogs logs;
    private boolean isWaiting;
    private boolean isScheduled;

    TypePlacement(NodeEnvironment environment, LocalReplicaRunner hosting, Proxies proxies, CensusTaker census) {
        this.environment = environment;
        this.hosting = hosting;
        this.aliases = proxies.aliases();
        this.lookup = proxies.lookup();
        this.census = census;
        this.catalogs = new CatalogReads(environment, proxies, () -> execute(() -> {}));
    }

    /** Runs a type. Without a configured log, its own groups start before this method returns. A repeated call starts those that were stopped. */
    public void host(HostedType type) {
        hosting.onHosted(new GroupId(type.group()));
        type.configuredLog().map(GroupId::new).ifPresent(hosting::requireNoActorNamed);
        Placed placed = new Placed(type, catalogs.nextTypeNumber(), environment.nanoTime());
        Placed earlier = types.putIfAbsent(placed.group(), placed);
        Phase phase = (earlier == null ? placed : earlier).phase;
        try {
            synchronized (ownGroupsLock) {
                if ((phase == Phase.UNCONFIRMED || phase == Phase.OWN)
                        && aliases.logOf(type.group()).isEmpty()) {
                    type.startOwnGroups();
                }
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
        Placed placed = types.computeIfAbsent(new GroupId(part.group()), group -> {
            Placed added = new Placed(part, catalogs.nextTypeNumber(), environment.nanoTime());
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
                .thenApply(done -> aliases.logOf(part).isPresent());
    }

    private synchronized void open(HostedType first) {
        if (actor == null) {
            hosting.prepare();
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
                logs = new LocalSharedLogs(environment, hosting, aliases, first, this::execute);
                aliases.all().keySet().forEach(this::closeOwnGroup);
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
                            pending.stream().map(Placed::group).toList(),
                            e);
            scheduleRound(MAX_PAUSE);
        }
    }

    private LocalSharedLogs logs() {
        return Objects.requireNonNull(logs);
    }

    /** Called for each change of an alias and each new type. A part starts at once, so that no request finds it suspended in between. */
    void onChange(GroupId part) {
        Placed placed = types.get(part);
        LocalSharedLogs local = logs;
        if (placed != null) {
            aliases.logOf(part)
                    .filter(log -> local != null)
                    .ifPresent(log -> Objects.requireNonNull(local).attachIfStarted(placed.type, log));
            execute(() -> pending.add(placed));
        }
        execute(() -> closeOwnGroup(part));
    }

    /** Stops a part's own group, which only the settings have started and is still empty, and then writes the {@link PartMarker}. */
    private void closeOwnGroup(GroupId part) {
        if (aliases.logOf(part).isEmpty()) {
            closed.remove(part);
        } else if (closed.add(part)) {
            synchronized (ownGroupsLock) {
                var unused = hosting.stop(part).thenRun(() -> execute(() -> writeMarker(part)));
            }
        }
    }

    private void writeMarker(GroupId part) {
        if (!closed.contains(part)) {
            return; // It has been retired.
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        environment.spawn(
                SharedLogRecords.mark(
                        LogStore.persistenceId(
                                part, environment.settings().node().orElseThrow(), 1),
                        done),
                "uitto-part-marker-" + environment.nextIncarnation());
        var unused = done.exceptionally(failure -> {
            environment
                    .log()
                    .warn(
                            "Cannot record in the journal that {} is in a shared log, so Uitto 0.6 would start it empty. The next start tries again: {}",
                            part,
                            failure.getMessage());
            return null;
        });
    }

    /** Returns for how long the search for a type has delayed the start of a log; 0 for any other group. */
    long startDelayNanos(GroupId group) {
        return startDelaysNanos.getOrDefault(group, 0L);
    }

    /** Returns whether a group must not bootstrap, because a shared log may have its type. */
    boolean holdsBootstrap(GroupId group) {
        Placed placed = types.get(group);
        return placed != null
                && (placed.phase != Phase.OWN || aliases.logOf(group).isPresent());
    }

    /** Returns whether {@code node} runs a shared log that may have the type of {@code group}, and starts to find out. */
    boolean mayShare(NodeCensus node, GroupId group) {
        Placed placed = types.get(group);
        return placed != null
                && node.version() >= ProtocolVersion.SEVENTH
                && !areRead(
                        node.started().stream().filter(PlacementCensus::isLog).toList(), placed);
    }

    /** Returns why this node is not ready. A new type that waits for other nodes is no reason, because a rolling update must continue. */
    public List<String> obstacles() {
        return types.values().stream()
                .filter(placed -> placed.phase == Phase.READING
                        || placed.phase == Phase.SEARCHING
                        || (placed.phase == Phase.NEW && placed.refusal != null))
                .map(placed -> placed.group() + ": "
                        + Objects.requireNonNullElse(placed.refusal, "the node is still looking for its data") + ".")
                .toList();
    }

    private boolean areRead(Collection<GroupId> groups, Placed placed) {
        return groups.stream()
                        .filter(log -> !catalogs.ensureRead(log, placed.number))
                        .count()
                == 0;
    }

    /** Does what needs no other node, and starts the next round of requests if it is due. */
    private void proceed() {
        if (logs == null || !logs.isLoaded()) {
            return;
        }
        pending.removeIf(this::settle);
        logs.stopUnlisted(log -> logsWithData.contains(log)
                || in(Phase.NEW).stream().anyMatch(placed -> placed.log().equals(log))
                || in(Phase.MOVING).stream()
                        .anyMatch(placed -> placed.isWanted && placed.log().equals(log)));
        if (pending.isEmpty() || isWaiting) {
            return;
        }
        List<Placed> reading = in(Phase.READING);
        if (!reading.isEmpty()) {
            await(
                    hosting.withData(reading.stream().map(Placed::group).toList()),
                    found -> reading.forEach(placed -> onRead(placed, found)));
        } else if (!in(Phase.SEARCHING).isEmpty()) {
            takeCensus(in(Phase.SEARCHING), true);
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
                            if (!isWaiting && !in(Phase.NEW).isEmpty()) {
                                takeCensus(in(Phase.NEW), false);
                            }
                        }),
                        environment.system().executionContext());
    }

    private List<Placed> in(Phase phase) {
        return pending.stream().filter(placed -> placed.phase == phase).toList();
    }

    /** Returns whether the place of a type is final. */
    private boolean settle(Placed placed) {
        Optional<GroupId> log = aliases.logOf(placed.group());
        if (log.isPresent()) {
            return share(placed, log.get());
        } else if (placed.phase == Phase.MOVING) {
            return offer(placed);
        } else if (placed.phase == Phase.UNCONFIRMED
                && areRead(logs().listed(), placed)
                && aliases.logOf(placed.group()).isEmpty()) {
            placed.phase = Phase.OWN;
        }
        return placed.phase == Phase.OWN;
    }

    /** Returns whether nothing is left to do until the log adds the part. A log is listed only once it exists. */
    private boolean offer(Placed placed) {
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

    private boolean share(Placed placed, GroupId log) {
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

    private void useOwnGroups(Placed placed) {
        lookup.setWaiting(placed.group(), Optional.empty());
        logs().detach(placed.type, Optional.empty());
        placed.type.startOwnGroups();
        placed.phase = Phase.UNCONFIRMED;
    }

    private void onRead(Placed placed, Collection<GroupId> found) {
        if (placed.phase == Phase.READING && found.contains(placed.group())) {
            useOwnGroups(placed);
        } else if (placed.phase == Phase.READING) {
            placed.phase = Phase.SEARCHING;
        }
    }

    /** Runs {@code next} with the result. After a failure, the step is repeated later. */
    private <T> void await(CompletionStage<T> step, Consumer<T> next) {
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
                            } else {
                                environment
                                        .log()
                                        .warn(
                                                "Cannot place the entity types {} yet: {}",
                                                pending.stream()
                                                        .map(Placed::group)
                                                        .toList(),
                                                StageFailures.causeOf(failure).getMessage());
                            }
                        }),
                        environment.system().executionContext()));
    }

    /** @param isComplete whether to read the journals, and to ask every replica. Otherwise it asks only the logs */
    private void takeCensus(List<Placed> asked, boolean isComplete) {
        Set<GroupId> named = new TreeSet<>(seenLogs);
        asked.forEach(placed -> named.add(placed.log()));
        Set<String> nodes = new TreeSet<>(environment.registry().contacts());
        nodes.add(environment.settings().self().orElseThrow().toString());
        CompletionStage<Census> first = census.take(
                nodes,
                Census::currentMemberAddresses,
                isComplete ? CensusScope.ALL : new CensusScope(false, named, false, 0),
                CENSUS_TIMEOUT);
        await(
                first.thenCompose(found -> {
                    // A journal may be unable to list its groups, and the status of a started group shows whether it
                    // has data.
                    List<GroupId> unknown = asked.stream()
                            .map(Placed::group)
                            .filter(group -> found.responsive().stream()
                                    .anyMatch(node -> isComplete
                                            ? node.copyOf(group).isUnknownBecause(Uncertainty.JOURNAL_CANNOT_LIST)
                                            : node.started().contains(group)))
                            .toList();
                    return unknown.isEmpty()
                            ? first
                            : census.take(
                                    found.nodes().keySet(),
                                    (isComplete ? CensusScope.ALL : new CensusScope(false, named, false, 0))
                                            .naming(unknown),
                                    CENSUS_TIMEOUT);
                }),
                found -> onCensus(
                        asked, new PlacementCensus(found, environment.registry().inventory()::excludes), isComplete));
    }

    private void onCensus(List<Placed> asked, PlacementCensus found, boolean isComplete) {
        seenLogs = found.logs();
        seenLogs.stream().filter(found::hasData).forEach(logsWithData::add);
        Set<GroupId> existing = new TreeSet<>(logs().listed());
        seenLogs.stream().filter(found::mayHaveData).forEach(existing::add);
        List<Placed> ready = new ArrayList<>();
        for (Placed placed : asked) {
            found.logOf(placed.group()).ifPresent(log -> aliases.add(placed.group(), log));
            if (!pending.contains(placed) || aliases.logOf(placed.group()).isPresent()) {
                continue;
            } else if (found.hasData(placed.group())) {
                useOwnGroups(placed);
                continue;
            }
            placed.phase = Phase.NEW;
            Optional<String> obstacle =
                    prepare(placed, found, existing).or(() -> found.obstacleToAdd(placed.group(), placed.log()));
            if (obstacle.isEmpty() && isComplete && !found.isAbsent(placed.group())) {
                obstacle = Optional.of(
                        "a node cannot tell whether it has a group of that name. Check the nodes' journals");
            }
            obstacle.ifPresentOrElse(reason -> reportWaiting(placed, reason), () -> ready.add(placed));
        }
        // Only the leader continues, because the complete census is expensive in a large cluster.
        ready.removeIf(placed -> !found.census()
                .leaderOf(placed.log())
                .orElseThrow()
                .node()
                .equals(environment.settings().node().orElseThrow()));
        if (!ready.isEmpty() && !isComplete) {
            takeCensus(ready, true);
        } else if (!ready.isEmpty()) {
            GroupId log = ready.get(0).log();
            await(
                    catalogs.add(
                            log,
                            ready.stream()
                                    .filter(placed -> placed.log().equals(log))
                                    .map(placed -> placed.group().value())
                                    .toList()),
                    done -> {});
        }
    }

    /** Takes this node's steps towards running a new type in its log, and returns what they wait for. */
    private Optional<String> prepare(Placed placed, PlacementCensus found, Set<GroupId> existing) {
        GroupId log = placed.log();
        if (logs().hasRetired(log, placed.group())) {
            placed.refusal = "it was retired from " + log
                    + ", which does not take a name twice. Rename the type, or give it another log or \"none\" in uitto.entities.shared-log-by-type";
            logs().detach(placed.type, Optional.empty());
            return Optional.of(placed.refusal);
        } else if (placed.isAttached) {
            return unread(placed, existing);
        }
        Optional<String> obstacle = logs().isStarted(log)
                ? Optional.empty()
                : found.obstacleToStart().or(() -> unread(placed, existing));
        if (obstacle.isPresent()) {
            return obstacle;
        }
        if (!logs().isStarted(log)) {
            startDelaysNanos.put(log, environment.nanoTime() - placed.sinceNanos);
        }
        logs().start(log);
        if (!found.hasData(log)) {
            return found.obstacleToAdd(placed.group(), log);
        } else if (!logs().ensureListed(log)) {
            return Optional.of("this node's journal has not stored the name of the log");
        }
        obstacle = unread(placed, existing);
        if (obstacle.isEmpty()) {
            logs().attach(placed.type, log);
            placed.isAttached = true;
        }
        return obstacle.or(() -> Optional.of("this node has only just started it"));
    }

    /** The configured log needs no read, because it adds no type twice. */
    private Optional<String> unread(Placed placed, Set<GroupId> existing) {
        List<GroupId> others =
                existing.stream().filter(log -> !log.equals(placed.log())).toList();
        return areRead(others, placed) && aliases.logOf(placed.group()).isEmpty()
                ? Optional.empty()
                : Optional.of("one of " + others + " may have it, and has no leader. Start its members, or retire it");
    }

    private void reportWaiting(Placed placed, String reason) {
        String text =
                placed.group() + " is not added to " + placed.log() + " yet, so its commands wait: " + reason + ".";
        lookup.setWaiting(placed.group(), Optional.of(text));
        if ((placed.refusal != null || environment.nanoTime() - placed.sinceNanos >= WARNING_DELAY.toNanos())
                && !reason.equals(placed.warning)) {
            placed.warning = reason;
            environment.log().warn("{}", text);
        }
    }
}
