package org.uitto.samples.redis;

/** How far groups are in a stream, as far as Redis can tell: what was deleted in the middle leaves no number behind. */
final class StreamProgress {
    private StreamProgress() {}

    /** The group after it has been given the entry {@code id}. */
    static StreamGroup after(Stream stream, StreamGroup group, StreamId id) {
        if (!group.last().isBefore(id)) {
            return group;
        } else if (group.entriesRead() != StreamGroup.UNKNOWN && !hasGapFrom(stream, id)) {
            return group.at(id, group.entriesRead() + 1);
        }
        return group.at(id, stream.added() == 0 ? group.entriesRead() : countUpTo(stream, id));
    }

    /** How many entries are yet to be given to the group. */
    static Reply lag(Stream stream, StreamGroup group) {
        long read = stream.added() == 0
                ? 0
                : group.entriesRead() != StreamGroup.UNKNOWN && !hasGapFrom(stream, group.last())
                        ? group.entriesRead()
                        : countUpTo(stream, group.last());
        return read == StreamGroup.UNKNOWN ? Reply.NULL : Reply.of(stream.added() - read);
    }

    /** Whether an entry behind {@code id}, or itself, was deleted while older ones stayed. */
    private static boolean hasGapFrom(Stream stream, StreamId id) {
        return stream.length() > 0
                && !stream.lastDeleted().equals(StreamId.MIN)
                && !stream.lastDeleted().isBefore(stream.first())
                && !stream.lastDeleted().isBefore(id);
    }

    /** How many entries there have ever been up to {@code id}; {@link StreamGroup#UNKNOWN} if nobody knows. */
    static long countUpTo(Stream stream, StreamId id) {
        int toLast = id.compareTo(stream.last());
        if (stream.added() == 0 || toLast == 0 || (stream.length() == 0 && toLast < 0)) {
            return stream.added();
        }
        int toFirst = id.compareTo(stream.first());
        boolean isWhole = stream.lastDeleted().equals(StreamId.MIN)
                || stream.lastDeleted().isBefore(stream.first());
        return toLast < 0 && toFirst <= 0 && isWhole
                ? stream.added() - stream.length() + (toFirst == 0 ? 1 : 0)
                : StreamGroup.UNKNOWN;
    }
}
