package org.uitto.entity.internal.schedule;

import static org.uitto.entity.internal.schedule.ScheduledCall.INDEX;
import static org.uitto.entity.internal.schedule.ScheduledCall.KEY;
import static org.uitto.replicated.internal.part.Transact.CALLS_PART;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.index.ProcedureQuery;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureCall.Expansion;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.Rejection;

/** The scheduled calls in the state of one expansion, which may be uncommitted. */
record CallTable(ProcedureCall.Source source) {
    /** The expansion of a call that has nothing to do. */
    static final Expansion NO_WRITES = Expansion.of(new TransactionOutcome.Done(List.of()));

    /** An upper bound for the events that replace a call, without its procedure and its sources. */
    private static final int MAX_CHANGE_BYTES = 4_096;

    private EntityTable table() {
        return (EntityTable) source.stateOf(CALLS_PART);
    }

    /** Returns the names of the first calls in a range of the index. */
    List<String> namesIn(ViewRange range, int limit) {
        return table().count() == 0
                ? List.of()
                : ProcedureQuery.of(source, table(), INDEX, range).firstRows(limit).stream()
                        .map(ViewRow::entityId)
                        .distinct()
                        .toList();
    }

    Optional<ScheduledCall> get(String name) {
        return Optional.ofNullable(getAll(List.of(name)).get(name));
    }

    private Map<String, ScheduledCall> getAll(List<String> names) {
        List<@Nullable EntityRecord> records = new ArrayList<>();
        if (table().isOnDisk()) {
            source.load(names.stream()
                    .map(name -> ScheduledCall.step(
                            name, new RecordCommand.Get<>(source.system().ignoreRef())))
                    .toList());
        }
        if (source.isRehearsal() && table().isOnDisk()) {
            records.addAll(table().disk().readAll(names));
        } else {
            names.forEach(name -> records.add(table().find(KEY.sliceOf(name), name)));
        }
        Map<String, ScheduledCall> calls = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            EntityRecord record = records.get(i);
            if (record != null) {
                calls.put(names.get(i), decode(record));
            }
        }
        return calls;
    }

    private ScheduledCall decode(EntityRecord record) {
        try {
            return (ScheduledCall) record.state(KryoCodec.get(source.system()));
        } catch (KryoSerializationException e) {
            throw source.fail(new RejectionException(
                    Rejection.of("The record of a scheduled call cannot be read: " + e.getMessage())));
        }
    }

    /**
     * Returns the transaction that changes the first of some calls, as many as fit into {@code maxBytes}.
     *
     * @param change returns the next value; the same one to leave a call as it is, or empty to remove it
     */
    @SuppressWarnings("ReferenceEquality")
    Expansion update(List<String> names, long maxBytes, Function<ScheduledCall, Optional<ScheduledCall>> change) {
        List<InPart> steps = new ArrayList<>();
        long freeBytes = maxBytes;
        for (Map.Entry<String, ScheduledCall> each : getAll(names).entrySet()) {
            ScheduledCall next = change.apply(each.getValue()).orElse(null);
            freeBytes -= MAX_CHANGE_BYTES
                    + (next == null ? 0 : next.procedure().length + (long) Long.BYTES * next.sources().length);
            if (freeBytes < 0 && !steps.isEmpty()) {
                break;
            } else if (next == null) {
                steps.add(ScheduledCall.removal(each.getKey(), source.system()));
            } else if (next != each.getValue()) {
                steps.addAll(next.stepsToStore(each.getKey(), source.system()));
            }
        }
        var header = new Transact.Header(
                Transact.Mode.COMMIT,
                List.of(),
                "",
                0,
                Transact.NO_STEP,
                new byte[0],
                source.system().ignoreRef());
        return steps.isEmpty() ? NO_WRITES : new Expansion(new Transact(header, steps), UnaryOperator.identity());
    }
}
