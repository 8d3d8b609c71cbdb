package org.uitto.tools.load;

import static org.uitto.entity.internal.columns.ScalarReader.quote;
import static org.uitto.tools.load.Requests.TIMEOUT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.internal.table.DependencyOrder;
import org.uitto.entity.internal.unique.UniqueClient;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordLoad;
import org.uitto.entity.records.RecordLoad.Match;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/** Checks the ids, unique keys and parents of a file's rows against each other, and against the stored records. Used once; blocks. */
final class ConflictCheck {
    private static final int READS_PER_BATCH = 250;

    private record UniqueKey(String constraint, int version, String bytes) {}

    private record Parent(String type, String id) {}

    private record Child(Row row, String field) {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Indexed(byte[] key, Row row) {}

    private final ClusterSharding sharding;
    private final EntityTypeKey<?> type;
    private final Requests requests;
    private final SortedMap<Long, String> refusals;
    private final Map<UniqueKey, List<Row>> rowsByKey = new LinkedHashMap<>();
    private final Map<Parent, List<Child>> children = new LinkedHashMap<>();

    private final List<Indexed> indexed = new ArrayList<>();

    /** The ids of the rows that are already stored. */
    private final Set<String> unchanged = new HashSet<>();

    ConflictCheck(
            ClusterSharding sharding, EntityTypeKey<?> type, Requests requests, SortedMap<Long, String> refusals) {
        this.sharding = sharding;
        this.type = type;
        this.requests = requests;
        this.refusals = refusals;
    }

    void add(List<Row> batch, RecordLoad.Findings findings) {
        findings.problems().forEach((row, problem) -> refuse(batch.get(row), problem));
        for (int i = 0; i < findings.indexKeys().size(); i++) {
            indexed.add(new Indexed(findings.indexKeys().get(i), batch.get(i)));
        }
        for (RecordLoad.KeyUse use : findings.keys()) {
            rowsByKey
                    .computeIfAbsent(new UniqueKey(use.constraint(), use.version(), use.key()), _ -> new ArrayList<>(1))
                    .add(batch.get(use.row()));
        }
        for (RecordLoad.ParentUse use : findings.parents()) {
            children.computeIfAbsent(new Parent(use.type(), use.id()), _ -> new ArrayList<>(1))
                    .add(new Child(batch.get(use.row()), use.field()));
        }
    }

    private void refuse(Row row, String reason) {
        refusals.putIfAbsent(row.line(), reason);
    }

    private boolean isNew(Row row) {
        return !unchanged.contains(row.id()) && !refusals.containsKey(row.line());
    }

    int unchangedCount() {
        return unchanged.size();
    }

    /** Returns the rows to write, with the parents first. Those of a group refer to each other in a cycle. */
    List<List<Row>> finish(List<Row> rows, int hash) {
        boolean isEmpty = requests.await(() -> sharding.count(type, TIMEOUT)) == 0;
        if (!isEmpty) {
            checkIds(rows.stream().filter(this::isNew).toList(), hash);
        }
        checkKeys(isEmpty);
        Map<Row, List<Row>> parents = checkParents(rows);
        // Every replica inserts faster in the order of an index.
        indexed.sort(Comparator.comparing(Indexed::key, Arrays::compareUnsigned));
        List<Row> due = indexed.stream().map(Indexed::row).filter(this::isNew).toList();
        return parents.isEmpty()
                ? due.stream().map(List::of).toList()
                : DependencyOrder.of(due, row -> parents.getOrDefault(row, List.of()));
    }

    private <E, T> void readEach(
            String activity,
            List<E> subjects,
            Function<E, Row> rowOf,
            Function<E, CompletionStage<T>> read,
            BiConsumer<E, T> onReply) {
        requests.pipeline(
                activity,
                subjects.stream().gather(Gatherers.windowFixed(READS_PER_BATCH)).toList(),
                rowOf,
                batch -> StageResults.all(batch.stream().map(read).toList()),
                (batch, replies) ->
                        IntStream.range(0, batch.size()).forEach(i -> onReply.accept(batch.get(i), replies.get(i))));
    }

