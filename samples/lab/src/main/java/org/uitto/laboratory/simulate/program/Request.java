package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;

/** A command of the client or an imported event, with what the client has learned about it. */
final class Request {
    final String entityId;
    final Action action;
    final long sentNanos;

    /** The process that sent it first; empty for an imported event. */
    final String sender;

    /** The outcomes of its attempts. Only a request with an idempotency key has several. */
    final List<StatusReply<View>> replies = new ArrayList<>();

    final List<Throwable> failures = new ArrayList<>();

    /** The replies to the durable message that it caused. */
    final List<View> messageReplies = new ArrayList<>();

    /** The transaction whose write it is; null for a command of its own. */
    @Nullable
    TransactionCall transaction;

    int attemptCount;
    boolean hasKey;

    /** Whether a different command was sent with the same key. */
    boolean sharesKey;

    /** Whether the hashes of its attempts differ, because only some of their releases identify classes by ids. */
    boolean mayBeUnrecognized;

    /** Whether a crash or a pause of its sender may explain a timeout. */
    boolean isAbandoned;

    /** Whether the {@link ReleaseSpecification} allows its refusal. */
    boolean mayBeUnreadable;

    /** Whether it has timed out without an effect, which only a duplicate key can explain. */
    boolean hasLostRejection;

    /** Whether a restore or a recovery may have undone it. */
    boolean mayBeUndone;

    /** Whether a recovery may have undone only one side of its messages. */
    boolean mayLoseMessages;
    /** Whether its messages may have been handled in several histories. */
    boolean mayRepeatMessages;

    /** The time of the first reply. */
    long repliedNanos = Long.MAX_VALUE;

    /** The time of the first reply to each process. A repeat may come from another process than the first attempt. */
    private final Map<String, Long> repliedNanosByProcess = new HashMap<>();

    /** The time of the last failure. */
    long failedNanos;

    Request(String entityId, Action action, long sentNanos, String sender) {
        this.entityId = entityId;
        this.action = action;
        this.sentNanos = sentNanos;
        this.sender = sender;
    }

    void onReply(EntityProcess receiver, long nowNanos) {
        repliedNanos = Math.min(repliedNanos, nowNanos);
        repliedNanosByProcess.putIfAbsent(receiver.process().toString(), nowNanos);
    }

    /** Returns the time of the first reply to {@code process}; {@link Long#MAX_VALUE} if it has none. */
    long repliedNanosIn(String process) {
        return repliedNanosByProcess.getOrDefault(process, Long.MAX_VALUE);
    }

    /** Returns the time by which its events in the current history were committed; {@link Long#MAX_VALUE} if that is unknown. */
    long committedByNanos() {
        return mayBeUndone ? Long.MAX_VALUE : repliedNanos;
    }

    boolean isInProgress() {
        return replies.size() + failures.size() < attemptCount;
    }

    /** Returns whether the client was told that it took effect. */
    boolean isConfirmed() {
        return repliedNanos < Long.MAX_VALUE
                || failures.stream().anyMatch(ReplicationException.AlreadyHandled.class::isInstance);
    }

    /** Returns whether the client was told, for every attempt, that it has no effect. */
    boolean isDenied() {
        return transaction != null
                ? transaction.isDenied()
                : attemptCount > 0
                        && failures.size() == attemptCount
                        && failures.stream()
                                .allMatch(failure ->
                                        failure instanceof ReplicationException known && known.isWithoutEffect());
    }

    /** Returns whether the entity has accepted it without a reply: the proxy fails every other command long before the ask's timeout. */
    boolean hasTimedOut() {
        return !isAbandoned && failures.stream().anyMatch(TimeoutException.class::isInstance);
    }

    Optional<View> view() {
        return replies.stream()
                .filter(StatusReply::isSuccess)
                .map(StatusReply::getValue)
                .findFirst();
    }

    @Override
    public String toString() {
        return action + " for " + entityId + (hasKey ? " with a key" : "") + ", sent at " + sentNanos / 1_000_000
                + " ms, replies " + replies + ", failures " + failures;
    }
}
