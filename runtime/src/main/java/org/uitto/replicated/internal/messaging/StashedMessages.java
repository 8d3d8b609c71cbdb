package org.uitto.replicated.internal.messaging;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.RowHost;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * Follows the events of one command, and keeps a copy of each durable message while it is stashed. One that a stash drops returns to the
 * inbox together with the later ones from its sender, which therefore cannot overtake it. Not thread-safe.
 */
final class StashedMessages implements RowHost.Listener {
    private final MessageTable table;
    private final InboxDispatcher dispatcher;
    private final @Nullable Message handled;
    /** Reads of the table do not see these removals yet. */
    private final Set<RowKey> removed = new HashSet<>();
    /** By their numbers in the inbox. */
    private final SortedMap<Long, Message> dropped = new TreeMap<>();

    /** @param handled the message that the command handles, if any, with its number in the inbox */
    StashedMessages(MessageTable table, InboxDispatcher dispatcher, @Nullable Message handled) {
        this.table = table;
        this.dispatcher = dispatcher;
        this.handled = handled;
    }

    @Override
    public void onStashed(String entityId, long stashNumber) {
        if (handled != null) {
            table.add(table.key(MessageTable.STASHED, entityId, stashNumber), handled.toBytes());
            dispatcher.onStashed();
        }
    }

    @Override
    public void onUnstashed(String entityId, long stashNumber, boolean isDropped) {
        RowKey key = table.key(MessageTable.STASHED, entityId, stashNumber);
        byte[] bytes = table.remove(key);
        if (bytes == null) {
            return;
        }
        removed.add(key);
        Message message = Message.ofBytes(bytes);
        if (isDropped) {
            dropped.put(message.number(), message);
        } else {
            dropped.remove(message.number());
            dispatcher.onUnstashed(message, false);
        }
    }

    @Override
    public void onDeleted(String entityId) {
        remainingIn(entityId).forEach(row -> onUnstashed(entityId, MessageTable.numberOf(row), true));
    }

    private List<Row> remainingIn(String entityId) {
        return table.named(MessageTable.STASHED, entityId)
                .filter(row -> !removed.contains(row.key()))
                .toList();
    }

    /** Moves the dropped messages and their successors to the inbox. Returns the events that remove the latter from the stash. */
    List<Object> returnDropped(RowHost host) {
        if (dropped.isEmpty()) {
            return List.of();
        }
        Map<Message.Party, Long> firstBySender = new HashMap<>();
        dropped.forEach((number, message) -> firstBySender.putIfAbsent(message.sender(), number));
        String entityId = dropped.values().iterator().next().receiver().entityId(); // A command has one entity.
        List<Object> removals = new ArrayList<>();
        for (Row row : remainingIn(entityId)) {
            Message message = Message.ofBytes(row.value());
            if (message.number() > firstBySender.getOrDefault(message.sender(), Long.MAX_VALUE)) {
                onUnstashed(entityId, MessageTable.numberOf(row), true);
                removals.add(host.removalFromStash(entityId, MessageTable.numberOf(row)));
            }
        }
        dropped.forEach((number, message) -> {
            table.add(table.key(MessageTable.INBOX, number), message.toBytes());
            dispatcher.onUnstashed(message, true);
        });
        return removals;
    }
}
