package org.uitto.replicated.internal.proxy;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.HeldReplies;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import scala.concurrent.ExecutionContext;

/**
 * Notices when a reply may have bypassed a proxy, as that of a stashed command, a timer or {@code thenRun} does. The proxy does not learn the
 * log index of such a reply, so its next token needs the leader. Belongs to the proxy's thread.
 */
final class DirectReplies {
    /** The commands that have left the proxy, and may still get a reply. An actor, unlike an ask, may get one at any time. */
    private final AtomicLong openCount = new AtomicLong();

    private final AtomicLong count = new AtomicLong();

    /** Called for a command that was handled without a reply through the proxy. */
    void onDone(ReplyHandler.Actor caller) {
        if (caller.isAwaited()) {
            openCount.incrementAndGet();
            ReplyTargets.resultOf(caller.replyTo().orElseThrow())
                    .onComplete(
                            _ -> {
                                count.incrementAndGet(); // First, because the proxy reads them in the other order.
                                return openCount.decrementAndGet();
                            },
                            ExecutionContext.parasitic$.MODULE$);
        } else if (mayHaveReply(caller.command(), caller)) {
            openCount.incrementAndGet();
        }
    }

    /** Called after a command's caller was notified of a failure, which a direct reply may have preceded. */
    void onFailed(ReplyHandler.Actor caller, ReplicationException reason) {
        if (!reason.isWithoutEffect() && mayHaveReply(caller.command(), caller)) {
            (caller.isAwaited() ? count : openCount).incrementAndGet();
        }
    }

    /**
     * Returns a number that is 0 or equal to an earlier result only if there was no direct reply since the start, or since that result.
     *
     * @param pending the proxy's commands, whose replies may overtake their results
     */
    long count(List<PendingCommand> pending) {
        boolean isUnknown = openCount.get() > 0
                || pending.stream()
                        .anyMatch(each -> each.isInDoubt() && mayHaveReply(each.command(), each.replyHandler()));
        return isUnknown ? count.incrementAndGet() : count.get();
    }

    private static boolean mayHaveReply(Object command, ReplyHandler caller) {
        ActorRef<Object> replyTo = caller.replyTo().orElse(null);
        if (replyTo == null) { // It may have several references, or a nested one.
            return !ReplyTargets.hasReplyTo(command) && HeldReplies.declaresRef(ReplyTargets.unwrap(command));
        }
        return caller.isAwaited()
                ? ReplyTargets.resultOf(replyTo).value().exists(result -> result.isSuccess())
                : ReplyTargets.observesOrder(replyTo);
    }
}
