package org.uitto.entity.internal.cascade;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.cascade.DeletionPlan.Node;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * One call of {@code Records.deleteInBatches}. It reads a {@link DeletionPlan}, and sends it as {@link DeleteBatch}es. It
 * starts again if other writes have outdated the plan. Its steps follow each other on any thread.
 */
final class BatchedDeletion {
    /** The number of times that it starts again without having deleted a record. */
    private static final int MAX_RESTARTS = 5;

    private record Search(Reference reference, ViewQuery<?> query, Optional<String> cursor) {}

    private final ClusterSharding sharding;
    private final TableCatalog catalog;
    private final Transactions transactions;
    private final Duration timeout;
    private final Executor executor;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final Deque<Search> searches = new ArrayDeque<>();

    /** The ids in the plan whose children no search covers yet. */
    private final Map<EntityTypeKey<?>, List<String>> unsearched = new LinkedHashMap<>();

    private DeletionPlan plan;
    private int restartCount;

    /** Halved whenever large records have exceeded the size of a log entry. */
    private int maxWrites = DeleteBatch.MAX_STEPS;

    BatchedDeletion(
            ActorSystem<?> system,
            Transactions transactions,
            Duration timeout,
            Executor executor,
            EntityTypeKey<?> type,
            String id) {
        this.sharding = ClusterSharding.get(system);
        this.catalog = TableCatalog.of(system);
        this.transactions = transactions;
        this.timeout = timeout;
        this.executor = executor;
        this.plan = new DeletionPlan(type, id);
    }

    /** The orphans of a record that does not exist stay, as with {@code delete}. */
    CompletableFuture<Boolean> start() {
        then(sharding.getRecords(plan.root.type, List.of(plan.root.id), timeout), found -> {
            if (found.isEmpty()) {
                result.complete(restartCount > 0);
            } else {
                unsearched.put(plan.root.type, List.of(plan.root.id));
                search();
            }
        });
        return result;
    }

    private <T> void then(CompletionStage<T> request, Consumer<T> next) {
        then(request, next, result::completeExceptionally);
    }

    private <T> void then(CompletionStage<T> request, Consumer<T> next, Consumer<Throwable> onFailure) {
        request.whenCompleteAsync(
                (value, failure) -> {
                    try {
                        if (failure != null) {
                            onFailure.accept(StageFailures.causeOf(failure));
                        } else if (!result.isDone()) {
                            next.accept(value);
                        }
                    } catch (RuntimeException | Error e) {
                        result.completeExceptionally(e);
                    }
                },
                executor);
    }

    private void search() {
        if (searches.isEmpty()) {
            unsearched.forEach(this::addSearches);
            unsearched.clear();
        }
        Search next = searches.poll();
        if (next == null) {
            List<List<Node>> groups = plan.groups();
            groups.forEach(this::requireFits);
            send(groups);
            return;
        }
        then(next.query.page(ViewQuery.MAX_PAGE_ROWS, next.cursor, timeout), page -> {
            for (ViewRow<?> row : page.rows()) {
                if (plan.add(next.reference, row.entityId(), Objects.requireNonNull(Reference.parentIn(row.key())))) {
                    unsearched
                            .computeIfAbsent(next.reference.child(), _ -> new ArrayList<>())
                            .add(row.entityId());
                }
            }
            if (page.next().isPresent()) {
                searches.push(new Search(next.reference, next.query, page.next()));
            }
            search();
        });
    }

    private void addSearches(EntityTypeKey<?> type, List<String> ids) {
        for (Reference reference : catalog.fromChildren(type)) {
            if (!DeletionPlan.needsNoOrder(catalog, reference)) {
                ViewQuery<?> all = sharding.query(reference.view());
                reference
                        .prefixesOf(ids)
                        .forEach(some -> searches.add(new Search(reference, all.prefixes(some), Optional.empty())));
            }
        }
    }

    private void requireFits(List<Node> group) {
        if (group.size() > 1 && new Batch().add(group) > Writes.MAX_STEPS) {
            throw new IllegalStateException(
                    "Nothing was deleted, because " + group.getFirst().type.name() + " \""
                            + group.getFirst().id + "\" is one of " + group.size()
                            + " records that refer to each other in a"
                            + " cycle, which exceeds a transaction. Change one of these references first, or give it onDelete = CLEAR.");
        }
    }

    private void send(List<List<Node>> groups) {
        if (groups.isEmpty()) {
            result.complete(true);
            return;
        }
        Batch batch = new Batch();
        int count = 0;
        while (count < groups.size() && batch.add(groups.get(count)) <= DeleteBatch.MAX_STEPS) {
            count++;
        }
        then(
                transactions.call(new DeleteBatch(
                        List.copyOf(batch.records),
                        List.copyOf(batch.groups.subList(0, Math.max(1, count))),
                        maxWrites)),
                done -> {
                    if (done == DeleteBatch.OUTDATED) {
                        restart(new ReplicationException.Conflict("The deletion of " + plan.root.type.name() + " \""
                                + plan.root.id + "\" has stopped, because other writes keep changing its children."
                                + " Some may be deleted. Repeat it."));
                    } else {
                        restartCount = Math.min(restartCount, 1);
                        send(groups.subList(done, groups.size()));
                    }
                },
                failure -> {
                    if (failure instanceof ReplicationException.BrokenReference) {
                        restart(failure);
                    } else if (ErrorCode.of(failure) == ErrorCode.TOO_LARGE && maxWrites > 1) {
                        maxWrites /= 2;
                        send(groups);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
    }

    private void restart(Throwable reason) {
        if (++restartCount > MAX_RESTARTS) {
            result.completeExceptionally(reason);
        } else {
            plan = new DeletionPlan(plan.root.type, plan.root.id);
            var _ = start();
        }
    }

    /** The contents of one {@link DeleteBatch}. */
    private final class Batch {
        /** A deep chain has more ancestors than a transaction can read, so a batch checks only the nearest. */
        private static final int MAX_ANCESTORS = 100;

        private final List<DeleteBatch.Planned> records = new ArrayList<>();
        private final List<List<Integer>> groups = new ArrayList<>();
        private final Map<Node, Integer> positions = new HashMap<>();
        private int readCount;

        /** Returns the number of reads that the batch has with this group. */
        int add(List<Node> group) {
            groups.add(
                    group.stream().map(node -> positionOf(node, MAX_ANCESTORS)).toList());
            group.forEach(node -> readCount += DeleteBatch.readsOf(catalog, node.type) - 1);
            return readCount + records.size();
        }

        private int positionOf(Node node, int ancestorCount) {
            Integer known = positions.get(node);
            if (known != null) {
                return known;
            }
            int parent = node.parent == null || ancestorCount == 0 ? -1 : positionOf(node.parent, ancestorCount - 1);
            records.add(new DeleteBatch.Planned(
                    node.type.name(), node.id, node.cause == null ? "" : node.cause.constraintName(), parent));
            positions.put(node, records.size() - 1);
            return records.size() - 1;
        }
    }
}
