package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.records.RecordCommand;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.text.internal.Durations;

/** Runs the reads of one attempt, and keeps the steps that check them at its commit. Not thread-safe. */
final class ReadSteps implements Reads {
    private static final byte[] NOT_COMPARED = {};
    private static final TransactionSender.RequestFactory READ =
            TransactionKey.NONE.reading(Transact.Mode.READ, List.of());

    /** The leader holds the replies of parallel reads in memory. */
    private static final int MAX_PARALLEL_READS = 50;

    /** The most prefixes and entities that the leader checks for one commit. A further query protects its whole type. */
    private static final int MAX_PROTECTED = 50_000;

    /** The number of reads from an attempt's cache at which {@link #onRepeatedRead} starts to check. */
    private static final int MANY_REPEATED_READS = 128;

    final List<TransactionStep> steps = new ArrayList<>(4);
    final List<byte[]> hashes = new ArrayList<>(4);
    private final TransactionClient client;
    private final Duration timeout;
    private final WriteSteps writes;
    private final long startNanos;
    private long repeatedReadCount;
    private int checkedStepCount;
    private int protectedCount;

    /** The conflict that has ended the function early; null if none has. */
    TransactionOutcome.@Nullable Conflict conflict;

    ReadSteps(TransactionClient client, Duration timeout, WriteSteps writes) {
        this.writes = writes;
        this.client = client;
        this.timeout = timeout;
        this.startNanos = client.node.nanoTime();
    }

    /**
     * Ends a function that keeps reading the same records. Values from different moments can form a cycle that no state
     * had, and no limit counts such reads. The reads are checked whenever the count has doubled.
     */
    @Override
    public void onRepeatedRead() {
        if (++repeatedReadCount < MANY_REPEATED_READS) {
            return;
        } else if (conflict == null && Long.bitCount(repeatedReadCount) == 1 && checkedStepCount < steps.size()) {
            checkedStepCount = steps.size();
            TransactionOutcome outcome = await(check(TransactionKey.NONE));
            conflict = outcome instanceof TransactionOutcome.Conflict found ? found : null;
        }
        if (conflict != null) {
            throw writes.abort(new ReplicationException.Conflict(
                    "This attempt of the transaction has ended, because " + subjectOf(conflict) + " has changed."));
        } else if (client.node.nanoTime() - startNanos > timeout.toNanos()) {
            throw writes.abort(new IllegalStateException(
                    "The transaction had no effect, because its function was still reading after its timeout of "
                            + Durations.format(timeout) + ", and had repeated " + repeatedReadCount
                            + " reads. Check it for an endless loop, or raise the limit with withTimeout."));
        }
    }

    /** Asks the leader whether all reads still hold, and whether {@code key} has an outcome. */
    CompletionStage<TransactionOutcome> check(TransactionKey key) {
        return client.sender.send(
                List.copyOf(steps),
                Transact.Mode.CHECK,
                key.reading(Transact.Mode.CHECK, List.copyOf(hashes)),
                timeout);
    }

    /** Returns whether the attempt has seen a single moment, so that there is nothing to check unless it writes. */
    boolean isAtomic() {
        return hashes.isEmpty() || (hashes.size() == 1 && hashes.getFirst().length > 0);
    }

