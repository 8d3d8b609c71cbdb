package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.kryo.StoredValue;
import org.uitto.tools.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code query}: lists the views of an entity type, or prints the rows of one. */
@Command(
        name = "query",
        description =
                "Prints the rows of a view as JSON Lines, in the order of their keys. Without VIEW, lists the views of the type.",
        footer = {
            "%nA PART has the kind that the view's keys have at its position. Example:",
            "  query Order open --prefix anna --from 2026-12-01T00:00:00Z --descending"
        })
public final class QueryCommand extends ScanCommand {
    /** A count takes as long as it has rows. Each of its reads still fails if a group is unavailable. */
    static final Duration TIMEOUT = Duration.ofHours(1);

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VIEW",
            description = "The name of the view. Its highest version is read.")
    private @Nullable String view;

    @Mixin
    private KeyOptions keys = new KeyOptions();

    @Option(names = "--limit", paramLabel = "ROWS", description = "Stop after this many rows. Default: all.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--count", description = "Print only the number of rows.")
    private boolean count;

    @Option(names = "--skip", paramLabel = "ROWS", description = "Start after this many rows.")
    private int skip;

    @Option(names = "--distinct", description = "Print only the different values of the part after the prefix.")
    private boolean distinct;

    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        keys.validate();
        require(limit > 0, "--limit must be at least 1.");
        require(
                skip >= 0 && skip <= ViewQuery.MAX_SKIPPED_ROWS,
                "--skip must be from 0 to " + ViewQuery.MAX_SKIPPED_ROWS + ".");
        require(
                !distinct || (keys.anyOf.isEmpty() && skip == 0 && !count),
                "--distinct cannot be combined with --any-of, --skip or --count.");
        if (view == null) {
            require(
                    !(keys.isGiven() || count || distinct || skip > 0 || limit < Long.MAX_VALUE),
                    "These options need a VIEW, directly after TYPE.");
            return single(viewsOf(system));
        }
        ViewQuery<StoredValue> query = keys.query(system, key, view, this::printError);
        if (distinct) {
            return distinctValues(query);
        } else if (count) {
            long rowCount = Math.min(
                    limit,
                    Math.max(0, query.count(TIMEOUT).toCompletableFuture().join() - skip));
            return single(List.of(
                    format.isJson() ? jsonObject().put("count", rowCount).toString() : Long.toString(rowCount)));
        }
        // The rows are counted meanwhile, for the progress bar.
        CompletableFuture<Long> total = limit == Long.MAX_VALUE && Terminal.isErrors()
                ? query.count(TIMEOUT).exceptionally(_ -> limit).toCompletableFuture()
                : new CompletableFuture<>();
        AtomicLong printed = new AtomicLong(limit == Long.MAX_VALUE ? skip : 0);
        return EntityInspection.exportOf(system, key)
                .rows(query.skip(skip).source(TIMEOUT).take(limit))
                .map(page -> new ExportPage(
                        page.lines(),
                        page.omissionCount(),
                        (double) printed.addAndGet(page.lines().size()) / total.getNow(limit)));
    }

    private Source<ExportPage, ?> distinctValues(ViewQuery<StoredValue> query) {
        int pageSize = (int) Math.min(limit, ViewQuery.MAX_PAGE_ROWS);
        return Source.<ViewQuery<StoredValue>, List<String>>unfoldAsync(
                        query,
                        rest -> rest.distinct(pageSize, TIMEOUT).thenApply(values -> {
                            if (values.isEmpty()) {
                                return Optional.empty();
                            }
                            @Nullable Object[] last = {values.getLast()};
                            return Optional.of(Pair.create(
                                    keys.descending ? rest.until(last) : rest.after(last),
                                    values.stream().map(JsonWriter::toJson).toList()));
                        }))
                .mapConcat(lines -> lines)
                .take(limit)
                .grouped(pageSize)
                .map(lines -> new ExportPage(lines, 0, 0));
    }

    private static Source<ExportPage, ?> single(List<String> lines) {
        return Source.single(new ExportPage(lines, 0, 1));
    }

    /** Returns a line for each version of each view, with the worst status among the replicas. */
    private List<String> viewsOf(ActorSystem<?> system) {
        List<String> lines = ClusterView.query(Raft.get(system), cluster.timeout()).worstViews().stream()
                .filter(status -> status.entityType().equals(type))
                .map(status -> format.isJson() ? StatusJson.view(status).toString() : status.text())
                .toList();
        if (lines.isEmpty()) {
            printError(type + " has no views. An application adds them with Entity.withViews.");
        }
        return lines;
    }
}
