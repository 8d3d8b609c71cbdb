package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.CartView.Row;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.RecordType.Item;
import org.uitto.laboratory.simulate.program.TransactionCall.Observation;
import org.uitto.laboratory.simulate.program.TransactionCall.Query;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * Checks that the transactions of a run are strictly serializable. The {@link HistoryChecker} has accepted each write as a command, and the offsets of
 * the stream give the serial order. So all writes of a transaction must be in one entry, and its reads and rows must be the model's just before that.
 * One without writes must have seen the model at one entry between its start and its end.
 */
final class TransactionChecker {
    /** The model between two log entries. */
    private record Moment(Map<String, View> carts, Map<String, Item> records) {}

    private final Program program;
    private final EntityCluster cluster;
    private final RecordModel records;

    /** Whether a move has given carts offsets that are not indexes of the shared log. */
    private final boolean isMoved;

    private final Map<String, Long> erasedNanos;
    private final long undoneNanos;

    /** The states of all entities after each log entry that has changed one. */
    private final NavigableMap<Long, Map<String, View>> states = new TreeMap<>(Map.of(0L, Map.of()));

    private final Map<Request, EventOffset> offsets = new HashMap<>();

    /** @param undoneNanos the last time at which requests may have been undone */
    TransactionChecker(
            Program program,
            EntityCluster cluster,
            HistoryChecker history,
            List<EventEnvelope<EntityEvent>> stream,
            RecordModel records,
            Map<String, Long> erasedNanos,
            long undoneNanos) {
        this.program = program;
        this.cluster = cluster;
        this.records = records;
        this.isMoved = stream.stream().anyMatch(envelope -> groupOf(envelope.offset()) > 0);

        this.erasedNanos = erasedNanos;
        this.undoneNanos = undoneNanos;
        Map<String, View> current = new HashMap<>();
        for (EventEnvelope<EntityEvent> envelope : stream) {
            HistoryChecker.Handled handled = history.byFirstEvent.get(envelope.event());
            if (handled != null) {
                current.put(envelope.event().entityId(), handled.stateAfter());
                states.put(envelope.offset().index(), Map.copyOf(current));
                handled.request().ifPresent(request -> offsets.put(request, envelope.offset()));
            }
        }
    }

    void check(TransactionCall call) {
        call.failures.forEach(
                failure -> require(isAllowed(call, failure), "A transaction failed", call, ErrorCode.of(failure)));
        boolean mayBeUndone = call.sentNanos <= undoneNanos;
        require(mayBeUndone || call.results.stream().distinct().count() <= 1, "A repeat has another result", call);
        List<EventOffset> own = call.writes.stream()
                .filter(offsets::containsKey)
                .map(offsets::get)
                .toList();
        Long recordIndex = records.indexes.get(call);
        if (!own.isEmpty() || recordIndex != null) {
            long logIndex = recordIndex != null ? recordIndex : logIndexOf(own.getFirst());
            checkAtomicity(call, own, logIndex);
            checkReads(call, momentsBefore(call, own, logIndex), mayBeUndone);
            count(call, call.form());
        } else if (!call.recordWrites.isEmpty()) {
            require(mayBeUndone || call.results.isEmpty(), "A confirmed transaction has no effect", call);
        } else if (call.writes.isEmpty() && !mayBeUndone && hasCheckedReads(call)) {
            checkReads(call, momentsDuring(call), false);
            count(call, call.isRead ? "READ" : "READ ONLY");
        }
        if (call.isDelayed && call.isRefusedLast) {
            count(call, "DELAYED AND REFUSED");
        }
        if (!call.isProcedure && call.observations.size() > call.callCount) {
            cluster.count("TRANSACTION: CONFLICT");
        }
        for (Throwable failure : call.failures) {
            count(
                    call,
                    TransactionCall.isOutsideLog(failure)
                            ? "OUTSIDE THE LOG"
                            : failure.getClass().getSimpleName());
        }
    }

    private void count(TransactionCall call, String outcome) {
        cluster.count((call.isProcedure ? "PROCEDURE: " : "TRANSACTION: ") + outcome);
    }

    private static boolean hasCheckedReads(TransactionCall call) {
        return !call.results.isEmpty()
                || call.failures.stream().anyMatch(TransactionRequests.Aborted.class::isInstance);
    }

    private boolean mayBeErased(TransactionCall call, String entityId) {
        return call.sentNanos <= erasedNanos.getOrDefault(entityId, -1L);
    }

    /** Returns the number of the group that has logged an event. Each move creates a new one. */
    private static int groupOf(EventOffset offset) {
        return IntStream.range(0, offset.groups().size())
                .filter(number -> offset.groups().get(number).index() > 0)
                .max()
                .orElse(0);
    }

    /** After a move, the index of an offset is raised, and its last position is that in the log. */
    private static long logIndexOf(EventOffset offset) {
        return (offset.groups().isEmpty() ? offset : offset.groups().get(groupOf(offset))).index();
    }

