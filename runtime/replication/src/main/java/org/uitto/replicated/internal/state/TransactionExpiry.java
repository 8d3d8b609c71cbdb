package org.uitto.replicated.internal.state;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.text.internal.Durations;

/**
 * Rejects the transactions that wait too long for one entity, because they delay their other entities. It does so after half of the time for which
 * a proxy waits, so that these callers still get their results. For one term of a leader; not thread-safe.
 */
final class TransactionExpiry<Command> {
    private static final String SETTING = "uitto.proxy.give-up-after";
    private static final int CHECKS_PER_TIMEOUT = 8;

    private final ActorSystem<?> system;
    private final CommandMailboxes<Command> mailboxes;
    private final BiConsumer<QueuedCommand<Command>, Rejection> reject;
    private boolean isScheduled;
    private boolean isDue;

    TransactionExpiry(
            ActorSystem<?> system,
            CommandMailboxes<Command> mailboxes,
            BiConsumer<QueuedCommand<Command>, Rejection> reject) {
        this.system = system;
        this.mailboxes = mailboxes;
        this.reject = reject;
    }

    /** Rejects what has expired, and schedules the next check while transactions wait. */
    void check() {
        if (isDue) {
            isDue = false;
            List.copyOf(mailboxes.transactions()).forEach(this::check);
        }
        if (!isScheduled && !mailboxes.transactions().isEmpty()) {
            isScheduled = true;
            ReplicaScheduler.scheduleOnce(
                    system,
                    timeout().dividedBy(CHECKS_PER_TIMEOUT),
                    () -> mailboxes.execute(() -> {
                        isScheduled = false;
                        isDue = true;
                    }));
        }
    }

    private Duration timeout() {
        return system.settings().config().getDuration(SETTING);
    }

    private void check(QueuedCommand<Command> transaction) {
        String awaited =
                ++transaction.waitCount > CHECKS_PER_TIMEOUT / 2 ? mailboxes.awaitedBy(transaction, _ -> true) : null;
        if (awaited != null) {
            mailboxes.remove(transaction);
            reject.accept(
                    transaction,
                    new Rejection(
                            ErrorCode.PART_UNAVAILABLE,
                            "The transaction had no effect. It has waited for " + awaited + " for "
                                    + Durations.format(timeout().dividedBy(2)) + " (half of " + SETTING
                                    + "), for example because that is being rebuilt, or its type is loading. Retry it later."));
        }
    }
}
