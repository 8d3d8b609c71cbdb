package org.uitto.entity.internal.table;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.View;
import org.uitto.replicated.InvalidArgumentException;

/** An index or a unique key of a table. Its name follows from its fields, so other fields need no new version. */
public sealed interface TableKey {
    String name();

    int version();

    List<TableField> fields();

    /** Describes how values become keys, apart from the names of constants. A compatibility test stores it. */
    String encoding();

    /** Returns the names of the enum constants that its keys may contain. */
    default List<String> constants() {
        return fields().stream()
                .flatMap(field -> field.constants().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static String nameOf(List<TableField> fields) {
        return fields.stream().map(TableField::firstName).collect(Collectors.joining("."));
    }

    /** The names of views and constraints have at most 80 characters of ASCII. Any other name gets its hash code. */
    private static String storable(String name) {
        String plain = name.replaceAll("[^A-Za-z0-9._-]", "_");
        return plain.equals(name) && name.length() <= 80
                ? name
                : plain.substring(0, Math.min(plain.length(), 71)) + "-"
                        + HexFormat.of().toHexDigits(name.hashCode());
    }

    /** Throws unless each field can be a part of a key. */
    private static String kindsOf(List<TableField> fields) {
        return fields.stream()
                .map(field -> field.kind() + (field.isCollection ? "*" : ""))
                .collect(Collectors.joining(","));
    }

    private static void requireSingle(List<TableField> fields, String place) {
        for (TableField field : fields) {
            if (field.isCollection) {
                throw field.invalid("is a collection, so it cannot be in " + place);
            }
        }
    }

    /** An index. A null value has a row too, so that a query in the order of a field omits no record. */
    record Index(String name, int version, List<TableField> fields, String encoding, View<Object, Done> view)
            implements TableKey {
        static Index of(EntityTypeKey<?> type, List<TableField> fields, int version) {
            requireSingle(fields.subList(1, fields.size()), "the list \"then\" of an index");
            String name = storable("by." + nameOf(fields));
            return new Index(
                    name,
                    version,
                    fields,
                    kindsOf(fields),
                    View.of(type, name, version, (_, record) -> rowsOf(fields, record)));
        }

        private static List<View.Row<Done>> rowsOf(List<TableField> fields, Object record) {
            @Nullable Object[] parts = new Object[fields.size()];
            for (int i = 1; i < parts.length; i++) {
                parts[i] = fields.get(i).valueIn(record);
            }
            List<@Nullable Object> values = fields.getFirst().valuesIn(record);
            List<View.Row<Done>> rows = new ArrayList<>(values.size());
            for (Object value : values) {
                parts[0] = value;
                rows.add(View.row(Key.of(parts)));
            }
            return rows;
        }

        /** Returns the prefix that selects a value of the first field. Throws for one of another type. */
        public @Nullable Object[] prefixOf(@Nullable Object value) {
            return new @Nullable Object[] {fields.getFirst().requireComparable(value)};
        }
    }

    /** A unique key. */
    record Constraint(String name, int version, List<TableField> fields, boolean ignoresCase) implements TableKey {
        static Constraint of(List<TableField> fields, UniqueKey declared) {
            requireSingle(fields, "a unique key");
            var _ = kindsOf(fields);
            if (declared.ignoreCase() && fields.stream().noneMatch(field -> field.element == String.class)) {
                throw fields.getFirst().invalid("has ignoreCase, but its key contains no String");
            }
            String name = declared.name().isEmpty()
                    ? storable(nameOf(fields) + (declared.ignoreCase() ? ".ignore-case" : ""))
                    : declared.name();
            return new Constraint(name, declared.version(), fields, declared.ignoreCase());
        }

        /** It has the fields too, because an explicit name does not. */
        @Override
        public String encoding() {
            return nameOf(fields) + ":" + kindsOf(fields) + (ignoresCase ? ":ignore-case" : "");
        }

        <T> Unique<T> toUnique(EntityTypeKey<?> type) {
            return Unique.of(type, name, version, record -> {
                List<@Nullable Object> values = new ArrayList<>(fields.size());
                fields.forEach(field -> values.add(field.valueIn(record)));
                return values.contains(null) ? Optional.empty() : Optional.of(encode(values));
            });
        }

        /** Returns the key with the arguments of a lookup. Throws if they do not fit the fields. */
        public Key keyOf(@Nullable Object first, @Nullable Object... others) {
            if (1 + others.length != fields.size()) {
                throw new InvalidArgumentException("The unique key " + name + " needs a value for each of " + fields
                        + ", but has got " + (1 + others.length) + ".");
            }
            List<@Nullable Object> values = new ArrayList<>(Collections.singletonList(first));
            Collections.addAll(values, others);
            for (int i = 0; i < values.size(); i++) {
                values.set(i, fields.get(i).requireComparable(values.get(i)));
            }
            return encode(values);
        }

        private Key encode(List<@Nullable Object> values) {
            if (ignoresCase) {
                values.replaceAll(value -> value instanceof String text
                        ? Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFC)
                        : value);
            }
            return Key.of(values.toArray());
        }
    }
}
