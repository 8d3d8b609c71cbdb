package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The most recently published messages. They are part of the replicated state, so subscribers on all nodes get them in
 * the same order. They let a node that installs a snapshot deliver the messages that it has skipped.
 *
 * @param count the number of messages ever published
 * @param bytes the size of the retained messages
 * @param undelivered all messages that this node may still have to deliver; not a part of the replicated state
 */
public record PubSubBacklog(
        long count,
        TreePVector<Message> latest,
        long bytes,
        @Nullable Link undelivered) {
    /** A message and its predecessors. One event can publish more messages than the backlog retains. */
    public static final class Link {
        private final Message message;
        private @Nullable Link previous;

        private Link(Message message, @Nullable Link previous) {
            this.message = message;
            this.previous = previous;
        }
    }

    /** A message published to a channel. */
    public record Message(Bytes channel, Bytes content) {
        int bytes() {
            return channel.length() + content.length();
        }
    }

    static final PubSubBacklog EMPTY = new PubSubBacklog(0, TreePVector.empty(), 0, null);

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
        return new PubSubBacklog(count + 1, next.plus(message), nextBytes, new Link(message, undelivered));
    }

    /** Returns the messages after the first {@code seen}; empty if some of them are no longer known. */
    public Optional<List<Message>> after(long seen) {
        List<Message> messages = new ArrayList<>();
        for (Link link = undelivered; link != null && messages.size() < count - seen; link = link.previous) {
            messages.add(link.message);
        }
        Collections.reverse(messages);
        return messages.size() < count - seen ? Optional.empty() : Optional.of(messages);
    }

    /** Frees the messages so far, which {@link #after} then no longer returns. Called on the replica's thread. */
    public void releaseUndelivered() {
        if (undelivered != null) {
            undelivered.previous = null;
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PubSubBacklog backlog && count == backlog.count && latest.equals(backlog.latest);
    }

    @Override
    public int hashCode() {
        return Objects.hash(count, latest);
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
        PubSubBacklog backlog = new PubSubBacklog(count - size, TreePVector.empty(), 0, null);
        for (int i = 0; i < size; i++) {
            backlog = backlog.plus(new Message(BytesCodec.read(input), BytesCodec.read(input)), true);
        }
        return backlog;
    }
}
