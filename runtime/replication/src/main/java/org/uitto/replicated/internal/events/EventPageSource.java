package org.uitto.replicated.internal.events;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.history.EventPage;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;

/** A source of a group's committed events, read page by page. */
public interface EventPageSource {
    /**
     * Reads the page that starts at {@code index}.
     *
     * @return an empty page if nothing was committed there for a while; a page that starts later if no replica has the
     *     older events; fails if no replica replies, or if those that may have the page fail to build it
     */
    CompletionStage<EventPage> from(long index);

    /** Returns whether any replica is known that could be asked. */
    default boolean hasReplicas() {
        return true;
    }

    /** Requests the current commit index from the leader. */
    CompletionStage<Long> committedIndex();

    /** Returns the origin of the latest page that had a lineage. It changes to another history only if the previous one has no leader. */
    default EventPageSenderInfo origin() {
        return EventPageSenderInfo.UNKNOWN;
    }

    /** Prefers replicas whose lineage has history {@code id}, which the reader's offset names. Call it before the first page. */
    default void expectHistory(int id) {}

    /** Skips replicas that are in another history than {@code own}. Call it before the first page. */
    default void requireHistory(Supplier<Lineage> own) {}

    /** Makes a read fail, instead of skipping events, while a replica that may have them does not reply. Call it before the first page. */
    default void requireAllReplies() {}

    /** Lets the pages omit the events of other entities than {@code entityId}. Call it before the first page. */
    default void selectEntity(String entityId) {}

    /** Declares that only committed indexes are read, so that a replica without them is skipped. Call it before the first page. */
    default void expectCommitted() {}

    /** Fetches the class versions that a remote replica has recorded, so that an {@link EventReader} can check its events. Call it before the first page. */
    default void importClassVersions() {}
}
