package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;
import static org.uitto.laboratory.simulate.program.HistoryChecker.requireEqual;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.Key;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.CartView.Row;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.World;

/** Queries the views during a run, from the client and the nodes, and compares each answer with the states of the {@link ReferenceModel}. */
final class ViewChecker {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final long ANY_BUCKET = -1;

    /** Merges the prefixes 0 and 2. */
    private static final long EVEN_BUCKETS = -2;

    private static final Comparator<Row> MERGED_ORDER =
            Comparator.comparingLong(Row::number).thenComparing(Row::entityId).thenComparingLong(Row::bucket);

    private static final Comparator<Row> ORDER =
            Comparator.comparingLong(Row::bucket).thenComparingLong(Row::number).thenComparing(Row::entityId);

    private enum Level {
        LINEARIZABLE,
        LEASE,
        TOKEN,
        LOCAL
    }

    /** @param bound the inclusive lower bound of the part that follows the prefix */
    private record Query(CartView view, long bucket, long bound, boolean isDescending, int pageSize, Level level) {
        boolean selects(Row row) {
            boolean hasPrefix = bucket == EVEN_BUCKETS ? row.bucket() % 2 == 0 : row.bucket() == bucket;
            return bucket == ANY_BUCKET ? row.bucket() >= bound : hasPrefix && row.number() >= bound;
        }

        List<Row> rowsOf(String entityId, View state) {
            return state.sum() == 0
                    ? List.of()
                    : view.rowsOf(entityId, state.sum(), state.items()).stream()
                            .filter(this::selects)
                            .sorted(order())
                            .toList();
        }

        Comparator<Row> order() {
            Comparator<Row> ascending = bucket == EVEN_BUCKETS ? MERGED_ORDER : ORDER;
            return isDescending ? ascending.reversed() : ascending;
        }
    }

    /** The rows of all pages, the count that was requested after them, and the entities that any of them has skipped. */
    private record Result(List<Row> rows, long count, Set<String> skipped) {}

    private record Answer(Query query, String sender, long sentNanos, long endedNanos, Result result) {}

    private final Program program;
    private final EntityCluster cluster;
    private final LongPredicate mayRefuseSince;

    private final World world;
    private final SeededRandom random;
    private final List<Answer> answers = new ArrayList<>();

    /** The process of each query that has no result yet. */
    private final List<EntityProcess> waitingSenders = new ArrayList<>();

    /** The model of each entity at the latest check. */
    Map<String, ReferenceModel> models = Map.of();

    /** @param mayRefuseSince whether a release may have refused an entity since a time, which disables its views */
    ViewChecker(Program program, EntityCluster cluster, LongPredicate mayRefuseSince) {
        this.mayRefuseSince = mayRefuseSince;
        this.program = program;
        this.cluster = cluster;

        this.world = cluster.world();
        this.random = world.random("views");
    }

    private Query generate(CartView view, Level level) {
        long bucket = random.chance(0.5) ? ANY_BUCKET : random.below(3);
        long bound = random.chance(0.6) ? Long.MIN_VALUE : random.below(bucket == ANY_BUCKET ? 3 : 50);
        int pageSize = random.chance(0.5) || view == CartView.LARGE ? ViewQuery.MAX_PAGE_ROWS : 1 + random.below(3);
        boolean isMerged = bucket != ANY_BUCKET && random.chance(0.5);
        return new Query(view, isMerged ? EVEN_BUCKETS : bucket, bound, random.chance(0.5), pageSize, level);
    }

    /** Sends a random query. */
    void send(EntityProcess process) {
        Query query = generate(
                Draws.any(
                        random,
                        CartView.of(program, Release.of(process.process().system()))),
                Program.anyOf(random, Level.values()));
        long sentNanos = world.nowNanos();
        String sender = process.process().toString();
        boolean mayFail = query.view == CartView.FAILING && random.chance(0.3);
        waitingSenders.add(process);
        run(process, query, !mayFail).whenComplete((result, thrown) -> {
            waitingSenders.remove(process);
            if (thrown == null) {
                answers.add(new Answer(query, sender, sentNanos, world.nowNanos(), result));
            } else if (process.process().isAlive()
                    && !isAllowed(StageFailures.causeOf(thrown), sentNanos)
                    && !(mayFail && StageFailures.causeOf(thrown) instanceof ReplicationException.ViewUnavailable)) {
                world.fail(new AssertionError("A query failed: " + query + ": " + thrown, thrown));
            }
        });
    }

