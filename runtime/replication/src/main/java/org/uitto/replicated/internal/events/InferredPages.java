package org.uitto.replicated.internal.events;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.EventlessRanges;
import org.uitto.replicated.internal.part.MoveBoundaries;

/**
 * Builds pages from the metadata of snapshots instead of the log: for ranges without events, and for the copies and cuts of moves and splits. A
 * reader that has missed no event thus continues, even if no replica has those entries. Not thread-safe.
 *
 * <p>Backups and the check of a membership change get no such pages, because only the latest ranges are kept.
 */
final class InferredPages {
    private final EventlessRanges eventless;
    private final MoveBoundaries moves;
    private final ValueCodec codec;

    InferredPages(EventlessRanges eventless, MoveBoundaries moves, ValueCodec codec) {
        this.eventless = eventless;
        this.moves = moves;
        this.codec = codec;
    }

    /**
     * Returns the page that takes a reader at {@code index} over the copy of a move, or over the cut of a part.
     *
     * @param part null for a reader of the whole group
     */
    Optional<EventPage> ofMove(@Nullable String part, long index, long appliedIndex) {
        long endOfCopy = Math.min(moves.endOfCopy(part == null ? MoveBoundaries.WHOLE_GROUP : part), appliedIndex);
        if (index <= endOfCopy) {
            return Optional.of(withoutEvents(index, endOfCopy));
        }
        return part == null ? Optional.empty() : ofCut(part, index, appliedIndex);
    }

    /** Returns the page at {@code index} of a group that is not a shared log, if it has no event or only a cut. */
    Optional<EventPage> ofOwnLog(long index, long appliedIndex) {
        long lastIndex = Math.min(eventless.nextIndexOf(EventlessRanges.OWN_LOG, index) - 1, appliedIndex);
        return ofCut(EventlessRanges.OWN_LOG, index, appliedIndex)
                .or(() -> lastIndex < index ? Optional.empty() : Optional.of(withoutEvents(index, lastIndex)));
    }

    private Optional<EventPage> ofCut(String name, long index, long appliedIndex) {
        return moves.nextCut(name, index)
                .filter(cut -> cut.index() <= appliedIndex)
                .map(cut -> EventPageCodec.filled(
                        withoutEvents(index, cut.index()), List.of(commandOf(cut)), codec, Integer.MAX_VALUE));
    }

    private EntityEventFile.StoredCommand commandOf(MoveBoundaries.Cut cut) {
        try {
            ClassShapes schemas = codec.schemasAfter(cut.event().toArray());
            return new EntityEventFile.StoredCommand(
                    cut.index(), 0, schemas, cut.event().dropRight(schemas.lengthBytes()));
        } catch (CodecException e) {
            throw new IllegalStateException("Cannot read the cut at log index " + cut.index(), e);
        }
    }

    static EventPage withoutEvents(long firstIndex, long lastIndex) {
        return new EventPage(firstIndex, lastIndex, 0, ByteString.emptyByteString());
    }
}
