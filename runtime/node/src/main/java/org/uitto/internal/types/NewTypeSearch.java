package org.uitto.internal.types;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.Uncertainty;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.PlacementCensus;
import org.uitto.internal.hosting.Proxies;
import org.uitto.internal.hosting.TypeLookup;
import org.uitto.internal.types.PlacedType.Phase;
import org.uitto.log.GroupId;

/**
 * Searches the cluster for the types that have a configured log, and adds those that no node has. Used by the actor of
 * the {@link TypePlacement}.
 */
final class NewTypeSearch {
    private static final Duration CENSUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration WARNING_DELAY = Duration.ofSeconds(15);

    private final NodeEnvironment environment;
    private final TypePlacement placement;
    private final Aliases aliases;
    private final TypeLookup lookup;
    private final CensusTaker census;
    private final CatalogReads catalogs;
    private final RemoteLogs remoteLogs;
    private final Map<GroupId, Long> startDelaysNanos = new ConcurrentSkipListMap<>();

    /** The logs that the last census has shown. */
    private Set<GroupId> seenLogs = Set.of();

    /** The logs of which any census has shown data. */
    private final Set<GroupId> logsWithData = new HashSet<>();

    /** The logs that no node had data of when this node started them. */
    private final Set<GroupId> startedEmpty = ConcurrentHashMap.newKeySet();

    /** Whether any census has shown data. */
    private boolean hasClusterData;

    NewTypeSearch(
            NodeEnvironment environment,
            TypePlacement placement,
            Proxies proxies,
            CensusTaker census,
            CatalogReads catalogs,
            RemoteLogs remoteLogs) {
        this.environment = environment;
        this.placement = placement;
        this.aliases = proxies.aliases();
        this.lookup = proxies.lookup();
        this.census = census;
        this.catalogs = catalogs;
        this.remoteLogs = remoteLogs;
    }

    /** Returns for how long the search has delayed the start of a log; 0 for any other group. For any thread. */
    long startDelayNanos(GroupId group) {
        return startDelaysNanos.getOrDefault(group, 0L);
    }

    /** Returns why a type that has no first group must not get a new one; empty if it may. For any thread. */
    Optional<String> lostFirstGroup(PlacedType placed) {
        return aliases.movedPartOf(placed.group())
                .map(part -> "the type was moved, and " + aliases.resolve(part) + " has it as " + part
                        + ". But no node that replies has its first group, which records that move. Start a node that has "
                        + placed.group() + ", or restore a backup. To give up the type's entities, retire it");
    }

    /** For any thread. */
    boolean hasStartedEmpty(GroupId log) {
        return startedEmpty.contains(log);
    }

    boolean hasSeenData(GroupId log) {
        return logsWithData.contains(log);
    }

    /** @param isComplete whether to read the journals, and to ask every replica. Otherwise it asks only the logs */
    void takeCensus(List<PlacedType> asked, boolean isComplete) {
        Set<GroupId> named = new TreeSet<>(seenLogs);
        asked.forEach(placed -> named.add(placed.log()));
        Set<String> nodes = new TreeSet<>(environment.registry().contacts());
        nodes.add(environment.settings().self().orElseThrow().toString());
        CensusScope scope = isComplete ? CensusScope.ALL : new CensusScope(false, named, false, false);
        CompletionStage<Census> first = census.take(nodes, Census::currentMemberAddresses, scope, CENSUS_TIMEOUT);
        placement.await(
                first.thenCompose(found -> {
                    // A journal may be unable to list its groups, and the status of a started group shows whether it
                    // has data.
                    List<GroupId> unknown = asked.stream()
                            .map(PlacedType::group)
                            .filter(group -> found.responsive().stream()
                                    .anyMatch(node -> isComplete
                                            ? node.copyOf(group).isUnknownBecause(Uncertainty.JOURNAL_CANNOT_LIST)
                                            : node.started().contains(group)))
                            .toList();
                    return unknown.isEmpty()
                            ? first
                            : census.take(found.nodes().keySet(), scope.naming(unknown), CENSUS_TIMEOUT);
                }),
                found -> onCensus(asked, new PlacementCensus(found, placement::cannotHave), isComplete));
    }

