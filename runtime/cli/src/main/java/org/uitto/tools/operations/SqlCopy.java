package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.scan.EntityScan.Moment;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.log.GroupId;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlDatabase.Field;
import org.uitto.tools.sql.SqlFailure;

/**
 * Copies entity types into the tables of an SQL database, once. Blocks.
 *
 * <p>The types that are not copied get no empty tables, which a query that is built from a string would take for real
 * ones.
 */
final class SqlCopy {
    /** Receives the share of the copy that is done, and its number of rows. */
    interface Progress {
        void show(double share, long rowCount);
    }

    final SqlDatabase database;

    /** The types that have tables. */
    final List<String> types = new ArrayList<>();

    final Set<Moment> moments = new LinkedHashSet<>();

    /** What the operator must know to interpret a result. */
    final List<String> notices = new ArrayList<>();

    private final ActorSystem<?> system;
    private final ClusterView view;

    /** The fields of each class of the present type, as its first group has them. */
    private final Map<String, Set<String>> fieldsByClass = new HashMap<>();

    /** The fields of the present type that only some of its groups have. */
    private final Set<String> partialFields = new TreeSet<>();

    private final SharedKillSwitch stop = KillSwitches.shared("sql-copy");

    private long rowCount;
    private long skippedCount;

    SqlCopy(SqlDatabase database, ActorSystem<?> system, ClusterView view) {
        this.database = database;
        this.system = system;
        this.view = view;
    }

    /** Returns the entity types among the names of tables, whose case does not count. */
    static List<String> typesNamed(Set<String> tables, ClusterView view) {
        return TypeScans.typesIn(view).stream()
                .filter(type -> tables.stream().anyMatch(type::equalsIgnoreCase))
                .toList();
    }

    /** Returns the columns of all types that a node runs, without reading their entities. The scale of decimals is unknown. */
    Map<String, List<Field>> describeAll() {
        List<String> served = new ArrayList<>();
        for (String type : TypeScans.typesIn(view)) {
            if (view.sharedTypes()
                    .isUnserved(
                            new GroupId(EntityTypeKey.create(Object.class, type).group()))) {
                notices.add("The list lacks " + type + ", because no responding node runs that entity type.");
            } else {
                served.add(type);
            }
        }
        load(served, Format.COLUMNS, Optional.empty(), (_, _) -> {});
        Map<String, List<Field>> tables = new LinkedHashMap<>();
        for (String type : types) {
            tables.put(
                    type,
                    database.fieldsOf("FROM " + SqlDatabase.identifier(type)).stream()
                            .map(field -> new Field(
                                    field.name(),
                                    field.type()
                                            .replace("DECIMAL(" + SqlDatabase.MIN_DECIMAL_DIGITS + ",0)", "DECIMAL")))
                            .toList());
        }
        return tables;
    }

    /** @param skipAdvice how the operator can skip a failed entity; empty if it is skipped */
    void load(List<String> wanted, Format format, Optional<String> skipAdvice, Progress progress) {
        if (wanted.isEmpty()) {
            return;
        } else if (wanted.stream()
                        .map(type -> type.toLowerCase(Locale.ROOT))
                        .distinct()
                        .count()
                < wanted.size()) {
            throw new SqlFailure("SQL cannot distinguish entity types whose names differ only in case: " + wanted
                    + ". Read them with \"uitto export\".");
        }
        try {
            BlockingStreams.forEach(
                    TypeScans.of(system, view, wanted).all(format).via(stop.flow()), system, page -> {
                        add(page, skipAdvice);
                        progress.show(page.progress(), rowCount);
                    });
        } catch (CompletionException e) {
            throw new SqlFailure(
                    "Cannot read " + String.join(", ", wanted) + ": "
                            + StageFailures.causeOf(e).getMessage(),
                    e);
        }
        createTable();
        TypeScans.differentMoments(moments.stream().map(Moment::group).toList()).ifPresent(notices::add);
    }

