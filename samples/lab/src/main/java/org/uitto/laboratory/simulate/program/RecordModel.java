package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;
import static org.uitto.laboratory.simulate.program.HistoryChecker.requireEqual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.events.EventEnvelope;
import org.uitto.laboratory.simulate.program.RecordType.Item;
import org.uitto.laboratory.simulate.program.RecordType.Step;

/**
 * The reference model of {@link RecordType}: a sorted map. The stream supplies only the order of the transactions,
 * because the first change of each names it. Their steps then give all changes and results.
 */
final class RecordModel {
    /** A change; {@code value} is empty for a deletion. */
    private record Change(String id, Optional<?> value) {}

    /** The records after each log entry that has changed one. */
    final NavigableMap<Long, Map<String, Item>> states = new TreeMap<>(Map.of(0L, Map.of()));

    /** The log entry of each transaction that has changed a record. */
    final Map<TransactionCall, Long> indexes = new HashMap<>();

    /** Throws an {@link AssertionError} unless each entry has the changes of one transaction, and no other has. */
    RecordModel(List<TransactionCall> calls, List<EventEnvelope<EntityEvent>> stream) {
        NavigableMap<Long, List<Change>> entries = new TreeMap<>();
        for (EventEnvelope<EntityEvent> envelope : stream) {
            if (envelope.event() instanceof EntityEvent.Happened happened) {
                entries.computeIfAbsent(envelope.offset().index(), _ -> new ArrayList<>())
                        .add(new Change(happened.entityId(), ((RecordBehavior.Changed<?>) happened.event()).value()));
            }
        }
        entries.forEach((index, changes) -> {
            Optional<?> first = changes.getFirst().value;
            require(first.isPresent(), "A transaction lacks its first change of a record", changes);
            TransactionCall call = calls.get((int) ((Item) first.orElseThrow()).writer());
            require(indexes.put(call, index) == null, "A transaction has changed records twice", call);
            Map<String, Item> records = new TreeMap<>(states.lastEntry().getValue());
            List<Change> expected = new ArrayList<>();
            call.recordWrites.forEach(step -> apply(call, step, records, expected));
            requireEqual("The changes of records are wrong", expected, changes, call);
            states.put(index, records);
        });
    }

    /** Requires that {@code read} returns the records after the last entry. */
    void checkFinalStates(Function<String, Optional<Item>> read) {
        Map<String, Item> last = states.lastEntry().getValue();
        RecordType.IDS.forEach(id -> requireEqual(
                "The final state of a record is wrong", Optional.ofNullable(last.get(id)), read.apply(id), id));
    }

    /** Returns the results of the steps of {@code call}, if it starts with the records {@code before}. */
    static List<Object> resultsOf(TransactionCall call, Map<String, Item> before) {
        Map<String, Item> records = new TreeMap<>(before);
        List<Object> results = new ArrayList<>();
        call.recordReads.forEach(step -> results.add(apply(call, step, records, new ArrayList<>())));
        call.recordWrites.forEach(step -> results.add(apply(call, step, records, new ArrayList<>())));
        return results;
    }

    private static Object apply(TransactionCall call, Step step, Map<String, Item> records, List<Change> changes) {
        Optional<Item> stored = Optional.ofNullable(records.get(step.id()));
        Optional<Item> created = Optional.of(Item.created(call.id, step.bucket()));
        Function<Optional<Item>, Boolean> store = value -> {
            records.compute(step.id(), (_, _) -> value.orElse(null));
            return changes.add(new Change(step.id(), value));
        };
        return switch (step.method()) {
            case LIST, PAGES, ALL ->
                records.entrySet().stream()
                        .filter(each -> step.method() == RecordType.Method.ALL
                                || each.getValue().bucket() == step.bucket())
                        .map(Map.Entry::copyOf)
                        .toList();
            case COUNT ->
                records.values().stream()
                        .filter(item -> item.bucket() == step.bucket())
                        .count();
            case GET -> stored;
            case PUT -> store.apply(created);
            case UPDATE -> {
                Optional<Item> updated = stored.map(item -> new Item(
                        call.id,
                        step.bucket(),
                        Stream.concat(item.updaters().stream(), Stream.of(call.id))
                                .toList()));
                yield updated.isPresent() && store.apply(updated) ? updated : stored;
            }
            case DELETE -> stored.isPresent() && store.apply(Optional.empty());
            case CREATE -> stored.isEmpty() && store.apply(created);
        };
    }
}
