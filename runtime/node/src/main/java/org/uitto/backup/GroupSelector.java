package org.uitto.backup;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.backup.BackupSummary.Contents;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.Presence;
import org.uitto.internal.census.Retry;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.GroupId;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.shared.SharedLog;

/** Decides by a census which groups a backup copies, and which it lacks. Blocks its thread. */
final class GroupSelector {
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Outlasts an election, which should not make a restore point partial. Only the first point that lacks a group waits. */
    private static final Retry ELECTION = new Retry(PAUSE, Duration.ofSeconds(5));

    /**
     * The groups of a backup.
     *
     * @param copied those to copy
     * @param unavailable those that may have data and cannot be copied, each with the reason
     * @param census what that was decided by
     */
    record Selection(SortedSet<GroupId> copied, SortedMap<GroupId, String> unavailable, Census census) {}

    private final Platform platform;
    private final BackupCluster cluster;
    private final Duration timeout;
    private final GroupId leaseGroup;

    /** Whether the backup is a restore point. Other backups wait for the leader of each started group. */
    private final boolean isPoint;

    GroupSelector(Platform platform, BackupCluster cluster, Duration timeout, GroupId leaseGroup, boolean isPoint) {
        this.platform = platform;
        this.cluster = cluster;
        this.timeout = timeout;
        this.leaseGroup = leaseGroup;
        this.isPoint = isPoint;
    }

    /** Selects the groups with these {@code names}, or else all that a node or the {@code previous} backup has. */
    Selection select(Collection<String> names, Optional<Contents> previous) throws UnusableBackupException {
        List<GroupId> lacking = previous.stream()
                .flatMap(backup -> backup.summary().missing().stream())
                .map(GroupId::new)
                .toList();
        Set<GroupId> earlier = new TreeSet<>(lacking);
        previous.ifPresent(backup -> earlier.addAll(backup.endings().keySet()));
        CensusScope scope = names.isEmpty() ? CensusScope.ALL.naming(earlier) : CensusScope.STARTED;
        Selection all = (isPoint ? ELECTION : new Retry(PAUSE, cluster.discoveryTimeout()))
                .blockUntil(
                        platform,
                        () -> selectFrom(census(Set.of(), scope), names.isEmpty() ? earlier : Set.of()),
                        found -> !found.copied().isEmpty()
                                && (isPoint
                                        ? lacking.containsAll(
                                                found.unavailable().keySet())
                                        : !mayBeEmpty(found)));
        if (all.copied().isEmpty()) {
            throw new UnusableBackupException(
                    all.unavailable().isEmpty() || all.census().responsive().isEmpty()
                            ? "No node at any of " + cluster.contacts() + " reported a replicated actor within "
                                    + cluster.discoveryTimeout().toMillis()
                                    + " ms (uitto.proxy.give-up-after). Are they up, and is uitto.system-name the name of their actor system?"
                            : "None of " + all.unavailable().keySet() + " runs with a leader. See \"status\".");
        }
        SortedSet<GroupId> named = names.stream()
                .map(GroupId::new)
                .map(all.census()::resolve)
                .collect(Collectors.toCollection(TreeSet::new));
        if (!all.copied().containsAll(named)) {
            named.removeAll(all.copied());
            throw new UnusableBackupException("No node hosts " + named
                    + ", or not all initial members do yet. Known groups: " + all.copied() + ".");
        }
        return named.isEmpty() ? all : new Selection(named, new TreeMap<>(), all.census());
    }

    /** Returns a warning if a node may store groups that it cannot report. A refusal would leave such a cluster without any backup. */
    static Optional<String> unlistedWarning(Census census) {
        return census.responsive().stream()
                .filter(node -> node.others().isUnknownBecause(Uncertainty.JOURNAL_CANNOT_LIST))
                .map(node -> Uncertainty.JOURNAL_CANNOT_LIST.describe(node.address()))
                .findFirst()
                .map(reason -> reason + ", so this backup may lack a type that is stored but does not run."
                        + " Check that \"restore --verify\" lists all your types.");
    }

    /** Returns whether a group is loading a log that may turn out to be empty. */
    private static boolean mayBeEmpty(Selection found) {
        return found.copied().stream()
                .filter(group -> !GroupCondition.hasData(found.census(), group))
                .anyMatch(group -> found.census().responsive().stream()
                        .anyMatch(node -> node.copyOf(group).presence() == Presence.LOADING));
    }

