package org.uitto.events;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;

/**
 * Checks that the offsets of one query fit {@code uitto.events.max-offset-length}, at its start and whenever a split adds a group. A split does not
 * stop a query that has worked so far, because the limit assumes very large log indexes: it causes a warning. Thread-safe.
 */
@InternalApi
public final class OffsetLengthCheck {
    /** The groups whose positions must fit for a query to start. */
    public enum Required {
        /** All but those that moves have created, which only cause the warning. */
        ALL_GROUPS,
        /** The groups that no split has created. */
        INITIAL_GROUPS,
        NO_GROUPS
    }

    private final ActorSystem<?> system;
    private final CompactOffsets offsets;
    private final String query;
    private final Required required;
    private final Map<String, Integer> requiredCounts = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();

    /** @param query describes the query in messages */
    public OffsetLengthCheck(ActorSystem<?> system, String query, Required required) {
        this.system = system;
        this.offsets = new CompactOffsets(system);
        this.query = query;
        this.required = required;
    }

    /** Emits the number of groups that the query reads of one of its entity types, or fails if it has to refuse them. Can be repeated. */
    public Source<Integer, NotUsed> admit(EntityTypeKey<?> type, int minSlice, int maxSlice) {
        return Events.of(system).slices(type, minSlice, maxSlice).groups().map(groups -> {
            if (required != Required.NO_GROUPS) {
                require(type, required == Required.ALL_GROUPS ? groups.countWithoutMoves() : groups.initialCount());
            }
            warnIfTooMany(type, groups.size());
            return groups.size();
        });
    }

    /** Returns {@link Events#eventsBySlices} for one of the query's entity types, with the check. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> eventsBySlices(
            EntityTypeKey<?> type, int minSlice, int maxSlice, EventOffset after) {
        return admit(type, minSlice, maxSlice).flatMapConcat(groupCount -> {
            int[] checkedCount = {groupCount};
            return Events.of(system)
                    .eventsBySlices(type, minSlice, maxSlice, after)
                    .map(envelope -> {
                        if (envelope.offset().groups().size() > checkedCount[0]) {
                            checkedCount[0] = envelope.offset().groups().size();
                            warnIfTooMany(type, checkedCount[0]);
                        }
                        return envelope;
                    });
        });
    }

    private synchronized void require(EntityTypeKey<?> type, int groupCount) {
        requiredCounts.put(type.name(), groupCount);
        offsets.requireFit(query, requiredCounts.size(), sumOf(requiredCounts));
    }

    private synchronized void warnIfTooMany(EntityTypeKey<?> type, int groupCount) {
        if (groupCount > counts.getOrDefault(type.name(), 0)) {
            counts.put(type.name(), groupCount);
            offsets.misfit(query, counts.size(), sumOf(counts)).ifPresent(system.log()::warn);
        }
    }

    private static int sumOf(Map<String, Integer> counts) {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }
}