    private void checkAtomicity(TransactionCall call, List<EventOffset> own, long logIndex) {
        require(
                call.writes.stream().allMatch(write -> offsets.containsKey(write) || mayBeErased(call, write.entityId))
                        && records.indexes.containsKey(call) == !call.recordWrites.isEmpty(),
                "A transaction has only some of its effects",
                call);
        require(call.sentNanos <= undoneNanos || !call.isDenied(), "A transaction that was refused took effect", call);
        call.counters.forEach(type -> require(
                type.mayHaveEventAt(logIndex),
                "A transaction lacks its effect on another type",
                call,
                type.key.name()));
        if (own.isEmpty()) {
            return;
        }
        long index = own.getFirst().index();
        require(
                own.stream().allMatch(offset -> offset.index() == index && logIndexOf(offset) == logIndex)
                        && own.equals(own.stream().sorted().toList()),
                "The writes of a transaction are not in order in one entry",
                call,
                own);
        require(
                offsets.entrySet().stream()
                        .allMatch(other -> other.getValue().index() != index || call.writes.contains(other.getKey())),
                "Another command is inside a transaction",
                call);
        int group = groupOf(own.getFirst());
        require(cluster.groupOf(group).equals(cluster.groupOf(0)), "A transaction took effect outside the log", call);
        if (group > 0) {
            count(call, "AFTER A MOVE");
        }
    }

    /** Returns the model just before the entry of a transaction. After a move, only a write to a cart shows that place among the carts' events. */
    private List<Moment> momentsBefore(TransactionCall call, List<EventOffset> own, long logIndex) {
        long index = own.isEmpty() ? logIndex : own.getFirst().index();
        boolean isPlaceKnown = !own.isEmpty() || !isMoved;
        require(
                (!isPlaceKnown || index > firstIndexOf(call)) && logIndex > firstRecordIndexOf(call),
                "A transaction precedes a command that had ended before it",
                call);
        Map<String, Item> items = records.states.lowerEntry(logIndex).getValue();
        return (isPlaceKnown
                        ? List.of(states.lowerEntry(index).getValue())
                        : states.tailMap(firstIndexOf(call)).values())
                .stream().map(carts -> new Moment(carts, items)).toList();
    }

    /** Returns the model at each entry between the start and the end of a call. After a move, carts and records have no common order. */
    private List<Moment> momentsDuring(TransactionCall call) {
        var ofRecords = records.states.subMap(firstRecordIndexOf(call), endRecordIndexOf(call));
        List<Moment> moments = new ArrayList<>();
        states.subMap(firstIndexOf(call), endIndexOf(call))
                .forEach((index, carts) -> ofRecords.forEach((recordIndex, items) -> {
                    long later = Math.max(index, recordIndex);
                    if (isMoved
                            || (index.equals(states.floorKey(later))
                                    && recordIndex.equals(records.states.floorKey(later)))) {
                        moments.add(new Moment(carts, items));
                    }
                }));
        return moments;
    }

