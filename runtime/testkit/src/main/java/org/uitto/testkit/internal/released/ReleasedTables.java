package org.uitto.testkit.internal.released;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.entity.internal.table.TableKey;
import org.uitto.entity.internal.table.TableModel;
import org.uitto.kryo.KryoCodec;

/**
 * Describes tables as lines of text, and compares such lines with the present classes. A table has the line {@code table CLASS
 * NAME}, and each of its indexes and unique keys has {@code table CLASS NAME KIND:KEY VERSION ENCODING CONSTANT...}.
 */
public final class ReleasedTables {
    private static final String PREFIX = "table ";
    private static final int KEY = 3;
    private static final int FIRST_CONSTANT = 6;

    private final List<TableModel> tables;

    /** Takes the tables among {@code roots}. */
    public ReleasedTables(List<Class<?>> roots) {
        this.tables =
                roots.stream().filter(TableModel::isTable).map(TableModel::of).toList();
    }

    /** Returns whether a line of the file is one of this class. That of a value has an equals sign. */
    public static boolean isLine(String line) {
        return line.matches(PREFIX + "[^\\s=]+ [^\\s=]+( [^\\s=]+ \\d{1,9}( [^\\s=]+)+)?");
    }

    /** Returns the lines of the tables, without those that {@code recorded} has. */
    public List<String> newLines(Collection<String> recorded) {
        return tables.stream()
                .flatMap(table -> Stream.concat(
                        Stream.of(lineOf(table)), table.keys().stream().map(key -> lineOf(table, key))))
                .filter(line -> !recorded.contains(line))
                .distinct()
                .toList();
    }

    private static String lineOf(TableModel table) {
        return PREFIX + KryoCodec.firstNameOf(table.type()) + " " + table.key().name();
    }

    private static String lineOf(TableModel table, TableKey key) {
        List<String> words = new ArrayList<>(List.of(lineOf(table), idOf(key), "" + key.version(), key.encoding()));
        words.addAll(key.constants());
        return String.join(" ", words);
    }

    private static String idOf(TableKey key) {
        return switch (key) {
            case TableKey.Index _ -> "index:" + key.name();
            case TableKey.Constraint _ -> "unique:" + key.name();
        };
    }

    /** Returns all incompatibilities of the tables with {@code lines}, which are given by their numbers. */
    public List<String> problemsOf(Map<Integer, String> lines) {
        List<String> problems = new ArrayList<>();
        lines.forEach((number, line) -> {
            List<String> words = List.of(line.split(" ", -1));
            tables.stream()
                    .filter(table -> KryoCodec.firstNameOf(table.type()).equals(words.get(1)))
                    .flatMap(table -> problemOf(table, words).stream())
                    .forEach(text -> problems.add("Line " + number + ": " + text));
        });
        return problems;
    }

    private static Optional<String> problemOf(TableModel table, List<String> words) {
        if (words.size() == KEY) {
            return Optional.of("The records of " + table.type().getName() + " are stored as " + words.get(2)
                            + ". Keep that name, with @Table(\"" + words.get(2) + "\").")
                    .filter(_ -> !table.key().name().equals(words.get(2)));
        }
        int version = Integer.parseInt(words.get(KEY + 1));
        return table.keys().stream()
                .filter(key -> idOf(key).equals(words.get(KEY)) && key.version() <= version)
                .filter(key -> !key.encoding().equals(words.get(KEY + 2))
                        || !key.constants().containsAll(words.subList(FIRST_CONSTANT, words.size())))
                .findFirst()
                .map(key ->
                        "The keys of " + key.fields() + " have changed, because a field has another type, or an enum"
                                + " has lost a name. Set version = " + (version + 1) + " in the @"
                                + (key instanceof TableKey.Index ? "Indexed" : "UniqueKey") + " of "
                                + key.fields().getFirst() + ".");
    }
}
