package org.uitto.tools.load;

import static org.uitto.entity.internal.columns.ScalarReader.quote;

import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.records.RecordLoad;
import org.uitto.tools.sql.RowFile;
import org.uitto.tools.terminal.ProgressBar;

/** Reads a whole file into rows, whose cells have the order of the fields and the spellings that the nodes read. Used once. */
public final class RowConverter implements RowFile.Visitor {
    /**
     * The options for the values.
     *
     * @param numbers empty if the format has only one spelling
     * @param nullTexts the texts that stand for no value
     */
    public record Spellings(
            Optional<NumberSpelling> numbers, Optional<DateTimeFormatter> dates, List<String> nullTexts) {}

    private static final Column ID = new Column(ColumnMapping.ID, List.of(Column.TEXT), 0, 0, List.of());
    private static final int ROWS_PER_PROGRESS = 20_000;

    private final RowFile file;
    private final List<String> names;
    private final Spellings spellings;
    private final SortedMap<Long, String> refusals;
    private final ProgressBar progress;

    /** The columns of the file for the id and for the fields. */
    private final List<Integer> indexes;

    private final List<@Nullable Column> types;
    private final List<UnaryOperator<String>> normalizers = new ArrayList<>();
    private final List<DateSpelling> dates = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    private final Map<String, Row> byId = new HashMap<>();
    private final StringBuilder json = new StringBuilder();

    /** @param refusals receives the reason for each line that gives no row */
    public RowConverter(
            RowFile file,
            RecordLoad.Schema schema,
            ColumnMapping mapping,
            Spellings spellings,
            SortedMap<Long, String> refusals,
            ProgressBar progress) {
        this.file = file;
        this.names = file.names();
        this.spellings = spellings;
        this.refusals = refusals;
        this.progress = progress;
        this.indexes = mapping.resolve(names, schema);
        this.types = new ArrayList<>(Collections.nCopies(names.size(), null));
        types.set(indexes.getFirst(), ID);
        for (Column column : schema.columns()) {
            normalizers.add(normalizerOf(column));
            int index = indexes.get(normalizers.size());
            if (index != ColumnMapping.NONE) {
                types.set(index, column);
            }
        }
    }

    private UnaryOperator<String> normalizerOf(Column column) {
        NumberSpelling numbers = spellings.numbers.orElse(null);
        UnaryOperator<String> normalizer = switch (column.type()) {
            case "TINYINT", "SMALLINT", "INTEGER", "BIGINT" ->
                numbers == null ? null : text -> numbers.normalize(text, true);
            case "FLOAT", "DOUBLE", Column.DECIMAL ->
                numbers == null
                        ? null
                        : file.suggestsDecimalComma()
                                ? numbers::normalizeDoubtful
                                : text -> numbers.normalize(text, false);
            case "DATE", "TIMESTAMP_NS" -> {
                dates.add(new DateSpelling(spellings.dates));
                yield dates.getLast()::normalize;
            }
            case "TIME", "TIMETZ" -> DateSpelling::timeOf;
            default -> null;
        };
        return normalizer == null ? text -> text : text -> text.isBlank() ? "" : normalizer.apply(text.strip());
    }

    /** Returns the rows that it has not refused. */
    public List<Row> convert() {
        do {
            rows.clear();
            byId.clear();
            refusals.clear();
            file.forEach(types, this);
        } while (dates.stream().filter(DateSpelling::endPass).count() > 0);
        byId.clear();
        return rows;
    }

    @Override
    public void onMalformed(long line, String reason) {
        refusals.put(line, reason);
    }

    @Override
    public void onRow(long line, List<@Nullable String> cells) {
        try {
            Row row = new Row(line, idIn(cells), jsonOf(cells));
            Row first = byId.putIfAbsent(row.id(), row);
            if (first != null) {
                throw new IllegalArgumentException(
                        "the id " + quote(row.id()) + " is also that of line " + first.line());
            }
            rows.add(row);
            if (rows.size() % ROWS_PER_PROGRESS == 0) {
                progress.show("Reading", (double) rows.size() / file.rowCount(), rows.size());
            }
        } catch (IllegalArgumentException e) {
            refusals.put(line, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable String cellOf(List<@Nullable String> cells, int index) {
        String cell = index == ColumnMapping.NONE ? null : cells.get(index);
        return cell == null || spellings.nullTexts.contains(cell) ? null : cell;
    }

    private String idIn(List<@Nullable String> cells) {
        String id = cellOf(cells, indexes.getFirst());
        if (id == null || id.isEmpty()) {
            throw new IllegalArgumentException("it has no id");
        }
        return new ShardingEnvelope<>(id, id).entityId(); // Refuses an invalid id.
    }

    private String jsonOf(List<@Nullable String> cells) {
        for (int i = 0; i < cells.size(); i++) {
            String cell = cells.get(i);
            if (names.get(i).isEmpty() && cell != null && !cell.isBlank()) {
                throw new IllegalArgumentException("column " + (i + 1) + " has a value, but no name");
            }
        }
        json.setLength(0);
        json.append('[');
        for (int i = 0; i < normalizers.size(); i++) {
            int index = indexes.get(i + 1);
            String cell = cellOf(cells, index);
            json.append(i == 0 ? "" : ",");
            if (cell == null) {
                json.append("null");
                continue;
            }
            try {
                JsonWriter.appendString(json, normalizers.get(i).apply(cell));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(names.get(index) + ": " + quote(cell) + " " + e.getMessage(), e);
            }
        }
        return json.append(']').toString();
    }
}
