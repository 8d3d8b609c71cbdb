package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.shared.SharedState;
import org.uitto.replicated.internal.shared.SharedStateMachine;

/**
 * Tracks the erasures that the parts of a shared log have not applied, because they were suspended on this replica. Every snapshot
 * from that time has the erased data. Not thread-safe.
 */
final class UnreadErasures {
    /**
     * The erasures of a part from {@code firstIndex} on.
     *
     * @param lastIndex a purge removes their data only if it is for a later index; {@link #SUSPENDED} while none does
     */
    record Range(String part, long firstIndex, long lastIndex) {
        static final long SUSPENDED = Long.MAX_VALUE;

        /** Returns why the data is still on the disk. */
        String reason() {
            return lastIndex == SUSPENDED
                    ? "it does not run " + part
                            + ", and keeps that data unread. Deploy a release that can load the entity type, or retire it"
                    : "waiting for a purge after the start of " + part;
        }
    }

    private final SharedStateMachine machine;
    private final Map<String, Range> ranges = new TreeMap<>();

    UnreadErasures(SharedStateMachine machine) {
        this.machine = machine;
    }

    /** Returns the latest range of each part that has had one since the replica started. */
    List<Range> update(SharedState state, Erasures erasures, long appliedIndex) {
        Map<String, Long> suspended = machine.unreadIndexes(state);
        Map<String, Long> unread = machine.takeResumedIndexes();
        suspended.forEach((part, index) -> unread.merge(part, index, Math::min));
        Map<String, Long> erased = unread.isEmpty() ? Map.of() : erasures.lastIndexesBy(InPart::partOf);
        unread.forEach((part, index) -> {
            if (erased.getOrDefault(part, 0L) >= index) {
                Range earlier = ranges.get(part);
                ranges.put(
                        part,
                        new Range(
                                part,
                                earlier == null ? index : Math.min(index, earlier.firstIndex()),
                                Range.SUSPENDED));
            }
        });
        ranges.replaceAll((part, range) -> range.lastIndex() == Range.SUSPENDED
                        && erased.getOrDefault(part, 0L) < suspended.getOrDefault(part, Long.MAX_VALUE)
                ? new Range(part, range.firstIndex(), appliedIndex)
                : range);
        return List.copyOf(ranges.values());
    }
}
