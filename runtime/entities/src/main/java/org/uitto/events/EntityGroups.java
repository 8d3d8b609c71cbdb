package org.uitto.events;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.layout.GroupLayout;

/** The groups of one entity type, by number, as a stream reads them. */
interface EntityGroups {
    /** Emits a layout that may be stale. Needs no leader. */
    Source<GroupLayout, NotUsed> knownLayout();

    /** Emits a layout that includes every split whose cut is committed. */
    Source<GroupLayout, NotUsed> latestLayout();

    /**
     * Streams all events of a group, for one materialization. Unless the stream is live, it ends with the events that are committed at this call.
     */
    Source<EventEnvelope<EntityEvent>, NotUsed> events(int number, EventOffset after, boolean isLive);

    /**
     * Returns the position that follows the entries which a group has committed.
     */
    CompletionStage<EventOffset> endOf(int number);

    String nameOf(int number);
}
