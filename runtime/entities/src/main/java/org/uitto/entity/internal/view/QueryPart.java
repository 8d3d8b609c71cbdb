package org.uitto.entity.internal.view;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;

/**
 * The values of one kind that a query has for one part of the key. Parts of different kinds sort by their kind, so a
 * query with the wrong one would select all rows or none. Only the rows show which kind is right: the caller reads the
 * first and the last that follow {@link #preceding}, and passes them to {@link #requireFits}.
 */
public final class QueryPart {
    /** Null says nothing about the kind of a part. */
    private static final ViewRange NOT_NULL =
            ViewRange.ALL.withBounds(KeyCodec.encode(new Object[] {false}), ViewRange.ALL.until());

    private record Kind(Class<?> type) {
        /** Returns that of the part at {@code offset}; null if the part is null. */
        static @Nullable Kind at(byte[] bytes, int offset) {
            Class<?> type = KeyCodec.classOfPart(bytes, offset);
            return type == null ? null : new Kind(type);
        }

        String description() {
            if (type == String.class || type == Number.class) {
                return type == String.class ? "a text" : "a number";
            }
            return (type.getSimpleName().matches("[IO].*") ? "an " : "a ") + type.getSimpleName();
        }
    }

    /** @param index 0-based */
    private record Place(int index, Kind kind) {}

    /** A part that starts at {@code offset} of its prefix or bound. */
    private record Parsed(int offset, @Nullable Kind kind) {}

    private final Place place;
    private final Set<byte[]> preceding = new TreeSet<>(Arrays::compareUnsigned);

    private QueryPart(Place place) {
        this.place = place;
    }

    /** Returns the parts of the prefixes and bounds that may have the wrong kind. */
    public static Collection<QueryPart> allOf(ViewRange range) {
        Map<Place, QueryPart> all = new LinkedHashMap<>();
        List<Parsed> from = parse(range.from());
        List<Parsed> until = parse(range.until());
        for (byte[] prefix : range.isMerged() ? range.merged() : List.of(range.prefix())) {
            List<Parsed> parts = parse(prefix);
            add(all, new byte[0], 0, prefix, parts);
            add(all, prefix, parts.size(), range.from(), from);
            add(all, prefix, parts.size(), range.until(), until);
        }
        return all.values();
    }

    private static void add(Map<Place, QueryPart> all, byte[] start, int firstIndex, byte[] rest, List<Parsed> parts) {
        for (int i = 0; i < parts.size(); i++) {
            Parsed part = parts.get(i);
            Kind kind = part.kind;
            if (kind != null) {
                all.computeIfAbsent(new Place(firstIndex + i, kind), QueryPart::new)
                        .preceding
                        .add(ViewKeys.concat(start, Arrays.copyOf(rest, part.offset)));
            }
        }
    }

    /** Returns no parts for the position of a cursor, which the caller has not chosen. */
    private static List<Parsed> parse(byte[] bound) {
        byte[] bytes = ViewKeys.concat(bound, (byte) 0); // Terminates the text of startingWith.
        List<Parsed> parts = new ArrayList<>();
        try {
            for (int offset = 0; offset < bound.length && bytes[offset] != ViewRange.AFTER_ALL; ) {
                if (bytes[offset] == 0) {
                    return List.of();
                }
                parts.add(new Parsed(offset, Kind.at(bytes, offset)));
                offset = KeyCodec.endOfPart(bytes, offset);
            }
            return Collections.unmodifiableList(parts);
        } catch (RuntimeException _) {
            return List.of(); // The upper bound of startingWith, or a forged cursor.
        }
    }

    /** Returns the encoded parts that precede this one, for each prefix. */
    public List<byte[]> preceding() {
        return List.copyOf(preceding);
    }

    /** Returns the rows that have a part after any of {@code starts}, which are among {@link #preceding}. */
    public static ViewRange rowsAfter(List<byte[]> starts) {
        return starts.size() == 1
                ? new ViewRange(starts.getFirst(), NOT_NULL.from(), NOT_NULL.until(), false)
                : NOT_NULL.merging(starts);
    }

    /** Returns whether the row at an unmerged position has this kind of part, which shows that the query is right. */
    public boolean isConfirmedBy(byte[] position) {
        return place.kind.equals(kindIn(position));
    }

    private @Nullable Kind kindIn(byte[] position) {
        byte[] key = ViewKeys.keyBytesOf(position);
        int offset = 0;
        for (int i = 0; i < place.index && offset < key.length; i++) {
            offset = KeyCodec.endOfPart(key, offset);
        }
        return offset < key.length ? Kind.at(key, offset) : null;
    }

    /**
     * Rejects the query if all rows have one other kind.
     *
     * @param positions the unmerged positions of the first and the last of {@link #rowsAfter}
     */
    public void requireFits(String viewName, List<byte[]> positions) {
        List<Kind> found = positions.stream()
                .map(this::kindIn)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (found.size() == 1 && !found.contains(place.kind)) {
            String actual = found.getFirst().description();
            throw new ReplicationException.Rejected("A query of view " + viewName + " has " + place.kind.description()
                    + " as part " + (place.index + 1) + " of the key, but the rows have " + actual
                    + " there. Parts of different kinds are never equal, so it would select all rows or none. Pass "
                    + actual + ". If the view mixes kinds in that part, precede it with a part that names the kind.");
        }
    }
}
