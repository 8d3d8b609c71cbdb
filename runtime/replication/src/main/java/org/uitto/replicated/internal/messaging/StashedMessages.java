package org.uitto.replicated.internal.messaging;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.StashChange;
import org.uitto.replicated.internal.machine.PrerequisiteException;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * Keeps a row for each durable message while it is stashed, on the leader. Before a stash drops one, it returns to the inbox with the
 * later ones from its sender. Each has its own log entry, and the newest returns first, so the stash always has the older ones, even
 * after a failover. Not thread-safe.
 */
final class StashedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(StashedMessages.class);

    /**
     * The command that moves one message from a stash to the inbox.
     *
     * @param error null if it only follows an earlier message from its sender
     */
    record Return(
            String entityId, long stashNumber, @Nullable String error) implements EntityAddressing.Addressed {}

    private final MessagingContext context;

    private final InboxDispatcher dispatcher;

    StashedMessages(MessagingContext context, InboxDispatcher dispatcher) {
        this.context = context;

        this.dispatcher = dispatcher;
    }

    /**
     * Follows what the events of one command do to a stash.
     *
     * @param handled the message that the command handles, if any, with its number in the inbox
     * @throws PrerequisiteException if they would drop messages, which must return first
     */
    void follow(MessageTable table, List<Object> events, @Nullable Message handled, String dropReason) {
        for (Object event : events) {
            EntityAddressing.Subject subject = context.entities.subjectOf(event);
            StashChange change = subject.stashChange();
            if (change == null) {
                continue;
            } else if (change.kind() == StashChange.Kind.DROPPED) {
                requireReturned(table, subject.entityId(), change.number(), dropReason);
                continue;
            }
            RowKey key = table.key(MessageTable.STASHED, subject.entityId(), change.number());
            byte[] row = table.remove(key); // For an addition, only a row that has lost its command; see onReturn.
            if (row != null) {
                dispatcher.onUnstashed(Message.ofBytes(row));
            }
            if (change.kind() == StashChange.Kind.ADDED && handled != null) {
                // The stash has the payload, and an entry may be too small for two copies.
                table.add(key, handled.withPayload(new byte[0]).toBytes());
                dispatcher.onStashed(handled);
            }
        }
    }

    private void requireReturned(MessageTable table, String id, long dropped, String reason) {
        boolean isAll = dropped == StashChange.ALL;
        if (!isAll && table.get(table.key(MessageTable.STASHED, id, dropped)) == null) {
            return;
        }
        List<Return> returns = new ArrayList<>();
        Set<Message.Party> senders = new HashSet<>();
        for (Row row : table.named(MessageTable.STASHED, id).toList()) {
            long number = MessageTable.numberOf(row);
            Message.Party sender = Message.ofBytes(row.value()).sender();
            if (senders.contains(sender)) {
                returns.add(new Return(id, number, null));
            } else if (isAll || number == dropped) {
                senders.add(sender);
                returns.add(new Return(id, number, "The receiver stashed it. " + reason));
            }
        }
        if (!returns.isEmpty()) {
            throw new PrerequisiteException(
                    new MessagingContext.Task(id, _ -> returns.forEach(context.mailboxes::addFirst)));
        }
    }

    /** Repeats a step before any other command of its entity. It fits into an entry unless the limit was lowered after the message was sent. */
    void onRejected(Return step, String reason) {
        LOG.error(
                "Group {} cannot return a durable message from the stash of {} to the inbox, and keeps trying: {}",
                context.group(),
                step.entityId(),
                reason);
        context.mailboxes.hold(step.entityId());
        context.mailboxes.addFirst(step);
        context.after(context.settings.maxBackoff(), () -> context.mailboxes.release(step.entityId()));
    }

    /** Moves a message to the inbox, and returns the event that removes it from the stash; none if it was erased or moved meanwhile. */
    List<Object> onReturn(Object state, MessageTable table, Return step) {
        byte[] row = table.remove(table.key(MessageTable.STASHED, step.entityId(), step.stashNumber()));
        if (row == null) {
            return List.of();
        }
        Message message = Message.ofBytes(row);
        EntityAddressing.StashRemoval removal =
                context.entities.removalFromStash(state, step.entityId(), step.stashNumber());
        if (message.payload().length == 0) {
            if (removal.command() == null) { // Uitto 0.6 left the row when an operator deleted its entity.
                LOG.warn(
                        "Group {} has lost a durable message from {} to {}, when Uitto 0.6 deleted that entity for an operator."
                                + " Check whether it must be sent again.",
                        context.group(),
                        message.sender(),
                        step.entityId());
                return List.of();
            }
            message = message.withPayload(removal.command().toBytes());
        }
        table.add(table.key(MessageTable.INBOX, message.number()), message.toBytes());
        dispatcher.onReturned(message, step.error());
        return List.of(removal.event());
    }
}
