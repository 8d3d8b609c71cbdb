package org.uitto.entity.transactions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.transactions.LogRoutes.Route;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.text.internal.Durations;

/**
 * Sends the requests of a process's transactions to their logs, those with a common type in order. Its stages complete on any thread, and fail with a
 * {@link ReplicationException} or a wrong use. Thread-safe.
 */
final class TransactionSender {
    /** Starts the end of a message that is wrong for a read; see {@link TransactionClient#ofRead}. */
    static final String MAY_TAKE_EFFECT = ". It may still take effect";

    private static final Duration MOVE_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_AGE_OF_LOGS = Duration.ofSeconds(10);

    /** Creates the message of a request. */
    interface RequestFactory {
        TransactionKey key();

        /** Returns the message. That of a procedure only names the parts of the steps. */
        Object create(List<InPart> steps, long mark, ActorRef<TransactionOutcome> replyTo);

        /** Returns whether it keeps its place among the requests with a common type, even if one of them has to wait. */
        default boolean isOrdered() {
            return true;
        }

        /** Returns the steps for scheduled calls that it adds to those with a route. */
        default List<InPart> calls() {
            return List.of();
        }

        /** Returns null if the leader must handle it as a command. */
        default @Nullable Consistency level() {
            return null;
        }
    }

    /** @param number its place among the requests of this process */
    private record Request(
            long number, List<TransactionStep> steps, Transact.Mode mode, RequestFactory factory, Duration timeout) {
        Request withTimeout(Duration remaining) {
            return new Request(number, steps, mode, factory, remaining);
        }
    }

    /** A request whose routes were unknown, or that follows such a one. */
    private record Waiting(
            Request request,
            Map<EntityTypeRouter, CompletableFuture<Route>> routes,
            CompletableFuture<Void> ready,
            CompletableFuture<TransactionOutcome> result) {}

    private record Logs(List<String> groups, long atNanos) {}

    private final EntityNode node;
    private final LogRoutes routes;
    private final TransactionCounters counters;
    private final AtomicLong requestCount = new AtomicLong();

    /** The latest mark of each log that has replied to a request with a key. */
    private final Map<String, Long> marks = new ConcurrentHashMap<>();

    /** The logs that were passed to {@link Transactions#in}, and are known to the settings or to a node. */
    private final Set<String> validNames = ConcurrentHashMap.newKeySet();

    /** In the order of their numbers. Guarded by this object's lock. */
    private final List<Waiting> waiting = new ArrayList<>();

    private volatile boolean hasWaiting;
    private volatile Logs logs = new Logs(List.of(), 0);

    TransactionSender(EntityNode node, Duration routeTimeout) {
        this.node = node;
        this.routes = new LogRoutes(routeTimeout);
        this.counters = TransactionCounters.of(node.system());
    }

    /** Sends a request with at least one step. */
    CompletionStage<TransactionOutcome> send(
            List<TransactionStep> steps, Transact.Mode mode, RequestFactory factory, Duration timeout) {
        Request request = new Request(requestCount.incrementAndGet(), steps, mode, factory, timeout);
        CompletableFuture<TransactionOutcome> result = new CompletableFuture<>();
        List<Route> known = hasWaiting && factory.isOrdered() ? null : knownRoutes(steps);
        if (known == null || refusalOf(steps, known) != null) {
            enqueue(request, completedFuture(true), result);
        } else {
            dispatch(request, known, result);
        }
        return result;
    }

    /** Returns the route of each step; null if one is unknown. */
    private @Nullable List<Route> knownRoutes(List<TransactionStep> steps) {
        List<Route> known = new ArrayList<>(steps.size());
        for (TransactionStep step : steps) {
            Route route = routes.find(step.router());
            if (route == null) {
                return null;
            }
            known.add(route);
        }
        return known;
    }

