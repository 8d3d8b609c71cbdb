package org.uitto.tools.load;

import static org.uitto.tools.load.Requests.TIMEOUT;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.RecordLoad;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.kryo.KryoSerializable;
import org.uitto.platform.Platform;
import org.uitto.replicated.Consistency;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.ProgressBar;

/** Lets the nodes check and store rows. Every request can be repeated, because an id with an equal record is left alone. Blocks. */
public final class RecordLoader {
    private static final int MAX_BATCH_CHARS = 500_000;

    private final ClusterSharding sharding;
    private final Transactions transactions;
    private final EntityTypeKey<RecordCommand<KryoSerializable>> type;
    private final boolean isInSharedLog;
    private final SortedMap<Long, String> refusals;
    private final Requests requests;
    private final RecordLoad.Schema schema;

    private long storedCount;
    private long unchangedCount;

    /**
     * Reads the columns of a type.
     *
     * @param refusals receives the reason for each line that the nodes refuse
     */
    public RecordLoader(
            ActorSystem<?> system,
            String type,
            boolean isInSharedLog,
            SortedMap<Long, String> refusals,
            ProgressBar progress) {
        this.sharding = ClusterSharding.get(system);
        this.transactions = Transactions.of(system).withTimeout(TIMEOUT);
        this.type = RecordBehavior.typeKey(type);
        this.isInSharedLog = isInSharedLog;
        this.refusals = refusals;
        this.requests = new Requests(Platform.of(system), progress);
        this.schema = describe();
    }

    /** The factory of a type may refuse ids of another form. */
    private RecordLoad.Schema describe() {
        try {
            return describe("1")
                    .exceptionallyCompose(_ -> describe(new UUID(0, 0).toString()))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw new SqlFailure(
                    "Cannot read the fields of " + type.name() + ", which must be a type of records: "
                            + StageFailures.causeOf(e).getMessage(),
                    e);
        }
    }

    private CompletionStage<RecordLoad.Schema> describe(String id) {
        return entity(id).read(Consistency.linearizable(), RecordLoad.Describe::new, TIMEOUT);
    }

    private EntityRef<RecordCommand<KryoSerializable>> entity(String id) {
        return sharding.entityRefFor(type, id);
    }

    public RecordLoad.Schema schema() {
        return schema;
    }

    public long storedCount() {
        return storedCount;
    }

    /** Returns the number of rows whose ids already had an equal record. */
    public long unchangedCount() {
        return unchangedCount;
    }

    /**
     * Notes the rows that a write would refuse. Writes nothing.
     *
     * @return the rows that are not stored yet, in groups for {@link #store}
     */
    public List<List<Row>> check(List<Row> rows) {
        ConflictCheck conflicts = new ConflictCheck(sharding, type, requests, refusals);
        requests.pipeline(
                "Checking",
                batchesOf(rows.stream().map(List::of).toList()),
                row -> row,
                this::findingsOf,
                conflicts::add);
        List<List<Row>> groups = conflicts.finish(rows, schema.hash());
        unchangedCount = conflicts.unchangedCount();
        for (List<Row> cycle : groups) {
            if (cycle.size() > Writes.MAX_STEPS) {
                refusals.put(
                        cycle.stream().mapToLong(Row::line).min().orElseThrow(),
                        "it is one of " + cycle.size() + " rows that refer to each other in a cycle, but a transaction"
                                + " has at most " + Writes.MAX_STEPS
                                + " writes. Set one of these references afterwards");
            }
        }
        return groups;
    }

    /** Sends a command, because a read must fit into one message. */
    private CompletionStage<RecordLoad.Findings> findingsOf(List<Row> batch) {
        List<String> ids = batch.stream().map(Row::id).toList();
        List<String> cells = batch.stream().map(Row::cells).toList();
        return Requests.orRejection(
                CompletionStageConverter.direct(entity(ids.getFirst())
                        .<RecordLoad.Findings>ask(
                                replyTo -> new RecordLoad.Check<>(schema.hash(), ids, cells, replyTo), TIMEOUT)),
                rejection -> new RecordLoad.Findings(
                        Map.of(0, String.valueOf(rejection.getMessage())), List.of(), List.of(), List.of()));
    }

    /** Joins groups of rows into batches. A large row gets its own, so that a rejection names it. */
    private static List<List<Row>> batchesOf(List<List<Row>> groups) {
        List<List<Row>> batches = new ArrayList<>();
        long chars = 0;
        for (List<Row> group : groups) {
            long own = 0;
            for (Row row : group) {
                own += row.id().length() + row.cells().length();
            }
            if (batches.isEmpty()
                    || batches.getLast().size() + group.size() > Writes.MAX_STEPS
                    || chars + own > MAX_BATCH_CHARS) {
                batches.add(new ArrayList<>());
                chars = 0;
            }
            batches.getLast().addAll(group);
            chars += own;
        }
        return batches;
    }

    /** Stores the result of {@link #check}. It notes a row that a concurrent write has made invalid, and stores the others. */
    public void store(List<List<Row>> groups) {
        requests.pipeline(
                "Writing",
                batchesOf(groups),
                row -> row,
                batch -> isInSharedLog ? together(batch) : separately(batch),
                this::onWritten);
    }

    private Function<ActorRef<StatusReply<Boolean>>, RecordCommand<KryoSerializable>> commandOf(Row row) {
        return replyTo -> new RecordLoad.Store<>(schema.hash(), row.cells(), replyTo);
    }

    /** Returns the replies; none if the transaction is rejected. */
    private CompletionStage<List<StatusReply<Boolean>>> together(List<Row> batch) {
        List<Pending<StatusReply<Boolean>>> replies = new ArrayList<>();
        return Requests.orRejection(
                transactions
                        .submit(tx -> {
                            batch.forEach(row -> replies.add(tx.write(entity(row.id()), commandOf(row))));
                            return replies.getLast();
                        })
                        .thenApply(_ -> replies.stream().map(Pending::get).toList()),
                _ -> List.of());
    }

    private CompletionStage<List<StatusReply<Boolean>>> separately(List<Row> batch) {
        return StageResults.all(batch.stream()
                .map(row -> Requests.orRejection(
                        CompletionStageConverter.direct(entity(row.id()).ask(commandOf(row), TIMEOUT)),
                        StatusReply::error))
                .toList());
    }

    /** After a change of the leader, a batch may have overtaken that of its parents, which is stored by now. */
    private void onWritten(List<Row> batch, List<StatusReply<Boolean>> first) {
        List<StatusReply<Boolean>> second =
                first.isEmpty() ? requests.await(batch.getFirst(), () -> together(batch)) : first;
        List<StatusReply<Boolean>> replies =
                second.isEmpty() ? requests.await(batch.getFirst(), () -> separately(batch)) : second;
        for (int i = 0; i < batch.size(); i++) {
            StatusReply<Boolean> each = replies.get(i);
            if (each.isError()) {
                refusals.put(batch.get(i).line(), String.valueOf(each.getError().getMessage()));
            } else if (each.getValue()) {
                storedCount++;
            } else {
                unchangedCount++;
            }
        }
    }
}
