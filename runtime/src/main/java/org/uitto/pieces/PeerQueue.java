package org.uitto.pieces;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSelection;
import org.jspecify.annotations.Nullable;

/** What is to go to one other system, one message after the other. Not thread-safe. */
final class PeerQueue {
    /**
     * The message that has its turn.
     *
     * @param type the id of its class
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Load(QueuedMessage sending, long number, String to, int type, byte[] bytes, OutgoingTransfer course) {}

    private final ActorSelection hub;
    private final ArrayDeque<QueuedMessage> waiting = new ArrayDeque<>();
    private @Nullable Load load;
    private long heardAtNanos;
    private long movedAtNanos;

    /** @param hub whoever puts messages together in the other system */
    PeerQueue(ActorSelection hub) {
        this.hub = hub;
    }

    ActorSelection hub() {
        return hub;
    }

    /** Has {@code sending} wait for its turn, unless the same is on its way already. */
    boolean add(QueuedMessage sending) {
        Load first = load;
        boolean isKnown = (first != null && first.sending().isRepeatedBy(sending))
                || waiting.stream().anyMatch(each -> each.isRepeatedBy(sending));
        return !isKnown && waiting.add(sending);
    }

    /** The next that has its turn; null if there is none, or another has. */
    @Nullable
    QueuedMessage next() {
        return load == null ? waiting.poll() : null;
    }

    @Nullable
    Load load() {
        return load;
    }

    void begin(Load begun, long nowNanos) {
        load = begun;
        heardAtNanos = nowNanos;
        movedAtNanos = nowNanos;
    }

    /** The other system has said something. */
    void heard(boolean isNews, long nowNanos) {
        heardAtNanos = nowNanos;
        movedAtNanos = isNews ? nowNanos : movedAtNanos;
    }

    void end() {
        load = null;
    }

    boolean isSilentFor(long nanos, long nowNanos) {
        return load != null && nowNanos - heardAtNanos >= nanos;
    }

    boolean standsStillFor(long nanos, long nowNanos) {
        return load != null && nowNanos - movedAtNanos >= nanos;
    }

    boolean isEmpty() {
        return load == null && waiting.isEmpty();
    }

    /** Gives all up, and returns it. */
    List<QueuedMessage> clear() {
        List<QueuedMessage> all = new ArrayList<>(waiting);
        if (load != null) {
            all.add(load.sending());
        }
        waiting.clear();
        load = null;
        return all;
    }
}