    /** Sends a request once its routes are known and {@code delay} has ended. */
    private void enqueue(Request request, CompletableFuture<?> delay, CompletableFuture<TransactionOutcome> result) {
        Map<EntityTypeRouter, CompletableFuture<Route>> own = new LinkedHashMap<>();
        request.steps.forEach(
                step -> own.computeIfAbsent(step.router(), router -> routes.resolve(router, step.type())));
        CompletableFuture<Void> ready =
                CompletableFuture.allOf(delay, allOf(own).thenCompose(_ -> confirmIfRefused(request, own)));
        Waiting added = new Waiting(request, own, ready, result);
        synchronized (this) {
            int place = waiting.size();
            while (place > 0 && waiting.get(place - 1).request.number > request.number) {
                place--; // A move has returned it.
            }
            waiting.add(place, added);
            hasWaiting = true;
        }
        var _ = ready.whenComplete((_, _) -> sendReady());
        node.schedule(request.timeout, () -> expire(added));
    }

    private static CompletableFuture<Void> allOf(Map<EntityTypeRouter, CompletableFuture<Route>> own) {
        return CompletableFuture.allOf(own.values().toArray(CompletableFuture<?>[]::new));
    }

    /** Replaces the routes of a request that they would refuse. They may precede a move, which only a sent request reveals. */
    private CompletableFuture<Void> confirmIfRefused(
            Request request, Map<EntityTypeRouter, CompletableFuture<Route>> own) {
        if (refusalOf(request.steps, joined(request.steps, own)) != null) {
            Map<EntityTypeRouter, EntityTypeKey<?>> types = new LinkedHashMap<>();
            request.steps.forEach(step -> types.put(step.router(), step.type()));
            types.forEach((router, type) -> own.replace(router, routes.confirm(router, type)));
        }
        return allOf(own);
    }

    private static List<Route> joined(
            List<TransactionStep> steps, Map<EntityTypeRouter, CompletableFuture<Route>> own) {
        return steps.stream()
                .map(step -> Objects.requireNonNull(own.get(step.router())).join())
                .toList();
    }

    private synchronized void expire(Waiting request) {
        if (waiting.remove(request)) {
            request.result.completeExceptionally(
                    notSent(
                            request.request,
                            "no leader has replied within " + Durations.format(request.request.timeout) + ". "
                                    + request.request.steps.stream()
                                            .flatMap(step -> node.whyUnknown(step.type()).stream())
                                            .findFirst()
                                            .orElse(
                                                    "Check with \"uitto status\" that the nodes have initialized these types with ClusterSharding.init, and that none is being moved")));
            sendReady();
        }
    }

    private synchronized void sendReady() {
        Set<EntityTypeRouter> delayed = new HashSet<>();
        for (Waiting each : List.copyOf(waiting)) {
            Set<EntityTypeRouter> ordered = each.request.factory.isOrdered() ? each.routes.keySet() : Set.of();
            if (!each.ready.isDone() || !Collections.disjoint(delayed, ordered)) {
                delayed.addAll(ordered);
            } else if (waiting.remove(each)) {
                try {
                    each.ready.join();
                    List<Route> found = joined(each.request.steps, each.routes);
                    IllegalStateException refusal = refusalOf(each.request.steps, found);
                    if (refusal == null) {
                        dispatch(each.request, found, each.result);
                    } else {
                        each.result.completeExceptionally(refusal);
                    }
                } catch (CompletionException e) {
                    Throwable cause = StageFailures.causeOf(e);
                    each.result.completeExceptionally(
                            cause instanceof ReplicationException known
                                            && known.isWithoutEffect()
                                            && !(known instanceof ReplicationException.NotLeader)
                                    ? cause
                                    : notSent(each.request, String.valueOf(cause.getMessage())));
                }
            }
        }
        hasWaiting = !waiting.isEmpty();
    }

    private static ReplicationException notSent(Request request, String reason) {
        return new ReplicationException.NotLeader("The transaction for "
                + request.steps.stream()
                        .map(step -> step.type().name())
                        .distinct()
                        .toList() + " was not sent: " + reason);
    }

