package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;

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
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.CartView.Row;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.TransactionCall.Observation;
import org.uitto.laboratory.simulate.program.TransactionCall.Query;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;

/**
 * Checks that the transactions of a run are strictly serializable. The {@link HistoryChecker} has accepted each write as a command, and the offsets of
 * the stream give the serial order. So all writes of a transaction must be in one entry, and its reads and rows must be the model's just before that.
 * One without writes must have seen the model at one entry between its start and its end.
 */
final class TransactionChecker {
    private final Program program;
    private final EntityCluster cluster;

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
            Map<String, Long> erasedNanos,
            long undoneNanos) {
        this.program = program;
        this.cluster = cluster;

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
        call.failures.forEach(failure -> require(isAllowed(call, failure), "A transaction failed", call));
        boolean mayBeUndone = call.sentNanos <= undoneNanos;
        require(mayBeUndone || call.results.stream().distinct().count() <= 1, "A repeat has another result", call);
        List<EventOffset> own = call.writes.stream()
                .filter(offsets::containsKey)
                .map(offsets::get)
                .toList();
        if (!own.isEmpty()) {
            long index = own.get(0).index();
            checkAtomicity(call, own, index);
            require(index > firstIndexOf(call), "A transaction precedes a command that had ended before it", call);
            checkReads(call, List.of(states.lowerEntry(index).getValue()), mayBeUndone);
            cluster.count(call.isRun ? "TRANSACTION: RUN" : "TRANSACTION: SUBMIT");
        } else if (call.writes.isEmpty() && !mayBeUndone && hasCheckedReads(call)) {
            long firstIndex = firstIndexOf(call);
            checkReads(
                    call,
                    List.copyOf(states.subMap(firstIndex, true, endIndexOf(call), false)
                            .values()),
                    false);
            cluster.count("TRANSACTION: READ ONLY");
        }
        if (call.observations.size() > call.callCount) {
            cluster.count("TRANSACTION: CONFLICT");
        }
        call.failures.forEach(
                failure -> cluster.count("TRANSACTION: " + failure.getClass().getSimpleName()));
    }

    private static boolean hasCheckedReads(TransactionCall call) {
        return !call.results.isEmpty()
                || call.failures.stream().anyMatch(TransactionRequests.Aborted.class::isInstance);
    }

    private boolean mayBeErased(TransactionCall call, String entityId) {
        return call.sentNanos <= erasedNanos.getOrDefault(entityId, -1L);
    }

    private void checkAtomicity(TransactionCall call, List<EventOffset> own, long index) {
        require(
                call.writes.stream().allMatch(write -> offsets.containsKey(write) || mayBeErased(call, write.entityId)),
                "A transaction has only some of its effects",
                call);
        require(
                own.stream().allMatch(offset -> offset.index() == index)
                        && own.equals(own.stream().sorted().toList()),
                "The writes of a transaction are not in order in one entry",
                call,
                own);
        require(
                offsets.entrySet().stream()
                        .allMatch(other -> other.getValue().index() != index || call.writes.contains(other.getKey())),
                "Another command is inside a transaction",
                call);
        // After a move, the index of an offset is raised, and its last position is that in the log.
        List<EventOffset> positions = own.get(0).groups();
        int group = IntStream.range(0, positions.size())
                .filter(number -> positions.get(number).index() > 0)
                .max()
                .orElse(0);
        long logIndex = positions.isEmpty() ? index : positions.get(group).index();
        require(cluster.groupOf(group).equals(cluster.groupOf(0)), "A transaction took effect outside the log", call);
        if (group > 0) {
            cluster.count("TRANSACTION: AFTER A MOVE");
        }
        call.counters.forEach(type -> require(
                type.mayHaveEventAt(logIndex),
                "A transaction lacks its effect on another type",
                call,
                type.key.name()));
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

    /** The result names the attempt that counts. Without one, any attempt may have been committed. */
    private void checkReads(TransactionCall call, List<Map<String, View>> moments, boolean mayBeUndone) {
        if (!call.isRun) {
            return;
        }
        List<Observation> candidates = !call.results.isEmpty() && !mayBeUndone
                ? List.of(call.observations.get((Integer) call.results.get(0)))
                : call.isAborting && call.callCount == 1
                        ? List.of(call.observations.get(call.observations.size() - 1))
                        : call.observations;
        List<Observation> withStates = candidates.stream()
                .filter(seen -> moments.stream().anyMatch(moment -> hasStates(call, seen, moment)))
                .toList();
        require(!withStates.isEmpty(), "The reads of a transaction are not serializable", call, candidates, moments);
        Query query = call.query;
        if (query != null && erasedNanos.keySet().stream().noneMatch(id -> mayBeErased(call, id))) {
            require(
                    withStates.stream()
                            .anyMatch(seen -> moments.stream()
                                    .anyMatch(moment -> hasStates(call, seen, moment)
                                            && seen.rows().equals(rowsOf(query, moment)))),
                    "The query of a transaction has missed a change",
                    call,
                    candidates,
                    moments.stream().map(moment -> rowsOf(query, moment)).toList());
            cluster.count("TRANSACTION: QUERY");
        }
    }

    private boolean hasStates(TransactionCall call, Observation seen, Map<String, View> moment) {
        return seen.states().entrySet().stream()
                .allMatch(read -> mayBeErased(call, read.getKey())
                        || (moment.containsKey(read.getKey())
                                ? read.getValue().equals(moment.get(read.getKey()))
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
        String message = String.valueOf(failure.getMessage());
        List<Kind> kinds =
                call.writes.stream().map(write -> write.action.kind()).toList();
        boolean hasUpdates = program.has(Operation.UPDATE);
        if (failure instanceof TransactionRequests.Aborted) {
            return call.isAborting;
        } else if (TransactionCall.isOutsideLog(failure)) {
            return call.mayBeOutsideLog;
        } else if (failure instanceof ReplicationException.Refused refused) {
            return kinds.indexOf(Kind.REFUSE) == Math.min(refused.step(), kinds.size() - 1);
        } else if (failure instanceof ReplicationException.Conflict) {
            return call.isRun && !cluster.isFailureFree();
        } else if (failure instanceof ReplicationException.DuplicateKey) {
            return kinds.contains(Kind.ADD) && program.has(Feature.UNIQUE);
        } else if (failure instanceof ReplicationException.OutboxFull) {
            return kinds.contains(Kind.SEND);
        } else if (failure instanceof ReplicationException.UniqueUnavailable) {
            return hasUpdates
                    && Stream.of("--allow-removal", "declared by the sender").anyMatch(message::contains);
        } else if (failure instanceof ReplicationException.ViewUnavailable unavailable) {
            return call.query != null && (unavailable.isBuilding() || hasUpdates);
        } else if (failure instanceof ReplicationException.Rejected) {
            return (kinds.contains(Kind.FAIL) && message.contains("fails on purpose"))
                    || HistoryChecker.isWriteOfOlderVersion(program, failure)
                    || (program.has(Feature.STASH)
                            && (message.contains("was stashed") || message.contains("stash is full")))
                    || (message.contains("follows another write")
                            && call.writes.stream()
                                            .map(write -> write.entityId)
                                            .distinct()
                                            .count()
                                    < kinds.size())
                    || (program.has(Feature.LARGE_VALUES) && message.contains(" bytes"))
                    || (hasUpdates
                            && program.logsStates()
                            && (message.contains("could lose values") || message.contains("A release has removed")));
        }
        return !cluster.isFailureFree()
                && (failure instanceof TimeoutException || failure instanceof ReplicationException);
    }
}
