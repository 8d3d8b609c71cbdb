package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.UnreadEvent;
import scala.collection.immutable.List$;
import scala.jdk.javaapi.CollectionConverters;

/** The data of a part that this node has not read: its latest snapshot, and the events after that. Every part starts like this, and a {@link PartRunner} resumes it. */
final class SuspendedPart implements StateStore.Checkpoint {
    /**
     * The serialized state of a part.
     *
     * @param manifest that of its Kryo class
     * @param otherSchemas include those of the records in its files
     */
    record Stored(String manifest, ByteString bytes, ClassShapes schemas, List<ClassShapes> otherSchemas) {}

    /** Null if the events apply to the empty state. */
    final @Nullable Stored stored;

    /** The log index of the first event; 0 without any. */
    final long firstIndex;

    /** The latest first. */
    private final scala.collection.immutable.List<UnreadEvent> events;

    private volatile @Nullable List<UnreadEvent> inOrder;

    /** The state that this data has become. Uncommitted states of the log still hold this object then. Used on the replica's thread. */
    @Nullable
    Object resumedState;

    SuspendedPart(@Nullable Stored stored) {
        this(stored, List$.MODULE$.empty(), 0);
    }

    private SuspendedPart(
            @Nullable Stored stored, scala.collection.immutable.List<UnreadEvent> events, long firstIndex) {
        this.firstIndex = firstIndex;
        this.stored = stored;
        this.events = events;
    }

    SuspendedPart with(UnreadEvent event) {
        return new SuspendedPart(stored, events.$colon$colon(event), firstIndex > 0 ? firstIndex : event.index());
    }

    /** Returns the events in the order of the log. */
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
                : Stream.concat(Stream.of(stored.schemas()), stored.otherSchemas().stream());
        return Stream.concat(ofState, events().stream().map(UnreadEvent::schemas))
                .distinct()
                .toList();
    }
}
