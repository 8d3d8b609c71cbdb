package org.uitto.events;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.uitto.log.Lineage;

/**
 * A position in a group's event stream. It refers to a log index, which is the same on every node and never changes.
 * The text form is {@code "4711"}, or {@code "4711.2"} if only the first two events of that entry were read. The offset
 * of a stream over several groups contains a position for each, as in {@code "4711:300/4711/0"}, where the leading 4711
 * is the position of the last event read. If a split has created that event's group, the leading number is raised above all indexes of the
 * groups that owned the entity before, by 10<sup>14</sup> for each split, so the offsets of one entity's events always increase.
 *
 * <p>An offset from a stream also names the {@linkplain Lineage history} that wrote the entry, as in
 * {@code "4711:830271645"}, so that a stream can detect that a restore or a recovery has cut it. Store the whole text.
 * Offsets are equal and ordered regardless of their history.
 *
 * @param index the index of the log entry, raised after a split; 0 before the first
 * @param part the number of events read from that entry; 0 for all
 * @param groups the position in each group that the stream reads or has read, by group number; empty for a single group
 * @param history the id of the history that wrote the entry; {@link Lineage#NO_ID} if it is not known, or if
 *     {@code groups} is not empty
 */
public record EventOffset(long index, int part, List<EventOffset> groups, int history)
        implements Comparable<EventOffset> {
    /** The offset before the first event. */
    public static final EventOffset NONE = new EventOffset(0, 0);

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,18})(?:\\.([1-9]\\d{0,8}))?(?::(\\d{1,9}))?");

    private static final Comparator<EventOffset> ORDER = Comparator.comparingLong(EventOffset::index)
            .thenComparingInt(offset -> offset.part == 0 ? Integer.MAX_VALUE : offset.part)
            .thenComparing(
                    offset -> offset.joinGroups(group -> group.withoutHistory().toString()));

    private static final String GROUPS_PREFIX = ":";
    private static final String GROUP_SEPARATOR = "/";

    /** With more groups, their histories could make the text longer than the 255 characters that Pekko Projections stores. */
    private static final int MAX_GROUPS_WITH_HISTORY = 12;

    /** Throws an {@link IllegalArgumentException} if the index or the part is negative. */
    public EventOffset {
        groups = groups == null
                ? List.of()
                : List.copyOf(groups); // Null in offsets that were stored before this component existed.
        if (index < 0 || part < 0) {
            throw new IllegalArgumentException("Invalid offset " + index + "." + part + ": it must not be negative");
        }
        Lineage.requireId(history);
        history = index == 0 || !groups.isEmpty() ? Lineage.NO_ID : history;
    }

    /** Creates an offset that names no history. */
    public EventOffset(long index, int part, List<EventOffset> groups) {
        this(index, part, groups, Lineage.NO_ID);
    }

    EventOffset(long index, int part, int history) {
        this(index, part, List.of(), history);
    }

    /** Creates an offset in a single group. */
    public EventOffset(long index, int part) {
        this(index, part, List.of());
    }

    /** Returns a copy with the positions of all groups. */
    EventOffset withGroups(List<EventOffset> all) {
        return new EventOffset(index, part, all);
    }

    EventOffset withoutHistory() {
        return new EventOffset(index, part, groups);
    }

    /**
     * Parses the text form produced by {@link #toString}, or the compact form that a projection stores if that is too
     * long.
     *
     * @throws IllegalArgumentException if {@code text} is not a valid offset
     */
    public static EventOffset parse(String text) {
        if (text.startsWith(CompactOffsets.TEXT_PREFIX)) {
            return CompactOffsets.fromText(text);
        }
        int end = text.indexOf(GROUPS_PREFIX);
        return end < 0 || !text.contains(GROUP_SEPARATOR)
                ? parseOne(text, text)
                : parseOne(text.substring(0, end), text)
                        .withGroups(Arrays.stream(text.substring(end + 1).split(GROUP_SEPARATOR, -1))
                                .map(one -> parseOne(one, text))
                                .toList());
    }

    private static EventOffset parseOne(String one, String text) {
        Matcher matcher = FORMAT.matcher(one);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not a valid event offset. Use a number such as 4711 or 4711.2; 0 is the beginning.");
        }
        String part = matcher.group(2);
        String history = matcher.group(3);
        return new EventOffset(
                Long.parseLong(matcher.group(1)),
                part == null ? 0 : Integer.parseInt(part),
                history == null ? Lineage.NO_ID : Integer.parseInt(history));
    }

    /** Returns the index of the first entry that has not been read completely. */
    long nextIndex() {
        return part == 0 ? index + 1 : index;
    }

    /** Compares by position. The order is meaningful only for offsets of the same group, or of the same entity. */
    @Override
    public int compareTo(EventOffset other) {
        return ORDER.compare(this, other);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EventOffset offset
                && index == offset.index
                && part == offset.part
                && groups.equals(offset.groups);
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, part, groups);
    }

    @Override
    public String toString() {
        // Uitto 0.2 reads the history of a single group as a list of one group, which it ignores.
        return (part == 0 ? Long.toString(index) : index + "." + part)
                + (history == Lineage.NO_ID ? "" : GROUPS_PREFIX + history)
                + (groups.isEmpty() ? "" : GROUPS_PREFIX + joinGroups(this::textOfGroup));
    }

    private String textOfGroup(EventOffset group) {
        return (groups.size() <= MAX_GROUPS_WITH_HISTORY ? group : group.withoutHistory()).toString();
    }

    private String joinGroups(Function<EventOffset, String> text) {
        return groups.stream().map(text).collect(Collectors.joining(GROUP_SEPARATOR));
    }
}
