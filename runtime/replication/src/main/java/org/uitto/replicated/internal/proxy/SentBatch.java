package org.uitto.replicated.internal.proxy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;

/** A batch of consecutively numbered commands in flight. Not thread-safe. */
final class SentBatch {
    /** Receives the completion of a batch. */
    interface Listener {
        /**
         * Runs when no command is pending any more.
         *
         * @param isCommitted whether the last command was committed on its first attempt
         */
        void onComplete(boolean isCommitted);
    }

    private final long attempt;
    private final long term;
    private final long sentAtNanos;
    private final long firstNumber;
    private final int sendCount;
    private final long oldestAcceptedAtNanos;
    private final @Nullable PendingCommand[] commands; // An element is null once its command is complete.
    private int pendingCount;
    private int firstUnanswered;
    private boolean hasNewResults;
    private boolean isDelayed;
    private long progressNanos;
    private long resultBytes;
    private boolean wasRecalled;
    private final List<Listener> listeners = new ArrayList<>(2);

    /**
     * Records a sent batch.
     *
     * @param attempt the sequence number of the batch
     * @param term the term of the leader that it was sent to
     * @param sentAtNanos the send time on the proxy's monotonic clock
     * @param commands at least one
     */
    SentBatch(long attempt, long term, long sentAtNanos, List<PendingCommand> commands) {
        this.attempt = attempt;
        this.term = term;
        this.sentAtNanos = sentAtNanos;
        this.progressNanos = sentAtNanos;
        this.firstNumber = commands.getFirst().number();
        this.commands = commands.toArray(new PendingCommand[0]);
        this.pendingCount = commands.size();
        int maxSendCount = 0;
        long oldestAgeNanos = 0;
        for (PendingCommand command : commands) {
            maxSendCount = Math.max(maxSendCount, command.sendCount());
            isDelayed |= command.isDelayed;
            oldestAgeNanos = Math.max(oldestAgeNanos, sentAtNanos - command.acceptedAtNanos());
        }
        this.sendCount = maxSendCount;
        this.oldestAcceptedAtNanos = sentAtNanos - oldestAgeNanos;
    }

    /** Adds a listener that is called when no command is pending any more. */
    void whenComplete(Listener onComplete) {
        listeners.add(onComplete);
    }

    /** Returns the size of the serialized replies so far. */
    long resultBytes() {
        return resultBytes;
    }

    long attempt() {
        return attempt;
    }

    long firstNumber() {
        return firstNumber;
    }

    long term() {
        return term;
    }

    long sentAtNanos() {
        return sentAtNanos;
    }

    /** Returns the send time, or that of the last call before which a result has arrived. Call it periodically. */
    long sampleProgress(long nowNanos) {
        progressNanos = hasNewResults ? nowNanos : progressNanos;
        hasNewResults = false;
        return progressNanos;
    }

    /** Returns the highest send count of its commands. */
    int sendCount() {
        return sendCount;
    }

    /** Records that the call with this number waits for the disk store, if it is pending here. */
    void onDelayed(long number) {
        peek(number).ifPresent(call -> {
            call.isDelayed = true;
            isDelayed = true;
        });
    }

    /** Returns whether one of its calls has had to wait for the disk store, in this attempt or an earlier one. */
    boolean isDelayed() {
        return isDelayed;
    }

    /** Returns whether a command has left it without a result. */
    boolean wasRecalled() {
        return wasRecalled;
    }

    int pendingCount() {
        return pendingCount;
    }

    boolean isComplete() {
        return pendingCount == 0;
    }

    /** Returns the lowest sequence number without a reply. The batch must not be complete. */
    long firstUnanswered() {
        while (commands[firstUnanswered] == null) {
            firstUnanswered++;
        }
        return firstNumber + firstUnanswered;
    }

    /**
     * Removes and returns the command that {@code result} belongs to, if the result is for this batch and the command
     * is still pending.
     */
    Optional<PendingCommand> take(CommandResult result) {
        boolean isOurs = result.attempt() == attempt || result.attempt() == CommandResult.ANY_ATTEMPT;
        boolean isCommitted = result.attempt() == CommandResult.ANY_ATTEMPT && sendCount == 1;
        if (isOurs
                && result instanceof ProxyInput.Replied replied
                && peek(result.number()).isPresent()) {
            resultBytes += replied.value().length();
        }
        return isOurs ? takeNumber(result.number(), isCommitted) : Optional.empty();
    }

    /** Removes and returns the pending command with this number, regardless of the attempt. */
    Optional<PendingCommand> takeNumber(long number) {
        return takeNumber(number, false);
    }

    private Optional<PendingCommand> takeNumber(long number, boolean isCommitted) {
        long index = number - firstNumber;
        Optional<PendingCommand> taken =
                index >= 0 && index < commands.length ? take((int) index, isCommitted) : Optional.empty();
        hasNewResults |= taken.isPresent();
        return taken;
    }

    /** Returns the pending command with this number, if it is in this batch. */
    Optional<PendingCommand> peek(long number) {
        long index = number - firstNumber;
        return index >= 0 && index < commands.length ? Optional.ofNullable(commands[(int) index]) : Optional.empty();
    }

    private Optional<PendingCommand> take(int index, boolean isCommitted) {
        PendingCommand command = commands[index];
        if (command == null) {
            return Optional.empty();
        }
        commands[index] = null;
        pendingCount--;
        if (pendingCount == 0) {
            listeners.forEach(listener -> listener.onComplete(isCommitted));
        }
        return Optional.of(command);
    }

    /** Removes and returns the pending commands that have timed out, which takes at least {@code limitNanos}. */
    List<PendingCommand> takeTimedOut(Predicate<PendingCommand> isTimedOut, long limitNanos, long nowNanos) {
        return nowNanos - oldestAcceptedAtNanos >= limitNanos ? takeIf(isTimedOut) : List.of();
    }

    /** Removes and returns the pending commands that are {@code chosen}. */
    List<PendingCommand> takeIf(Predicate<PendingCommand> chosen) {
        List<PendingCommand> taken = new ArrayList<>();
        for (int index = 0; index < commands.length; index++) {
            PendingCommand command = commands[index];
            if (command != null && chosen.test(command)) {
                wasRecalled = true;
                take(index, false).ifPresent(taken::add);
            }
        }
        return taken;
    }

    void addPendingTo(List<PendingCommand> all) {
        Arrays.stream(commands).filter(Objects::nonNull).forEach(all::add);
    }

    /** Removes and returns all pending commands. */
    List<PendingCommand> takePending() {
        return takeIf(_ -> true);
    }
}
