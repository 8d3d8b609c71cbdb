package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.internal.part.ResultSources;

/** The entities that one attempt has read or written, and whose data its result may therefore contain. Not thread-safe. */
final class UsedEntities {
    private record Id(String type, String entityId) {}

    /** Few attempts need them, so repeats are removed only when there are many. It stops growing above {@link ResultSources#MAX_COUNT} different ones. */
    private List<Id> ids = new ArrayList<>();

    private boolean isFull;

    void add(EntityTypeKey<?> type, String entityId) {
        if (!isFull) {
            ids.add(new Id(type.name(), entityId));
            if (ids.size() > 2 * ResultSources.MAX_COUNT) {
                removeRepeats();
            }
        }
    }

    private void removeRepeats() {
        ids = new ArrayList<>(new LinkedHashSet<>(ids));
        isFull = ids.size() > ResultSources.MAX_COUNT;
    }

    long[] toSources() {
        removeRepeats();
        return isFull
                ? new long[] {ResultSources.ALL}
                : ids.stream()
                        .mapToLong(id -> ResultSources.of(id.type, id.entityId))
                        .toArray();
    }
}