    private Selection selectFrom(Census census, Set<GroupId> earlier) {
        Set<GroupId> groups = new TreeSet<>(earlier);
        groups.addAll(census.storedOnly());
        groups.remove(leaseGroup); // It starts on demand, and its leases expire.
        groups.addAll(census.started());
        // A node starts an empty group for a part until it learns of the log.
        census.parts().values().forEach(parts -> parts.forEach(part -> groups.remove(new GroupId(part))));
        Selection found = new Selection(new TreeSet<>(), new TreeMap<>(), census);
        lostFirstGroups(census).forEach((first, part) -> {
            groups.remove(first);
            found.unavailable()
                    .put(
                            first,
                            "No responding node has it, but it records the move that has created " + part
                                    + ". Restore it, or retire the type.");
        });
        for (GroupId group : groups) {
            GroupCondition condition = GroupCondition.of(census, group);
            String problem = switch (condition) {
                case LED -> "";
                case LEADERLESS, BOOTSTRAPPING -> isPoint ? "It has no leader." : "";
                case AWAITING_VOTER -> "The base backup contains this group, but its replicas are empty.";
                case STORED -> "A node stores it, but none runs it. Deploy or retire it.";
                case NOT_FOUND -> "The base backup contains this group, but no responding node hosts it.";
            };
            boolean mayHaveData = switch (condition) {
                case LED, LEADERLESS, STORED -> true;
                case BOOTSTRAPPING, AWAITING_VOTER -> earlier.contains(group);
                case NOT_FOUND -> !isRetired(census, group);
            };
            if (problem.isEmpty()) {
                found.copied().add(group);
            } else if (mayHaveData && !ownsNoSlices(census, group)) {
                found.unavailable().put(group, problem);
            }
        }
        return found;
    }

    /** Returns the first groups without data of the types that a move has put into a log, each with such a part. */
    private static Map<GroupId, GroupId> lostFirstGroups(Census census) {
        if (Stream.concat(census.started().stream(), census.storedOnly().stream())
                .anyMatch(log -> SharedLog.mayBeLog(log)
                        && GroupCondition.hasData(census, log)
                        && census.leaderOf(log).isEmpty())) {
            return Map.of(); // That log may have the first group, and makes the backup partial.
        }
        Set<GroupId> parts = census.parts().values().stream()
                .flatMap(List::stream)
                .map(GroupId::new)
                .collect(Collectors.toCollection(TreeSet::new));
        Map<GroupId, GroupId> lost = new TreeMap<>();
        for (GroupId part : parts) {
            GroupId first = SliceOwners.firstGroupOf(part);
            if (!parts.contains(first)
                    && !GroupCondition.hasData(census, first)
                    && GroupCondition.of(census, first) != GroupCondition.LEADERLESS) {
                lost.put(first, part);
            }
        }
        return Collections.unmodifiableMap(lost);
    }

    /** Asks the forgotten nodes only if all others lack the group. */
    private boolean isRetired(Census census, GroupId group) {
        List<String> holders = platform.join(cluster.possibleHolders(timeout));
        List<String> asked = holders.stream()
                .filter(address -> census.nodes().containsKey(address))
                .toList();
        return GroupCondition.isRetired(census, group, asked)
                && (asked.equals(holders)
                        || GroupCondition.isRetired(
                                platform.join(cluster.census(
                                        holders,
                                        census.unresponsive(),
                                        CensusScope.ALL.naming(Set.of(group)),
                                        timeout)),
                                group,
                                holders));
    }

    private static boolean isAbsentEverywhere(Census census, GroupId group) {
        return census.nodes().keySet().stream()
                .allMatch(address -> census.copyOf(address, group).presence() == Presence.ABSENT);
    }

    /**
     * Returns whether the layout of its entity type confirms that {@code group} is not needed, as after a cancelled split. A type that was restored from
     * before its first use has an empty layout, so all nodes must confirm it instead.
     */
    private boolean ownsNoSlices(Census census, GroupId group) {
        try {
            return SliceOwners.typeOf(group.value())
                    .filter(_ ->
                            census.leaderOf(SliceOwners.firstGroupOf(group)).isPresent())
                    .map(type -> platform.join(cluster.layoutOf(type)))
                    .filter(layout -> layout.withoutSlices().contains(group.value())
                            || (layout.groups().isEmpty() && isAbsentEverywhere(census, group)))
                    .isPresent();
        } catch (CompletionException layoutUnavailable) {
            return false;
        }
    }

    Census startedCensus(Set<String> unresponsive) {
        return census(unresponsive, CensusScope.STARTED);
    }

    /**
     * Returns the started groups that have data now, without waiting for the {@code unresponsive} nodes.
     *
     * @throws UnusableBackupException if a group that a restore point has {@code copied} has lost its leader
     */
    List<GroupId> started(Set<GroupId> copied, Set<String> unresponsive) throws UnusableBackupException {
        Function<Census, List<GroupId>> stopped = found -> copied.stream()
                .filter(group -> isPoint && found.leaderOf(group).isEmpty())
                .toList();
        Census first = census(unresponsive, CensusScope.STARTED);
        Census census = stopped.apply(first).isEmpty()
                ? first
                : ELECTION.blockUntil(
                        platform,
                        () -> census(Set.of(), CensusScope.STARTED),
                        found -> stopped.apply(found).isEmpty());
        if (!stopped.apply(census).isEmpty()) {
            throw new UnusableBackupException(
                    stopped.apply(census) + " lost their leaders during the backup. See \"status\".");
        }
        return census.started().stream()
                .filter(group -> GroupCondition.hasData(census, group))
                .toList();
    }

    private Census census(Set<String> skipped, CensusScope scope) {
        return platform.join(cluster.census(cluster.contacts(), Set.copyOf(skipped), scope, timeout));
    }
}
