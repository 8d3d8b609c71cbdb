package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReadToken;

/** A command that has no answer yet, as its proxy keeps it. Not thread-safe. */
public final class PendingCommand {
    /** The number of a command that was not sent yet. */
    private static final long NO_NUMBER = 0;

    /** The session of a command that may be sent in any session, although it was sent before. */
    private static final long LEFT_SESSION = -1;

    private final Object command;
    private final ReplyHandler asker;
    private final long acceptedAtNanos;

    private long number = NO_NUMBER;
    private long session;
    private long term;
    private int sendings;
    private int doubts;
    private @Nullable ReadToken token;

    /**
     * A command that was not sent yet.
     *
     * @param asker who waits for what becomes of it
     * @param acceptedAtNanos when the proxy took it, on its monotonic clock
     */
    public PendingCommand(Object command, ReplyHandler asker, long acceptedAtNanos) {
        this.command = command;
        this.asker = asker;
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

    /** The command's number among those that its proxy has sent, from 1. */
    long number() {
        return number;
    }

    void number(long newNumber) {
        number = newNumber;
    }

    /** Whether {@code next} can follow it in one message. */
    boolean isFollowedBy(PendingCommand next) {
        return hasNumber() ? next.number == number + 1 : !next.hasNumber();
    }

    Object command() {
        return command;
    }

    ReplyHandler asker() {
        return asker;
    }

    long acceptedAtNanos() {
        return acceptedAtNanos;
    }

    /** It is sent in {@code newSession}, to the leader of {@code newTerm}. */
    void sent(long newSession, long newTerm) {
        session = newSession;
        term = newTerm;
        sendings++;
        doubts++;
        asker.sent(newTerm, newSession, number);
    }

    /** The leader to which it was sent last has said that it did not handle it. */
    void notHandled() {
        doubts--;
    }

    /** Whether a leader may have handled it, so that it may have taken effect or may yet. */
    boolean isInDoubt() {
        return doubts > 0;
    }

    /** Records that its session is not part of the history that the proxy follows now, so it has not taken effect there. */
    void leaveSession() {
        session = LEFT_SESSION;
    }

    boolean hasLeftSession() {
        return session == LEFT_SESSION;
    }

    /** The session in which it was sent last. */
    long session() {
        return session;
    }

    /** The term of the leader to which it was sent last. */
    long term() {
        return term;
    }

    /** How often it was sent. */
    int sendings() {
        return sendings;
    }
}
