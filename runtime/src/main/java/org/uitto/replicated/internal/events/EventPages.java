package org.uitto.replicated.internal.events;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.history.EventPage;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.PageOrigin;

/** Where committed events of a group are read, page by page. */
public interface EventPages {
    /**
     * What there is from {@code index} on.
     *
     * @return an empty page if nothing was committed there for a while; one that begins later if nobody has anything older; fails if nobody
     *     answers
     */
    CompletionStage<EventPage> from(long index);

    /** Up to where entries are committed, as the leader says after this question. */
    CompletionStage<Long> committedIndex();

    /** Returns the origin of the latest page that had a lineage. It changes to another history only if the previous one has no leader. */
    default PageOrigin origin() {
        return PageOrigin.UNKNOWN;
    }

    /** Prefers replicas whose lineage has history {@code id}, which the reader's offset names. Call it before the first page. */
    default void expectHistory(int id) {}

    /** Skips replicas that are in another history than {@code own}. Call it before the first page. */
    default void requireHistory(Supplier<Lineage> own) {}
}
