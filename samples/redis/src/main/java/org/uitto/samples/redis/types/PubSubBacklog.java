package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.pcollections.TreePVector;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The most recently published messages. They are part of the replicated state, so subscribers on all nodes get them in
 * the same order. A node that lags beyond the backlog misses messages, as Redis subscribers can.
 *
 * @param count the number of messages ever published
 * @param bytes the size of the retained messages
 */
public record PubSubBacklog(long count, TreePVector<Message> latest, long bytes) {
    /** A message published to a channel. */
    public record Message(Bytes channel, Bytes content) {
        int bytes() {
            return channel.length() + content.length();
        }
    }

    static final PubSubBacklog EMPTY = new PubSubBacklog(0, TreePVector.empty(), 0);

    private static final int MAX_MESSAGES = 10_000;

    /** With keyspace notifications, one batch of commands can publish tens of thousands of messages. */
    private static final int MAX_MESSAGES_WITH_NOTIFICATIONS = 100_000;

    private static final long MAX_BYTES = 16 * 1024 * 1024;

    /** Adds a message and drops the oldest ones above the limits, which are higher while keyspace notifications are enabled. */
    public PubSubBacklog plus(Message message, boolean hasNotifications) {
        int maxMessages = hasNotifications ? MAX_MESSAGES_WITH_NOTIFICATIONS : MAX_MESSAGES;
        TreePVector<Message> next = latest;
        long nextBytes = bytes + message.bytes();
        while (!next.isEmpty() && (next.size() >= maxMessages || nextBytes > MAX_BYTES)) {
            nextBytes -= next.get(0).bytes();
            next = next.minus(0);
        }
        return new PubSubBacklog(count + 1, next.plus(message), nextBytes);
    }

    /** Returns the retained messages after the first {@code seen}. */
    public List<Message> after(long seen) {
        long missed = Math.max(0, Math.min(latest.size(), count - seen));
        return latest.subList(latest.size() - (int) missed, latest.size());
    }

    void write(Output output) {
        output.writeVarLong(count, true);
        output.writeVarInt(latest.size(), true);
        for (Message message : latest) {
            BytesCodec.write(output, message.channel);
            BytesCodec.write(output, message.content);
        }
    }

    static PubSubBacklog read(Input input) {
        long count = input.readVarLong(true);
        int size = BytesCodec.readCount(input);
        PubSubBacklog backlog = new PubSubBacklog(count - size, TreePVector.empty(), 0);
        for (int i = 0; i < size; i++) {
            backlog = backlog.plus(new Message(BytesCodec.read(input), BytesCodec.read(input)), true);
        }
        return backlog;
    }
}
