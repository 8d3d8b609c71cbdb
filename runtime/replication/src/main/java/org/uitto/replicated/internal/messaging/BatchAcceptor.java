package org.uitto.replicated.internal.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.store.internal.rows.RowKey;

/**
 * Adds the messages of a batch to the inbox, without duplicates, and detects that either side has lost log entries.
 *
 * <p>For each history of the sender, a batch has the highest number that was acknowledged: a lower mark shows that the
 * receiver has lost messages. For a history that has ended, it also has the last number: a higher mark shows that the
 * sender has lost the entries that sent them.
 */
final class BatchAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(BatchAcceptor.class);

    private final MessagingContext context;
    private final MessageTable table;
    private final MessageCommand.Deliver batch;
    private final Map<Long, HighWaterMarks> marks = new HashMap<>();

    BatchAcceptor(MessagingContext context, MessageTable table, MessageCommand.Deliver batch) {
        this.context = context;
        this.table = table;
        this.batch = batch;
    }

    void accept() {
        findGaps();
        Map<Long, Long> highest = new TreeMap<>();
        for (byte[] bytes : batch.messages()) {
            Message message = Message.ofBytes(bytes);
            if (message.number()
                    > marksOf(message.history()).at(message.sender().slice())) {
                table.accept(bytes);
            }
            highest.put(message.history(), message.number());
        }
        highest.forEach(
                (history, number) -> table.raise(MessageTable.ACCEPTED, batch.sender(), history, batch.from(), number));
    }

    private HighWaterMarks marksOf(long history) {
        return marks.computeIfAbsent(history, id -> table.marks(MessageTable.ACCEPTED, batch.sender(), id));
    }

    private void findGaps() {
        batch.acknowledged()
                .forEach((history, acknowledged) -> reportIfAny(
                        history,
                        marksOf(history).lowestIn(batch.from()),
                        acknowledged,
                        "were delivered, but the receiver has lost them, and they are not sent again"));
        batch.historyEnds()
                .forEach((history, last) -> reportIfAny(
                        history,
                        last,
                        marksOf(history).highestIn(batch.from()),
                        "were delivered, but the sender has lost the events that sent them"));
    }

    private void reportIfAny(long history, long after, long upTo, String loss) {
        if (upTo <= after) {
            return;
        }
        String text = "Up to " + (upTo - after) + " messages from " + batch.sender() + " (numbers " + (after + 1)
                + " to " + upTo + " of log history " + history + ") " + loss;
        RowKey key = table.key(MessageTable.GAPS, Integer.toUnsignedLong(text.hashCode()));
        if (table.get(key) == null) {
            table.set(key, text.getBytes(UTF_8));
            LOG.error(
                    "Gap in the durable messages to {} after a recovery or a restore: {}. See UittoMessageGap in docs/operate/runbook.md.",
                    context.group(),
                    text);
        }
    }
}
