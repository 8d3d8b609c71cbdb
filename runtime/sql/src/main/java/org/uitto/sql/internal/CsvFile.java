package org.uitto.sql.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.sql.ResultPrinter;
import org.uitto.tools.sql.RowFile;
import org.uitto.tools.sql.SqlFailure;

/**
 * A CSV file in UTF-8, which DuckDB reads as text into a table. Its header is the first row that names the column of the
 * ids. DuckDB reports neither the line of a row nor whether a cell had quotes, so this class follows it through the lines.
 */
final class CsvFile implements RowFile {
    private static final int MAX_TITLE_ROWS = 100;
    private static final int MAX_COLUMNS = 2_000;

    /** DuckDB would otherwise guess these from the first rows, and misread a later one. */
    private static final String DIALECT =
            "header = false, quote = '\"', escape = '\"', comment = '', compression = 'none'";

    /** A row that DuckDB has not read. */
    private record Rejected(String kind, String text) {}

    private final DuckDbFiles database;
    private final Path file;
    private final Predicate<String> isIdColumn;
    private final List<String> names = new ArrayList<>();

    /** By the number of the row, which counts empty lines. */
    private final Map<Long, Rejected> rejected = new HashMap<>();

    private final long rowCount;
    private String separator = "";
    private boolean hasRows;

    CsvFile(DuckDbFiles database, Path file, Optional<String> chosenSeparator, Predicate<String> isIdColumn) {
        this.database = database;
        this.file = file;
        this.isIdColumn = isIdColumn;
        // A broken quote misleads DuckDB's choice of the separator.
        List<String> candidates = chosenSeparator
                .map(List::of)
                .orElseGet(() -> Stream.concat(sniffSeparator().stream(), Stream.of(",", ";", "\t"))
                        .distinct()
                        .toList());
        for (int i = 0; i < candidates.size() && names.isEmpty(); i++) {
            separator = candidates.get(i);
            findHeader();
        }
        if (names.isEmpty()) {
            throw new SqlFailure(
                    hasRows
                            ? "The file has no header with a column for the id. Name that column with --column id=NAME, or the"
                                    + " separator with --separator."
                            : "The file is empty.");
        }
        readRows();
        this.rowCount = database.countOf("csv");
    }

    private String source(int columnCount, String options) {
        return "read_csv(" + DuckDbFiles.pathOf(file) + ", " + DIALECT + ", delim = " + DuckDb.literal(separator)
                + ", auto_detect = false, hive_partitioning = false, allow_quoted_nulls = false, max_line_size = 16000000, "
                + options + ", columns = "
                + IntStream.range(0, columnCount)
                        .mapToObj(i -> "c" + i + ": 'VARCHAR'")
                        .collect(Collectors.joining(", ", "{", "})"));
    }

    private boolean isHeader(List<@Nullable String> cells) {
        return cells.stream().anyMatch(cell -> cell != null && isIdColumn.test(cell));
    }

    private Optional<String> sniffSeparator() {
        try {
            return Optional.ofNullable(database.rowsOf(
                            "SELECT Delimiter FROM sniff_csv(" + DuckDbFiles.pathOf(file) + ", " + DIALECT
                                    + ", all_varchar = true, ignore_errors = true, strict_mode = false, null_padding = true)")
                    .getFirst()
                    .getFirst());
        } catch (SqlFailure _) {
            return Optional.empty(); // The rows will show what is wrong.
        }
    }

    /** Sets the names, if one of the first rows has them. */
    private void findHeader() {
        int widestRow;
        try (Stream<String> lines = Files.lines(file)) {
            widestRow = lines.limit(MAX_TITLE_ROWS)
                    .mapToInt(line -> line.split(Pattern.quote(separator), MAX_COLUMNS).length)
                    .max()
                    .orElse(1);
        } catch (IOException e) {
            throw new SqlFailure("Cannot read " + file + ": " + e, e);
        }
        List<List<@Nullable String>> first = database.rowsOf("FROM "
                + source(widestRow, "null_padding = true, parallel = false, strict_mode = false, ignore_errors = true")
                + " LIMIT " + MAX_TITLE_ROWS);
        hasRows |= !first.isEmpty();
        List<@Nullable String> header =
                first.stream().filter(this::isHeader).findFirst().orElse(List.of());
        header.forEach(name -> names.add(name == null ? "" : ResultPrinter.withoutFormulaGuard(name.strip())));
        // Rows may end with separators. One that has further values is then too long.
        while (!names.isEmpty() && names.getLast().isEmpty()) {
            names.removeLast();
        }
    }

