package org.uitto.replicated.internal.session;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;

/**
 * One session's progress in one term of leadership. Its commands are handled strictly by number, so a batch that arrives before an earlier
 * one is queued. A number is skipped only when the proxy acknowledges it, as it does for a command that it has given up. Not thread-safe.
 */
public final class LeaderSession {

    /** Further early batches are dropped, and retried by the proxy. */
    private static final int MAX_QUEUED_BATCHES = 16;

    private static final int LARGE_RESULT_BYTES = 64 << 10;
    private static final int MAX_UNACKNOWLEDGED_BYTES = 16 << 20;

    final ActorRef<ProxyInput> proxy;
    private final ReadOnlyResults results = new ReadOnlyResults();

    /** The batches that have commands left, by the first number that is left. */
    private final TreeMap<Long, CommandBatch> queued = new TreeMap<>();

    /** The proxy needs no result below this number. */
    private long firstUnanswered;

    /** The number of the next command to handle; at least {@link #firstUnanswered}. */
    private long nextNumber;

    /** No new command is handled until the proxy has acknowledged all numbers below this one. */
    private long awaitedAcknowledgement;

    /** The queued number for which an acknowledgement was last requested. */
    private long requestedFor;

    /** Tests whether the proxy has completed a command before an earlier one. */
    private LongPredicate isComplete = _ -> false;

    /** The size of the large results since the last one that was awaited. */
    private long largeResultBytes;

    long latestAttempt;
    private boolean isIdle;

    LeaderSession(ActorRef<ProxyInput> proxy) {
        this.proxy = proxy;
    }

    public ReadOnlyResults results() {
        return results;
    }

    public long firstUnanswered() {
        return firstUnanswered;
    }

    void add(CommandBatch batch) {
        BatchHeader header = batch.header();
        latestAttempt = Math.max(latestAttempt, header.attempt());
        isIdle = false;
        acknowledge(header.firstUnanswered());
        queue(header.firstNumber(), batch);
    }

    /** Records that the proxy has completed all commands below {@code number}. */
    public void acknowledge(long number) {
        firstUnanswered = Math.max(firstUnanswered, number);
        nextNumber = Math.max(nextNumber, number);
        results.discardBelow(number);
        skipCompleted();
    }

    /** Records which commands the proxy has completed. It does not send them again. */
    public void acknowledge(ReplicaInput.Acknowledgement acknowledgement) {
        isComplete = acknowledgement::covers;
        acknowledge(acknowledgement.firstUnanswered());
    }

    private void skipCompleted() {
        while (isComplete.test(nextNumber)) {
            nextNumber++;
        }
    }

    /** Keeps the commands of {@code batch} from {@code number} on until it is their turn. */
    public void queue(long number, CommandBatch batch) {
        queued.merge(
                number,
                batch,
                (one, other) -> one.header().attempt() > other.header().attempt() ? one : other);
        if (queued.size() > MAX_QUEUED_BATCHES) {
            queued.pollLastEntry();
        }
    }

    /**
     * Removes and returns the first queued batch with its first remaining number; null if there is none, or if it must wait.
     *
     * @param isOverloaded whether new commands are refused, which they need not wait for
     */
    public Map.@Nullable Entry<Long, CommandBatch> pollReady(boolean isOverloaded) {
        return queued.isEmpty() || (mustWait(queued.firstKey()) && !isOverloaded) ? null : queued.pollFirstEntry();
    }

    /** Returns whether the command must wait for an earlier one, or for an acknowledgement. */
    public boolean mustWait(long number) {
        return number > nextNumber || (number == nextNumber && firstUnanswered < awaitedAcknowledgement);
    }

    /** Returns whether the turn of this command has passed. */
    public boolean hasPassed(long number) {
        return number < nextNumber;
    }

    /** Ends the turn of a command that has been handled, now or earlier. */
    public void onHandled(long number) {
        nextNumber = Math.max(nextNumber, number + 1);
        skipCompleted();
    }

    /** Makes the next command wait until the proxy has the result of {@code number}. */
    public void awaitAcknowledgement(long number) {
        awaitedAcknowledgement = Math.max(awaitedAcknowledgement, number + 1);
    }

    /** Records the size of a result. The leader holds those of a proxy until it has them, so many large ones make it wait. */
    public void onResult(CommandOrigin origin, int lengthBytes) {
        largeResultBytes += lengthBytes >= LARGE_RESULT_BYTES && origin.header().acknowledges() ? lengthBytes : 0;
        if (largeResultBytes >= MAX_UNACKNOWLEDGED_BYTES) {
            largeResultBytes = 0;
            awaitAcknowledgement(origin.number());
        }
    }

    /** Asks the proxy for the acknowledgement that would release the queued batches, if there are any. */
    public void requestAcknowledgement(ReplyBatcher replies) {
        Map.Entry<Long, CommandBatch> first = queued.firstEntry();
        if (first != null) {
            requestAcknowledgement(replies, first.getValue().header(), first.getKey());
        }
    }

    /** Asks the proxy to acknowledge the commands before {@code number}, with which the session will continue. */
    public void requestAcknowledgement(ReplyBatcher replies, BatchHeader header, long number) {
        if (number != requestedFor && header.acknowledges()) {
            requestedFor = number;
            replies.tell(proxy, new RequestAcknowledgement(header.term(), header.session(), number - 1, false));
        }
    }

    /** Drops its results and batches if no batch has arrived since the last call, and returns whether it has done so. */
    boolean freeIfIdle() {
        if (!isIdle) {
            isIdle = true;
            return false;
        }
        if (!results.isEmpty()) {
            awaitAcknowledgement(nextNumber - 1); // They can no longer be logged before the next command.
            results.discardBelow(Long.MAX_VALUE);
        }
        queued.clear();
        return true;
    }
}
