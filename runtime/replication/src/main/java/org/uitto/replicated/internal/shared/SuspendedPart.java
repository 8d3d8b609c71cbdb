package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.UnreadEvent;
import scala.collection.immutable.List$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The data of a part that this node has not read: what a snapshot has, and the events after that. Every part starts
 * like this, and a {@link PartRunner} resumes it.
 */
final class SuspendedPart implements StateStore.Checkpoint {
    /** Null if no snapshot has the part. */
    final @Nullable StoredPart stored;

    /** The log index of the first event, including the stored ones; 0 without any. */
    final long firstIndex;

    /** The latest first. */
    private final scala.collection.immutable.List<UnreadEvent> events;

    private volatile @Nullable List<UnreadEvent> inOrder;

    /**
     * The state that this data has become. Uncommitted states of the log still hold this object then. Used on the
     * replica's thread.
     */
    @Nullable
    Object resumedState;

    SuspendedPart(@Nullable StoredPart stored) {
        this(stored, List$.MODULE$.empty(), stored == null ? 0 : stored.events.firstIndex());
    }

    private SuspendedPart(
            @Nullable StoredPart stored, scala.collection.immutable.List<UnreadEvent> events, long firstIndex) {
        this.firstIndex = firstIndex;
        this.stored = stored;
        this.events = events;
    }

    SuspendedPart with(UnreadEvent event) {
        return new SuspendedPart(stored, events.$colon$colon(event), firstIndex > 0 ? firstIndex : event.index());
    }

    /** Returns the events after the stored ones, in the order of the log. */
    List<UnreadEvent> events() {
        List<UnreadEvent> all = inOrder;
        if (all == null) {
            all = new ArrayList<>(CollectionConverters.asJava(events));
            Collections.reverse(all);
            inOrder = all;
        }
        return all;
    }

    @Override
    public List<ClassShapes> schemas() {
        Stream<ClassShapes> ofState = stored == null
                ? Stream.empty()
                : Stream.concat(Stream.of(stored.state.schemas()), stored.events.schemas().stream());
        return Stream.concat(ofState, events().stream().map(UnreadEvent::schemas))
                .distinct()
                .toList();
    }
}
