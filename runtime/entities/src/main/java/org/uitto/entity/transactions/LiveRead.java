package org.uitto.entity.transactions;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.live.WatchMessage.Caller;
import org.uitto.entity.internal.live.WatchMessage.Receipt;
import org.uitto.entity.internal.live.WatchMessage.Refusal;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** One read of a {@link LiveQuery}, which its {@link ProcedureCaller} fills in. Its steps follow each other on any thread. */
final class LiveRead {
    final LiveQuery.Definition definition;

    /** Null for an ordinary read, because the log is not known to have protocol version 9. */
    final @Nullable Caller caller;

    /** Null if no replica has its read set. */
    @Nullable
    Receipt receipt;

    byte[] result = {};
    boolean needsReplica;

    /** Whether a run in the caller has read the clock. */
    boolean usesTime;

    /** Whether it takes any state of the nearest replica, so that its outcome has to be checked. */
    final boolean isLocal;

    private final long query;
    private final long number;
    private final boolean isFirst;
    private final boolean isSlow;
    private volatile boolean isOnReplica;

    LiveRead(LiveQuery query, @Nullable Caller caller) {
        this.definition = query.definition;
        this.caller = caller;
        this.isLocal = caller != null && query.mayReadLocally();
        this.query = query.id;
        this.number = query.readCount + 1;
        this.isFirst = !query.hasHadResult();
        this.isSlow = query.isSlow;
        this.needsReplica = query.needsReplica;
        this.isOnReplica = needsReplica;
    }

    ProcedureCall requestFor(CallRequest call) {
        return caller == null ? call : new WatchRequest(call, caller, query, number, isFirst, isSlow, isOnReplica);
    }

    /** Takes a reply, and returns false if the request has to be sent again. */
    boolean accept(byte[] encoded, List<Object> values) {
        result = encoded;
        Object status = values.isEmpty() ? null : values.getFirst();
        receipt = status instanceof Receipt own ? own : null;
        if (!(status instanceof Refusal refusal)) {
            return true;
        }
        needsReplica |= refusal == Refusal.NEEDS_REPLICA;
        isOnReplica = switch (refusal) {
            case NEEDS_REPLICA, HELD_READ_FAILED -> true;
            case RELEASED -> isOnReplica;
            case HEAP_FULL ->
                throw ErrorCode.MEMORY_LIMIT.attachTo(new ReplicationException.Overloaded("The live query "
                        + definition.procedure().getName() + " was not started, because its replica's heap is full ("
                        + HeapMonitor.SETTING + "). Subscribe again later, or see docs/operate/sizing.md."));
        };
        return false;
    }
}