    private void readRows() {
        try {
            database.createTable("csv", "FROM " + source(names.size(), "store_rejects = true"));
        } catch (SqlFailure e) {
            throw new SqlFailure(e.getMessage() + " Check that all its lines have the same kind of line end.", e);
        }
        database.rowsOf("SELECT line, error_type::VARCHAR AS kind, csv_line FROM reject_errors")
                .forEach(row -> rejected.putIfAbsent(
                        Long.parseLong(Objects.requireNonNull(row.get(0))),
                        new Rejected(Objects.requireNonNull(row.get(1)), Objects.requireNonNullElse(row.get(2), ""))));
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public boolean suggestsDecimalComma() {
        return separator.equals(";");
    }

    @Override
    public long rowCount() {
        return rowCount;
    }

    @Override
    public void forEach(List<@Nullable Column> types, Visitor visitor) {
        List<Integer> nested = IntStream.range(0, types.size())
                .filter(i -> Optional.ofNullable(types.get(i))
                        .filter(type -> !type.parts().isEmpty())
                        .isPresent())
                .boxed()
                .toList();
        String converted = nested.stream()
                .map(i -> ", " + DuckDbFiles.cellOf("c" + i, types.get(i)) + " AS n" + i)
                .collect(Collectors.joining());
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            Pass pass = new Pass(
                    lines,
                    nested,
                    types.stream().allMatch(type -> type == null || type.type().equals(Column.TEXT)),
                    visitor);
            database.forEachRow("SELECT *" + converted + " FROM csv", pass::onRow);
            var _ = pass.nextRowStart();
            if (pass.header == null) {
                throw new SqlFailure(
                        "The header " + names + " is not valid CSV. Check its quotes and its last separators.");
            }
        } catch (IOException | UncheckedIOException e) {
            throw new SqlFailure("Cannot read " + file + ": " + e, e);
        }
    }

    private static int lineBreaksIn(@Nullable String text) {
        return text == null || (text.indexOf('\n') < 0 && text.indexOf('\r') < 0)
                ? 0
                : (int) (text + " ").lines().count() - 1;
    }

    /** One pass over the rows of the table and the lines of the file. */
    private final class Pass {
        private final BufferedReader lines;
        private final List<Integer> nested;
        private final boolean hasOnlyTexts;
        private final Visitor visitor;
        private long lineCount;
        private long rowNumber;
        private @Nullable List<@Nullable String> header;

        /** @param nested the columns whose converted values follow the others */
        Pass(BufferedReader lines, List<Integer> nested, boolean hasOnlyTexts, Visitor visitor) {
            this.hasOnlyTexts = hasOnlyTexts;
            this.lines = lines;
            this.nested = nested;
            this.visitor = visitor;
        }

        private @Nullable String nextLine() {
            try {
                lineCount++;
                return lines.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Passes the empty lines and the rejected rows, and returns the first line of the next row; empty at the end. */
        String nextRowStart() {
            for (String line = nextLine(); line != null; line = nextLine()) {
                Rejected row = rejected.get(++rowNumber);
                if (row == null && (!line.isEmpty() || names.size() == 1)) {
                    return line;
                } else if (row != null) {
                    if (header != null && !row.text.replace(separator, "").isBlank()) {
                        visitor.onMalformed(lineCount, reasonOf(row));
                    }
                    IntStream.range(0, lineBreaksIn(row.text.strip())).forEach(_ -> nextLine());
                }
            }
            return "";
        }

        private String reasonOf(Rejected row) {
            return switch (row.kind) {
                case "MISSING COLUMNS" -> "it has fewer cells than the " + names.size() + " of the header";
                case "TOO MANY COLUMNS" ->
                    "it has more cells than the " + names.size() + " of the header. A value with \"" + separator
                            + "\" needs double quotes around it";
                case "UNQUOTED VALUE" ->
                    "a quote is not closed, or text follows it. Write a quote within a value twice";
                default -> "it cannot be read: " + row.kind;
            };
        }

        void onRow(List<@Nullable String> row) {
            List<@Nullable String> cells = row.subList(0, names.size());
            StringBuilder text = new StringBuilder(nextRowStart());
            long line = lineCount;
            boolean isEmpty = true;
            for (String cell : cells) {
                isEmpty &= cell == null || cell.isBlank();
                for (int left = lineBreaksIn(cell); left > 0; left--) {
                    text.append('\n').append(nextLine());
                }
            }
            if (header == null) {
                header = isHeader(cells) ? new ArrayList<>(cells) : null;
            } else if (names.size() > 1 && cells.equals(header)) { // Joined files repeat their header.
                if (hasOnlyTexts) {
                    visitor.onMalformed(
                            line, "it may be a record, or a repeat of the header. Remove it, or load JSON Lines");
                }
            } else if (!isEmpty) {
                cells.replaceAll(cell -> cell == null ? null : valueOf(cell, text));
                for (int i = 0; i < nested.size(); i++) {
                    cells.set(nested.get(i), row.get(names.size() + i));
                }
                visitor.onRow(line, cells);
            }
        }

        /** Unlike {@code strip}, it also removes no-break spaces, which tables from web pages have. */
        private static String withoutSpacesAround(String cell) {
            int start = 0;
            int end = cell.length();
            while (start < end && isSpace(cell.charAt(start))) {
                start++;
            }
            while (start < end && isSpace(cell.charAt(end - 1))) {
                end--;
            }
            return cell.substring(start, end);
        }

        private static boolean isSpace(char each) {
            return Character.isWhitespace(each) || Character.isSpaceChar(each);
        }

        /** Spaces around a value count only within quotes. */
        private static @Nullable String valueOf(String cell, StringBuilder rowText) {
            String stripped = withoutSpacesAround(cell);
            if (stripped.length() == cell.length()
                    || lineBreaksIn(cell) > 0
                    || rowText.indexOf('"' + cell.replace("\"", "\"\"") + '"') >= 0) {
                return ResultPrinter.withoutFormulaGuard(cell);
            }
            return stripped.isEmpty() ? null : ResultPrinter.withoutFormulaGuard(stripped);
        }
    }
}
