package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.state.CommittedState;

/**
 * Tracks the erasures that the parts of a shared log have not applied, because this replica has carried them unread.
 * Every snapshot from that time has the erased data. Not thread-safe.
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
                            + " with all its fields, and keeps that data unread. Deploy a release that can load the entity type, or retire it."
                            + " To give up a field, declare it with @Removed"
                    : "waiting for a purge after the start of " + part;
        }
    }

    private final Map<String, Range> ranges = new TreeMap<>();

    /** Returns the latest range of each part that has had one since the replica started. */
    <State> List<Range> update(CommittedState<?, State> applied) {
        Parts<State> parts = applied.parts();
        if (parts == null) {
            return List.of();
        }
        Map<String, Long> suspended = parts.unreadIndexes(applied.state());
        Map<String, Long> unread = parts.takeResumedIndexes();
        suspended.forEach((part, index) -> unread.merge(part, index, Math::min));
        Map<String, Long> erased =
                unread.isEmpty() ? Map.of() : applied.erasures().lastIndexesBy(InPart::partOf);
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
                ? new Range(part, range.firstIndex(), applied.index())
                : range);
        return List.copyOf(ranges.values());
    }
}