    /** Returns the reply to a command, which the commit must get again. */
    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        writes.requireRoom(steps.size(), "reads");
        TransactionStep step = client.step(type, command);
        var outcome = (TransactionOutcome.Done) await(send(step));
        add(step, outcome.bytes());
        return outcome.values().getFirst();
    }

    private void add(TransactionStep step, byte[] hash) {
        if (!steps.isEmpty()) {
            client.sender.requireOneLog(steps.getFirst(), step);
        }
        steps.add(step);
        hashes.add(hash);
    }

    private CompletionStage<TransactionOutcome> send(TransactionStep step) {
        return client.sender.send(List.of(step), Transact.Mode.READ, READ, timeout);
    }

    <T> T await(CompletionStage<T> request) {
        try {
            return client.awaitRead(request, timeout);
        } catch (RuntimeException e) {
            throw writes.abort(e); // It may depend on the state, and the commit cannot check it.
        }
    }

    /**
     * Runs a read of records. Only the leader knows whether their type has records, and Uitto 0.7 has no code for that.
     * The failure of any other handler names the class of the command, which is part of the protocol.
     */
    private <T> T ofRecords(EntityTypeKey<?> type, Supplier<T> read) {
        try {
            return read.get();
        } catch (ReplicationException.Rejected e) {
            throw String.valueOf(e.getMessage()).contains(RecordCommand.Get.class.getName())
                    ? writes.abort(new IllegalStateException(
                            "The transaction had no effect, because " + type.name()
                                    + " is not a type of records, which get, find, list and all need. Use rows and read for other entities.",
                            e))
                    : e;
        }
    }

    private ShardingEnvelope<?> getOf(String id) {
        return new ShardingEnvelope<>(id, new RecordCommand.Get<>(client.noReplyTo()));
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        return (RecordCommand.Current<?>) ofRecords(type, () -> read(type, getOf(id)));
    }

    /** The query protects them, so the commit does not repeat these reads. */
    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        List<RecordCommand.Current<?>> replies = new ArrayList<>(ids.size());
        for (int first = 0; first < ids.size(); first += MAX_PARALLEL_READS) {
            List<CompletionStage<TransactionOutcome>> sent =
                    ids.subList(first, Math.min(ids.size(), first + MAX_PARALLEL_READS)).stream()
                            .map(id -> send(client.step(type, getOf(id))))
                            .toList();
            for (TransactionOutcome outcome : ofRecords(type, () -> await(StageResults.all(sent)))) {
                replies.add((RecordCommand.Current<?>) outcome.values().getFirst());
            }
        }
        return replies;
    }

    private RangeCommand.Mark watch(EntityTypeKey<?> type) {
        writes.requireRoom(steps.size(), "reads");
        return (RangeCommand.Mark) await(send(client.step(type, new RangeCommand.Watch<>(client.noReplyTo()))))
                .values()
                .getFirst();
    }

    private void protect(
            EntityTypeKey<?> type,
            RangeCommand.Mark mark,
            Optional<RangeCommand.Selection> view,
            List<String> entityIds) {
        int size = entityIds.size()
                + view.map(selection -> selection.merged().size()).orElse(0);
        boolean fits = protectedCount + size <= MAX_PROTECTED;
        protectedCount += fits ? size : 0;
        var check = fits
                ? new RangeCommand.Check<>(mark, view, entityIds, client.noReplyTo())
                : new RangeCommand.Check<>(mark, Optional.empty(), List.of(), client.noReplyTo());
        add(client.step(type, check), NOT_COMPARED);
    }

    /** Runs a query and protects its range. Without a limit, it must have at most one page. */
    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> given, OptionalInt limit) {
        ViewQuery<Value> query = given.withConsistency(Consistency.linearizable());
        View<?, ?> view = query.view();
        RangeCommand.Mark mark = watch(view.typeKey());
        ViewPage<Value> page = await(query.page(limit.orElse(ViewQuery.MAX_PAGE_ROWS), timeout));
        List<ViewRow<Value>> rows = page.rows();
        boolean hasMore = page.next().isPresent()
                && (limit.isPresent()
                        || !await(query.page(1, page.next(), timeout)).rows().isEmpty());
        if (hasMore && limit.isEmpty()) {
            throw writes.tooMany("rows of the " + view);
        }
        protectRows(query, mark, rows, hasMore);
        return rows;
    }

    /** Protects the range from its start, and to its end unless it {@code hasMore} rows. */
    private void protectRows(
            ViewQuery<?> query, RangeCommand.Mark mark, List<? extends ViewRow<?>> rows, boolean hasMore) {
        byte[] lastKey = hasMore ? rows.getLast().key().toBytes() : NOT_COMPARED;
        protect(
                query.view().typeKey(),
                mark,
                Optional.of(RangeCommand.Selection.of(ViewKeys.of(query.view()), query.rangeInTransaction(), lastKey)),
                rows.stream().map(ViewRow::entityId).distinct().toList());
    }

    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        ViewQuery<Value> query = request.query.withConsistency(Consistency.linearizable());
        RangeCommand.Mark mark = watch(query.view().typeKey());
        ViewPage<Value> page = await(query.page(request.limit, request.cursor, timeout));
        protectRows(query, mark, page.rows(), page.next().isPresent());
        return page;
    }

    @Override
    public long count(ViewQuery<?> query) {
        View<?, ?> view = query.view();
        RangeCommand.Mark mark = watch(view.typeKey());
        long count = await(query.withConsistency(Consistency.linearizable()).count(timeout));
        var selection = RangeCommand.Selection.of(
                RangeCommand.movesOf(ViewKeys.of(view)), query.rangeInTransaction(), NOT_COMPARED);
        protect(view.typeKey(), mark, Optional.of(selection), List.of());
        return count;
    }

    /** Lists all entities of a type, and protects the whole type. */
    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        RangeCommand.Mark mark = watch(type);
        Set<String> ids = new TreeSet<>();
        Optional<String> next = Optional.empty();
        do {
            EntityPage page = await(client.sharding.entityIds(type, next, ViewQuery.MAX_PAGE_ROWS, timeout));
            ids.addAll(page.entityIds());
            next = page.next();
            if (ids.size() > ViewQuery.MAX_PAGE_ROWS) {
                throw writes.tooMany("records of " + type.name());
            }
        } while (next.isPresent());
        protect(type, mark, Optional.empty(), List.of());
        return List.copyOf(ids);
    }

    /** Returns the owner of a unique key, and protects that result. */
    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        var lookup = new UniqueCommand.Lookup<>(
                unique.name(), unique.version(), key.toBytes(), client.<UniqueCommand.Owner>noReplyTo());
        UniqueCommand.Owner owner = (UniqueCommand.Owner) read(unique.typeKey(), lookup);
        if (!owner.delay().isEmpty()) {
            // This waits for the index. The commit then finds another reply, so the function runs again.
            return await(client.sharding.lookup(unique, key, timeout));
        }
        return Optional.of(owner.entityId()).filter(id -> !id.isEmpty());
    }

    /** Names what has changed in a conflict. */
    String subjectOf(TransactionOutcome.Conflict conflict) {
        TransactionStep step = steps.get(conflict.read());
        return conflict.entityId().isEmpty()
                ? step.target()
                : TransactionStep.describe(step.type(), conflict.entityId());
    }
}