    /** A record that has failed is different, and so is one whose id its type refuses. */
    private CompletionStage<Compared> compare(String table, String id, int hash, String cells) {
        return Requests.orRejection(
                CompletionStageConverter.direct(sharding.entityRefFor(RecordBehavior.typeKey(table), id)
                                .<Match>ask(replyTo -> new RecordLoad.Compare<>(hash, cells, replyTo), TIMEOUT))
                        .thenApply(match -> new Compared(match, RecordLoad.TAKEN_ID)),
                rejection -> new Compared(Match.DIFFERENT, String.valueOf(rejection.getMessage())));
    }

    /** @param problem the reason to refuse a row that is different */
    private record Compared(Match match, String problem) {}

    private void checkIds(List<Row> rows, int hash) {
        readEach(
                "Checking ids",
                rows,
                row -> row,
                row -> compare(type.name(), row.id(), hash, row.cells()),
                (row, stored) -> {
                    if (stored.match == Match.EQUAL) {
                        unchanged.add(row.id());
                    } else if (stored.match == Match.DIFFERENT) {
                        refuse(row, stored.problem);
                    }
                });
    }

    private void checkKeys(boolean isEmpty) {
        List<Map.Entry<UniqueKey, Row>> claims = new ArrayList<>();
        rowsByKey.forEach((key, all) -> {
            List<Row> rows = all.stream().filter(this::isNew).toList();
            rows.stream()
                    .skip(1)
                    .forEach(
                            row -> refuseKey(row, key, "line " + rows.getFirst().line()));
            if (!isEmpty && !rows.isEmpty()) {
                claims.add(Map.entry(key, rows.getFirst()));
            }
        });
        UniqueClient index = new UniqueClient(sharding.groupsOf(type), type);
        readEach(
                "Checking keys",
                claims,
                Map.Entry::getValue,
                claim -> Requests.orRejection(
                        index.lookup(
                                        claim.getKey().constraint,
                                        claim.getKey().version,
                                        Key.ofBytes(Base64.getDecoder().decode(claim.getKey().bytes)),
                                        TIMEOUT)
                                .thenApply(owner -> owner.filter(id ->
                                                !id.equals(claim.getValue().id()))
                                        .map(id -> "the record " + quote(id))),
                        rejection -> Optional.of("other records: " + rejection.getMessage())),
                (claim, owner) -> owner.ifPresent(text -> refuseKey(claim.getValue(), claim.getKey(), text)));
    }

    private void refuseKey(Row row, UniqueKey key, String owner) {
        refuse(row, "its unique key " + key.constraint + " is also that of " + owner);
    }

    /** Returns the parents of each new row among the new rows. */
    private Map<Row, List<Row>> checkParents(List<Row> rows) {
        Map<String, Row> byId = children.keySet().stream().anyMatch(parent -> parent.type.equals(type.name()))
                ? rows.stream().collect(Collectors.toMap(Row::id, Function.identity()))
                : Map.of();
        Map<Row, List<Row>> inFile = new HashMap<>();
        List<Map.Entry<Parent, List<Child>>> outside = new ArrayList<>();
        children.forEach((parent, all) -> {
            all.removeIf(child -> !isNew(child.row));
            Row row = parent.type.equals(type.name()) ? byId.get(parent.id) : null;
            if (row == null && !all.isEmpty()) {
                outside.add(Map.entry(parent, all));
            } else if (row != null && isNew(row)) {
                all.forEach(child -> inFile.computeIfAbsent(child.row, _ -> new ArrayList<>(1))
                        .add(row));
            }
        });
        readEach(
                "Checking parents",
                outside,
                each -> each.getValue().getFirst().row,
                each -> exists(each.getKey()),
                (each, exists) -> {
                    for (Child child : exists ? List.<Child>of() : each.getValue()) {
                        refuse(
                                child.row,
                                child.field + ": there is no " + each.getKey().type + " " + quote(each.getKey().id));
                    }
                });
        return inFile;
    }

    private CompletionStage<Boolean> exists(Parent parent) {
        return parent.id.isEmpty() || parent.id.length() > PostCommitSideEffect.Send.MAX_ID_LENGTH
                ? CompletableFuture.completedFuture(false)
                : compare(parent.type, parent.id, 0, "").thenApply(stored -> stored.match != Match.ABSENT);
    }
}
