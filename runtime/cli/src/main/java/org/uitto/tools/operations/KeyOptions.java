package org.uitto.tools.operations;

import static org.uitto.tools.operations.ScanCommand.require;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ViewQuery;
import org.uitto.kryo.StoredValue;
import org.uitto.tools.terminal.LineEscaper;
import picocli.CommandLine.Option;

/** The options that select rows of a view by their keys. */
final class KeyOptions {
    /** Limits the wait for a view that is being built, whose progress the error then shows. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

    @Option(names = "--prefix", arity = "1..*", paramLabel = "PART", description = "The first parts of the key.")
    private List<String> prefix = new ArrayList<>();

    @Option(
            names = "--any-of",
            arity = "1..*",
            paramLabel = "PART",
            description = "Alternatives for one more part of the prefix. Their rows are merged by the rest of the key.")
    List<String> anyOf = new ArrayList<>();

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
    boolean descending;

    private boolean isSelective() {
        return Stream.of(prefix, anyOf, from, after, to, until).anyMatch(parts -> !parts.isEmpty());
    }

    boolean isGiven() {
        return isSelective() || descending;
    }

    void validate() {
        require(from.isEmpty() || after.isEmpty(), "Give either --from or --after.");
        require(to.isEmpty() || until.isEmpty(), "Give either --to or --until.");
    }

    /** Returns the query of the highest version of a view. Blocks. */
    ViewQuery<StoredValue> query(ActorSystem<?> system, EntityTypeKey<?> key, String view, Consumer<String> notices) {
        ViewQuery<StoredValue> all = ClusterSharding.get(system)
                .query(key, view, FIRST_TIMEOUT)
                .toCompletableFuture()
                .join();
        ViewQuery<StoredValue> query = select(all);
        if (isSelective() && firstKey(query).isEmpty()) {
            explainNoMatch(all).ifPresent(notices);
        }
        return query;
    }

    private ViewQuery<StoredValue> select(ViewQuery<StoredValue> all) {
        KeyParser parser = new KeyParser(all, QueryCommand.TIMEOUT);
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
                    .orElse(prefixes.getFirst())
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
    static Optional<String> explainNoMatch(ViewQuery<?> all) {
        return firstKey(all)
                .map(key -> "No row matches. The view's first key is " + LineEscaper.ofData(key.toString()) + ".");
    }

    private static Optional<Key> firstKey(ViewQuery<?> query) {
        return query.page(1, QueryCommand.TIMEOUT).toCompletableFuture().join().rows().stream()
                .findFirst()
                .map(row -> row.key());
    }
}
