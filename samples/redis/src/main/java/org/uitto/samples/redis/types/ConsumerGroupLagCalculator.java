package org.uitto.samples.redis.types;

import org.uitto.samples.redis.protocol.Reply;

/**
 * Computes a consumer group's read counter and lag as Redis does. A deletion in the middle of a stream can make them
 * unknown.
 */
public final class ConsumerGroupLagCalculator {
    private ConsumerGroupLagCalculator() {}

    /** Returns the group after the delivery of entry {@code id}. */
    public static ConsumerGroup after(Stream stream, ConsumerGroup group, StreamId id) {
        if (!group.last().isBefore(id)) {
            return group;
        } else if (group.entriesRead() != ConsumerGroup.UNKNOWN && !hasGapFrom(stream, id)) {
            return group.at(id, group.entriesRead() + 1);
        }
        return group.at(id, stream.added() == 0 ? group.entriesRead() : countUpTo(stream, id));
    }

    /** Returns the number of entries not yet delivered to the group. */
    public static Reply lag(Stream stream, ConsumerGroup group) {
        long read = stream.added() == 0
                ? 0
                : group.entriesRead() != ConsumerGroup.UNKNOWN && !hasGapFrom(stream, group.last())
                        ? group.entriesRead()
                        : countUpTo(stream, group.last());
        return read == ConsumerGroup.UNKNOWN ? Reply.NULL : Reply.of(stream.added() - read);
    }

    /** Returns whether an entry at or after {@code id} was deleted while older ones remain. */
    private static boolean hasGapFrom(Stream stream, StreamId id) {
        return stream.length() > 0
                && !stream.lastDeleted().equals(StreamId.MIN)
                && !stream.lastDeleted().isBefore(stream.first())
                && !stream.lastDeleted().isBefore(id);
    }

    /** Returns the number of entries ever added up to {@code id}, or {@link ConsumerGroup#UNKNOWN}. */
    public static long countUpTo(Stream stream, StreamId id) {
        int toLast = id.compareTo(stream.last());
        if (stream.added() == 0 || toLast == 0 || (stream.length() == 0 && toLast < 0)) {
            return stream.added();
        }
        int toFirst = id.compareTo(stream.first());
        boolean isWhole = stream.lastDeleted().equals(StreamId.MIN)
                || stream.lastDeleted().isBefore(stream.first());
        return toLast < 0 && toFirst <= 0 && isWhole
                ? stream.added() - stream.length() + (toFirst == 0 ? 1 : 0)
                : ConsumerGroup.UNKNOWN;
    }
}
