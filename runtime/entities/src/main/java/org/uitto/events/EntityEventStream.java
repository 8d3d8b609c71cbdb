package org.uitto.events;

import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.storage.ImportedState;

/** Streams the events of the entities in a slice range, from all groups that own or have owned part of the range. */
final class EntityEventStream {
    private final EntityGroups groups;
    private final EntityTypeKey<?> key;
    private final int minSlice;
    private final int maxSlice;

    /** Throws an {@link IllegalArgumentException} if the slice range is invalid. */
    EntityEventStream(EntityGroups groups, EntityTypeKey<?> key, int minSlice, int maxSlice) {
        if (minSlice < 0 || maxSlice < minSlice || maxSlice >= EntityTypeKey.SLICES) {
            throw new IllegalArgumentException("Invalid slice range " + minSlice + " to " + maxSlice
                    + ": slices go from 0 to " + (EntityTypeKey.SLICES - 1));
        }
        this.groups = groups;
        this.key = key;
        this.minSlice = minSlice;
        this.maxSlice = maxSlice;
    }

    /** @param isLive false to complete after the events that are committed at the start */
    Source<EventEnvelope<EntityEvent>, NotUsed> after(EventOffset after, boolean isLive) {
        List<EventOffset> positions = CompactOffsets.positionsOf(after);
        return groups.knownLayout()
                .flatMapConcat(known ->
                        ownersIn(known).size() < positions.size() ? groups.latestLayout() : Source.single(known))
                .flatMapConcat(layout -> from(layout, after, isLive))
                .filter(envelope -> isIncluded(envelope.event()));
    }

    private List<Integer> ownersIn(GroupLayout layout) {
        return layout.everOwned(minSlice, maxSlice);
    }

    private Source<EventEnvelope<EntityEvent>, NotUsed> from(GroupLayout layout, EventOffset after, boolean isLive) {
        GroupPositions start = new GroupPositions(layout, minSlice, maxSlice);
        List<EventOffset> positions = CompactOffsets.positionsOf(after);
        if (!after.equals(EventOffset.NONE) && positions.size() < start.initialCount()) {
            throw otherSlices(layout, after);
        }
        for (int place = 0; place < Math.min(positions.size(), start.size()); place++) {
            start.set(place, positions.get(place));
        }
        GroupMerge merge = new GroupMerge(groups, start, isLive);
        return positions.size() <= start.size()
                ? merge.source()
                // A restore may have removed the splits, which the histories of the remaining groups reveal.
                : merge.checkHistories().concatLazy(Source.lazySingle(() -> {
                    throw otherSlices(layout, after);
                }));
    }

    private IllegalArgumentException otherSlices(GroupLayout layout, EventOffset after) {
        List<String> names = ownersIn(layout).stream().map(groups::nameOf).toList();
        return new IllegalArgumentException("Offset " + after + " covers "
                + CompactOffsets.positionsOf(after).size() + " groups, but slices " + minSlice + " to " + maxSlice
                + " of " + key.name() + " span " + names.size() + " groups: " + names
                + ". An offset is valid only for the slices that it was read from.");
    }

    /** Emits the groups that own or have owned one of the slices. */
    Source<GroupPositions, NotUsed> groups() {
        return groups.knownLayout().map(layout -> new GroupPositions(layout, minSlice, maxSlice));
    }

    /** Emits the offset that follows the events that are committed now. It omits a group whose cut may not be committed yet. */
    Source<EventOffset, NotUsed> endOffset() {
        return Events.unwrapped(groups.latestLayout().mapAsync(1, layout -> {
            List<Integer> owners = ownersIn(layout);
            return StageResults.all(owners.stream()
                            .filter(number -> layout.pending()
                                    .filter(split -> split.number() == number && split.phase() == Split.Phase.CUTTING)
                                    .isEmpty())
                            .map(number -> groups.endOf(number))
                            .toList())
                    .thenApply(CompactOffsets::offsetOf);
        }));
    }

    /** Filters out the host's internal events, such as timer deadlines. */
    private boolean isIncluded(EntityEvent event) {
        int slice = key.sliceOf(event.entityId());
        boolean isUserEvent =
                (event instanceof EntityEvent.Happened happened && !(happened.event() instanceof ImportedState))
                        || event instanceof EntityEvent.Deleted;
        return isUserEvent && slice >= minSlice && slice <= maxSlice;
    }
}
