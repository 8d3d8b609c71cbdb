package org.uitto.replicated.internal.messaging;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.internal.machine.EntityAddressing.Impact;
import org.uitto.replicated.internal.machine.RowHost;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/** Removes the messages of erased entities from one group, on its leader. Not thread-safe. */
final class MessageEraser {
    private static final Logger LOG = LoggerFactory.getLogger(MessageEraser.class);

    /** An erasure waits this long for the delivery of what its entity has sent. */
    private static final Duration ERASURE_DELAY = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final MessagingContext context;
    private final InboxDispatcher dispatcher;
    /** The entities whose erasure has had its delay. */
    private final Set<String> delayed = new HashSet<>();

    MessageEraser(MessagingContext context, InboxDispatcher dispatcher) {
        this.context = context;
        this.dispatcher = dispatcher;
    }

    /** Returns whether the erasure of an entity has to wait for its messages to leave the outbox. Its mailbox is then held. */
    boolean delaysErasure(MessageTable table, String entityId) {
        List<RowKey> sent = table.all(MessageTable.OUTBOX)
                .filter(row -> Message.ofBytes(row.value()).sender().entityId().equals(entityId))
                .map(Row::key)
                .toList();
        if (sent.isEmpty() || !delayed.add(entityId)) {
            return false;
        }
        context.mailboxes.hold(entityId);
        releaseWhenDelivered(entityId, sent, ERASURE_DELAY);
        return true;
    }

    private void releaseWhenDelivered(String entityId, List<RowKey> sent, Duration left) {
        context.after(
                POLL_INTERVAL,
                () -> context.submit(table -> {
                    if (left.isNegative() || sent.stream().allMatch(key -> table.get(key) == null)) {
                        context.mailboxes.release(entityId);
                    } else {
                        releaseWhenDelivered(entityId, sent, left.minus(POLL_INTERVAL));
                    }
                }));
    }

    /** Removes the messages of an entity of this group. */
    void erase(MessageTable table, String entityId, int slice) {
        delayed.remove(entityId);
        remove(table, table.messagesOf(party -> party.entityId().equals(entityId)));
        if (!table.peers().isEmpty()) {
            table.set(table.key(MessageTable.ERASING, entityId, slice), new byte[0]);
        }
    }

    /** Removes the messages whose other party was erased. Returns false instead if one of them is about to be handled. */
    boolean eraseCopies(MessageTable table, MessageCommand.EraseCopies request, boolean hasHandover) {
        Predicate<Message.Party> isErased = party -> isErased(party, request);
        List<Row> received = table.all(MessageTable.INBOX)
                .filter(row -> isErased.test(Message.ofBytes(row.value()).sender()))
                .toList();
        if (!received.stream().allMatch(row -> dispatcher.isStuck(table, Message.ofBytes(row.value())))) {
            return false;
        }
        remove(table, received);
        remove(
                table,
                table.all(MessageTable.OUTBOX)
                        .filter(row ->
                                isErased.test(Message.ofBytes(row.value()).receiver()))
                        .toList());
        table.purge(
                hasHandover ? Impact.ERASES_EXCEPT_COPY : Impact.ERASES,
                MessageErasure.idInPeers(request.name(), request.erasedId()));
        return true;
    }

    /** Removes the stashed messages from an erased sender, and returns the events that remove them from the stashes. */
    List<Object> eraseStashed(MessageTable table, MessageCommand.EraseCopies request, RowHost host) {
        List<Row> stashed = table.all(MessageTable.STASHED)
                .filter(row -> isErased(Message.ofBytes(row.value()).sender(), request))
                .toList();
        remove(table, stashed);
        return stashed.stream()
                .map(row -> host.removalFromStash(
                        Message.ofBytes(row.value()).receiver().entityId(), MessageTable.numberOf(row)))
                .toList();
    }

    private static boolean isErased(Message.Party party, MessageCommand.EraseCopies request) {
        return party.name().equals(request.name()) && party.entityId().equals(request.erasedId());
    }

    private void remove(MessageTable table, List<Row> erased) {
        if (!erased.isEmpty()) {
            erased.forEach(row -> table.remove(row.key()));
            dispatcher.onResolved(erased.stream()
                    .filter(row -> row.key().kind().equals(MessageTable.INBOX))
                    .map(MessageTable::numberOf)
                    .collect(Collectors.toSet()));
            LOG.warn(
                    "An erasure discards {} durable messages in group {} that have not taken effect",
                    erased.size(),
                    context.group());
        }
    }
}
