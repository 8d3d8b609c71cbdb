package org.uitto.replicated.internal.messaging;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.internal.machine.EntityAddressing;

/**
 * Passes the messages of the inbox to the mailboxes of their receivers, on the leader. A message that fails holds back only the later
 * ones from its sender to its receiver. Not thread-safe.
 */
final class InboxDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(InboxDispatcher.class);
    private static final int MAX_ERROR_CHARS = 500;
    /** One faulty release can park millions of messages. */
    private static final int MAX_LOGGED = 20;

    private static final int MAX_INSPECTED_QUEUES = 1_000;
    /** Their ids fit into one reply. */
    private static final int MAX_STUCK_RECEIVERS = 32;

    /** The command that handles the next message from a sender to a receiver, if one is due. */
    record Next(Message.Party sender, String entityId) implements EntityAddressing.Addressed {}

    /** A message of the inbox, and its failures in this term. */
    private static final class Attempt {
        private final long number;
        private int failureCount;

        /** The number of attempts that a temporary cause has prevented. They do not lead to parking. */
        private int waitCount;

        private boolean isBackingOff;
        private String error = "";

        private Attempt(long number) {
            this.number = number;
        }

        private boolean isDelayed() {
            return failureCount + waitCount > 0;
        }
    }

    private final MessagingContext context;
    private final Map<Next, NavigableSet<Attempt>> queues = new LinkedHashMap<>();
    private final Map<Long, Attempt> stashed = new HashMap<>();
    private long lastQueued;
    private int loggedCount;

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
        return queues.computeIfAbsent(next, _ -> new TreeSet<>(Comparator.comparingLong(attempt -> attempt.number)));
    }

    /** Continues with the queues whose messages the current command retries or removes. */
    void onResolved(Set<Long> numbers) {
        queues.forEach((next, queue) -> queue.forEach(attempt -> {
            if (numbers.contains(attempt.number)) {
                attempt.failureCount = 0;
                attempt.waitCount = 0;
                attempt.isBackingOff = false;
                context.mailboxes.add(next);
            }
        }));
    }

    /** Returns the number of the message to handle now, if there is one. It stays first in its queue until it has left the inbox. */
    OptionalLong due(MessageTable table, Next next) {
        NavigableSet<Attempt> queue = queueOf(next);
        while (!queue.isEmpty() && table.get(MessageTable.INBOX, queue.first().number) == null) {
            queue.pollFirst(); // Handled, discarded, erased, or moved by a split.
        }
        if (queue.isEmpty()) {
            queues.remove(next);
            return OptionalLong.empty();
        } else if (queue.first().isBackingOff || table.get(MessageTable.PARKED, queue.first().number) != null) {
            return OptionalLong.empty();
        }
        context.mailboxes.add(next);
        return OptionalLong.of(queue.first().number);
    }

    /**
     * Delays the message that was {@linkplain #due due}.
     *
     * @param isTemporary whether the cause ends without an operator, so that the message is never parked for it
     */
    void onRejected(Next next, String reason, boolean isTemporary) {
        NavigableSet<Attempt> queue = queues.get(next);
        if (queue != null) {
            onFailed(next, queue.first(), reason, isTemporary);
        }
    }

    private void onFailed(Next next, Attempt failed, String reason, boolean isTemporary) {
        failed.isBackingOff = true;
        failed.error = reason.substring(0, Math.min(reason.length(), MAX_ERROR_CHARS));
        int count = isTemporary ? ++failed.waitCount : ++failed.failureCount;
        if (!isTemporary && count >= context.settings.maxAttempts()) {
            context.submit(table -> {
                byte[] message = table.get(MessageTable.INBOX, failed.number);
                if (message != null) {
                    park(table, failed.number, message, failed.error);
                }
            });
        } else {
            context.after(context.settings.backoff(count), () -> {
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

    /** Returns whether a message of the inbox, or one that it waits for, has failed or is delayed. */
    boolean isStuck(MessageTable table, Message message) {
        NavigableSet<Attempt> queue = queues.get(nextOf(message));
        return queue != null && isStuck(table, queue);
    }

    private static boolean isStuck(MessageTable table, NavigableSet<Attempt> queue) {
        return queue.first().isDelayed() || table.get(MessageTable.PARKED, queue.first().number) != null;
    }

    /** Returns the receivers of {@code batch} and of the oldest queues that have the most messages behind a failed one. */
    List<String> stuckReceivers(MessageTable table, List<byte[]> batch) {
        Map<String, Integer> counts = new TreeMap<>();
        Stream.concat(
                        batch.stream().map(bytes -> nextOf(Message.ofBytes(bytes))),
                        queues.keySet().stream().limit(MAX_INSPECTED_QUEUES))
                .distinct()
                .forEach(next -> {
                    NavigableSet<Attempt> queue = queues.get(next);
                    if (queue != null && isStuck(table, queue)) {
                        counts.merge(next.entityId(), queue.size(), Integer::sum);
                    }
                });
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(MAX_STUCK_RECEIVERS)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the number and the error of each message that has failed in this term. */
    SortedMap<Long, String> failures() {
        SortedMap<Long, String> errors = new TreeMap<>();
        queues.values().stream()
                .map(NavigableSet::first)
                .filter(first -> first.isDelayed())
                .forEach(first -> errors.put(first.number, first.error));
        return errors;
    }

    /** Keeps the failures of the message that was due, so that one that is stashed and dropped again and again is parked too. */
    void onStashed(Message message) {
        Attempt attempt = queueOf(nextOf(message)).first();
        if (attempt.failureCount > 0) {
            stashed.put(attempt.number, attempt);
        }
    }

    /** Forgets a message that was handled from a stash. */
    void onUnstashed(Message message) {
        stashed.remove(message.number());
    }

    /**
     * Continues with a message that has returned from a stash to its former position in the inbox.
     *
     * @param error null if it has only followed an earlier message
     */
    void onReturned(Message message, @Nullable String error) {
        Next next = nextOf(message);
        Attempt attempt = Objects.requireNonNullElse(stashed.remove(message.number()), new Attempt(message.number()));
        queueOf(next).remove(attempt);
        queueOf(next).add(attempt);
        if (error != null) {
            onFailed(next, attempt, error, false);
        } else {
            context.mailboxes.add(next);
        }
    }
}
