package org.uitto.entity.transactions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SplitCommand;

/** Finds the part and the shared log of each entity type, once the type's earlier commands have reached the log's proxy. Thread-safe. */
final class LogRoutes {
    /**
     * The place of a type while its router has this layout and this gate.
     *
     * @param log empty if the type has groups of its own
     * @param formerLogs the other logs that moves have taken it out of
     */
    record Route(GroupLayout layout, ActorRef<?> host, String part, Optional<String> log, List<String> formerLogs) {}

    private final Map<EntityTypeRouter, Route> known = new ConcurrentHashMap<>();
    private final Map<EntityTypeRouter, CompletableFuture<Route>> resolving = new ConcurrentHashMap<>();
    private final Duration timeout;

    LogRoutes(Duration timeout) {
        this.timeout = timeout;
    }

    /** Returns the route of a type in a log; null if it has to be resolved. */
    @SuppressWarnings("ReferenceEquality") // Both are identical until they change.
    @Nullable
    Route find(EntityTypeRouter router) {
        Route route = known.get(router);
        return route != null && route.layout == router.knownLayout() && route.host == router.host() ? route : null;
    }

    void forget(EntityTypeRouter router) {
        known.remove(router);
    }

    CompletableFuture<Route> resolve(EntityTypeRouter router, EntityTypeKey<?> type) {
        Route route = find(router);
        CompletableFuture<Route> own = route == null ? new CompletableFuture<>() : completedFuture(route);
        CompletableFuture<Route> running = route == null ? resolving.putIfAbsent(router, own) : own;
        if (running != null) {
            return running;
        }
        router.confirm(timeout)
                // The count is refused while a move copies the type, and then repeated.
                .thenCompose(_ -> router.ask(timeout, (layout, _) -> probe(router, type, layout)))
                .whenComplete((found, failure) -> {
                    if (failure == null && found.log.isPresent()) {
                        known.put(router, found);
                    }
                    resolving.remove(router);
                    if (failure == null) {
                        own.complete(found);
                    } else {
                        own.completeExceptionally(failure);
                    }
                });
        return own;
    }

    /** Like {@link #resolve}, but asks whether the type has moved even if its route is known. */
    CompletableFuture<Route> confirm(EntityTypeRouter router, EntityTypeKey<?> type) {
        return router.confirm(timeout).thenCompose(_ -> resolve(router, type)).toCompletableFuture();
    }

    /** A count takes the path of the commands. A second one cannot pass a gate that is still releasing them. */
    private CompletionStage<Route> probe(EntityTypeRouter router, EntityTypeKey<?> type, GroupLayout layout) {
        ActorRef<EntityCommand<Object>> host = router.host();
        SliceRange range = layout.ranges().getFirst();
        String part = range.groupOf(type);
        if (layout.ranges().size() > 1) {
            return completedFuture(new Route(layout, host, part, Optional.empty(), List.of()));
        }
        Supplier<CompletionStage<Integer>> count =
                () -> CompletionStageConverter.direct(AskPattern.<EntityCommand<Object>, Integer>ask(
                        host,
                        replyTo -> range.isInitial()
                                ? new EntityCommand.Count<>(replyTo)
                                : new SplitCommand.CountSlices<>(range.endSlice(), replyTo),
                        timeout,
                        router.node().system().scheduler()));
        return count.get()
                .thenCompose(first -> router.gate().isEmpty() ? completedFuture(first) : count.get())
                .thenApply(_ -> {
                    Optional<String> log = router.node().logOf(part);
                    List<String> formerLogs = layout.vacated().stream()
                            .flatMap(left -> router.node().logOf(left.groupOf(type)).stream())
                            .filter(former -> !log.equals(Optional.of(former)))
                            .toList();
                    return new Route(layout, host, part, log, formerLogs);
                });
    }
}
