package org.uitto.replicated.internal.part;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ranges of a log in which a part, or {@link #OWN_LOG}, is known to have no event. Its readers skip them, so an offset stays valid while only other
 * entries expire. For each part, it has the range since the last event, and the earlier ones that are longer than all that follow. Thread-safe.
 *
 * <p>Layout: the index up to which nothing is known. Then for each part its name, the index of its last event, the number of ranges, and the bounds of each.
 * Numbers are varints.
 */
public final class EventlessRanges {
    /**
     * The name for the events and the cuts of a group that is not a shared log. It differs from {@link MoveBoundaries#WHOLE_GROUP}, because Uitto
     * 0.8 would serve a cut of that name as a corrupt page.
     */
    public static final String OWN_LOG = "/";

    private static final int MAX_RANGES = 16;

    /** The entries between two events. */
    private record Range(long before, long after) {
        long length() {
            return after - before;
        }
    }

    private static final class Part {
        final Deque<Range> ranges = new ArrayDeque<>();
        long lastIndex;

        Part(long lastIndex) {
            this.lastIndex = lastIndex;
        }
    }

    private final Map<String, Part> parts = new HashMap<>();

    /** Any part may have events up to this index. */
    private long unknownIndex;

    private volatile long appliedIndex;

    /** Records an event. The indexes must not decrease. */
    public synchronized void onEvent(String name, long index) {
        Part part = parts.computeIfAbsent(name, _ -> new Part(unknownIndex));
        if (index > part.lastIndex + 1) {
            Range range = new Range(part.lastIndex, index);
            while (!part.ranges.isEmpty() && part.ranges.getLast().length() <= range.length()) {
                part.ranges.removeLast();
            }
            if (part.ranges.size() == MAX_RANGES) {
                part.ranges.removeFirst();
            }
            part.ranges.add(range);
        }
        part.lastIndex = index;
    }

    /** Returns the last index that may have an event of a part. */
    public synchronized long lastIndexOf(String name) {
        Part part = parts.get(name);
        return part == null ? unknownIndex : part.lastIndex;
    }

    /** Records that all events up to {@code index} have been passed to {@link #onEvent}. */
    public void onApplied(long index) {
        appliedIndex = index;
    }

    /** Assumes that any part may have events up to {@code index}. */
    public synchronized void forgetUpTo(long index) {
        parts.clear();
        unknownIndex = index;
        appliedIndex = index;
    }

    /** Returns the first index from {@code index} on that may have an event of a part. */
    public synchronized long nextIndexOf(String name, long index) {
        Part part = parts.get(name);
        if (index > (part == null ? unknownIndex : part.lastIndex)) {
            return Math.max(index, appliedIndex + 1);
        }
        return part == null
                ? index
                : part.ranges.stream()
                        .filter(range -> range.before() < index && index < range.after())
                        .mapToLong(Range::after)
                        .findFirst()
                        .orElse(index);
    }

    public synchronized byte[] toBytes() {
        Output output = new Output(64, -1);
        output.writeVarLong(unknownIndex, true);
        new TreeMap<>(parts).forEach((name, part) -> {
            output.writeString(name);
            output.writeVarLong(part.lastIndex, true);
            output.writeVarInt(part.ranges.size(), true);
            for (Range range : part.ranges) {
                output.writeVarLong(range.before(), true);
                output.writeVarLong(range.after(), true);
            }
        });
        return output.toBytes();
    }

    /** Replaces the ranges by those of a snapshot at {@code index}. */
    public synchronized void restore(byte[] bytes, long index) {
        forgetUpTo(index);
        Input input = new Input(bytes);
        unknownIndex = input.readVarLong(true);
        while (!input.end()) {
            String name = input.readString();
            Part part = new Part(input.readVarLong(true));
            for (int left = input.readVarInt(true); left > 0; left--) {
                part.ranges.add(new Range(input.readVarLong(true), input.readVarLong(true)));
            }
            parts.put(name, part);
        }
    }
}
