package org.uitto.replicated.internal.messaging;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactories;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.Impact;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;

/** Removes the messages of erased entities from one group, on its leader. Not thread-safe. */
final class MessageEraser {
    private static final Logger LOG = LoggerFactory.getLogger(MessageEraser.class);

    /** An erasure waits this long for the delivery of what its entity has sent. */
    private static final Duration ERASURE_DELAY = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The command that removes a part of the messages of an entity, before its erasure. */
    record Discard(String entityId, List<Row> rows) implements EntityAddressing.Addressed {}

    private final MessagingContext context;

    private final InboxDispatcher dispatcher;
    /** The entities whose erasure has had its delay. */
    private final Set<String> delayed = new HashSet<>();

    MessageEraser(MessagingContext context, InboxDispatcher dispatcher) {
        this.context = context;

        this.dispatcher = dispatcher;
    }

    /** Returns the command that must precede the erasure of an entity; null if there is none. */
    @Nullable
    Object before(MessageTable table, String entityId) {
        if (delaysErasure(table, entityId)) {
            return new MessagingContext.Task("", _ -> {}); // Any prerequisite returns the erasure to its mailbox.
        }
        List<Row> rows = messagesOf(table, entityId);
        List<Row> page = context.settings.firstPageOf(newestFirst(rows));
        return page.size() < rows.size() ? new Discard(entityId, page) : null;
    }

    private static List<Row> messagesOf(MessageTable table, String entityId) {
        return table.messagesOf(party -> party.entityId().equals(entityId));
    }

    /** Returns whether the erasure of an entity has to wait for its messages to leave the outbox. Its mailbox is then held. */
    private boolean delaysErasure(MessageTable table, String entityId) {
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

    /** Removes the remaining messages of an entity of this group, whose deletion empties its stash. */
    void erase(MessageTable table, String entityId, int slice) {
        delayed.remove(entityId);
        remove(table, messagesOf(table, entityId));
        if (!table.peers().isEmpty()) {
            table.set(table.key(MessageTable.ERASING, entityId, slice), new byte[0]);
        }
    }

    /** Removes the messages whose other party was erased. Replies false if one of them is about to be handled, or more are left. */
    Effect<Object, Object> eraseCopies(Object state, MessageTable table, MessageCommand.EraseCopies request) {
        EffectFactory<Object, Object> effects = EffectFactories.instance();
        List<Row> rows = Stream.of(MessageTable.INBOX, MessageTable.STASHED, MessageTable.OUTBOX)
                .flatMap(table::all)
                .filter(row -> {
                    Message message = Message.ofBytes(row.value());
                    return isErased(isIn(MessageTable.OUTBOX, row) ? message.receiver() : message.sender(), request);
                })
                .toList();
        if (rows.stream()
                .anyMatch(row ->
                        isIn(MessageTable.INBOX, row) && !dispatcher.isStuck(table, Message.ofBytes(row.value())))) {
            return effects.reply(request.replyTo(), false);
        }
        List<Row> page = context.settings.firstPageOf(newestFirst(rows));
        boolean isComplete = page.size() == rows.size();
        if (isComplete) {
            table.purge(
                    context.placementOf(state).hasHandover() ? Impact.ERASES_EXCEPT_COPY : Impact.ERASES,
                    MessageErasure.idInPeers(request.name(), request.erasedId()));
        }
        return effects.persist(discard(state, table, page)).thenReply(request.replyTo(), _ -> isComplete);
    }

    /** The failed message at the front of a queue must go last, or those behind it would be handled. */
    private static Stream<Row> newestFirst(List<Row> rows) {
        return IntStream.range(0, rows.size()).mapToObj(i -> rows.get(rows.size() - 1 - i));
    }

    private static boolean isIn(RowKind kind, Row row) {
        return row.key().kind().equals(kind);
    }

    /** Removes messages, and returns the events that remove the stashed ones from their stashes. */
    List<Object> discard(Object state, MessageTable table, List<Row> rows) {
        remove(table, rows);
        return rows.stream()
                .filter(row -> isIn(MessageTable.STASHED, row) && table.get(row.key()) != null)
                .map(row -> context.entities
                        .removalFromStash(
                                state, Message.ofBytes(row.value()).receiver().entityId(), MessageTable.numberOf(row))
                        .event())
                .toList();
    }

    private static boolean isErased(Message.Party party, MessageCommand.EraseCopies request) {
        return party.name().equals(request.name()) && party.entityId().equals(request.erasedId());
    }

    private void remove(MessageTable table, List<Row> erased) {
        if (!erased.isEmpty()) {
            erased.forEach(row -> table.remove(row.key()));
            dispatcher.onResolved(erased.stream()
                    .filter(row -> isIn(MessageTable.INBOX, row))
                    .map(MessageTable::numberOf)
                    .collect(Collectors.toSet()));
            LOG.warn(
                    "An erasure discards {} durable messages in group {} that have not taken effect",
                    erased.size(),
                    context.group());
        }
    }
}
