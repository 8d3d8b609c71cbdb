package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** A proxy's record of a command that has no reply yet. Not thread-safe. */
public final class PendingCommand {
    /** The number of a command that was not sent yet. */
    private static final long NO_NUMBER = 0;

    /** The session of a command that may be sent in any session, although it was sent before. */
    private static final long LEFT_SESSION = -1;

    private final Object command;
    private final ReplyHandler replyHandler;
    private final long acceptedAtNanos;

    private long number = NO_NUMBER;
    private long session;
    private long term;
    private int sendCount;
    private int unresolvedAttempts;
    private @Nullable ReadToken token;

    /** Whether a leader has reported that it waits for the disk store. A retry gets no such report. */
    boolean isDelayed;

    /** Whether further requests were ready when it was last sent. */
    boolean wasInFullBatch;

    /** Null unless this is a read that some replicas cannot serve. */
    @Nullable
    Refusals refusals;

    /** The message that has caused this read; null for a command. */
    @Nullable
    Object request;

    /**
     * Creates a command that was not sent yet.
     *
     * @param replyHandler receives its reply or failure
     * @param acceptedAtNanos when the proxy accepted it, on its monotonic clock
     */
    public PendingCommand(Object command, ReplyHandler replyHandler, long acceptedAtNanos) {
        this.command = command;
        this.replyHandler = replyHandler;
        this.acceptedAtNanos = acceptedAtNanos;
    }

    /** Returns the token that this read must reflect, if it has one. */
    Optional<ReadToken> token() {
        return Optional.ofNullable(token);
    }

    void token(ReadToken newToken) {
        token = newToken;
    }

    boolean hasNumber() {
        return number != NO_NUMBER;
    }

    /** Returns the command's sequence number in its proxy, from 1. */
    long number() {
        return number;
    }

    void number(long newNumber) {
        number = newNumber;
    }

    /** Returns whether {@code next} can follow it in the same batch. */
    boolean isFollowedBy(PendingCommand next) {
        return hasNumber() ? next.number == number + 1 : !next.hasNumber();
    }

    Object command() {
        return command;
    }

    ReplyHandler replyHandler() {
        return replyHandler;
    }

    boolean hasKey() {
        return ReplyTargets.withoutEnvelope(command) instanceof KeyedCommand;
    }

    /**
     * Fails it if its ask has ended, and returns whether it has. One that was sent before is still retried, unless it has
     * an idempotency key: its caller may have repeated it since.
     */
    boolean failIfAbandoned() {
        boolean isAbandoned = (!hasNumber() || hasKey())
                && replyHandler.replyTo().filter(ReplyTargets::isEndedAsk).isPresent();
        if (isAbandoned) {
            replyHandler.failed(
                    new ReplicationException.UnknownOutcome("The ask ended before its command was answered"));
        }
        return isAbandoned;
    }

    long acceptedAtNanos() {
        return acceptedAtNanos;
    }

    /** Records that it is sent in {@code newSession} to the leader of {@code newTerm}. */
    void sent(long newSession, long newTerm) {
        session = newSession;
        term = newTerm;
        sendCount++;
        unresolvedAttempts++;
        replyHandler.sent(newTerm, newSession, number);
    }

    /** Records that the leader of the last attempt has confirmed that it did not handle the command. */
    void notHandled() {
        unresolvedAttempts--;
    }

    /** Returns whether a leader may have handled it, so that it may have taken effect or may still do so. */
    boolean isInDoubt() {
        return unresolvedAttempts > 0;
    }

    /** Records that its session is not part of the history that the proxy follows now, so it has not taken effect there. */
    void leaveSession() {
        session = LEFT_SESSION;
    }

    boolean hasLeftSession() {
        return session == LEFT_SESSION;
    }

    /** Returns the session of the last attempt. */
    long session() {
        return session;
    }

    /** Returns whether it was sent as a read, which belongs to no session. */
    boolean isRead() {
        return session == 0;
    }

    /** Returns the leader's term in the last attempt. */
    long term() {
        return term;
    }

    /** Makes the next timeout that of the attempt with this number. */
    void resetBackoff(int attemptCount) {
        sendCount = attemptCount;
    }

    /** Returns the number of times that it was sent; for a refused read, to its present replica. */
    int sendCount() {
        return sendCount;
    }
}
