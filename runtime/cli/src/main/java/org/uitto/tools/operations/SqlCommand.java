package org.uitto.tools.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.log.ProtocolVersion;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.sql.ResultPrinter;
import org.uitto.tools.sql.ResultPrinter.Format;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlDatabase.Field;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.LinePrinter;
import org.uitto.tools.terminal.ProgressBar;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code sql}: copies the entity types that some queries name into this process, and answers the queries. */
@Command(
        name = "sql",
        description =
                "Answers read-only SQL from a temporary copy of the entities, in this process. Each entity type is a table. Without QUERY, lists the tables and their columns.",
        footer = {
            "%nThe dialect is that of DuckDB. Example:",
            "  sql \"select customer, count(*) from Invoice where not paid group by 1\""
        })
public final class SqlCommand extends ClusterCommand {
    private static final String DATABASE = ".duckdb";
    private static final String PARQUET = ".parquet";
    private static final String CSV = ".csv";
    private static final String JSON = ".jsonl";
    private static final Pattern WHOLE_TABLE = Pattern.compile(
            "(?i)\\s*(?:(?:select\\s*\\*\\s*)?from|table)\\s*(?:\\w+|\"[^\"]+\")(?:\\s+order\\s+by\\s+id)?[\\s;]*");

    @Parameters(paramLabel = "QUERY", description = "One SELECT. Several run on the same copy.")
    private List<String> queries = new ArrayList<>();