    boolean isIdle() {
        return waitingSenders.stream().noneMatch(sender -> sender.process().isAlive());
    }

    private boolean isAllowed(Throwable failure, long sentNanos) {
        ErrorCode code = ErrorCode.of(failure);
        if (failure instanceof ReplicationException.ViewUnavailable unavailable) {
            boolean mayLackView = program.has(Operation.UPDATE) || program.has(Operation.UPGRADE);
            return unavailable.isBuilding()
                    || (code == ErrorCode.VIEW_DISABLED && mayRefuseSince.test(sentNanos))
                    || (mayLackView && code != ErrorCode.VIEW_DISABLED && code != ErrorCode.VIEW_CHANGED);
        }
        if (!cluster.checksLogs() && code == ErrorCode.FOREIGN_TOKEN) {
            return true;
        }
        return !cluster.isFailureFree()
                && (failure instanceof TimeoutException
                        || (failure instanceof ReplicationException
                                && !(failure instanceof ReplicationException.Rejected)));
    }

    private CompletionStage<Result> run(EntityProcess process, Query query, boolean maySkip) {
        SimulatedEntityType<?> type = process.entities();
        CompletionStage<Consistency> level = switch (query.level) {
            case LINEARIZABLE -> CompletableFuture.completedFuture(Consistency.linearizable());
            case LEASE -> CompletableFuture.completedFuture(Consistency.lease());
            case TOKEN -> type.token(TIMEOUT).thenApply(Consistency::after);
            case LOCAL -> CompletableFuture.completedFuture(Consistency.local());
        };
        return level.thenCompose(consistency -> {
            Set<String> skipped = new TreeSet<>();
            ViewQuery<Entry> strict =
                    type.query(query.view.view).withConsistency(consistency).from(query.bound);
            ViewQuery<Entry> all =
                    maySkip && query.view == CartView.FAILING ? strict.skipFailed(skipped::addAll) : strict;
            ViewQuery<Entry> selected = query.bucket == EVEN_BUCKETS
                    ? all.prefixes(List.of(Key.of(0), Key.of(2)))
                    : query.bucket == ANY_BUCKET ? all : all.prefix(query.bucket);
            List<Row> rows = new ArrayList<>();
            return readAll(query, query.isDescending ? selected.descending() : selected, rows)
                    .thenCompose(_ -> selected.count(TIMEOUT))
                    .thenApply(count -> new Result(rows, count, skipped));
        });
    }

    /** Some queries find their rows through the distinct buckets, so that a missing or repeated one shows under faults too. */
    private CompletionStage<Boolean> readAll(Query query, ViewQuery<Entry> selected, List<Row> rows) {
        if (query.bucket != ANY_BUCKET || query.pageSize != 3) {
            return readPages(selected, query.pageSize, Optional.empty(), rows);
        }
        return selected.distinct(ViewQuery.MAX_DISTINCT_VALUES, TIMEOUT).thenCompose(buckets -> {
            CompletionStage<Boolean> read = CompletableFuture.completedFuture(true);
            for (Object bucket : buckets) {
                read = read.thenCompose(
                        _ -> readPages(selected.from(bucket).to(bucket), query.pageSize, Optional.empty(), rows));
            }
            return read;
        });
    }

    private CompletionStage<Boolean> readPages(
            ViewQuery<Entry> query, int size, Optional<String> cursor, List<Row> rows) {
        return query.page(size, cursor, TIMEOUT).thenCompose(page -> {
            require(page.rows().size() == size || page.next().isEmpty(), "A page is too short", page);
            page.rows().forEach(row -> rows.add(rowOf(row)));
            return page.next().isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : readPages(query, size, page.next(), rows);
        });
    }

