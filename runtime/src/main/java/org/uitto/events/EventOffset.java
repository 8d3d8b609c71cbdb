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
 * How far somebody has read the events of a group: up to an entry of its log, which is the same on every node and never changes. As text it is
 * {@code "4711"}, or {@code "4711.2"} if only the first two events of that entry's command were read. Events of entities from several groups
 * have offsets that say it of each, such as {@code "4711:300/4711/0"}: the last event that was read is the 4711 of one of them.
 *
 * <p>An offset from a stream also names the {@linkplain Lineage history} that wrote the entry, as in {@code "4711:830271645"}, so that a
 * stream can detect that a restore or a recovery has cut it. Store the whole text. Offsets are equal and ordered regardless of their history.
 *
 * @param index of the entry in the log; 0 before the first
 * @param part how many events of the entry were read; 0 for all
 * @param groups how far all groups were read that the stream is of, in their order; empty if it is one
 * @param history the id of the history that wrote the entry; {@link Lineage#NO_ID} if it is not known, or if {@code groups} is not empty
 */
public record EventOffset(long index, int part, List<EventOffset> groups, int history)
        implements Comparable<EventOffset> {
    /** Nothing was read. */
    public static final EventOffset NONE = new EventOffset(0, 0);

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})(?:\\.([1-9]\\d{0,8}))?(?::(\\d{1,9}))?");

    private static final Comparator<EventOffset> ORDER = Comparator.comparingLong(EventOffset::index)
            .thenComparingInt(offset -> offset.part == 0 ? Integer.MAX_VALUE : offset.part)
            .thenComparing(
                    offset -> offset.ofGroups(group -> group.withoutHistory().toString()));

    private static final String BEFORE_GROUPS = ":";
    private static final String BETWEEN_GROUPS = "/";

    /** With more groups, their histories could make the text longer than the 255 characters that Pekko Projections stores. */
    private static final int MAX_GROUPS_WITH_HISTORY = 12;

    /** Refuses, with an {@link IllegalArgumentException}, what is less than nothing. */
    public EventOffset {
        groups = groups == null ? List.of() : List.copyOf(groups); // Those that were written of one group have none.
        if (index < 0 || part < 0) {
            throw new IllegalArgumentException("There is no offset " + index + "." + part);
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

    /** An offset in one group. */
    public EventOffset(long index, int part) {
        this(index, part, List.of());
    }

    /** The same, and how far all groups were read. */
    EventOffset among(List<EventOffset> all) {
        return new EventOffset(
                index,
                part,
                all.size() <= MAX_GROUPS_WITH_HISTORY
                        ? all
                        : all.stream().map(EventOffset::withoutHistory).toList());
    }

    EventOffset withoutHistory() {
        return new EventOffset(index, part, groups);
    }

    /**
     * The offset that {@link #toString} has written.
     *
     * @throws IllegalArgumentException if {@code text} is of another form
     */
    public static EventOffset parse(String text) {
        int end = text.indexOf(BEFORE_GROUPS);
        return end < 0 || !text.contains(BETWEEN_GROUPS)
                ? parseOne(text, text)
                : parseOne(text.substring(0, end), text)
                        .among(Arrays.stream(text.substring(end + 1).split(BETWEEN_GROUPS, -1))
                                .map(one -> parseOne(one, text))
                                .toList());
    }

    private static EventOffset parseOne(String one, String text) {
        Matcher matcher = FORM.matcher(one);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is no offset of events. One is a number such as 4711, or 4711.2; 0 is the beginning.");
        }
        String part = matcher.group(2);
        String history = matcher.group(3);
        return new EventOffset(
                Long.parseLong(matcher.group(1)),
                part == null ? 0 : Integer.parseInt(part),
                history == null ? Lineage.NO_ID : Integer.parseInt(history));
    }

    /** The first entry that is yet to be read, or to be read to its end. */
    long nextIndex() {
        return part == 0 ? index + 1 : index;
    }

    /** In one group the later is the greater. Offsets in different groups have an order that says nothing. */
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
                + (history == Lineage.NO_ID ? "" : BEFORE_GROUPS + history)
                + (groups.isEmpty() ? "" : BEFORE_GROUPS + ofGroups(EventOffset::toString));
    }

    private String ofGroups(Function<EventOffset, String> text) {
        return groups.stream().map(text).collect(Collectors.joining(BETWEEN_GROUPS));
    }
}