    /** Returns why steps with these routes cannot be one transaction; null if they can. */
    private static @Nullable IllegalStateException refusalOf(List<TransactionStep> steps, List<Route> found) {
        String log = null;
        for (int number = 0; number < steps.size(); number++) {
            TransactionStep step = steps.get(number);
            Route route = found.get(number);
            if (route.log().isEmpty() || (log != null && !log.equals(route.log().get()))) {
                return outsideOfLog(step.type(), route, steps.getFirst().type(), log);
            } else if (step.onlyLog().isPresent() && !step.onlyLog().equals(route.log())) {
                return outsideOfLog("The transaction had no effect, because it is limited to "
                        + step.onlyLog().get() + ", but "
                        + step.type().name() + " is in " + route.log().get()
                        + ". Check the name that is passed to Transactions.in.");
            }
            log = route.log().get();
        }
        return null;
    }

    /** Sends a request whose steps have these routes, all to one log. */
    private void dispatch(Request request, List<Route> found, CompletableFuture<TransactionOutcome> result) {
        List<InPart> steps = new ArrayList<>(found.size());
        Set<String> formerLogs = new TreeSet<>();
        for (int number = 0; number < found.size(); number++) {
            Route route = found.get(number);
            steps.add(new InPart(route.part(), request.steps.get(number).command()));
            formerLogs.addAll(route.formerLogs());
        }
        askUnlessStored(found.getFirst().log().orElseThrow(), formerLogs, steps, request, result);
    }

    /**
     * The first lookup of a key may have preceded a move, or missed a log. This one follows the cut, and so finds every transaction that the former
     * logs have committed for these types. It also gets the first mark of a log.
     */
    private void askUnlessStored(
            String log,
            Set<String> formerLogs,
            List<InPart> steps,
            Request request,
            CompletableFuture<TransactionOutcome> result) {
        TransactionKey key = request.factory.key();
        if (key.isPresent() && !marks.containsKey(log)) {
            formerLogs.add(log);
        }
        if (!key.isPresent() || formerLogs.isEmpty()) {
            ask(log, steps, request, result);
            return;
        }
        lookUpIn(formerLogs, key.reading(Transact.Mode.CHECK, List.of()), request.timeout)
                .whenComplete((stored, failure) -> {
                    if (failure == null) {
                        stored.ifPresentOrElse(result::complete, () -> ask(log, steps, request, result));
                    } else {
                        result.completeExceptionally(TransactionClient.ofRead(failure));
                    }
                });
    }

    /** Throws unless the types of these steps are in one log, as far as that is known. */
    void requireOneLog(TransactionStep first, TransactionStep next) {
        Route ofFirst = routes.find(first.router());
        Route ofNext = routes.find(next.router());
        if (ofFirst != null && ofNext != null && !ofFirst.log().equals(ofNext.log())) {
            throw outsideOfLog(next.type(), ofNext, first.type(), ofFirst.log().orElseThrow());
        }
    }

    private static IllegalStateException outsideOfLog(
            EntityTypeKey<?> type, Route route, EntityTypeKey<?> first, @Nullable String logOfFirst) {
        return outsideOfLog(
                "The transaction had no effect, because its entity types must be in one shared log, but " + type.name()
                        + route.log().map(log -> " is in " + log).orElse(" has its own group")
                        + (logOfFirst == null ? "" : ", and " + first.name() + " is in " + logOfFirst)
                        + ". Move it with \"uitto move "
                        + type.name() + " --to LOG\"; see docs/guide/transactions.md.");
    }

    /** Callers get the class that Uitto 0.7 threw. Its cause has the error code. */
    private static IllegalStateException outsideOfLog(String message) {
        return new IllegalStateException(
                message, new RejectionException(new Rejection(ErrorCode.OUTSIDE_SHARED_LOG, message)));
    }