    static Row rowOf(ViewRow<Entry> row) {
        return new Row(
                (Long) Objects.requireNonNull(row.key().parts().get(0)),
                (Long) Objects.requireNonNull(row.key().parts().get(1)),
                row.entityId(),
                row.value().id());
    }

    /** Requires that each view has exactly the rows of the final states, and that no node reports a changed function. */
    void checkFinalStates(Map<String, View> states) {
        EntityProcess operator = cluster.commands().process();
        for (CartView view : CartView.of(program, Release.of(operator.process().system()))) {
            Set<String> broken = view == CartView.FAILING ? brokenIn(states) : Set.of();
            for (Query query : List.of(
                    new Query(view, ANY_BUCKET, 0, false, view == CartView.LARGE ? 50 : 2, Level.LINEARIZABLE),
                    generate(view, Level.LEASE))) {
                List<Row> expected = states.entrySet().stream()
                        .filter(state -> !broken.contains(state.getKey()))
                        .flatMap(state -> query.rowsOf(state.getKey(), state.getValue()).stream())
                        .sorted(query.order())
                        .toList();
                Result result = cluster.retry("A query keeps failing", () -> run(operator, query, true));
                requireEqual("A view is wrong", new Result(expected, expected.size(), broken), result, query);
                if (!broken.isEmpty()) {
                    require(
                            cluster.join(run(operator, query, false).handle((_, failure) -> failure != null)),
                            "A result is partial without skipFailed",
                            query);
                    cluster.count("OUTCOME: ENTITY SKIPPED");
                } else if (query.bucket == ANY_BUCKET && !query.isDescending) {
                    checkSkipAndDistinct(operator.entities().query(view.view).from(query.bound), expected);
                }
            }
        }
        String group = cluster.commands().groups().getFirst();
        Predicate<ViewStatus> isExpected = view -> view.problem().isEmpty()
                || (view.name().equals(CartView.FAILING.view.name())
                        && !brokenIn(states).isEmpty());
        for (NodeId node : cluster.commands().configurationOf(group).members().keySet()) {
            List<ViewStatus> views = viewsAfter(0, group, node);
            if (!views.stream()
                    .allMatch(isExpected)) { // A follower may learn of the last commit only with a heartbeat.
                long lastIndex = cluster.retry(
                        "The commit index cannot be read",
                        () -> operator.process().raft().eventPages(group).committedIndex());
                views = viewsAfter(lastIndex, group, node);
            }
            require(views.stream().allMatch(isExpected), "A view has a problem", node, views);
        }
    }

    /** Returns the views of a replica once it has applied {@code index}. */
    private List<ViewStatus> viewsAfter(long index, String group, NodeId node) {
        Supplier<ReplicaStatus> status = () -> cluster.retry(
                "A member has no status",
                () -> cluster.commands().operations().status(group, SimulatedCluster.addressOf(node), TIMEOUT));
        cluster.await(
                "A member did not catch up", () -> index == 0 || status.get().appliedIndex() >= index, () -> node);
        return status.get().views();
    }

