package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.internal.admin.Deadline;
import org.uitto.text.internal.Durations;
import org.uitto.tools.console.QueryString;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlDatabase.Field;
import org.uitto.tools.sql.SqlFailure;

/**
 * Answers the console's SQL, one query at a time: a new one stops the one that runs. It keeps the last copy for some minutes, so that an operator can
 * refine a query. Thread-safe; blocks.
 */
final class ConsoleSql implements AutoCloseable {
    private static final String STOPPED = "The query was stopped, by its button or by a later query.";
    private static final int MAX_ROWS = 1_000;
    private static final int MAX_CELL_CHARS = 1_000;
    private static final Duration MAX_QUERY_TIME = Duration.ofSeconds(30);
    private static final Duration MAX_COPY_TIME = Duration.ofMinutes(2);
    private static final Duration COPY_LIFE = Duration.ofMinutes(5);

    /** One query, from its request to its response. */
    private static final class Run {
        private final String id;
        private @Nullable SqlCopy copy;
        private boolean isStopped;
        private boolean hasEnded;

        Run(String id) {
            this.id = id;
        }

        synchronized void use(SqlCopy next) {
            copy = next;
        }

        synchronized boolean isStopped() {
            return isStopped;
        }

        synchronized void end() {
            hasEnded = true;
            copy = null;
            notifyAll();
        }

        /** Returns when the run has ended. It interrupts repeatedly, because the run may be between two of its steps. */
        synchronized void stop() {
            isStopped = true;
            while (!hasEnded) {
                if (copy != null) {
                    copy.interrupt();
                }
                try {
                    wait(50);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // The console is closing.
                    return;
                }
            }
        }
    }

    private final AtomicReference<@Nullable Run> latest = new AtomicReference<>();
    private final ActorSystem<?> system;
    private final ConsoleMonitor monitor;
    private final SqlDatabase.Limits limits;

    private @Nullable SqlCopy copy;
    private boolean copySkipsFailed;

    ConsoleSql(ActorSystem<?> system, ConsoleMonitor monitor, long memoryBytes) {
        this.system = system;
        this.monitor = monitor;
        this.limits = new SqlDatabase.Limits(memoryBytes, "--sql-memory", true);
    }

    /** Returns the tables and their columns, with their names as a query must write them. */
    ObjectNode tables() {
        try (SqlDatabase database = SqlDatabase.open(limits)) {
            List<ObjectNode> tables = new ArrayList<>();
            new SqlCopy(database, system, monitor.view())
                    .describeAll()
                    .forEach((type, fields) -> tables.add(jsonObject()
                            .put("type", type)
                            .put("name", database.nameInQueries(type))
                            .putPOJO(
                                    "columns",
                                    toJson(fields.stream()
                                            .map(field -> new Field(database.nameInQueries(field.name()), field.type()))
                                            .toList()))));
            return jsonObject().putPOJO("tables", tables);
        }
    }

    private static List<ObjectNode> toJson(List<Field> fields) {
        return fields.stream()
                .map(field -> jsonObject()
                        .put("name", field.name())
                        .put("type", field.type())
                        .put("is_number", field.isNumber()))
                .toList();
    }

    ObjectNode query(QueryString request) {
        String query = request.required("query");
        Run run = new Run(request.optional("run").orElse(""));
        try {
            Optional.ofNullable(latest.getAndSet(run)).ifPresent(Run::stop);
            return answer(run, query, request.optional("skip").isPresent());
        } catch (SqlFailure e) {
            return jsonObject().put("failure", run.isStopped() ? STOPPED : e.getMessage());
        } finally {
            run.end();
        }
    }

    /** Stops the query of one page. A later query of another page continues. */
    ObjectNode stop(QueryString request) {
        Run run = latest.get();
        if (run != null && run.id.equals(request.required("run"))) {
            run.stop();
        }
        return jsonObject();
    }

    /** Stops any query, and drops the copy. */
    ObjectNode refresh() {
        close();
        return jsonObject();
    }

    private synchronized ObjectNode answer(Run run, String query, boolean skipsFailed) {
        if (run.isStopped()) {
            throw new SqlFailure(STOPPED);
        }
        SqlCopy used = copyFor(run, query, skipsFailed);
        List<Field> fields = used.fieldsOf(query);
        List<List<@Nullable String>> rows = new ArrayList<>();
        used.database.query(
                query,
                false,
                Optional.of(new SqlDatabase.ResultLimits(MAX_QUERY_TIME, MAX_ROWS + 1, MAX_CELL_CHARS)),
                rows::add);
        return jsonObject()
                .putPOJO("columns", toJson(fields))
                .putPOJO("rows", rows.subList(0, Math.min(MAX_ROWS, rows.size())))
                .put("is_cut", rows.size() > MAX_ROWS)
                .putPOJO("notices", used.notices)
                .putPOJO(
                        "moments", used.moments.stream().map(ConsoleSql::toJson).toList());
    }

    private static ObjectNode toJson(EntityScan.Moment moment) {
        return jsonObject()
                .put("group", moment.group())
                .put("node", moment.node())
                .put("time", moment.time().toString())
                .put(
                        "age_ms",
                        Math.max(
                                0,
                                Duration.between(moment.time(), Instant.now()).toMillis()));
    }

    /** A query of other types gets a new copy, so that all its tables are from one moment. */
    private SqlCopy copyFor(Run run, String query, boolean skipsFailed) {
        ClusterView view = monitor.view();
        List<String> types;
        try (SqlDatabase parser = SqlDatabase.open(limits)) {
            types = SqlCopy.typesNamed(parser.tablesIn(query), view);
        }
        if (copy != null
                && skipsFailed == copySkipsFailed
                && Set.copyOf(copy.types).equals(Set.copyOf(types))) {
            run.use(copy);
            return copy;
        }
        dropCopy();
        SqlCopy next = new SqlCopy(SqlDatabase.open(limits), system, view);
        run.use(next);
        Deadline deadline = Deadline.in(system, MAX_COPY_TIME);
        try {
            next.load(
                    types,
                    Format.ROWS,
                    Optional.of("Repair the entity, or select \"Skip failed entities\".")
                            .filter(_ -> !skipsFailed),
                    (_, _) -> {
                        if (deadline.isExpired()) {
                            throw new SqlFailure("Copying " + types + " takes longer than "
                                    + Durations.format(MAX_COPY_TIME) + ". Use the command below.");
                        }
                    });
        } catch (RuntimeException e) {
            next.database.close();
            throw e;
        }
        copy = next;
        copySkipsFailed = skipsFailed;
        system.scheduler()
                .scheduleOnce(
                        COPY_LIFE, () -> expire(next), system.dispatchers().lookup(DispatcherSelector.blocking()));
        return next;
    }

    private synchronized void expire(SqlCopy old) {
        if (old.equals(copy)) {
            dropCopy();
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(latest.get()).ifPresent(Run::stop);
        dropCopy();
    }

    private synchronized void dropCopy() {
        if (copy != null) {
            copy.database.close();
            copy = null;
        }
    }
}
