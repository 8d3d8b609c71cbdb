package org.uitto.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportedState;
import org.uitto.replicated.ReplicationException;

/** Streams the events of the entities in a slice range, merging all groups that host part of the range. */
final class EntityEventStream {
    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;
    private final int minSlice;
    private final int maxSlice;

    /** Throws an {@link IllegalArgumentException} if the slice range is invalid. */
    EntityEventStream(ActorSystem<?> system, EntityTypeKey<?> key, int minSlice, int maxSlice) {
        if (minSlice < 0 || maxSlice < minSlice || maxSlice >= EntityTypeKey.SLICES) {
            throw new IllegalArgumentException("Invalid slice range " + minSlice + " to " + maxSlice
                    + ": slices go from 0 to " + (EntityTypeKey.SLICES - 1));
        }
        this.system = system;
        this.key = key;
        this.minSlice = minSlice;
        this.maxSlice = maxSlice;
    }

    /**
     * @param streams given whether several groups are merged, returns a factory for the stream of one group after an
     *     offset
     */
    Source<EventEnvelope<EntityEvent>, NotUsed> after(
            EventOffset after,
            Function<Boolean, BiFunction<String, EventOffset, Source<EventEnvelope<EntityEvent>, NotUsed>>> streams) {
        return groups().flatMapConcat(groups -> from(groups, after, streams.apply(groups.size() > 1)))
                .filter(envelope -> isIncluded(envelope.event()));
    }

    /** Emits the names of the groups that host the slices. */
    Source<List<String>, NotUsed> groups() {
        return Source.lazyCompletionStage(this::queryGroups)
                .mapError(
                        CompletionException.class, wrapped -> wrapped.getCause() == null ? wrapped : wrapped.getCause())
                .mapError(
                        ReplicationException.NotLeader.class,
                        notLeader -> new TimeoutException(notLeader.getMessage()));
    }

    private CompletionStage<List<String>> queryGroups() {
        Duration timeout = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5); // Lets the proxy's more specific error arrive first.
        return ClusterSharding.get(system)
                .groups(key, timeout)
                .thenApply(all -> all.stream()
                        .filter(group -> group.maxSlice() >= minSlice && group.minSlice() <= maxSlice)
                        .map(EntityGroup::name)
                        .toList());
    }

    /** Merges the streams of these groups. */
    Source<EventEnvelope<EntityEvent>, NotUsed> from(
            List<String> groups,
            EventOffset after,
            BiFunction<String, EventOffset, Source<EventEnvelope<EntityEvent>, NotUsed>> streams) {
        int count = Math.max(1, after.groups().size());
        if (!after.equals(EventOffset.NONE) && count != groups.size()) {
            throw new IllegalArgumentException("Offset " + after + " covers " + count + " groups, but slices "
                    + minSlice + " to " + maxSlice + " of " + key.name() + " span " + groups.size() + " groups: "
                    + groups + ". An offset is valid only for the slices that it was read from.");
        }
        if (groups.size() == 1) {
            return streams.apply(groups.get(0), after);
        }
        List<EventOffset> startOffsets =
                after.groups().isEmpty() ? Collections.nCopies(groups.size(), EventOffset.NONE) : after.groups();
        List<EventOffset> latestOffsets =
                new ArrayList<>(startOffsets); // Private to this materialization, and accessed by one thread at a time.
        List<Graph<SourceShape<Pair<Integer, EventEnvelope<EntityEvent>>>, ?>> all = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            int index = i;
            String group = groups.get(i);
            all.add(streams.apply(group, startOffsets.get(i))
                    .mapError(EventsGoneException.class, gone -> {
                        List<EventOffset> offsets = new ArrayList<>(
                                startOffsets); // Events emitted since the start may not have been processed.
                        EventOffset wanted = offsets.set(index, gone.oldest());
                        return new EventsGoneException(
                                group, wanted, gone.oldest().withGroups(offsets));
                    })
                    .mapError(
                            HistoryDivergedException.class,
                            diverged -> diverged.lastShared()
                                    .map(shared -> {
                                        List<EventOffset> offsets = new ArrayList<>(startOffsets);
                                        offsets.set(index, shared);
                                        return diverged.withLastShared(shared.withGroups(offsets));
                                    })
                                    .orElse(diverged))
                    .map(envelope -> Pair.create(index, envelope)));
        }
        // A single merge stage serves its inputs in turn; chained ones would halve the share of each earlier group.
        return Source.<Pair<Integer, EventEnvelope<EntityEvent>>>empty()
                .mergeAll(all, false)
                .map(next -> {
                    EventEnvelope<EntityEvent> envelope = next.second();
                    latestOffsets.set(next.first(), envelope.offset());
                    return new EventEnvelope<>(
                            envelope.offset().withGroups(latestOffsets), envelope.timestamp(), envelope.event());
                });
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