    /** Returns the entities for whose states {@link CartView#FAILING} throws. */
    Set<String> brokenIn(Map<String, View> states) {
        return states.entrySet().stream()
                .filter(state -> isBroken(CartView.FAILING, state.getKey(), state.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private boolean isBroken(CartView view, String entityId, View state) {
        return view == CartView.FAILING
                && Objects.requireNonNull(models.get(entityId)).breaksView(state);
    }

    private void checkSkipAndDistinct(ViewQuery<Entry> query, List<Row> expected) {
        int skip = random.below(expected.size() + 1);
        var page = cluster.retry("A query keeps failing", () -> query.skip(skip).page(2, TIMEOUT));
        requireEqual(
                "An offset is wrong",
                expected.stream().skip(skip).limit(2).toList(),
                page.rows().stream().map(ViewChecker::rowOf).toList(),
                skip);
        var buckets = cluster.retry("A query keeps failing", () -> query.distinct(4, TIMEOUT));
        requireEqual(
                "Distinct values are wrong",
                expected.stream().map(Row::bucket).distinct().toList(),
                buckets,
                expected);
    }

    /** Requires that each entity's part of each answer is that of a state which the entity had during the query. */
    void checkAnswers(
            HistoryChecker history, Map<String, Long> erasures, long validFromNanos, Iterable<String> entityIds) {
        boolean mayHaveNone = !program.has(Feature.VIEWS) || !cluster.isFailureFree() || program.has(Operation.UPGRADE);
        require(mayHaveNone || !answers.isEmpty(), "No query was answered");
        for (Answer answer : answers) {
            Query query = answer.query;
            List<Row> rows = answer.result.rows;
            requireEqual(
                    "Rows are out of order", rows.stream().sorted(query.order()).toList(), rows, answer);
            if (answer.sentNanos <= validFromNanos) {
                continue;
            }
            int maxRows = query.view == CartView.LARGE ? CartView.MAX_ROWS : 2;
            long minCount = 0;
            long maxCount = 0;
            for (String id : entityIds) {
                long erasedNanos = erasures.getOrDefault(id, -1L);
                if (erasedNanos >= 0 && (answer.sentNanos <= erasedNanos || query.level.compareTo(Level.LEASE) > 0)) {
                    maxCount += maxRows; // Its states are unknown.
                    continue;
                }
                boolean isSkipped = answer.result.skipped.contains(id);
                if (isSkipped && id.equals(ProgramRequests.IDLE_ENTITY) && program.has(Operation.UPDATE)) {
                    maxCount++; // It fails on a faulty canary.
                    continue;
                }
                List<View> states = history.statesBetween(id, request -> isCovered(request, answer), answer.endedNanos);
                require(
                        states.stream().anyMatch(state -> isBroken(query.view, id, state) == isSkipped),
                        "A query names the wrong entities as skipped",
                        id,
                        answer);
                List<List<Row>> candidates = states.stream()
                        .filter(state -> isSkipped || !isBroken(query.view, id, state))
                        .map(state -> isBroken(query.view, id, state) ? List.<Row>of() : query.rowsOf(id, state))
                        .toList();
                check(rows.stream().filter(row -> row.entityId().equals(id)).toList(), candidates, answer);
                minCount += candidates.stream().mapToInt(List::size).min().orElseThrow();
                maxCount += candidates.stream().mapToInt(List::size).max().orElseThrow();
            }
            require(answer.result.count >= minCount && answer.result.count <= maxCount, "A count is wrong", answer);
        }
        answers.clear();
    }

    /** A token covers the replies to its own process. */
    private static boolean isCovered(Request write, Answer answer) {
        Level level = answer.query.level;
        long repliedNanos = level == Level.TOKEN ? write.repliedNanosIn(answer.sender) : write.repliedNanos;
        return level != Level.LOCAL && repliedNanos < answer.sentNanos;
    }

    /** Several pages may show several states, but have each key that all of these share. */
    private static void check(List<Row> rows, List<List<Row>> candidates, Answer answer) {
        boolean isRight = answer.query.pageSize == ViewQuery.MAX_PAGE_ROWS
                ? candidates.contains(rows)
                : rows.stream().allMatch(row -> candidates.stream().anyMatch(state -> state.contains(row)))
                        && candidates.getFirst().stream().allMatch(row -> {
                            var counts = candidates.stream()
                                    .mapToLong(state -> countOf(row, state))
                                    .summaryStatistics();
                            return countOf(row, rows) >= counts.getMin() && countOf(row, rows) <= counts.getMax();
                        });
        require(isRight, "A query is stale or wrong", answer, "expected one of " + candidates, "actual " + rows);
    }

    private static long countOf(Row key, List<Row> rows) {
        return rows.stream().filter(row -> ORDER.compare(row, key) == 0).count();
    }
}