    private void ask(String log, List<InPart> steps, Request request, CompletableFuture<TransactionOutcome> result) {
        long startNanos = node.nanoTime();
        boolean hasKey = request.factory.key().isPresent();
        long mark = hasKey && request.mode == Transact.Mode.COMMIT
                ? marks.getOrDefault(log, Transact.NO_MARK)
                : Transact.NO_MARK;
        if (result.isDone()) {
            return; // Its caller was interrupted. The mark may be that of a later call, and would pass its fence.
        }
        Consistency level = request.factory.level();
        Function<ActorRef<TransactionOutcome>, Object> message =
                replyTo -> request.factory.create(steps, mark, replyTo);
        (level == null
                        ? AskPattern.<Object, TransactionOutcome>ask(
                                node.ref(log),
                                message::apply,
                                request.timeout,
                                node.system().scheduler())
                        : node.readLog(log, level, message, request.timeout))
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            Duration remaining = request.timeout.minusNanos(node.nanoTime() - startNanos);
                            if (failure != null) {
                                onFailure(log, request, StageFailures.causeOf(failure), remaining, result);
                                return;
                            } else if (hasKey && outcome.mayHaveMark(request.mode)) {
                                marks.put(log, outcome.mark());
                            }
                            if (!(outcome instanceof TransactionOutcome.FencedOut)) {
                                count(log, request.mode, outcome);
                                result.complete(outcome);
                            } else if (remaining.toMillis() > 0) {
                                ask(log, steps, request.withTimeout(remaining), result);
                            } else {
                                result.completeExceptionally(notSent(request, "its timeout has ended"));
                            }
                        },
                        Runnable::run);
    }

    private void count(String log, Transact.Mode mode, TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Conflict _ ->
                counters.ofLog(log).conflicts().increment();
            case TransactionOutcome.Refused _ -> counters.ofLog(log).refusals().increment();
            case TransactionOutcome.Done _
            when mode == Transact.Mode.COMMIT -> counters.ofLog(log).commits().increment();
            case TransactionOutcome.Done _,
                    TransactionOutcome.FencedOut _,
                    TransactionOutcome.Repeated _,
                    TransactionOutcome.Thrown _,
                    TransactionOutcome.NeedsType _,
                    TransactionOutcome.Fallback _,
                    TransactionOutcome.Running _ -> {}
        }
    }

    private void onFailure(
            String log,
            Request request,
            Throwable cause,
            Duration remaining,
            CompletableFuture<TransactionOutcome> result) {
        if (cause instanceof ReplicationException.SlicesMoved) {
            request.steps.forEach(step -> routes.forget(step.router()));
            if (remaining.compareTo(MOVE_DELAY.multipliedBy(2)) > 0) {
                CompletableFuture<Boolean> delay = new CompletableFuture<>();
                node.schedule(MOVE_DELAY, () -> delay.complete(true));
                enqueue(request.withTimeout(remaining), delay, result);
            } else {
                result.completeExceptionally(notSent(request, "a type is being moved"));
            }
            return;
        } else if (cause instanceof ReplicationException.Rejected && request.mode == Transact.Mode.COMMIT) {
            counters.ofLog(log).refusals().increment();
        }
        if (ErrorCode.of(cause) == ErrorCode.PART_UNAVAILABLE
                && !request.factory.calls().isEmpty()) {
            // A leader of Uitto 0.8 only knows that it lacks their part.
            result.completeExceptionally(ErrorCode.PART_UNAVAILABLE.attachTo(new ReplicationException.Rejected(
                    cause.getMessage() + " If the leader still runs Uitto 0.8: " + Transact.CALLS_NEED_UPGRADE)));
            return;
        }
        result.completeExceptionally(cause instanceof TimeoutException ? timedOut(request.timeout) : cause);
    }

    static ReplicationException timedOut(Duration timeout) {
        return new ReplicationException.UnknownOutcome("The transaction timed out after " + Durations.format(timeout)
                + MAY_TAKE_EFFECT + ", so repeat it only with the same idempotency key.");
    }

    /**
     * Sends a request without steps to every log, and returns the outcome that one has stored for its key.
     *
     * @param onlyLog the only log to ask; empty for all
     * @param isFresh whether to ask the nodes for their logs even if they were asked recently
     */
    CompletionStage<Optional<TransactionOutcome.Repeated>> lookUp(
            Optional<String> onlyLog, RequestFactory factory, boolean isFresh, Duration timeout) {
        return logs(onlyLog, isFresh, timeout).thenCompose(groups -> lookUpIn(groups, factory, timeout));
    }

    /** Like {@link #lookUp}, but asks no log if there is only one, because that gets the key with the request. */
    CompletionStage<Optional<TransactionOutcome.Repeated>> lookUpAmongSeveral(
            Optional<String> onlyLog, RequestFactory factory, Duration timeout) {
        return logs(onlyLog, false, timeout)
                .thenCompose(groups -> lookUpIn(groups.size() > 1 ? groups : List.of(), factory, timeout));
    }

    private CompletionStage<Optional<TransactionOutcome.Repeated>> lookUpIn(
            Collection<String> groups, RequestFactory factory, Duration timeout) {
        return StageResults.all(groups.stream()
                        .map(log -> lookUpIn(log, factory, timeout))
                        .toList())
                .thenApply(all -> all.stream()
                        .filter(TransactionOutcome.Repeated.class::isInstance)
                        .map(TransactionOutcome.Repeated.class::cast)
                        .findFirst());
    }

    /** Commits a transaction that has only a key or scheduled calls, in the first log. For calls, that must be the only one. */
    CompletionStage<TransactionOutcome> sendKey(Optional<String> onlyLog, RequestFactory factory, Duration timeout) {
        CompletableFuture<TransactionOutcome> result = new CompletableFuture<>();
        logs(onlyLog, false, timeout).whenComplete((groups, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (groups.size() != 1 && !factory.calls().isEmpty()) {
                result.completeExceptionally(outsideOfLog("The transaction had no effect, because it only schedules or"
                        + " unschedules calls, and so needs exactly one shared log, but the logs are " + groups
                        + ". Name the log with Transactions.in, or use one of its entity types."));
            } else if (groups.isEmpty()) {
                result.complete(new TransactionOutcome.Done(List.of()));
            } else {
                ask(
                        groups.getFirst(),
                        List.of(),
                        new Request(0, List.of(), Transact.Mode.COMMIT, factory, timeout),
                        result);
            }
        });
        return result;
    }

    private CompletionStage<TransactionOutcome> lookUpIn(String log, RequestFactory factory, Duration timeout) {
        CompletableFuture<TransactionOutcome> result = new CompletableFuture<>();
        ask(log, List.of(), new Request(0, List.of(), Transact.Mode.CHECK, factory, timeout), result);
        return result;
    }

    /** Returns the logs that may have a key. A named log that the settings lack is searched for, until a node lists it. */
    private CompletionStage<List<String>> logs(Optional<String> onlyLog, boolean isFresh, Duration timeout) {
        if (onlyLog.isEmpty()) {
            return allLogs(isFresh, timeout);
        }
        String log = onlyLog.get();
        if (validNames.contains(log)) {
            return completedFuture(List.of(log));
        }
        boolean isConfigured =
                SharedLogSettings.isConfigured(node.system().settings().config(), log);
        return (isConfigured ? completedFuture(List.of(log)) : node.sharedLogsWith(log, timeout)).thenApply(all -> {
            if (!all.contains(log)) {
                throw new ReplicationException.NotLeader("The transaction was not sent, because no node runs the log "
                        + log + ". The logs are " + all + ". Check the name that is passed to Transactions.in.");
            }
            validNames.add(log);
            return List.of(log);
        });
    }

    private CompletionStage<List<String>> allLogs(boolean isFresh, Duration timeout) {
        Logs known = logs;
        if (!isFresh && !known.groups.isEmpty() && node.nanoTime() - known.atNanos < MAX_AGE_OF_LOGS.toNanos()) {
            return completedFuture(known.groups);
        }
        return node.bootstrappedLogs(timeout).thenApply(groups -> {
            logs = new Logs(groups, node.nanoTime());
            return groups;
        });
    }
}
