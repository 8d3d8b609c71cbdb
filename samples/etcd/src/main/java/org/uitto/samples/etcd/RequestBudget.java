package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * Limits the work and the response size of one request, because each operation of a small transaction can cover the whole store. A
 * step is the visit of one key. Exceeding a limit throws {@link EtcdError#REQUEST_TOO_LARGE}. Not thread-safe.
 */
final class RequestBudget {
    /** Fits into {@code uitto.replica.max-answer-bytes} of {@code etcd-node.conf}. */
    private static final long MAX_REPLY_BYTES = 4_000_000;

    /** More than a full store, and less than 2 GiB in base64. */
    static final long MAX_RESPONSE_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 3, 1500L << 20);

    private static final long MIN_STEPS = 10_000_000;
    private static final int BYTES_PER_STEP = 64;

    /** The number of keys from which an operation can delay heartbeats. */
    private static final int MANY_KEYS = 10_000;

    private final long maxSteps;
    private long steps;
    private long remainingBytes;

    private RequestBudget(long maxSteps, long maxBytes) {
        this.maxSteps = maxSteps;
        this.remainingBytes = maxBytes;
    }

    /** Returns the budget of a write on the leader, for which all other writes wait. */
    static RequestBudget onLeader(Store store) {
        return new RequestBudget(MIN_STEPS + 2L * store.latest().keys().size(), MAX_REPLY_BYTES);
    }

    /** Returns the budget of a transaction that the client's node evaluates. */
    static RequestBudget local(Store store) {
        return new RequestBudget(MIN_STEPS + 128L * store.latest().keys().size(), MAX_RESPONSE_BYTES);
    }

    /** Returns the budget of a single range, whose cost the size of the store limits. */
    static RequestBudget unlimited() {
        return new RequestBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Lets Raft continue on another thread, if the caller runs on the event loop and {@code keyCount} is large. */
    static void releaseEventLoop(long keyCount) {
        if (keyCount >= MANY_KEYS) {
            BlockContext.current().blockOn(() -> keyCount, new CanAwait() {});
        }
    }

    /** Counts the visit of a key that compares at most the bytes of {@code operand}. */
    void countVisit(ByteString operand) {
        long before = steps;
        steps += 1 + operand.size() / BYTES_PER_STEP;
        if (steps > maxSteps) {
            throw EtcdError.REQUEST_TOO_LARGE.refusal();
        } else if (before < MANY_KEYS) {
            releaseEventLoop(steps);
        }
    }

    /** Counts a key of the response, and returns it. */
    KeyValue countResult(KeyValue result) {
        remainingBytes -= Revision.bytesOf(result);
        if (remainingBytes < 0) {
            throw EtcdError.REQUEST_TOO_LARGE.refusal();
        }
        return result;
    }
}
