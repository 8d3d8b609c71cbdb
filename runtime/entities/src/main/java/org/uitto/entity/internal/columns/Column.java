package org.uitto.entity.internal.columns;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A column of an SQL table, or a part of one: what its class declares, and what its values have shown.
 *
 * @param types the SQL types that hold all its values exactly, the preferred one first. Text can hold any value
 * @param integerDigits the most digits that a {@link #DECIMAL} has had before its point
 * @param scale the most digits after the point
 * @param parts the fields of a {@link #STRUCT}, the element of a {@link #LIST}, or the key and the value of a
 *     {@link #MAP}
 */
public record Column(String name, List<String> types, int integerDigits, int scale, List<Column> parts) {
    public static final String TEXT = "VARCHAR";
    public static final String JSON = "JSON";
    public static final String BLOB = "BLOB";
    public static final String DECIMAL = "DECIMAL";
    public static final String STRUCT = "STRUCT";
    public static final String LIST = "LIST";
    public static final String MAP = "MAP";

    /** An alias of {@code TIMESTAMP}, for a column that loses its nanoseconds. */
    public static final String INEXACT_TIMESTAMP = "DATETIME";

    /** Another spelling of {@code INTERVAL}, for a column that loses its nanoseconds. All other types are exact. */
    public static final String INEXACT_INTERVAL = "interval";

    /** The precision of the largest decimal type. */
    public static final int MAX_DIGITS = 38;

    /** Returns the type to use, without its parameters. */
    public String type() {
        return types.isEmpty() || (types.getFirst().equals(DECIMAL) && (long) integerDigits + scale > MAX_DIGITS)
                ? TEXT
                : types.getFirst();
    }

    /** Returns whether both have decimals, which must keep their different scales. Only such columns offer JSON instead. */
    private boolean keepsOtherScaleThan(Column other) {
        return types.contains(JSON)
                && scale != other.scale
                && integerDigits + scale > 0
                && other.integerDigits + other.scale > 0;
    }

    /** Returns a column that holds the values of both, such as those of two groups, or of two classes. */
    public Column merge(Column other) {
        // The shorter list has the better order, because more values have determined it.
        List<String> common = (other.types.size() < types.size() ? other.types : types)
                .stream()
                        .filter(type -> types.contains(type) && other.types.contains(type))
                        .filter(type -> !type.equals(DECIMAL) || !keepsOtherScaleThan(other))
                        .toList();
        Map<String, Column> merged = new LinkedHashMap<>();
        if (!common.isEmpty()) {
            Stream.concat(parts.stream(), other.parts.stream())
                    .forEach(part -> merged.merge(part.name.toLowerCase(Locale.ROOT), part, Column::merge));
        }
        return new Column(
                name,
                common,
                Math.max(integerDigits, other.integerDigits),
                Math.max(scale, other.scale),
                List.copyOf(merged.values()));
    }
}
