package org.uitto.tools.operations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.kryo.StoredValue;
import org.uitto.log.ProtocolVersion;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.Terminal;
import picocli.CommandLine.Command;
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
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /** Limits the wait for a view that is being built, whose progress the error then shows. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VIEW",
            description = "The name of the view. Its highest version is read.")
    private @Nullable String view;

    @Option(names = "--prefix", arity = "1..*", paramLabel = "PART", description = "The first parts of the key.")
    private List<String> prefix = new ArrayList<>();

    @Option(
            names = "--any-of",
            arity = "1..*",
            paramLabel = "PART",
            description = "Alternatives for one more part of the prefix. Their rows are merged by the rest of the key.")
    private List<String> anyOf = new ArrayList<>();

    @Option(
            names = "--from",
            arity = "1..*",
            paramLabel = "PART",
            description = "The inclusive lower bound of the parts after the prefix.")
    private List<String> from = new ArrayList<>();

    @Option(names = "--after", arity = "1..*", paramLabel = "PART", description = "The exclusive lower bound.")
    private List<String> after = new ArrayList<>();

    @Option(names = "--to", arity = "1..*", paramLabel = "PART", description = "The inclusive upper bound.")
    private List<String> to = new ArrayList<>();

    @Option(names = "--until", arity = "1..*", paramLabel = "PART", description = "The exclusive upper bound.")
    private List<String> until = new ArrayList<>();

    @Option(names = "--descending", description = "Start with the highest key.")
    private boolean descending;

    @Option(names = "--limit", paramLabel = "ROWS", description = "Stop after this many rows. Default: all.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--count", description = "Print only the number of rows.")
    private boolean count;

    @Option(names = "--skip", paramLabel = "ROWS", description = "Start after this many rows.")
    private int skip;

    @Option(names = "--distinct", description = "Print only the different values of the part after the prefix.")
    private boolean distinct;

    @Override
    int protocolVersion() {
        return ProtocolVersion.FIFTH;
    }

    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        boolean isSelective = Stream.of(prefix, anyOf, from, after, to, until).anyMatch(parts -> !parts.isEmpty());
        require(from.isEmpty() || after.isEmpty(), "Give either --from or --after.");
        require(to.isEmpty() || until.isEmpty(), "Give either --to or --until.");
        require(limit > 0, "--limit must be at least 1.");
        require(
                skip >= 0 && skip <= ViewQuery.MAX_SKIPPED_ROWS,
                "--skip must be from 0 to " + ViewQuery.MAX_SKIPPED_ROWS + ".");
        require(
                !distinct || (anyOf.isEmpty() && skip == 0 && !count),
                "--distinct cannot be combined with --any-of, --skip or --count.");
        if (view == null) {
            require(
                    !(isSelective || descending || count || distinct || skip > 0 || limit < Long.MAX_VALUE),
                    "These options need a VIEW, directly after TYPE.");
            return single(viewsOf(system));
        }
        ViewQuery<StoredValue> all = ClusterSharding.get(system)
                .query(key, view, FIRST_TIMEOUT)
                .toCompletableFuture()
                .join();
        ViewQuery<StoredValue> query = select(all);
        if (isSelective) {
            explainIfEmpty(query, all);
        }
        if (distinct) {
            return distinctValues(query);
        } else if (count) {
            long rowCount = Math.min(
                    limit,
                    Math.max(0, query.count(TIMEOUT).toCompletableFuture().join() - skip));
            return single(List.of(
                    format.isJson() ? new JsonLine().put("count", rowCount).toString() : Long.toString(rowCount)));
        }
        // The rows are counted meanwhile, for the progress bar.
        CompletableFuture<Long> total = limit == Long.MAX_VALUE && Terminal.isErrors()
                ? query.count(TIMEOUT).exceptionally(failure -> limit).toCompletableFuture()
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
                            @Nullable Object[] last = {values.get(values.size() - 1)};
                            return Optional.of(Pair.create(
                                    descending ? rest.until(last) : rest.after(last),
                                    values.stream().map(JsonWriter::toJson).toList()));
                        }))
                .mapConcat(lines -> lines)
                .take(limit)
                .grouped(pageSize)
                .map(lines -> new ExportPage(lines, 0, 0));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static Source<ExportPage, ?> single(List<String> lines) {
        return Source.single(new ExportPage(lines, 0, 1));
    }

    private ViewQuery<StoredValue> select(ViewQuery<StoredValue> all) {
        KeyParser parser = new KeyParser(all, TIMEOUT);
        @Nullable Object[] first = parser.parse(new Object[0], prefix);
        ViewQuery<StoredValue> query = all.prefix(first);
        if (!anyOf.isEmpty()) {
            List<Key> prefixes = new ArrayList<>();
            for (String text : anyOf) {
                @Nullable Object[] parts = Arrays.copyOf(first, first.length + 1);
                parts[first.length] = parser.parse(first, List.of(text))[0];
                prefixes.add(Key.of(parts));
            }
            query = all.prefixes(prefixes);
            // The bounds take their kinds from a prefix that has rows.
            first = firstKey(query)
                    .orElse(prefixes.get(0))
                    .parts()
                    .subList(0, first.length + 1)
                    .toArray();
        }
        query = from.isEmpty() ? query : query.from(parser.parse(first, from));
        query = after.isEmpty() ? query : query.after(parser.parse(first, after));
        query = to.isEmpty() ? query : query.to(parser.parse(first, to));
        query = until.isEmpty() ? query : query.until(parser.parse(first, until));
        return descending ? query.descending() : query;
    }

    /** The usual causes are parts in the wrong order, and an enum constant in the wrong case. */
    private void explainIfEmpty(ViewQuery<?> query, ViewQuery<?> all) {
        if (firstKey(query).isEmpty()) {
            firstKey(all)
                    .ifPresent(key -> printError(
                            "No row matches. The view's first key is " + LineEscaper.ofData(key.toString()) + "."));
        }
    }

    private static Optional<Key> firstKey(ViewQuery<?> query) {
        return query.page(1, TIMEOUT).toCompletableFuture().join().rows().stream()
                .findFirst()
                .map(row -> row.key());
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