    /** Like {@link #endIndexOf}, for the changes of records. */
    private long endRecordIndexOf(TransactionCall call) {
        return records.indexes.entrySet().stream()
                .filter(each -> each.getKey().sentNanos > call.endedNanos)
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Like {@link #firstIndexOf}, for the changes of records. */
    private long firstRecordIndexOf(TransactionCall call) {
        return records.indexes.entrySet().stream()
                .filter(each -> !each.getKey().results.isEmpty()
                        && each.getKey().sentNanos > undoneNanos
                        && each.getKey().endedNanos < call.sentNanos)
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    /** Returns the last entry of a command that had ended when {@code call} started. */
    private long firstIndexOf(TransactionCall call) {
        return offsets.entrySet().stream()
                .filter(each -> each.getKey().committedByNanos() < call.sentNanos && call.sentNanos > undoneNanos)
                .mapToLong(each -> each.getValue().index())
                .max()
                .orElse(0);
    }

    /** Returns the first entry of a command that started after {@code call} had ended. */
    private long endIndexOf(TransactionCall call) {
        return offsets.entrySet().stream()
                .filter(each -> each.getKey().sentNanos > call.endedNanos)
                .mapToLong(each -> each.getValue().index())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The result or the exception names the attempt that counts. Without one, any attempt may have been committed. */
    private void checkReads(TransactionCall call, List<Moment> moments, boolean mayBeUndone) {
        if (!call.isRun) {
            return;
        }
        List<Observation> candidates = !call.results.isEmpty() && !mayBeUndone
                ? List.of(call.observations.get((Integer) call.results.getFirst()))
                : call.isAborting && call.failures.getFirst() instanceof TransactionRequests.Aborted aborted
                        ? List.of(call.observations.get(aborted.observation))
                        : call.observations;
        List<Observation> withStates = candidates.stream()
                .filter(seen -> moments.stream().anyMatch(moment -> hasStates(call, seen, moment)))
                .toList();
        require(!withStates.isEmpty(), "The reads of a transaction are not serializable", call, candidates, moments);
        Stream.concat(call.recordReads.stream(), call.recordWrites.stream())
                .forEach(step -> cluster.count("RECORD: " + step.method()));
        Query query = call.query;
        if (query != null && erasedNanos.keySet().stream().noneMatch(id -> mayBeErased(call, id))) {
            require(
                    withStates.stream()
                            .anyMatch(seen -> moments.stream()
                                    .anyMatch(moment -> hasStates(call, seen, moment)
                                            && seen.rows().equals(rowsOf(query, moment.carts)))),
                    "The query of a transaction has missed a change",
                    call,
                    candidates,
                    moments.stream().map(moment -> rowsOf(query, moment.carts)).toList());
            count(call, "QUERY");
        }
    }

    private boolean hasStates(TransactionCall call, Observation seen, Moment moment) {
        return seen.ofRecords().equals(RecordModel.resultsOf(call, moment.records))
                && seen.states().entrySet().stream()
                        .allMatch(read -> mayBeErased(call, read.getKey())
                                || (moment.carts.containsKey(read.getKey())
                                        ? read.getValue().equals(moment.carts.get(read.getKey()))
                                        : read.getValue().sum() == 0));
    }

    private static List<Row> rowsOf(Query query, Map<String, View> moment) {
        return moment.entrySet().stream()
                .filter(state -> state.getValue().sum() != 0)
                .flatMap(state ->
                        query
                                .view()
                                .rowsOf(
                                        state.getKey(),
                                        state.getValue().sum(),
                                        state.getValue().items())
                                .stream())
                .filter(row -> row.bucket() == query.bucket())
                .sorted(Comparator.comparingLong(Row::number).thenComparing(Row::entityId))
                .limit(query.limit())
                .toList();
    }

    /** Returns whether the manual names a cause of {@code failure} that this transaction has. */
    private boolean isAllowed(TransactionCall call, Throwable failure) {

        List<Kind> kinds =
                call.writes.stream().map(write -> write.action.kind()).toList();
        boolean hasUpdates = program.has(Operation.UPDATE);
        return switch (failure) {
            case TransactionRequests.Aborted _ -> call.isAborting || call.isDelayed;
            case Throwable _ when TransactionCall.isOutsideLog(failure) -> call.mayBeOutsideLog;
            case ReplicationException.IdempotencyKeyReused _ -> {
                Collection<String> sources = call.query == null ? call.sources() : erasedNanos.keySet();
                yield call.hasKey
                        && (call.procedureNames.size() > 1 || sources.stream().anyMatch(id -> mayBeErased(call, id)));
            }
            case ReplicationException.Refused refused ->
                kinds.contains(Kind.REFUSE) && kinds.indexOf(Kind.REFUSE) == Math.min(refused.step(), kinds.size() - 1);
            case ReplicationException.Conflict _ -> {
                boolean mayFallBack = call.isFallbackForced || hasUpdates || program.has(Operation.UPGRADE);
                yield call.isRun && !cluster.isFailureFree() && (!call.isProcedure || mayFallBack);
            }
            case ReplicationException.DuplicateKey _ -> kinds.contains(Kind.ADD) && program.has(Feature.UNIQUE);
            case ReplicationException.UniqueUnavailable _ when call.mayBeUnreadable -> program.has(Feature.UNIQUE);
            case ReplicationException.OutboxFull _ -> kinds.contains(Kind.SEND);
            case ReplicationException.ViewUnavailable unavailable -> {
                boolean listsRecords = Stream.concat(call.recordReads.stream(), call.recordWrites.stream())
                        .anyMatch(step -> step.method().isQuery());
                yield (call.query != null || listsRecords)
                        && (unavailable.isBuilding() || hasUpdates)
                        && (call.query != null || !lacksView(failure) || mayHaveMetChangesOfRecords(call));
            }
            case ReplicationException.Rejected _ ->
                switch (ErrorCode.of(failure)) {
                    case HANDLER_FAILED -> kinds.contains(Kind.FAIL);
                    case UNIQUE_UNDECLARED -> hasUpdates;
                    case STASH_FULL, STEP_STASHED -> program.has(Feature.STASH);
                    case STEP_AFTER_BARRIER ->
                        call.writes.stream()
                                        .map(write -> write.entityId)
                                        .distinct()
                                        .count()
                                < kinds.size();
                    // Each reply and the events of a SEND have all items of the entity, and the size limit applies to
                    // all
                    // steps together.
                    case TOO_LARGE ->
                        program.has(Feature.LARGE_VALUES)
                                || (program.has(Feature.LARGE_STATE)
                                        && (program.has(Feature.JACKSON)
                                                        ? kinds.size()
                                                        : Collections.frequency(kinds, Kind.SEND))
                                                > 1);
                    case UNREADABLE_ENTITY -> call.mayBeUnreadable;
                    default -> false;
                };
            default ->
                (!cluster.isFailureFree() || call.isDelayed)
                        && (failure instanceof TimeoutException || failure instanceof ReplicationException);
        };
    }

    private static boolean lacksView(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(RangeCommand.LACKS_VIEW);
    }

    /** A leader that lacks a view may refuse a query only after a change of its type in each of several attempts. */
    private boolean mayHaveMetChangesOfRecords(TransactionCall call) {
        return call.sentNanos <= undoneNanos
                || records.states
                                .subMap(firstRecordIndexOf(call), false, endRecordIndexOf(call), false)
                                .size()
                        >= 3;
    }
}
