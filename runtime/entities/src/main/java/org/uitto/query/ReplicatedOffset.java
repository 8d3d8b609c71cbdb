package org.uitto.query;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.Offset;
import org.uitto.events.CompactOffsets;
import org.uitto.events.EventOffset;

/**
 * The offset of a query: an {@link EventOffset} for each entity type or replicated actor that the query has read. It is
 * valid on every node, and Pekko Projections can store it. Immutable.
 *
 * <p>Its serializer has the id -7. If one of yours has that id, set
 * {@code pekko.actor.serialization-identifiers."org.uitto.query.OffsetSerializer"} to a number from 41 to 99 before you store an offset.
 */
public final class ReplicatedOffset extends Offset {
    /** The offset before the first event. */
    public static final ReplicatedOffset NONE = new ReplicatedOffset(new TreeMap<>());

    /** The positions by the checksum of the source's name, which is shorter to store than the name. */
    private final SortedMap<Integer, List<EventOffset>> positions;

    ReplicatedOffset(SortedMap<Integer, List<EventOffset>> positions) {
        this.positions = positions;
    }

    /**
     * Returns the position in one source; {@link EventOffset#NONE} if none of its events was read.
     *
     * @param source the name of a replicated actor, or {@link org.uitto.entity.EntityTypeKey#group} for an entity type
     */
    public EventOffset in(String source) {
        return CompactOffsets.offsetOf(positions.getOrDefault(keyOf(source), List.of(EventOffset.NONE)));
    }

    /**
     * Returns a copy with another position in one source, such as the one that an
     * {@link org.uitto.events.EventsGoneException} names.
     *
     * @param source the name of a replicated actor, or {@link org.uitto.entity.EntityTypeKey#group} for an entity type
     */
    public ReplicatedOffset with(String source, EventOffset offset) {
        return setterOf(source).apply(this, offset);
    }

    /**
     * Returns {@link #with} for one source, whose key it computes only once.
     *
     * @hidden
     */
    @InternalApi
    public static BiFunction<ReplicatedOffset, EventOffset, ReplicatedOffset> setterOf(String source) {
        Integer key = keyOf(source);
        return (whole, offset) -> {
            SortedMap<Integer, List<EventOffset>> changed = new TreeMap<>(whole.positions);
            changed.put(key, CompactOffsets.positionsOf(offset));
            return new ReplicatedOffset(changed);
        };
    }

    private static int keyOf(String source) {
        CRC32 checksum = new CRC32();
        checksum.update(source.getBytes(StandardCharsets.UTF_8));
        return (int) checksum.getValue();
    }

    SortedMap<Integer, List<EventOffset>> positions() {
        return positions;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReplicatedOffset offset && positions.equals(offset.positions);
    }

    @Override
    public int hashCode() {
        return positions.hashCode();
    }

    @Override
    public String toString() {
        return positions.values().stream()
                .map(Object::toString)
                .collect(Collectors.joining(", ", "ReplicatedOffset(", ")"));
    }
}
