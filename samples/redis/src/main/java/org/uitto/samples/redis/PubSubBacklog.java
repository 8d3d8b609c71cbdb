package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.pcollections.TreePVector;

/**
 * The last messages that were published. They are replicated with everything else, so that subscribers of all nodes get them, in one
 * order; a node that is further behind than these misses some, as Redis' subscribers may.
 *
 * @param count how many there have ever been
 * @param bytes in those that are here
 */
record PubSubBacklog(long count, TreePVector<Message> latest, long bytes) {
    /** What was said in a channel. */
    record Message(Bytes channel, Bytes content) {
        int bytes() {
            return channel.length() + content.length();
        }
    }

    static final PubSubBacklog EMPTY = new PubSubBacklog(0, TreePVector.empty(), 0);

    private static final int MOST = 10_000;
    private static final long MOST_BYTES = 16 * 1024 * 1024;

    PubSubBacklog plus(Message message) {
        TreePVector<Message> next = latest;
        long nextBytes = bytes + message.bytes();
        while (!next.isEmpty() && (next.size() >= MOST || nextBytes > MOST_BYTES)) {
            nextBytes -= next.get(0).bytes();
            next = next.minus(0);
        }
        return new PubSubBacklog(count + 1, next.plus(message), nextBytes);
    }

    /** Those that are new to somebody who has seen {@code seen}. */
    List<Message> after(long seen) {
        long missed = Math.max(0, Math.min(latest.size(), count - seen));
        return latest.subList(latest.size() - (int) missed, latest.size());
    }

    void write(Output output) {
        output.writeVarLong(count, true);
        output.writeVarInt(latest.size(), true);
        for (Message message : latest) {
            Layout.write(output, message.channel);
            Layout.write(output, message.content);
        }
    }

    static PubSubBacklog read(Input input) {
        long count = input.readVarLong(true);
        int size = Layout.readCount(input);
        PubSubBacklog bulletin = new PubSubBacklog(count - size, TreePVector.empty(), 0);
        for (int i = 0; i < size; i++) {
            bulletin = bulletin.plus(new Message(Layout.read(input), Layout.read(input)));
        }
        return bulletin;
    }
}
