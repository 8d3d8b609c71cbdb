package org.uitto.events;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;

/** The logs and the layout of an entity type, in memory. The known layout is always the initial one. */
class StubGroups implements EntityGroups {
    static final EntityTypeKey<Object> KEY = EntityTypeKey.create(Object.class, "Thing");

    /** The groups that a live stream is reading. */
    final Set<Integer> open = ConcurrentHashMap.newKeySet();

    private final int initialGroups;
    private final List<Split> splits = new CopyOnWriteArrayList<>();
    private final Map<Integer, List<EventEnvelope<EntityEvent>>> logs = new HashMap<>();
    private final Map<Integer, Long> expired = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();

    StubGroups(int initialGroups) {
        this.initialGroups = initialGroups;
    }

    /** Returns the id of an entity in a slice. */
    static String idIn(int slice) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "id" + i)
                .filter(id -> KEY.sliceOf(id) == slice)
                .findFirst()
                .orElseThrow();
    }

    GroupLayout layout() {
        return new GroupLayout(initialGroups, splits);
    }

    private List<EventEnvelope<EntityEvent>> logOf(int number) {
        return logs.computeIfAbsent(number, _ -> new ArrayList<>());
    }

    private long lastIndexOf(int number) {
        List<EventEnvelope<EntityEvent>> log = logOf(number);
        return log.isEmpty() ? 1 : log.getLast().offset().index();
    }

    /** Appends one entry with the next events of an entity, which are numbered from 1. */
    void persist(String id, int eventCount) {
        int owner = layout().ownerOf(KEY.sliceOf(id));
        long index = lastIndexOf(owner) + 1;
        for (int part = 1; part <= eventCount; part++) {
            EntityEvent event = new EntityEvent.Happened(id, counts.merge(id, 1, Integer::sum));
            logOf(owner).add(new EventEnvelope<>(new EventOffset(index, part % eventCount), 0, event));
        }
    }

    /** Moves the slices from {@code firstSlice} to a new group, unless a group already starts there. */
    void split(int firstSlice, Split.Phase phase) {
        EntityGroup parent = layout().groups(KEY).stream()
                .filter(group -> group.maxSlice() >= firstSlice)
                .findFirst()
                .orElseThrow();
        if (parent.minSlice() == firstSlice) {
            return;
        }
        Split split = new Split(
                initialGroups + splits.size(),
                layout().ownerOf(firstSlice),
                firstSlice,
                parent.maxSlice() + 1,
                phase,
                Map.of());
        splits.add(split);
        if (split.isEffective()) {
            logOf(split.parent())
                    .add(new EventEnvelope<>(
                            new EventOffset(lastIndexOf(split.parent()) + 1, 0),
                            0,
                            new EntityEvent.SlicesMoved(split.number(), firstSlice, split.endSlice())));
        }
    }

    void finishLastSplit() {
        Split last = splits.getLast();
        splits.set(
                splits.size() - 1,
                new Split(
                        last.number(), last.parent(), last.firstSlice(), last.endSlice(), Split.Phase.DONE, Map.of()));
    }

    /** Drops all events that a group has so far. */
    void expire(int number) {
        expired.put(number, lastIndexOf(number));
    }

    @Override
    public Source<GroupLayout, NotUsed> knownLayout() {
        return Source.single(new GroupLayout(initialGroups, List.of()));
    }

    @Override
    public Source<GroupLayout, NotUsed> latestLayout() {
        return Source.lazySingle(this::layout);
    }

    @Override
    public Source<EventEnvelope<EntityEvent>, NotUsed> events(int number, EventOffset after, boolean isLive) {
        long oldest = expired.getOrDefault(number, 0L);
        if (after.nextIndex() <= oldest) {
            return Source.failed(new EventsGoneException(nameOf(number), after, new EventOffset(oldest, 0)));
        }
        Source<EventEnvelope<EntityEvent>, NotUsed> current = Source.from(logOf(number).stream()
                .filter(envelope -> envelope.offset().compareTo(after) > 0)
                .toList());
        return !isLive
                ? current
                : current.concat(Source.never()).watchTermination((unused, done) -> {
                    open.add(number);
                    done.whenComplete((_, _) -> open.remove(number));
                    return unused;
                });
    }

    @Override
    public CompletionStage<EventOffset> endOf(int number) {
        return CompletableFuture.completedFuture(new EventOffset(lastIndexOf(number), 0));
    }

    @Override
    public String nameOf(int number) {
        return GroupLayout.nameOf(KEY, number);
    }
}
