package org.uitto.tools.sql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.tools.sql.SqlDatabase.Field;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.TextTable;

/** Prints the result of one query, line by line. Not thread-safe. */
public final class ResultPrinter {
    /** The forms of a result. */
    public enum Format {
        TABLE,
        CSV,
        /** One object for each row. */
        JSON
    }

    /** The first rows of a table determine the widths of its columns. */
    private static final int MEASURED_ROWS = 1_000;

    /** A wider cell shifts the rest of its row. */
    private static final int MAX_WIDTH = 60;

    /** A spreadsheet may evaluate a cell that starts like this. Its own apostrophes get another, so that a load can remove one. */
    private static final Pattern FORMULA =
            Pattern.compile("'*+(?:[\\t\\r\\n]|\\s*[=+\\-@\\uff1d\\uff0b\\uff0d\\uff20])");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(?:\\.\\d+)?(?:E[+-]\\d+)?");

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA) // DuckDB keeps one in a value of type JSON.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final Format format;
    private final List<Field> fields;
    private final boolean[] isNumber;
    private final Consumer<String> lines;
    private final List<List<String>> measured = new ArrayList<>();
    private @Nullable TextTable table;
    private long rowCount;

    /** @param lines receives each line without its end. Only a quoted cell of CSV contains control characters */
    public ResultPrinter(Format format, List<Field> fields, Consumer<String> lines) {
        this.format = format;
        this.fields = fields;
        this.lines = lines;
        this.isNumber = new boolean[fields.size()];
        IntStream.range(0, fields.size())
                .forEach(i -> isNumber[i] = fields.get(i).isNumber());
        if (format == Format.JSON && fields.stream().map(Field::name).distinct().count() < fields.size()) {
            throw new SqlFailure(
                    "Two columns have the same name, which a JSON object cannot hold. Rename one with AS.");
        }
    }

    private String join(String separator, IntFunction<String> cell) {
        return IntStream.range(0, fields.size()).mapToObj(cell).collect(Collectors.joining(separator));
    }

    /** Prints a row, whose cells are JSON if the format is. */
    public void add(List<@Nullable String> row) {
        if (format == Format.JSON) {
            lines.accept(LineEscaper.ofData(toJson(row)));
        } else if (format == Format.CSV) {
            printCsvHeaderIfFirst();
            lines.accept(join(",", i -> csv(row.get(i), isNumber[i] || isJsonNumber(i, row.get(i)))));
        } else {
            measured.add(row.stream()
                    .map(cell -> cell == null ? "NULL" : LineEscaper.ofData(cell))
                    .toList());
            if (measured.size() == MEASURED_ROWS) {
                printMeasured();
            }
        }
        rowCount++;
    }

    private String toJson(List<@Nullable String> row) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            for (int i = 0; i < fields.size(); i++) {
                json.writeFieldName(fields.get(i).name());
                try (JsonParser cell = JSON.createParser(Objects.requireNonNullElse(row.get(i), "null"))) {
                    copy(cell, json);
                }
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new SqlFailure("Row " + (rowCount + 1) + " cannot be written as JSON: " + e.getMessage(), e);
        }
        return line.toString();
    }

    /** Keeps all digits of each number. JSON has no form for NaN and Infinity, so they become strings. */
    private static void copy(JsonParser cell, JsonGenerator json) throws IOException {
        for (JsonToken token = cell.nextToken(); token != null; token = cell.nextToken()) {
            if (!token.isNumeric()) {
                json.copyCurrentEvent(cell);
                continue;
            }
            String number = cell.getText();
            if (!Character.isDigit(number.charAt(number.length() - 1))) {
                json.writeString(number);
            } else if (number.startsWith(".") || number.startsWith("-.")) {
                json.writeNumber(new BigDecimal(number).toPlainString());
            } else {
                json.writeNumber(number);
            }
        }
    }

    /** Prints what follows the last row. */
    public void finish() {
        if (format == Format.CSV) {
            printCsvHeaderIfFirst();
        } else if (format == Format.TABLE) {
            printMeasured();
            lines.accept("(" + rowCount + (rowCount == 1 ? " row)" : " rows)"));
        }
    }

    private void printCsvHeaderIfFirst() {
        if (rowCount == 0) {
            lines.accept(join(",", i -> csv(fields.get(i).name(), false)));
        }
    }

    private boolean isJsonNumber(int column, @Nullable String cell) {
        return cell != null
                && fields.get(column).type().equals("JSON")
                && NUMBER.matcher(cell).matches();
    }

    /** NULL is an empty cell without quotes. All text has quotes, because some locales split cells at a semicolon. */
    private static String csv(@Nullable String cell, boolean isNumber) {
        if (cell == null || isNumber) {
            return Objects.requireNonNullElse(cell, "");
        }
        return (FORMULA.matcher(cell).lookingAt() ? "\"'" : "\"") + cell.replace("\"", "\"\"") + '"';
    }

    /** Returns the text of a cell of CSV without the apostrophe that this class puts before a formula. */
    public static String withoutFormulaGuard(String cell) {
        return cell.startsWith("'") && FORMULA.matcher(cell).lookingAt() ? cell.substring(1) : cell;
    }

    private void printMeasured() {
        if (table == null) {
            measured.addFirst(fields.stream()
                    .map(field -> LineEscaper.ofData(field.name()))
                    .toList());
            table = new TextTable(measured, MAX_WIDTH, column -> isNumber[column]);
            lines.accept(table.line(measured.removeFirst()));
            lines.accept(table.rule());
        }
        for (List<String> row : measured) {
            lines.accept(table.line(row));
        }
        measured.clear();
    }
}
