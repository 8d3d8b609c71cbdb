package org.uitto.internal.retirement;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.CatalogQuery;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.Retry;
import org.uitto.log.GroupId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.internal.shared.LogCommand;
import org.uitto.replicated.internal.shared.LogCommand.PartNames;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * The steps of a {@link RetirementOperation} that concern shared logs. Each is idempotent.
 *
 * <p>They run between the steps that mark and delete a type's own groups. An interrupted retirement thus keeps the name
 * from starting elsewhere before the other groups have forgotten it.
 *
 * @param purges queries the progress of an erasure by its group and its id
 */
record PartRetirement(
        ActorSystem<?> system,
        LeaderSearch search,
        Function<GroupId, ActorRef<Object>> proxies,
        BiFunction<GroupId, String, CompletionStage<ErasureStatus>> purges,
        GroupId name,
        Duration timeout) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Returns the catalog of each shared log that runs. */
    CompletionStage<Map<GroupId, PartNames>> catalogs(Census cluster) {
        List<GroupId> candidates = cluster.started().stream()
                .filter(group -> SharedLog.mayBeLog(group) && !group.equals(name))
                .toList();
        return StageResults.byKey(candidates, log -> CatalogQuery.read(system, proxies.apply(log), timeout))
                .thenApply(replies -> {
                    Map<GroupId, PartNames> catalogs = new TreeMap<>();
                    replies.forEach((log, catalog) -> catalog.ifPresent(found -> catalogs.put(log, found)));
                    return catalogs;
                });
    }

    /** Fails if what is retired runs, unless its leader confirms that it is a shared log without types. */
    CompletionStage<?> requireEmptyLog(Census cluster) {
        if (!cluster.started().contains(name)) {
            return CompletableFuture.completedFuture(cluster);
        }
        return CatalogQuery.read(system, proxies.apply(name), timeout).thenAccept(catalog -> {
            if (catalog.isEmpty()) {
                throw new IllegalStateException(
                        "A node still hosts " + name + ". First deploy a release without it to all nodes.");
            } else if (!catalog.get().parts().isEmpty()) {
                throw new IllegalStateException(
                        name + " has " + catalog.get().parts() + ". Retire the types of the log one by one.");
            }
        });
    }

    /** Fails if the type may be in a log that no node runs. Nodes run their logs only with an entity type. */
    CompletionStage<?> requireRunningLogs(Census cluster) {
        if (SliceOwners.typeOf(name.value()).isEmpty()) {
            return CompletableFuture.completedFuture(cluster);
        }
        return search.adminClient()
                .census()
                .take(cluster.nodes().keySet(), CensusScope.ALL, timeout)
                .thenAccept(all -> all.storedOnly().stream()
                        .filter(SharedLog::mayBeLog)
                        .findFirst()
                        .ifPresent(log -> {
                            throw new IllegalStateException(name + " may be in the shared log " + log
                                    + ", which no node runs. Deploy a release with any other entity type"
                                    + " or, to delete all types of that log, first run \"retire --actor " + log
                                    + "\".");
                        }));
    }

    /** Drops the type's parts, of which moves may have left several, from their logs, and waits until no node has its data on disk. */
    CompletionStage<?> run(Census cluster) {
        return catalogs(cluster)
                .thenCompose(catalogs -> StageResults.all(catalogs.entrySet().stream()
                        .flatMap(log -> Stream.concat(
                                        log.getValue().parts().stream(), log.getValue().retired().stream())
                                .filter(part -> SliceOwners.typeOf(part)
                                        .map(SliceOwners::firstGroupOf)
                                        .equals(Optional.of(name.value())))
                                .map(part -> drop(log.getKey(), part).thenCompose(_ -> awaitPurge(log.getKey(), part))))
                        .toList()));
    }

    private CompletionStage<PartNames> drop(GroupId log, String part) {
        return search.operatorToken(log, timeout)
                .thenCompose(token -> CompletionStageConverter.of(
                        system,
                        AskPattern.<Object, PartNames>ask(
                                proxies.apply(log),
                                replyTo -> new LogCommand.RetirePart(part, token.orElse(""), replyTo),
                                timeout,
                                system.scheduler())));
    }

    private CompletionStage<Void> awaitPurge(GroupId log, String part) {
        String id = new LogCommand.PartRetired(part).erasureId();
        return new Retry(POLL_INTERVAL, timeout)
                .until(system, () -> purges.apply(log, id), ErasureStatus::isComplete)
                .thenAccept(status -> {
                    if (!status.isComplete()) {
                        throw new IllegalStateException("The data of " + name + " has not left " + log
                                + " on all nodes yet: " + status.outstanding() + ".");
                    }
                });
    }
}