    /** Makes the running {@link #load} or query fail. Thread-safe. */
    void interrupt() {
        stop.abort(new CancellationException());
        database.interrupt();
    }

    /** The pages of a type follow each other, because a type is in one log or has groups of its own. */
    private void add(EntityScan.Page page, Optional<String> skipAdvice) {
        if (!types.contains(page.type())) {
            if (!types.isEmpty()) {
                createTable();
            }
            types.add(page.type());
        }
        moments.add(page.moment());
        List<String> rows = page.lines();
        if (page.omissionCount() > 0) {
            Map<Boolean, List<String>> byError =
                    rows.stream().collect(Collectors.partitioningBy(line -> line.startsWith("{")));
            String first = Objects.requireNonNull(byError.get(true)).getFirst();
            skipAdvice.ifPresent(advice -> {
                throw new SqlFailure("An entity of " + page.type()
                        + " cannot be read, so the result would be incomplete: " + first + "\n" + advice);
            });
            rows = Objects.requireNonNull(byError.get(false));
            skippedCount += page.omissionCount();
        }
        database.add(rows, page.shapes());
        rowCount += rows.size();
        for (Column shape : page.shapes()) {
            Set<String> own = pathsIn(page.type(), shape).collect(Collectors.toSet());
            Set<String> first = fieldsByClass.computeIfAbsent(shape.name(), _ -> own);
            Stream.concat(own.stream(), first.stream())
                    .filter(field -> own.contains(field) != first.contains(field))
                    .forEach(partialFields::add);
        }
    }

    private static String pathOf(String path, Column column, Column part) {
        return column.type().equals(Column.STRUCT) ? path + "." + part.name() : path;
    }

    private static Stream<String> pathsIn(String path, Column column) {
        return Stream.concat(
                Stream.of(path), column.parts().stream().flatMap(part -> pathsIn(pathOf(path, column, part), part)));
    }

    private void createTable() {
        String type = types.getLast();
        noteTypes(type, database.createTable(type));
        if (skippedCount > 0) {
            notices.add("The table " + type + " lacks " + skippedCount + " failed "
                    + (skippedCount == 1 ? "entity." : "entities."));
        }
        if (!partialFields.isEmpty()) {
            notices.add("Some rows have NULL in " + partialFields
                    + ", because they are from nodes whose release lacks that field."
                    + " Repeat the query after the rolling update.");
        }
        skippedCount = 0;
        fieldsByClass.clear();
        partialFields.clear();
    }

    /** Notes the columns whose type the operator would not expect. Text sorts and compares differently. */
    private void noteTypes(String path, Column column) {
        if (column.type().equals(Column.TEXT) && !column.types().contains(Column.TEXT)) {
            notices.add("The column " + path + " is text, because no other SQL type holds all its values exactly.");
        } else if (column.type().equals(Column.INEXACT_TIMESTAMP)) {
            notices.add(
                    "The column " + path
                            + " has only microseconds, because DuckDB has no correct dates for all its values with nanoseconds.");
        } else if (column.type().equals(Column.INEXACT_INTERVAL)) {
            notices.add("The column " + path + " has only microseconds, because an INTERVAL has no nanoseconds.");
        }
        column.parts().forEach(part -> noteTypes(pathOf(path, column, part), part));
    }

    /** Returns the columns of a query's result. An error about a table names the entity types. */
    List<Field> fieldsOf(String query) {
        try {
            return database.fieldsOf(query);
        } catch (SqlFailure e) {
            String message = String.valueOf(e.getMessage());
            if (!message.contains("Table with name")) {
                throw e;
            }
            throw new SqlFailure(
                    message.lines().findFirst().orElseThrow() + " The responding nodes have the entity types "
                            + TypeScans.typesIn(view).stream()
                                    .map(database::nameInQueries)
                                    .toList() + ".",
                    e);
        }
    }
}
