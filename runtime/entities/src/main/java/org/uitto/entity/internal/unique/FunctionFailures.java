package org.uitto.entity.internal.unique;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.entity.Unique;

/** The stored entities for which this process's key functions throw. Not thread-safe. */
final class FunctionFailures {
    private static final int MAX_NAMED = 100;

    /** The errors of the first entities, by their ids, for each constraint that has any. */
    private final Map<Unique<?>, Map<String, String>> errors = new LinkedHashMap<>();

    private boolean hasUnnamed;

    void add(Unique<?> constraint, String entityId, String error) {
        Map<String, String> named = errors.computeIfAbsent(constraint, _ -> new LinkedHashMap<>());
        if (named.size() < MAX_NAMED) {
            named.put(entityId, error);
        } else {
            hasUnnamed = true;
        }
    }

    void remove(String entityId) {
        if (!errors.isEmpty()) {
            errors.values().forEach(named -> named.remove(entityId));
        }
    }

    /** Returns whether all named entities of a constraint are corrected, so that only another scan can find the others. */
    boolean needsScan() {
        return hasUnnamed && errors.values().stream().anyMatch(Map::isEmpty);
    }

    void clear() {
        errors.clear();
        hasUnnamed = false;
    }

    /** Describes the first failure of a constraint, as the predicate of a sentence. */
    Optional<String> describe(Unique<?> constraint) {
        return errors.getOrDefault(constraint, Map.of()).entrySet().stream()
                .findFirst()
                .map(first -> "cannot compute the key of stored entity \"" + first.getKey() + "\": " + first.getValue()
                        + ". Correct its function, or the entity");
    }
}
