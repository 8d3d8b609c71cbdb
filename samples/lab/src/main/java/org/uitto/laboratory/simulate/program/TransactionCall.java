package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.laboratory.simulate.program.CartView.Row;
import org.uitto.laboratory.simulate.program.RecordType.Step;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** A generated transaction, with what its caller has learned. Each of its writes to a {@link Cart} is an ordinary {@link Request}. */
final class TransactionCall {
    /** A query for the first rows of one bucket. */
    record Query(CartView view, long bucket, int limit) {}

    /** The reads of one complete run of its function, and the results of its steps on records. */
    record Observation(Map<String, View> states, List<Row> rows, List<Object> ofRecords) {}

    final long id;
    final long sentNanos;
    final List<String> reads = new ArrayList<>();
    final List<Request> writes = new ArrayList<>();

    /** The other types, whose counters it increments before or between its writes. */
    final List<AddedType> counters = new ArrayList<>();

    /** Its steps on records before the writes to carts. */
    final List<Step> recordReads = new ArrayList<>();

    /** Its steps on records after the writes to carts. The first always stores a record. */
    final List<Step> recordWrites = new ArrayList<>();

    final List<Observation> observations = new ArrayList<>();

    /** The results of its calls: the number of an observation for {@code run}, and the last reply for {@code submit}. */
    final List<Object> results = new ArrayList<>();

    final List<Throwable> failures = new ArrayList<>();

    @Nullable
    Query query;

    /** Whether it is a function for {@code run}, which may read, and not one for {@code submit}. */
    boolean isRun;

    /** Whether that function is sent as a procedure instead. */
    boolean isProcedure;

    /** Whether one of its calls was forced to run in the caller. */
    boolean isFallbackForced;

    /** Whether it is a procedure that is passed to {@code read}. */
    boolean isRead;

    boolean hasKey;

    /** Whether its function throws after its reads. */
    boolean isAborting;

    /** Whether the network holds its first commit beyond a short timeout, and the function of its first repeat throws. */
    boolean isDelayed;

    /** Whether its last call was refused, and had started after all others had ended. */
    boolean isRefusedLast;

    /** Whether a move may have had the type outside its log during a call. */
    boolean mayBeOutsideLog;

    /** Whether the {@link ReleaseSpecification} allows its refusal. */
    boolean mayBeUnreadable;

    /** Only a transaction with a key is called again. */
    int callCount;

    long endedNanos = Long.MAX_VALUE;
    long firstResultNanos = Long.MAX_VALUE;

    /** The start of the latest call that has got a result. */
    long lastAnsweredNanos;

    /** The names of its procedure in the releases that have called it. */
    final Set<String> procedureNames = new HashSet<>();

    TransactionCall(long id, long sentNanos) {
        this.id = id;
        this.sentNanos = sentNanos;
    }

    boolean isInProgress() {
        return results.size() + failures.size() < callCount;
    }

    /** Returns the carts whose erasure drops its stored result, apart from those in the rows of its query. */
    List<String> sources() {
        List<String> written = writes.stream().map(write -> write.entityId).toList();
        return isRun ? Stream.concat(reads.stream(), written.stream()).toList() : List.of(written.getLast());
    }

    String form() {
        if (isProcedure) {
            return isFallbackForced ? "FALLBACK" : isRead ? "READ" : "CALL";
        }
        return isRun ? "RUN" : "SUBMIT";
    }

    /** Returns whether each call was told that it has no effect, or the last one for all. */
    boolean isDenied() {
        if (isRefusedLast) {
            return true;
        }
        return failures.size() == callCount
                && failures.stream()
                        .allMatch(failure -> failure instanceof ReplicationException known
                                ? known.isWithoutEffect()
                                : isOutsideLog(failure));
    }

    static boolean isOutsideLog(Throwable failure) {
        return ExceptionCauses.first(RejectionException.class, failure)
                .filter(known -> known.rejection().code() == ErrorCode.OUTSIDE_SHARED_LOG)
                .isPresent();
    }

    @Override
    public String toString() {
        return form() + " " + id + (hasKey ? " with a key" : "") + (isDelayed ? ", delayed" : "")
                + ", sent at " + sentNanos / 1_000_000
                + " ms, reads " + reads + ", query " + query + ", writes "
                + writes.stream()
                        .map(write -> write.action.kind() + " " + write.action.id() + " for " + write.entityId)
                        .toList()
                + ", records " + recordReads + recordWrites + ", results " + results + ", failures " + failures;
    }
}
