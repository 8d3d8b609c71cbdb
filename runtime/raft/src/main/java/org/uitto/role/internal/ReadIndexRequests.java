package org.uitto.role.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongConsumer;
import org.uitto.log.internal.NodeIncarnation;

/** The {@linkplain RaftInput.RequestReadIndex requests} that a follower has sent to its leader. Not thread-safe. */
final class ReadIndexRequests {
    /** Each proxy waits for one request at a time, so more than these are left over from lost messages. */
    private static final int MAX_PENDING = 1_000;

    /** The higher bits of a round hold the nonce of the incarnation. */
    private static final int COUNTER_BITS = 30;

    private record Pending(long round, LongConsumer onReply) {}

    private final Queue<Pending> pending = new ArrayDeque<>();
    private long count;

    /** Returns the round of a new request. A late reply to an earlier incarnation must not match it, because its index may be stale. */
    long add(NodeIncarnation own, LongConsumer onReply) {
        if (pending.size() >= MAX_PENDING) {
            pending.remove();
        }
        long round = -(Integer.toUnsignedLong(own.nonce()) << COUNTER_BITS) - ++count;
        pending.add(new Pending(round, onReply));
        return round;
    }

    /** Completes the request of {@code round} and the earlier ones, whose reads had also begun when it was sent. */
    void onReply(long round, long readIndex) {
        while (pending.stream().anyMatch(request -> request.round == round)) {
            pending.remove().onReply.accept(readIndex);
        }
    }

    void refuseAll() {
        pending.forEach(request -> request.onReply.accept(0));
        pending.clear();
    }
}
