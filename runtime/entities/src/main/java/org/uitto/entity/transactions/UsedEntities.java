package org.uitto.entity.transactions;

import java.util.LinkedHashSet;
import java.util.Set;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.internal.part.ResultSources;

/** The entities that one attempt has read or written, and whose data its result may therefore contain. Not thread-safe. */
final class UsedEntities {
    private record Id(String type, String entityId) {}

    /** It stops growing above {@link ResultSources#MAX_COUNT}. */
    private final Set<Id> ids = new LinkedHashSet<>();

    void add(EntityTypeKey<?> type, String entityId) {
        if (ids.size() <= ResultSources.MAX_COUNT) {
            ids.add(new Id(type.name(), entityId));
        }
    }

    long[] toSources() {
        return ids.size() > ResultSources.MAX_COUNT
                ? new long[] {ResultSources.ALL}
                : ids.stream()
                        .mapToLong(id -> ResultSources.of(id.type, id.entityId))
                        .toArray();
    }
}
