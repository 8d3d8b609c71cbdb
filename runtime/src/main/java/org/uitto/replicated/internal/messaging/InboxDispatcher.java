package org.uitto.replicated.internal.messaging;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.RowHost;

/**
 * Passes the messages of the inbox to the mailboxes of their receivers, on the leader. A message that fails holds back only the later
 * ones from its sender to its receiver. Not thread-safe.
 */
final class InboxDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(InboxDispatcher.class);
    private static final int MAX_ERROR_CHARS = 500;
    /** One faulty release can park millions of messages. */
    private static final int MAX_LOGGED = 20;

    /** The command that handles the next message from a sender to a receiver, if one is due. */
    record Next(Message.Party sender, String entityId) implements EntityAddressing.Addressed {}

    /** A message of the inbox, and its failures in this term. */
    static final class Attempt {
        final long number;
        private int failureCount;
        private boolean isBackingOff;
        private String error = "";

        private Attempt(long number) {
            this.number = number;
        }
    }

    private final MessagingContext context;
    private final Map<Next, NavigableSet<Attempt>> queues = new LinkedHashMap<>();
    private long lastQueued;
    private int loggedCount;

    /** The latest result of {@link #take}. A rejection follows before the next command is handled. */
    private @Nullable Attempt taken;

    InboxDispatcher(MessagingContext context) {
        this.context = context;
    }

    /** Queues the messages that were added to the inbox, including those of the current command. */
    void onAdded() {
        context.submit(table -> table.after(MessageTable.INBOX, lastQueued).forEach(row -> {
            Message message = Message.ofBytes(row.value());
            Next next = nextOf(message);
            lastQueued = MessageTable.numberOf(row);
            NavigableSet<Attempt> queue = queueOf(next);
            queue.add(new Attempt(lastQueued));
            if (queue.first().number == lastQueued) {
                context.mailboxes.add(next);
            }
        }));
    }

    private static Next nextOf(Message message) {
        return new Next(message.sender(), message.receiver().entityId());
    }

    private NavigableSet<Attempt> queueOf(Next next) {
        return queues.computeIfAbsent(
                next, added -> new TreeSet<>(Comparator.comparingLong(attempt -> attempt.number)));
    }

    /** Continues with the queues whose messages the current command retries or removes. */
    void onResolved(Set<Long> numbers) {
        queues.forEach((next, queue) -> queue.forEach(attempt -> {
            if (numbers.contains(attempt.number)) {
                attempt.failureCount = 0;
                attempt.isBackingOff = false;
                context.mailboxes.add(next);
            }
        }));
    }

    /** Returns the message to handle now, if there is one. It counts as handled unless {@link #onRejected} follows. */
    @Nullable
    Attempt take(MessageTable table, Next next) {
        NavigableSet<Attempt> queue = queueOf(next);
        while (!queue.isEmpty() && table.get(MessageTable.INBOX, queue.first().number) == null) {
            queue.pollFirst(); // Discarded, erased, or moved by a split.
        }
        Attempt first = queue.isEmpty() ? null : queue.first();
        taken = first == null || first.isBackingOff || table.get(MessageTable.PARKED, first.number) != null
                ? null
                : queue.pollFirst();
        if (queue.isEmpty()) {
            queues.remove(next);
        } else if (taken != null) {
            context.mailboxes.add(next);
        }
        return taken;
    }

    /** @param isTemporary whether the cause is a limit, for which no message is parked */
    void onRejected(Next next, String reason, boolean isTemporary) {
        Attempt failed = Objects.requireNonNull(taken);
        queueOf(next).add(failed);
        failed.isBackingOff = true;
        failed.error = reason.substring(0, Math.min(reason.length(), MAX_ERROR_CHARS));
        failed.failureCount++;
        if (!isTemporary && failed.failureCount >= context.settings.maxAttempts()) {
            context.submit(table -> {
                byte[] message = table.get(MessageTable.INBOX, failed.number);
                if (message != null) {
                    park(table, failed.number, message, failed.error);
                }
            });
        } else {
            context.after(context.settings.backoff(failed.failureCount), () -> {
                failed.isBackingOff = false;
                context.mailboxes.add(next);
            });
        }
    }

    private void park(MessageTable table, long number, byte[] bytes, String error) {
        table.park(number, error);
        if (loggedCount++ < MAX_LOGGED) {
            Message message = Message.ofBytes(bytes);
            LOG.error(
                    "Group {} has parked a durable message from {} to {}: {}. Retry or discard it with \"uitto messages\".",
                    context.group(),
                    message.sender(),
                    message.receiver(),
                    error);
        }
    }

    /** Returns whether a message of the inbox, or one that it waits for, has failed. */
    boolean isStuck(MessageTable table, Message message) {
        NavigableSet<Attempt> queue = queues.get(nextOf(message));
        return queue != null
                && (queue.first().failureCount > 0 || table.get(MessageTable.PARKED, queue.first().number) != null);
    }

    /** Returns the number and the error of each message that has failed in this term. */
    SortedMap<Long, String> failures() {
        SortedMap<Long, String> errors = new TreeMap<>();
        queues.values().stream()
                .map(NavigableSet::first)
                .filter(first -> first.failureCount > 0)
                .forEach(first -> errors.put(first.number, first.error));
        return errors;
    }

    /**
     * Returns the listener that keeps a copy of a message while it is stashed, and parks it at its former position if the stash drops it.
     *
     * @param handled the message that the current command handles, if any, with its number in the inbox
     */
    RowHost.Listener stashListener(MessageTable table, @Nullable Message handled) {
        return new RowHost.Listener() {
            @Override
            public void onStashed(String entityId, long stashNumber) {
                if (handled != null) {
                    table.add(table.key(MessageTable.STASHED, entityId, stashNumber), handled.toBytes());
                }
            }

            @Override
            public void onUnstashed(String entityId, long stashNumber, boolean isDropped) {
                byte[] message = table.remove(table.key(MessageTable.STASHED, entityId, stashNumber));
                if (message != null) {
                    onLeftStash(table, message, isDropped);
                }
            }

            @Override
            public void onDeleted(String entityId) {
                table.named(MessageTable.STASHED, entityId)
                        .forEach(row -> onUnstashed(entityId, MessageTable.numberOf(row), true));
            }
        };
    }

    private void onLeftStash(MessageTable table, byte[] bytes, boolean isDropped) {
        Message message = Message.ofBytes(bytes);
        Attempt attempt = new Attempt(message.number());
        NavigableSet<Attempt> queue = queues.get(nextOf(message));
        if (isDropped) {
            table.add(table.key(MessageTable.INBOX, attempt.number), bytes);
            queueOf(nextOf(message)).add(attempt);
            park(
                    table,
                    attempt.number,
                    bytes,
                    "The receiver stashed it, and then failed to handle it or an earlier one, stopped or was deleted");
        } else if (queue != null
                && queue.headSet(attempt).stream()
                        .anyMatch(earlier -> table.get(MessageTable.INBOX, earlier.number) != null)) {
            // The rejection makes the stash drop this message too.
            throw new IllegalStateException("An earlier durable message from " + message.sender() + " is parked");
        }
    }
}
