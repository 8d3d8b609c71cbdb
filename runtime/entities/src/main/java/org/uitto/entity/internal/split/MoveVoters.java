package org.uitto.entity.internal.split;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.uitto.balance.NodesStatus;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.internal.admin.CatalogQuery;
import org.uitto.internal.admin.MoveChecks;

/** Makes sure that a move leaves a type with no fewer voters, and no fewer zones, than it has. */
final class MoveVoters {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private MoveVoters() {}

    /** Reads the catalog of a log; fails if the group is a single actor. */
    static CompletionStage<CatalogQuery.Names> catalogOf(EntityNode node, String log) {
        return CatalogQuery.names(node.system(), node.ref(log), TIMEOUT)
                .thenApply(catalog -> catalog.orElseThrow(
                        () -> new IllegalStateException(log + " is a single actor. Choose another name for the log")));
    }

    /** Fails with an {@link IllegalStateException} if {@code group} has fewer voters or zones than the type. */
    static CompletionStage<Void> require(EntityNode node, Set<String> ofType, String group, Set<String> ofGroup) {
        return shortfall(node, ofType, ofGroup)
                .thenAccept(found -> found.ifPresent(fewer -> {
                    throw new IllegalStateException(group + " has " + fewer + " than the type: "
                            + new TreeSet<>(ofGroup) + " instead of " + new TreeSet<>(ofType)
                            + ". Add voters with \"uitto members add " + group
                            + "\" or, to accept that, first remove some from the type's group");
                }));
    }

    /**
     * Returns whether the Raft group {@code to} has enough voters and zones for the type in {@code from}. Otherwise it
     * gets the voters of the type in addition, unless it has other types; then this fails.
     *
     * @param part the name of the type's new group, which is a part of {@code to} unless the two are equal
     */
    static CompletionStage<Boolean> ensure(EntityNode node, String from, String to, String part) {
        MoveChecks checks = node.checks().moves();
        return checks.votersOf(from)
                .thenCompose(ofType -> checks.votersOf(to)
                        .thenCompose(ofGroup -> shortfall(node, ofType.keySet(), ofGroup.keySet())
                                .thenCompose(found -> found.isEmpty()
                                        ? completedFuture(true)
                                        : hasOtherTypes(node, to, part)
                                                .thenCompose(isInUse -> isInUse
                                                        ? require(node, ofType.keySet(), to, ofGroup.keySet())
                                                        : checks.addVoters(to, ofType))
                                                .thenApply(_ -> false))));
    }

    private static CompletionStage<Boolean> hasOtherTypes(EntityNode node, String group, String part) {
        return group.equals(part)
                ? completedFuture(false)
                : catalogOf(node, group).thenApply(catalog -> !Set.of(part).containsAll(catalog.parts()));
    }

    private static CompletionStage<Optional<String>> shortfall(EntityNode node, Set<String> before, Set<String> after) {
        if (after.containsAll(before)) {
            return completedFuture(Optional.empty());
        } else if (after.size() < before.size()) {
            return completedFuture(Optional.of("fewer voters"));
        }
        return node.operations()
                .nodes()
                .status(TIMEOUT)
                .thenApply(status -> status.filter(nodes -> zoneCount(nodes, after) < zoneCount(nodes, before))
                        .map(_ -> "voters in fewer zones"));
    }

    private static long zoneCount(NodesStatus status, Set<String> voters) {
        return status.nodes().stream()
                .filter(each -> voters.contains(String.valueOf(each.id())))
                .flatMap(each -> each.zone().stream())
                .distinct()
                .count();
    }
}
