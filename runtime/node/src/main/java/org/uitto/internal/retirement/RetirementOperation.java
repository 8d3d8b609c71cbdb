package org.uitto.internal.retirement;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Retry;
import org.uitto.internal.census.Uncertainty;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.retirement.RetirementMessage.Report;
import org.uitto.internal.retirement.RetirementMessage.Retire;
import org.uitto.internal.retirement.RetirementMessage.Step;
import org.uitto.log.GroupId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.Retirement;
import org.uitto.replicated.internal.messaging.MessageCommand.ForgetPeer;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * Retires an entity type or an actor. All nodes delete its data before any group forgets it, so that an erasure never counts as complete while
 * that data has a copy of a message. Each step is idempotent.
 *
 * <p>Before any node deletes data, all nodes append the event {@code "retired"} to each log of the type, and no replica
 * starts from such a log. These events are deleted last, so a partly deleted type cannot start.
 *
 * @param purges queries the progress of an erasure by its group and its id
 * @param name that of the actor, or of the first group of the type
 * @param timeout the timeout of each request
 */
public record RetirementOperation(
        ActorSystem<?> system,
        RegistryClient registry,
        LeaderSearch search,
        Function<GroupId, ActorRef<Object>> proxies,
        BiFunction<GroupId, String, CompletionStage<ErasureStatus>> purges,
        GroupId name,
        Duration timeout) {
    private static final Retry WHILE_STARTING = new Retry(Duration.ofMillis(100), Duration.ofSeconds(2));

    /** A group or a part that may have messages for what is retired, with its Raft group. */
    private record Peer(GroupId name, GroupId log) {}

    public RetirementOperation {
        if (!SliceOwners.firstGroupOf(name).equals(name)) {
            throw new IllegalArgumentException(
                    name + " is only one group of an entity type. To retire the whole type, name "
                            + SliceOwners.firstGroupOf(name) + ".");
        }
    }

    /** Returns what {@link #run} would delete, and fails if it would be refused. */
    public CompletionStage<Retirement> plan() {
        return survey().thenCompose(this::plan);
    }

    private CompletionStage<Retirement> plan(Census cluster) {
        return parts().requireEmptyLog(cluster)
                .thenCompose(_ -> parts().requireRunningLogs(cluster))
                .thenCompose(_ -> inNodes(cluster, Step.LIST))
                .thenCompose(stored -> inGroups(cluster, false).thenApply(waiting -> new Retirement(stored, waiting)));
    }

    private PartRetirement parts() {
        return new PartRetirement(system, search, proxies, purges, name, timeout);
    }

    /** Returns what was deleted. */
    public CompletionStage<Retirement> run() {
        return survey().thenCompose(cluster -> plan(cluster)
                .thenCompose(_ -> inNodes(cluster, Step.MARK))
                .thenCompose(_ -> parts().run(cluster))
                .thenCompose(_ -> inNodes(cluster, Step.DELETE))
                .thenCompose(deleted -> forget(cluster, new TreeMap<>())
                        .thenCompose(discarded ->
                                inNodes(cluster, Step.UNMARK).thenApply(_ -> new Retirement(deleted, discarded)))));
    }

    /** Repeats if there are new groups afterwards, because a split copies the peers of its parent. */
    private CompletionStage<Map<String, Integer>> forget(Census cluster, Map<String, Integer> discarded) {
        return inGroups(cluster, true).thenCompose(counts -> {
            counts.forEach((group, count) -> discarded.merge(group, count, Integer::sum));
            return survey().thenCompose(after -> cluster.started().containsAll(after.started())
                    ? completedFuture(discarded)
                    : forget(after, discarded));
        });
    }

    /** Takes a census of all nodes, and fails unless it permits the retirement. */
    private CompletionStage<Census> survey() {
        CensusTaker taker = search.adminClient().census();
        return registry.possibleHolders(timeout)
                .thenCompose(nodes -> WHILE_STARTING.until(
                        system,
                        () -> taker.take(nodes, Census::currentMemberAddresses, CensusScope.STARTED, timeout),
                        census -> census.responsive().stream().noneMatch(NodeCensus::isStarting)))
                .thenApply(census -> {
                    refusal(census, name).ifPresent(reason -> {
                        throw new IllegalStateException(reason);
                    });
                    census.nodes()
                            .forEach((address, node) -> node.started()
                                    .forEach(group ->
                                            search.contacts().apply(group).learn(List.of(address))));
                    return census;
                });
    }

    /** Returns why {@code name} cannot be retired now. Every node must be able to delete it, and every group to forget it. */
    static Optional<String> refusal(Census census, GroupId name) {
        return census.nodes().values().stream()
                .flatMap(node -> refusal(node, name).stream())
                .findFirst()
                .or(() -> census.started().stream()
                        .filter(group -> census.leaderOf(group).isEmpty())
                        .findFirst()
                        .map(group -> "Group " + group + " has no leader, and may have messages for " + name
                                + ". See \"status\"."));
    }

    private static Optional<String> refusal(NodeCensus node, GroupId name) {
        if (!node.isResponsive()) {
            return Optional.of(Uncertainty.NODE_UNRESPONSIVE.describe(node.address()) + ", and may host " + name
                    + " or have its data. Start it or, if it is gone permanently, run \"nodes forget\".");
        } else if (SharedLog.mayBeLog(name)
                && node.copyOf(name)
                        .status()
                        .filter(status -> !status.parts().isEmpty())
                        .isPresent()) {
            return Optional.of(
                    "The node at " + node.address() + " runs the shared log " + name
                            + ", as it does with any entity type. Retire the types of the log one by one, also those that have moved out of it: it keeps their earlier events.");
        } else if ((!SharedLog.mayBeLog(name)
                        && node.started().stream()
                                .map(SliceOwners::firstGroupOf)
                                .anyMatch(name::equals))
                || runningParts(node).map(SliceOwners::firstGroupOf).anyMatch(name::equals)) {
            return Optional.of("The node at " + node.address() + " still hosts " + name
                    + ". First deploy a release without it to all nodes.");
        } else if (node.isStarting()) {
            return Optional.of(Uncertainty.NODE_STARTING.describe(node.address()) + ". Retry.");
        }
        return Optional.empty();
    }

    /** Returns the parts of shared logs that the application on a node has initialized. */
    private static Stream<GroupId> runningParts(NodeCensus node) {
        return node.statuses().stream()
                .flatMap(status -> status.parts().stream())
                .filter(part -> part.isInLog() && part.state() != PartStatus.State.SUSPENDED)
                .map(part -> new GroupId(part.group()));
    }

    /** Returns the groups and parts that run, each with its Raft group. */
    private CompletionStage<Map<GroupId, GroupId>> peers(Census cluster) {
        return parts().catalogs(cluster).thenApply(catalogs -> {
            Map<GroupId, GroupId> peers = new TreeMap<>();
            cluster.started().stream()
                    .filter(group -> !catalogs.containsKey(group) && !group.equals(name))
                    .forEach(group -> peers.put(group, group));
            for (NodeCensus node : cluster.responsive()) {
                runningParts(node).forEach(part -> {
                    search.contacts().apply(part).learn(List.of(node.address()));
                    peers.put(part, cluster.resolve(part));
                });
            }
            return peers;
        });
    }

    private CompletionStage<Map<String, List<String>>> inNodes(Census cluster, Step step) {
        return StageResults.byKey(cluster.nodes().keySet(), node -> ask(node, step))
                .thenApply(reports -> {
                    Map<String, List<String>> byNode = new TreeMap<>();
                    reports.values().stream()
                            .filter(report -> !report.groups().isEmpty())
                            .forEach(report -> byNode.put(
                                    report.node().value(),
                                    report.groups().stream().map(GroupId::value).toList()));
                    return byNode;
                });
    }

    private CompletionStage<Report> ask(String node, Step step) {
        AdminClient admin = search.adminClient();
        return admin.ask(
                        step == Step.LIST ? admin.backupLogins() : admin.logins(),
                        admin.pathOf(RetirementMessage.ACTOR, node),
                        Report.class,
                        replyTo -> new Retire(name, step, replyTo),
                        timeout)
                .handle((report, failure) -> {
                    if (failure != null) {
                        throw new IllegalStateException(OperatorRefusedException.reasonIn(failure)
                                        .orElse("The node at " + node + " has not replied in time")
                                + ".");
                    } else if (report.error().isPresent()) {
                        throw new IllegalStateException(
                                "Node " + report.node() + ": " + report.error().get() + ".");
                    }
                    return report;
                });
    }

    private CompletionStage<Map<String, Integer>> inGroups(Census cluster, boolean forgets) {
        return peers(cluster)
                .thenCompose(peers -> StageResults.byKey(peers.keySet(), group -> {
                    Peer peer = new Peer(group, peers.getOrDefault(group, group));
                    return forgets ? forgetIn(peer) : ask(peer, false);
                }))
                .thenApply(counts -> {
                    Map<String, Integer> byGroup = new TreeMap<>();
                    counts.forEach((group, count) -> byGroup.put(group.value(), count));
                    byGroup.values().removeIf(count -> count == ForgetPeer.UNKNOWN);
                    return byGroup;
                });
    }

    /** Counts the messages first, so that it ends even if the application keeps sending. */
    private CompletionStage<Integer> forgetIn(Peer group) {
        return ask(group, false).thenCompose(count -> discard(group, count));
    }

    private CompletionStage<Integer> discard(Peer group, int remainingCount) {
        return ask(group, true)
                .thenCompose(count -> count > 0 && count < remainingCount
                        ? discard(group, remainingCount - count).thenApply(rest -> count + Math.max(0, rest))
                        : completedFuture(count));
    }

    private CompletionStage<Integer> ask(Peer group, boolean forgets) {
        return search.operatorToken(group.log(), timeout)
                .thenCompose(token -> CompletionStageConverter.of(
                        system,
                        AskPattern.<Object, Integer>ask(
                                proxies.apply(group.name()),
                                replyTo -> new ForgetPeer(name.value(), forgets, token.orElse(""), replyTo),
                                timeout,
                                system.scheduler())))
                .exceptionally(failure -> {
                    throw new IllegalStateException("Group " + group.name() + ": "
                            + StageFailures.causeOf(failure).getMessage());
                });
    }
}
