package org.uitto.tools.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.records.RecordLoad;
import org.uitto.tools.sql.SqlFailure;

/**
 * The choice of a file's column for the id and for each field. Names match without regard to case, spaces and
 * punctuation.
 *
 * @param chosen the column of some fields, or of {@code id}; an empty name leaves the field empty
 * @param ignored the columns that have no field
 */
public record ColumnMapping(Map<String, String> chosen, List<String> ignored) {
    static final String ID = "id";
    static final int NONE = -1;

    /** The name in SQL of a field that is named {@code id}. */
    private static final String ID_FIELD = "id_1";

    private static String simplified(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }

    /** Returns whether a name is that of the column with the ids. */
    public boolean isId(String name) {
        return simplified(name).equals(simplified(chosen.getOrDefault(ID, ID)));
    }

    /** Returns the index of the column of the id, and then that of each field or {@link #NONE}. */
    List<Integer> resolve(List<String> names, RecordLoad.Schema schema) {
        List<String> fields = Stream.concat(
                        Stream.of(ID), schema.columns().stream().map(Column::name))
                .toList();
        for (String field : chosen.keySet()) {
            if (!fields.contains(field)) {
                throw new SqlFailure("--column: there is no field \"" + field + "\", only " + fields + ".");
            }
        }
        List<Integer> indexes = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (String field : fields) {
            String name = chosen.getOrDefault(field, field);
            int index = name.isEmpty() ? NONE : indexOf(name, names);
            if (index == NONE && name.equalsIgnoreCase(ID_FIELD)) {
                index = indexOf(ID, names);
            }
            indexes.add(index);
            if (index == NONE && field.equals(ID)) {
                problems.add(
                        "The file has no column \"" + name + "\". Name the one with the ids with --column id=NAME.");
            } else if (index == NONE
                    && !name.isEmpty()
                    && (chosen.containsKey(field) || !schema.optional().contains(field))) {
                problems.add("The file has no column \"" + name + "\". Name the field's column with --column " + field
                        + "=NAME, or leave it empty with --column " + field + "=");
            }
        }
        IntStream.range(0, names.size())
                .filter(i -> !indexes.contains(i) && !names.get(i).isEmpty())
                .mapToObj(names::get)
                .filter(name ->
                        ignored.stream().noneMatch(each -> simplified(each).equals(simplified(name))))
                .forEach(name -> problems.add("The column \"" + name + "\" is none of the fields " + fields
                        + ". Assign it with --column FIELD=NAME, or omit it with --ignore NAME."));
        if (!problems.isEmpty()) {
            throw new SqlFailure(String.join("\n", problems));
        }
        return indexes;
    }

    /** An exact name wins, because two fields may differ only in their case or in an underscore. */
    private static int indexOf(String wanted, List<String> names) {
        boolean hasExact = names.contains(wanted);
        List<Integer> found = IntStream.range(0, names.size())
                .filter(i -> hasExact
                        ? Objects.equals(names.get(i), wanted)
                        : simplified(names.get(i)).equals(simplified(wanted)))
                .boxed()
                .toList();
        if (found.size() > 1) {
            throw new SqlFailure("The file has several columns for \"" + wanted + "\": "
                    + found.stream().map(names::get).toList() + ". Rename one of them.");
        }
        return found.isEmpty() ? NONE : found.getFirst();
    }
}
