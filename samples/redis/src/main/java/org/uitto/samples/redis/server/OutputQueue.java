package org.uitto.samples.redis.server;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.uitto.samples.redis.commands.RequestBudget;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyMemory;
import org.uitto.samples.redis.protocol.ReplyWriter;

/**
 * The replies that a client's socket has not yet accepted. They are encoded and copied one chunk at a time. Confined to the
 * {@link RedisServer}'s thread.
 */
final class OutputQueue {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The heap that a queued reply takes besides its content. */
    private static final int OVERHEAD_BYTES = 64;

    private record Item(Reply reply, boolean isResp3, long bytes) {
        /** Returns the heap that only this item keeps in use. An unencoded reply shares its values with the keyspace. */
        long ownBytes() {
            return OVERHEAD_BYTES + (reply instanceof Reply.Encoded ? bytes : 0);
        }
    }

    private final Deque<Item> items = new ArrayDeque<>();
    private final Deque<ByteBuffer> chunks = new ArrayDeque<>();
    private long bytes;
    private long ownBytes;
    private final ReplyMemory memory = new ReplyMemory();

    void add(Reply reply, boolean isResp3) {
        Item item = new Item(reply, isResp3, ReplyWriter.estimateBytes(reply));
        items.add(item);
        memory.count(reply, 1);
        bytes += item.bytes;
        ownBytes += item.ownBytes();
    }

    boolean isEmpty() {
        return items.isEmpty() && chunks.isEmpty();
    }

    /** Returns the approximate encoded size of all replies. */
    long bytes() {
        return bytes;
    }

    /** Returns whether the encoded replies exceed {@code maxBytes}, or all replies a third of the heap. */
    boolean exceeds(long maxBytes) {
        return ownBytes > maxBytes || memory.bytes() > 2 * RequestBudget.MAX_BYTES;
    }

    /** Removes the next bytes. The socket copies them, so a message for many subscribers must not be taken at once. */
    ByteBuffer takeChunk() {
        if (chunks.isEmpty()) {
            for (byte[] part : takeReplies()) {
                for (int at = 0; at < part.length; at += CHUNK_BYTES) {
                    chunks.add(ByteBuffer.wrap(part, at, Math.min(CHUNK_BYTES, part.length - at)));
                }
            }
        }
        return chunks.remove();
    }

    private Item remove() {
        Item item = items.remove();
        memory.count(item.reply, -1);
        bytes -= item.bytes;
        ownBytes -= item.ownBytes();
        return item;
    }

    /** Removes and encodes at least one reply. */
    private List<byte[]> takeReplies() {
        ReplyWriter writer = new ReplyWriter((int) Math.min(bytes, CHUNK_BYTES));
        long taken = 0;
        while (!items.isEmpty() && (taken == 0 || taken + items.element().bytes <= CHUNK_BYTES)) {
            Item item = remove();
            writer.append(item.reply, item.isResp3);
            taken += item.bytes;
        }
        return writer.finish();
    }

    void clear() {
        while (!items.isEmpty()) {
            remove();
        }
        chunks.clear();
    }
}