    private void onCensus(List<PlacedType> asked, PlacementCensus found, boolean isComplete) {
        seenLogs = found.logs();
        hasClusterData |= found.census().hasData();
        seenLogs.stream().filter(found::hasData).forEach(logsWithData::add);
        Set<GroupId> existing = new TreeSet<>(placement.logs().listed());
        existing.addAll(remoteLogs.announced());
        seenLogs.stream().filter(found::mayHaveData).forEach(existing::add);
        found.census()
                .parts()
                .forEach((log, parts) -> parts.stream()
                        .map(GroupId::new)
                        .filter(part -> !SliceOwners.firstGroupOf(part).equals(part))
                        .forEach(part -> aliases.add(part, log)));
        List<PlacedType> ready = new ArrayList<>();
        for (PlacedType placed : asked) {
            found.logOf(placed.group()).ifPresent(log -> aliases.add(placed.group(), log));
            placed.isOnLeader |= found.leaderHas(placed.log(), placed.group());
            if (!placement.isPending(placed)) {
                continue;
            } else if (aliases.logOf(placed.group()).isPresent()) {
                if (placed.phase == Phase.SHARED
                        && placement.mayBeMissing(placed)
                        && !found.hasData(placed.group())
                        && obstacleToAdd(placed, found, isComplete).isEmpty()) {
                    ready.add(placed);
                }
                continue;
            } else if (found.hasData(placed.group())) {
                placement.useOwnGroups(placed);
                continue;
            }
            placed.phase = Phase.NEW;
            Optional<String> obstacle =
                    prepare(placed, found, existing).or(() -> obstacleToAdd(placed, found, isComplete));
            if (obstacle.isEmpty() && !catalogs.ensureRead(placed.log(), placed.number)) {
                obstacle = Optional.of("the leader of the log has not reported its types");
            }
            obstacle = obstacle.or(() -> lostFirstGroup(placed))
                    .or(() -> placement.possibleRename(placed)); // A read may have ended meanwhile.
            boolean awaitsFirstStart =
                    !hasClusterData && !found.census().unresponsive().isEmpty();
            obstacle.ifPresentOrElse(
                    reason -> reportWaiting(placed, placement.bootstrapRefusal().orElse(reason), awaitsFirstStart),
                    () -> ready.add(placed));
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
            GroupId log = ready.getFirst().log();
            placement.await(
                    catalogs.add(
                            log,
                            ready.stream()
                                    .filter(placed -> placed.log().equals(log))
                                    .map(placed -> placed.group().value())
                                    .toList()),
                    _ -> {});
        }
    }

    /** Returns why the log must not add a type of which the census shows no data. Only a complete census has read the journals. */
    private Optional<String> obstacleToAdd(PlacedType placed, PlacementCensus found, boolean isComplete) {
        return found.obstacleToAdd(placed.group(), placed.log())
                .or(() -> isComplete && !found.isAbsent(placed.group())
                        ? Optional.of(
                                "a node cannot tell whether it has a group of that name. Check the nodes' journals")
                        : Optional.empty())
                .or(() -> lostFirstGroup(placed));
    }

    /** Takes this node's steps towards running a new type in its log, and returns what they wait for. */
    private Optional<String> prepare(PlacedType placed, PlacementCensus found, Set<GroupId> existing) {
        GroupId log = placed.log();
        Optional<String> lost = lostFirstGroup(placed);
        if (lost.isPresent()) {
            placed.refusal = lost.get();
            placement.logs().detach(placed.type, Optional.empty());
            placed.isAttached = false;
            return lost;
        } else if (placement.logs().hasRetired(log, placed.group())) {
            placed.refusal = "it was retired from " + log
                    + ", which does not take a name twice. Rename the type, or give it another log or \"none\" in uitto.entities.shared-log-by-type";
            placement.logs().detach(placed.type, Optional.empty());
            return Optional.of(placed.refusal);
        }
        Optional<String> rename = placement.possibleRename(placed);
        if (rename.isPresent()) { // The leader adds no type that a member has not attached.
            placement.logs().detach(placed.type, Optional.empty());
            placed.isAttached = false;
            return rename;
        } else if (placed.isAttached) {
            return unread(placed, existing);
        }
        Optional<String> obstacle = placement.logs().isStarted(log)
                ? Optional.empty()
                : found.obstacleToStart().or(() -> unread(placed, existing));
        if (obstacle.isPresent()) {
            return obstacle;
        }
        if (!placement.logs().isStarted(log)) {
            startDelaysNanos.put(log, environment.nanoTime() - placed.sinceNanos);
            if (!found.hasData(log)) {
                startedEmpty.add(log);
            }
        }
        placement.logs().start(log);
        if (!found.hasData(log)) {
            return found.obstacleToAdd(placed.group(), log);
        } else if (!placement.logs().ensureListed(log)) {
            return Optional.of("this node's journal has not stored the name of the log");
        }
        obstacle = unread(placed, existing);
        if (obstacle.isEmpty()) {
            placement.logs().attach(placed.type, log);
            placed.isAttached = true;
        }
        return obstacle.or(() -> Optional.of("this node has only just started it"));
    }

    /** The configured log is read last, when it has a leader. */
    private Optional<String> unread(PlacedType placed, Set<GroupId> existing) {
        List<GroupId> others =
                existing.stream().filter(log -> !log.equals(placed.log())).toList();
        return catalogs.isAbsentFrom(others, placed)
                ? Optional.empty()
                : Optional.of("one of " + others + " may have it, and has no leader. Start its members, or retire it");
    }

    /**
     * Warns only of a reason that lasts, because every new type passes through several.
     *
     * @param awaitsFirstStart whether the nodes of a new cluster are still being started, which may take minutes by hand
     */
    private void reportWaiting(PlacedType placed, String reason, boolean awaitsFirstStart) {
        String text =
                placed.group() + " is not added to " + placed.log() + " yet, so its commands wait: " + reason + ".";
        lookup.setWaiting(placed.group(), Optional.of(text));
        placed.waitReason = reason;
        if (awaitsFirstStart) {
            placed.waitsSinceNanos.clear();
        }
        long nowNanos = environment.nanoTime();
        long waitedNanos = nowNanos - placed.waitsSinceNanos.computeIfAbsent(reason, _ -> nowNanos);
        if ((placed.refusal != null || waitedNanos >= WARNING_DELAY.toNanos()) && !reason.equals(placed.warning)) {
            placed.warning = reason;
            environment.log().warn("{}", text);
        }
    }
}
