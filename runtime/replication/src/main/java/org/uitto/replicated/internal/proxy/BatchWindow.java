package org.uitto.replicated.internal.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Delayed;

/**
 * The command batches that a proxy has in flight. The window is small, so that commands form large batches. It grows while
 * commands wait on the leader for something that later ones do not need. Not thread-safe.
 */
final class BatchWindow {
    /** The number of batches in flight while commands of some of them wait for their entities or for the disk. */
    private static final int MAX_GROWN_SIZE = 64;

    private final int usualSize;
    private final List<SentBatch> sent = new ArrayList<>();

    /** Whether an entity has answered since the last batch was sent, while commands of its batch or an earlier one still wait. */
    private boolean hasBacklog;

    /** The last command that the leader has handled before it paused the session; 0 once a later one has a result. */
    private long pausedAfter;

    BatchWindow(int usualSize) {
        this.usualSize = usualSize;
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    int pendingCount() {
        return sent.stream().mapToInt(SentBatch::pendingCount).sum();
    }

    /** Returns whether another batch may be sent. */
    boolean hasCapacity() {
        return sent.size() < usualSize
                || (sent.size() < MAX_GROWN_SIZE && (hasBacklog || undelayedCount() < usualSize));
    }

    private int undelayedCount() {
        int count = 0;
        for (int i = 0; i < sent.size(); i++) {
            count += sent.get(i).isDelayed() ? 0 : 1;
        }
        return count;
    }

    void add(SentBatch batch) {
        sent.add(batch);
        hasBacklog = false;
    }

    void onDelayed(Delayed call) {
        sent.forEach(batch -> batch.onDelayed(call.number()));
    }

    /** Records that an entity has answered the command with {@code number}. */
    void onAnswered(long number) {
        pausedAfter = number > pausedAfter ? 0 : pausedAfter;
        hasBacklog = pausedAfter == 0
                && sent.stream().anyMatch(batch -> !batch.isComplete() && batch.firstNumber() <= number);
    }

    /**
     * Records a request to acknowledge the commands up to {@code number}. If that has no result yet, the leader has paused
     * the session there, and further batches would only wait behind it. A request at the end of a batch shows no pause,
     * because the leader also sends it when the next batch has arrived first.
     */
    void onAcknowledgementRequested(long number) {
        if (anyMatch(batch ->
                batch.peek(number).isPresent() && batch.peek(number + 1).isPresent())) {
            pausedAfter = number;
            hasBacklog = false;
        }
    }

    void addPendingTo(List<PendingCommand> all) {
        sent.forEach(batch -> batch.addPendingTo(all));
    }

    /** Returns the lowest number of a pending command; {@link Long#MAX_VALUE} if there is none. */
    long firstUnanswered() {
        long first = Long.MAX_VALUE;
        for (SentBatch batch : sent) {
            first = batch.isComplete() ? first : Math.min(first, batch.firstUnanswered());
        }
        return first;
    }

    boolean anyMatch(Predicate<SentBatch> condition) {
        return sent.stream().anyMatch(condition);
    }

    /** Removes and returns the command of {@code result}, if it is pending in the attempt that this is for. */
    Optional<PendingCommand> take(CommandResult result) {
        for (SentBatch batch : sent) {
            Optional<PendingCommand> command = batch.take(result);
            if (command.isPresent()) {
                return command;
            }
        }
        return Optional.empty();
    }

    /** Removes and returns the pending commands with numbers above {@code number}. */
    List<PendingCommand> takeAfter(long number) {
        List<PendingCommand> later = new ArrayList<>();
        sent.forEach(batch -> later.addAll(batch.takeIf(command -> command.number() > number)));
        return later;
    }

    /** Removes and returns the pending commands that have timed out, which takes at least {@code limitNanos}. */
    List<PendingCommand> takeTimedOut(Predicate<PendingCommand> isTimedOut, long limitNanos, long nowNanos) {
        List<PendingCommand> timedOut = new ArrayList<>();
        sent.forEach(batch -> timedOut.addAll(batch.takeTimedOut(isTimedOut, limitNanos, nowNanos)));
        removeCompleted();
        return timedOut;
    }

    /** Removes the batches that are lost, and returns their pending commands. */
    List<PendingCommand> recallIf(Predicate<SentBatch> isLost) {
        List<SentBatch> lost = sent.stream().filter(isLost).toList();
        sent.removeAll(lost);
        List<PendingCommand> recalled = new ArrayList<>();
        lost.forEach(batch -> recalled.addAll(batch.takePending()));
        return recalled;
    }

    /** Removes the batches whose commands all have a reply. */
    void removeCompleted() {
        sent.removeIf(SentBatch::isComplete);
    }
}
