package org.uitto.replicated.internal.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;

/** Commands with consecutive numbers that were sent together and are not all answered. Not thread-safe. */
final class SentBatch {
    private final long attempt;
    private final long term;
    private final long sentAtNanos;
    private final long firstNumber;
    private final int sendings;
    private final long oldestAcceptedAtNanos;
    private final @Nullable PendingCommand[] commands; // None where one is answered.
    private int unanswered;
    private int firstUnanswered;

    /**
     * Commands that were sent.
     *
     * @param attempt the proxy's number of the message
     * @param term of the leader to which it went
     * @param sentAtNanos when, on the proxy's monotonic clock
     * @param commands at least one
     */
    SentBatch(long attempt, long term, long sentAtNanos, List<PendingCommand> commands) {
        this.attempt = attempt;
        this.term = term;
        this.sentAtNanos = sentAtNanos;
        this.firstNumber = commands.get(0).number();
        this.commands = commands.toArray(new PendingCommand[0]);
        this.unanswered = commands.size();
        int mostSendings = 0;
        long oldestAgeNanos = 0;
        for (PendingCommand command : commands) {
            mostSendings = Math.max(mostSendings, command.sendCount());
            oldestAgeNanos = Math.max(oldestAgeNanos, sentAtNanos - command.acceptedAtNanos());
        }
        this.sendings = mostSendings;
        this.oldestAcceptedAtNanos = sentAtNanos - oldestAgeNanos;
    }

    long attempt() {
        return attempt;
    }

    long term() {
        return term;
    }

    long sentAtNanos() {
        return sentAtNanos;
    }

    /** How often the command that was sent most often was sent. */
    int sendings() {
        return sendings;
    }

    boolean isAnswered() {
        return unanswered == 0;
    }

    /** The lowest number without an answer; there is one. */
    long firstUnanswered() {
        while (commands[firstUnanswered] == null) {
            firstUnanswered++;
        }
        return firstNumber + firstUnanswered;
    }

    /** The command that {@code answer} is for, if it is of this message and was not answered before. */
    Optional<PendingCommand> take(CommandResult answer) {
        boolean isOurs = answer.attempt() == attempt || answer.attempt() == CommandResult.ANY_ATTEMPT;
        return isOurs ? takeNumber(answer.number()) : Optional.empty();
    }

    /** The command with this number, in whatever message it was answered, if it is in this one and was not answered before. */
    Optional<PendingCommand> takeNumber(long number) {
        long at = number - firstNumber;
        return at >= 0 && at < commands.length ? take((int) at) : Optional.empty();
    }

    /** Returns the command with this number, if it is in this message and has no answer yet. */
    Optional<PendingCommand> peek(long number) {
        long at = number - firstNumber;
        return at >= 0 && at < commands.length ? Optional.ofNullable(commands[(int) at]) : Optional.empty();
    }

    private Optional<PendingCommand> take(int at) {
        PendingCommand command = commands[at];
        if (command == null) {
            return Optional.empty();
        }
        commands[at] = null;
        unanswered--;
        return Optional.of(command);
    }

    /** All that were not answered before and may take {@code limitNanos} since the proxy took them, which are over. */
    List<PendingCommand> takeLate(RetryTimeouts patience, long limitNanos, long nowNanos) {
        return patience.isTimedOut(oldestAcceptedAtNanos, limitNanos, nowNanos)
                ? takeIf(command -> patience.isTimedOut(command.acceptedAtNanos(), limitNanos, nowNanos))
                : List.of();
    }

    private List<PendingCommand> takeIf(Predicate<PendingCommand> chosen) {
        List<PendingCommand> taken = new ArrayList<>();
        for (int at = 0; at < commands.length; at++) {
            PendingCommand command = commands[at];
            if (command != null && chosen.test(command)) {
                take(at).ifPresent(taken::add);
            }
        }
        return taken;
    }

    /** All that were not answered before. */
    List<PendingCommand> takeRest() {
        return takeIf(command -> true);
    }
}
