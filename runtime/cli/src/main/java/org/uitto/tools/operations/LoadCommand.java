package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.load.ColumnMapping;
import org.uitto.tools.load.DateSpelling;
import org.uitto.tools.load.JsonLinesFile;
import org.uitto.tools.load.NumberSpelling;
import org.uitto.tools.load.RecordLoader;
import org.uitto.tools.load.Row;
import org.uitto.tools.load.RowConverter;
import org.uitto.tools.load.Utf8File;
import org.uitto.tools.sql.RowFile;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.LinePrinter;
import org.uitto.tools.terminal.ProgressBar;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code load}: imports a file into a type of records. */
@Command(
        name = "load",
        description =
                "Imports a CSV, JSON Lines or Parquet file as records. It checks the whole file before the first write,"
                        + " never changes a stored record, and can be repeated.",
        footer = {"%nThe file has a column \"id\", and one for each field. Example:", "  load Pet pets.csv"})
public final class LoadCommand extends ClusterCommand {
    private enum FileFormat {
        CSV,
        JSON_LINES,
        PARQUET
    }

    @Parameters(index = "0", paramLabel = "TABLE", description = "The name of a type of records.")
    private String type = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "A .csv, .tsv, .txt, .jsonl, .ndjson or .parquet file.")
    private Path file = Path.of("");

    @Option(
            names = "--column",
            paramLabel = "FIELD=NAME",
            description = "Take a field, or the id, from this column. Without NAME, the field stays empty.")
    private Map<String, String> columns = new LinkedHashMap<>();

    @Option(names = "--ignore", paramLabel = "NAME", description = "Omit this column.")
    private List<String> ignored = new ArrayList<>();

    @Option(
            names = "--date-format",
            paramLabel = "PATTERN",
            description = "The form of dates, as a pattern of Java's DateTimeFormatter, such as d/M/yyyy.")
    private @Nullable String dateFormat;

    @Option(names = "--decimal", paramLabel = "point|comma", description = "The decimal separator of a CSV file.")
    private NumberSpelling numbers = NumberSpelling.UNKNOWN;

    @Option(names = "--null", paramLabel = "TEXT", description = "A text that stands for no value, such as N/A.")
    private List<String> nullTexts = new ArrayList<>();

    @Option(names = "--separator", paramLabel = "TEXT", description = "The separator of a CSV file. Default: detected.")
    private @Nullable String separator;

    @Option(names = "--encoding", paramLabel = "NAME", description = "Such as windows-1252 or UTF-16. Default: UTF-8.")
    private Charset encoding = StandardCharsets.UTF_8;

    @Option(names = "--dry-run", description = "Only check the file.")
    private boolean isDryRun;

    private final SortedMap<Long, String> refusals = new TreeMap<>();

    private ParameterException invalid(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private FileFormat fileFormat() {
        String name = file.toString().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "csv", "tsv", "txt" -> FileFormat.CSV;
            case "jsonl", "ndjson" -> FileFormat.JSON_LINES;
            case "parquet" -> FileFormat.PARQUET;
            default -> throw invalid("FILE: the name must end with .csv, .tsv, .txt, .jsonl, .ndjson or .parquet.");
        };
    }

    private RowConverter.Spellings spellings() {
        boolean isCsv = fileFormat() == FileFormat.CSV;
        if (!isCsv && (separator != null || numbers != NumberSpelling.UNKNOWN)) {
            throw invalid("--separator and --decimal are only for a CSV file.");
        }
        if ("".equals(separator)) {
            throw invalid("--separator must not be empty.");
        }
        Optional<DateTimeFormatter> dates;
        try {
            dates = Optional.ofNullable(dateFormat).map(DateSpelling::formatOf);
        } catch (IllegalArgumentException e) {
            throw invalid("--date-format: " + e.getMessage() + ". An example is d/M/yyyy.");
        }
        return new RowConverter.Spellings(Optional.of(numbers).filter(_ -> isCsv), dates, nullTexts);
    }

    @Override
    public Integer call() {
        RowConverter.Spellings spellings = spellings();
        if (!Files.isRegularFile(file)) {
            throw invalid("FILE: " + file + " does not exist, or is not a regular file.");
        }
        List<ClusterView> status = new ArrayList<>();
        return cluster.withEntityType(type, this::fail, status::add, (system, key) -> {
            ClusterView view = status.getFirst();
            GroupId first = new GroupId(key.group());
            if (Stream.concat(Stream.of(first), view.groups().stream())
                    .filter(group -> SliceOwners.firstGroupOf(group).equals(first))
                    .anyMatch(group -> UpgradePlan.agreedVersion(view, group) < ProtocolVersion.NINTH)) {
                return fail("A load needs protocol version 9 in the groups of " + type
                        + ". Update all nodes, then run \"uitto upgrade\".");
            }
            return load(system, view.sharedTypes().logOf(first).isPresent(), spellings);
        });
    }

    private int load(ActorSystem<?> system, boolean isInSharedLog, RowConverter.Spellings spellings) {
        ProgressBar bar = ProgressBar.onErrors(spec.commandLine().getErr());
        RecordLoader loader;
        List<Row> rows;
        List<List<Row>> due;
        try {
            loader = new RecordLoader(system, type, isInSharedLog, refusals, bar);
            rows = read(loader, spellings, bar);
            due = loader.check(rows);
        } catch (SqlFailure e) {
            bar.clear();
            return fail(e.getMessage() + "\nNothing was written.");
        }
        boolean writes = refusals.isEmpty() && !isDryRun;
        try {
            if (writes) {
                loader.store(due);
            }
        } catch (SqlFailure e) {
            bar.clear();
            printRefusals();
            return fail(e.getMessage() + "\nAt least " + rowsOf(loader.storedCount())
                    + " stored. Repeat the command to continue.");
        }
        bar.clear();
        printRefusals();
        printText(summary(loader, writes, rows.size()));
        printJson(() -> toJson(loader));
        return refusals.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Row> read(RecordLoader loader, RowConverter.Spellings spellings, ProgressBar bar) {
        ColumnMapping mapping = new ColumnMapping(columns, ignored);
        Function<RowFile, List<Row>> convert = rows -> rows.names().isEmpty()
                ? List.of() // The JSON Lines of an empty table.
                : new RowConverter(rows, loader.schema(), mapping, spellings, refusals, bar).convert();
        if (fileFormat() == FileFormat.PARQUET) {
            try (RowFile.Reader reader = RowFile.Reader.create()) {
                return convert.apply(reader.parquet(file));
            }
        }
        try (Utf8File text = Utf8File.of(file, encoding)) {
            if (fileFormat() == FileFormat.JSON_LINES) {
                return convert.apply(new JsonLinesFile(text.path()));
            }
            try (RowFile.Reader reader = RowFile.Reader.create()) {
                return convert.apply(reader.csv(
                        text.path(),
                        Optional.ofNullable(separator).map(given -> given.replace("\\t", "\t")),
                        mapping::isId));
            }
        } catch (IOException e) {
            throw new SqlFailure("Cannot read " + file + ": " + e, e);
        }
    }

    private void printRefusals() {
        String unit = fileFormat() == FileFormat.PARQUET ? ", row " : ", line ";
        refusals.forEach((line, reason) -> printError(file + unit + line + ": " + reason));
    }

    private static String rowsOf(long count) {
        return count + (count == 1 ? " row was" : " rows were");
    }

    private String summary(RecordLoader loader, boolean hasWritten, int rowCount) {
        if (!hasWritten) {
            return refusals.isEmpty()
                    ? rowsOf(rowCount) + " checked. Nothing was written."
                    : rowsOf(refusals.size())
                            + " refused, so nothing was written. Correct the file, and repeat the command.";
        }
        return rowsOf(loader.storedCount()) + " stored in " + type + "."
                + (loader.unchangedCount() == 0 ? "" : " " + rowsOf(loader.unchangedCount()) + " already there.")
                + (refusals.isEmpty()
                        ? ""
                        : " " + rowsOf(refusals.size()) + " refused. Correct the file, and repeat the command.");
    }

    private ObjectNode toJson(RecordLoader loader) {
        ObjectNode json = jsonObject()
                .put("type", type)
                .put("stored", loader.storedCount())
                .put("unchanged", loader.unchangedCount());
        ArrayNode refused = json.putArray("refused");
        refusals.forEach((line, reason) -> refused.addObject().put("line", line).put("reason", reason));
        return json;
    }

    private int fail(String reason) {
        LinePrinter.lines(spec.commandLine().getErr(), reason);
        return ExitCode.FAILED;
    }
}