    @Option(names = "--csv", description = "Print CSV instead of a table.")
    private boolean csv;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description =
                    "Write the result into a new .csv, .jsonl or .parquet file, or the tables into a new .duckdb file: those that the queries name, or else all.")
    private @Nullable Path output;

    @Option(names = "--skip-failed", description = "Omit the entities that cannot be read, instead of failing.")
    private boolean skipsFailed;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description =
                    "The most memory for the copy and the queries, such as 4GiB. Default: 80%% of this machine's.")
    private @Nullable String memory;

    /** Returns the value of an option that is a size. */
    static long bytesOf(CommandSpec spec, String option, String size) {
        try {
            long bytes = ConfigValueFactory.fromAnyRef(size).atKey("size").getBytes("size");
            if (bytes >= 16 << 20) {
                return bytes;
            }
        } catch (ConfigException _) {
            // Reported below.
        }
        throw new ParameterException(
                spec.commandLine(), option + ": \"" + size + "\" must be a size of at least 16MiB, such as 4GiB.");
    }

    private boolean writes(String extension) {
        return output != null && output.toString().toLowerCase(Locale.ROOT).endsWith(extension);
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private void validate() {
        require(!(csv && format.isJson()), "Give either --csv or --json.");
        if (output != null) {
            boolean isResult = writes(CSV) || writes(JSON) || writes(PARQUET);
            require(
                    isResult || writes(DATABASE),
                    "--output: the name must end with .csv, .jsonl, .parquet or .duckdb.");
            require(!isResult || queries.size() == 1, "--output: this file holds the result of exactly one QUERY.");
            require(!Files.exists(output), "--output: " + output + " exists. Delete it, or choose another name.");
            require(
                    Files.isDirectory(output.resolveSibling(".")),
                    "--output: the directory of " + output + " does not exist.");
        }
    }

    @Override
    public Integer call() {
        validate();
        long memoryBytes = memory == null ? 0 : bytesOf(spec, "--memory", memory);
        try (SqlDatabase database = SqlDatabase.open(new SqlDatabase.Limits(memoryBytes, "--memory", false))) {
            Set<String> tables = new HashSet<>();
            queries.forEach(query -> tables.addAll(database.tablesIn(query)));
            if (queries.isEmpty() && output == null) {
                printColumns(database, cluster.withSystem(system -> {
                    SqlCopy copy = new SqlCopy(database, system, viewOf(system));
                    Map<String, List<Field>> columns = copy.describeAll();
                    copy.notices.forEach(this::printError);
                    return columns;
                }));
            } else {
                answer(cluster.withSystem(system -> copy(database, system, tables)));
            }
            return ExitCode.OK;
        } catch (SqlFailure e) {
            LinePrinter.lines(spec.commandLine().getErr(), String.valueOf(e.getMessage()));
            return ExitCode.FAILED;
        }
    }

    private ClusterView viewOf(ActorSystem<?> system) {
        ClusterView view = ClusterView.query(Raft.get(system), cluster.timeout());
        if (view.replicas().isEmpty()) {
            throw new SqlFailure(
                    "No replica responds at " + Raft.get(system).operations().contacts() + ". See \"uitto status\".");
        }
        return view;
    }

    private SqlCopy copy(SqlDatabase database, ActorSystem<?> system, Set<String> tables) {
        ClusterView view = viewOf(system);
        SqlCopy copy = new SqlCopy(database, system, view);
        ProgressBar bar = ProgressBar.onErrors(spec.commandLine().getErr());
        try {
            copy.load(
                    queries.isEmpty() ? TypeScans.typesIn(view) : SqlCopy.typesNamed(tables, view),
                    formatOfCopy(copy, view),
                    Optional.of("Repair the entity, or omit it with --skip-failed.")
                            .filter(_ -> !skipsFailed),
                    bar::show);
        } finally {
            bar.clear();
        }
        copy.notices.forEach(this::printError);
        return copy;
    }

    /** A file with a whole table is one that {@code uitto load} must turn into equal records. */
    private ScanMessage.Format formatOfCopy(SqlCopy copy, ClusterView view) {
        if (output == null
                || writes(DATABASE)
                || !WHOLE_TABLE.matcher(queries.getFirst()).matches()) {
            return ScanMessage.Format.ROWS;
        } else if (view.groups().stream()
                .anyMatch(group -> UpgradePlan.agreedVersion(view, group) < ProtocolVersion.NINTH)) {
            copy.notices.add("The file has one scale for each column of decimals, and times in UTC. To keep the exact"
                    + " values for \"uitto load\", first run \"uitto upgrade\".");
            return ScanMessage.Format.ROWS;
        }
        return ScanMessage.Format.EXACT_ROWS;
    }

    private void answer(SqlCopy copy) {
        queries.forEach(copy::fieldsOf); // An invalid query must not follow the output of others.
        if (output != null) {
            write(copy, output);
        }
        for (int i = 0; i < queries.size() && (output == null || writes(DATABASE)); i++) {
            if (i > 0 && !format.isJson()) {
                out().println();
            }
            print(copy, queries.get(i), printedFormat(), this::printLine);
        }
    }

    private Format printedFormat() {
        return csv ? Format.CSV : format.isJson() ? Format.JSON : Format.TABLE;
    }

    private void printLine(String line) {
        LinePrinter.value(out(), line);
        LinePrinter.checkOpen(out());
    }

    private static void print(SqlCopy copy, String query, Format form, Consumer<String> lines) {
        ResultPrinter printer = new ResultPrinter(form, copy.fieldsOf(query), lines);
        copy.database.query(query, form == Format.JSON, Optional.empty(), printer::add);
        printer.finish();
    }

    /** The table for people has the names as a query must write them. */
    private void printColumns(SqlDatabase database, Map<String, List<Field>> tables) {
        UnaryOperator<String> shown = printedFormat() == Format.TABLE ? database::nameInQueries : name -> name;
        ResultPrinter printer = new ResultPrinter(
                printedFormat(),
                Stream.of("table", "column", "type")
                        .map(name -> new Field(name, "VARCHAR"))
                        .toList(),
                this::printLine);
        tables.forEach((table, fields) -> fields.forEach(
                field -> printer.add(Stream.of(shown.apply(table), shown.apply(field.name()), field.type())
                        .map(cell -> format.isJson() ? JsonWriter.toJson(cell) : cell)
                        .toList())));
        printer.finish();
    }

    /** The file gets its name only when it is complete. Only its owner can read it, also while it is written. */
    private void write(SqlCopy copy, Path file) {
        try {
            Path folder = Files.createTempDirectory(file.toAbsolutePath().getParent(), file.getFileName() + ".partial");
            Path partial = folder.resolve(file.getFileName());
            try {
                if (writes(DATABASE)) {
                    copy.database.writeDatabase(partial);
                } else if (writes(PARQUET)) {
                    copy.database.writeParquet(queries.getFirst(), partial);
                } else {
                    writeText(copy, partial);
                }
                if (Files.getFileStore(partial).supportsFileAttributeView(PosixFileAttributeView.class)) {
                    Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rw-------"));
                }
                Files.move(partial, file);
            } finally {
                try (Stream<Path> left = Files.list(folder)) {
                    for (Path each : left.toList()) {
                        Files.delete(each);
                    }
                }
                Files.delete(folder);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new SqlFailure("Cannot write " + file + ": " + e, e);
        }
    }

    private void writeText(SqlCopy copy, Path file) throws IOException {
        try (Writer text = Files.newBufferedWriter(file, UTF_8)) {
            text.write(writes(CSV) ? "\ufeff" : ""); // Without it, a spreadsheet assumes another encoding.
            print(copy, queries.getFirst(), writes(CSV) ? Format.CSV : Format.JSON, line -> {
                try {
                    text.append(line).append('\n');
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
