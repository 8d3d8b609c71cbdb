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
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportedState;
import org.uitto.replicated.ReplicationException;

/** The events of entities in some slices, from all groups of the type that have these. */
final class EntityStream {
    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;
    private final int minSlice;
    private final int maxSlice;

    /** Refuses, with an {@link IllegalArgumentException}, what is no range of slices. */
    EntityStream(ActorSystem<?> system, EntityTypeKey<?> key, int minSlice, int maxSlice) {
        if (minSlice < 0 || maxSlice < minSlice || maxSlice >= EntityTypeKey.SLOTS) {
            throw new IllegalArgumentException(
                    "Slices go from 0 to " + (EntityTypeKey.SLOTS - 1) + ", not from " + minSlice + " to " + maxSlice);
        }
        this.system = system;
        this.key = key;
        this.minSlice = minSlice;
        this.maxSlice = maxSlice;
    }

    /** @param streams given whether there are several groups, makes the stream of a group that begins after an offset */
    Source<EventEnvelope<EntityEvent>, NotUsed> after(
            EventOffset after,
            Function<Boolean, BiFunction<String, EventOffset, Source<EventEnvelope<EntityEvent>, NotUsed>>> streams) {
        return Source.lazySource(() -> Source.completionStageSource(
                        groups().thenApply(groups -> from(groups, after, streams.apply(groups.size() > 1)))))
                .mapMaterializedValue(started -> NotUsed.getInstance())
                .mapError(
                        CompletionException.class, wrapped -> wrapped.getCause() == null ? wrapped : wrapped.getCause())
                .mapError(ReplicationException.NotLeader.class, nobody -> new TimeoutException(nobody.getMessage()))
                .filter(envelope -> isWanted(envelope.event()));
    }

    private CompletionStage<List<String>> groups() {
        Duration patience = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5); // Until then the proxy has said what is wrong.
        return ClusterSharding.get(system)
                .groups(key, patience)
                .thenApply(all -> all.stream()
                        .filter(group -> group.maxSlice() >= minSlice && group.minSlice() <= maxSlice)
                        .map(EntityGroup::name)
                        .toList());
    }

    /** The streams of these groups as one. */
    Source<EventEnvelope<EntityEvent>, NotUsed> from(
            List<String> groups,
            EventOffset after,
            BiFunction<String, EventOffset, Source<EventEnvelope<EntityEvent>, NotUsed>> streams) {
        int count = Math.max(1, after.groups().size());
        if (!after.equals(EventOffset.NONE) && count != groups.size()) {
            throw new IllegalArgumentException(
                    "Offset " + after + " is of " + count + " groups, and slices " + minSlice + " to "
                            + maxSlice + " of " + key.name() + " are in " + groups.size() + ", " + groups
                            + ". Is it of other slices? An offset is good for those that it was read with.");
        }
        if (groups.size() == 1) {
            return streams.apply(groups.get(0), after);
        }
        List<EventOffset> begun =
                after.groups().isEmpty() ? Collections.nCopies(groups.size(), EventOffset.NONE) : after.groups();
        List<EventOffset> read = new ArrayList<>(begun); // Of this run alone, and told by one thread at a time.
        Source<Pair<Integer, EventEnvelope<EntityEvent>>, NotUsed> all = Source.empty();
        for (int i = 0; i < groups.size(); i++) {
            int place = i;
            String group = groups.get(i);
            all = all.merge(streams.apply(group, begun.get(i))
                    .mapError(EventsGoneException.class, gone -> {
                        List<EventOffset> left = new ArrayList<>(begun); // What was read since may not be dealt with.
                        EventOffset wanted = left.set(place, gone.oldest());
                        return new EventsGoneException(
                                group, wanted, gone.oldest().among(left));
                    })
                    .mapError(
                            HistoryDivergedException.class,
                            diverged -> diverged.lastShared()
                                    .map(shared -> {
                                        List<EventOffset> left = new ArrayList<>(begun);
                                        left.set(place, shared);
                                        return diverged.withLastShared(shared.among(left));
                                    })
                                    .orElse(diverged))
                    .map(envelope -> Pair.create(place, envelope)));
        }
        return all.map(next -> {
            EventEnvelope<EntityEvent> envelope = next.second();
            read.set(next.first(), envelope.offset());
            return new EventEnvelope<>(envelope.offset().among(read), envelope.timestamp(), envelope.event());
        });
    }

    /** Some events are notes for the next leader. */
    private boolean isWanted(EntityEvent event) {
        int slice = key.slotOf(event.entityId());
        boolean isNews =
                (event instanceof EntityEvent.Happened happened && !(happened.event() instanceof ImportedState))
                        || event instanceof EntityEvent.Deleted;
        return isNews && slice >= minSlice && slice <= maxSlice;
    }
}
