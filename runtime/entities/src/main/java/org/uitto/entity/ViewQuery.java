package org.uitto.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.internal.query.ViewReader;
import org.uitto.entity.internal.view.KeyCodec;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException;

/**
 * A query of a {@link View}. Rows are ordered by key, and then by entity id. Immutable.
 *
 * <p>By default, a query sees every write that was acknowledged before it started. It is no snapshot: a row that does not change meanwhile is
 * found exactly once, and an entity whose key changes may be found at both places or at neither.
 *
 * <p>Without {@link #skipFailed}, a query never returns a partial result. It fails like {@link EntityRef#read} if a group is unavailable, and with
 * {@link ReplicationException.ViewUnavailable} if no replica of some group can serve the view. For a view that is being built, it first waits until its timeout.
 *
 * <p>The methods that take parts throw an {@link IllegalArgumentException} like {@link Key#of}. The parts of a bound follow those of the
 * {@link #prefix}, and a key that starts with them counts as equal to them. A bound must not contain an enum constant, because keys sort by its name.
 * A query fails with {@link ReplicationException.Rejected} if a part has another kind than in all rows. That check covers the rows that
 * share the earlier parts, and ignores null. So if a view mixes kinds in one part, precede it with a part that names the kind.
 * With several groups, the check costs a count or an empty page one more read of each group for every part.
 *
 * <p>Select enum constants with {@link #prefix} or {@link #prefixes}, or put their rank into the key. To bound their names, pass
 * {@code name()}.
 *
 * <p>A page and a count are each read from one state of each group; distinct values and the skipping of rows may take many reads.
 *
 * @param <Value> the type of the rows' values
 */
public final class ViewQuery<Value> {
    /** The maximum number of rows in a page. */
    public static final int MAX_PAGE_ROWS = 1_000;

    /** The maximum number of entities that {@link #skipFailed} omits in one group. */
    public static final int MAX_SKIPPED_ENTITIES = 1_000;

    /** The maximum number of {@link #prefixes}. */
    public static final int MAX_PREFIXES = 5_000;

    /** The maximum size of all {@link #prefixes} together; see {@link Key#MAX_BYTES}. */
    public static final int MAX_PREFIXES_BYTES = 100_000;

    /** The maximum argument of {@link #skip}. */
    public static final int MAX_SKIPPED_ROWS = 1_000_000;

    /** The maximum number of values that one call of {@link #distinct} returns. */
    public static final int MAX_DISTINCT_VALUES = 10_000;

    private final ViewReader<Value> reader;
    private final ViewRange range;
    private final int skipCount;
    private final ViewReader.Options options;

    ViewQuery(ViewReader<Value> reader) {
        this(reader, ViewRange.ALL, 0, new ViewReader.Options(Consistency.linearizable(), null));
    }

    private ViewQuery(ViewReader<Value> reader, ViewRange range, int skipCount, ViewReader.Options options) {
        this.reader = reader;
        this.range = range;
        this.skipCount = skipCount;
        this.options = options;
    }

    /** Returns a copy that selects the keys whose first parts are equal to these. */
    public ViewQuery<Value> prefix(@Nullable Object @Nullable ... parts) {
        return with(new ViewRange(Key.of(parts).toBytes(), range.from(), range.until(), range.isDescending()));
    }

    /**
     * Returns a copy that selects the keys that start with any of these, and orders them by the rest of the key and the entity id. It replaces
     * a {@link #prefix}. Its cursors stay valid for other prefixes. Duplicates count once, and an entity with rows under two prefixes
     * appears twice. Each prefix costs a seek.
     *
     * @param prefixes up to {@value #MAX_PREFIXES} within {@link #MAX_PREFIXES_BYTES}, with the same number of parts. An empty collection selects no row
     * @throws IllegalArgumentException otherwise
     */
    public ViewQuery<Value> prefixes(Collection<Key> prefixes) {
        List<byte[]> encoded =
                prefixes.stream().sorted().distinct().map(Key::toBytes).toList();
        requireInRange("The number of prefixes", encoded.size(), 0, MAX_PREFIXES);
        if (encoded.stream().map(KeyCodec::partCount).distinct().count() > 1) {
            throw new InvalidArgumentException("The prefixes of a query must all have the same number of parts");
        }
        requireInRange(
                "The size of all prefixes in bytes",
                encoded.stream().mapToInt(bytes -> bytes.length).sum(),
                0,
                MAX_PREFIXES_BYTES);
        return with(range.merging(encoded));
    }

    /**
     * Returns a copy whose first page and stream start after this many rows. A page with a cursor and {@link #count} ignore it. Concurrent
     * writes shift the rows, so prefer a cursor. With one prefix, the time is logarithmic on the heap, and one step for about 256 rows on
     * disk.
     *
     * @throws IllegalArgumentException unless the number is from 0 to {@value #MAX_SKIPPED_ROWS}
     */
    public ViewQuery<Value> skip(int rowCount) {
        requireInRange("The number of rows to skip", rowCount, 0, MAX_SKIPPED_ROWS);
        return new ViewQuery<>(reader, range, rowCount, options);
    }

    private static void requireInRange(String subject, int value, int min, int max) {
        if (value < min || value > max) {
            throw new InvalidArgumentException(subject + " must be from " + min + " to " + max + ", but is " + value);
        }
    }

    /** Returns a copy with an inclusive lower bound. */
    public ViewQuery<Value> from(@Nullable Object @Nullable ... parts) {
        return with(range.withBounds(bound(parts).toBytes(), range.until()));
    }

    /** Returns a copy with an exclusive lower bound. */
    public ViewQuery<Value> after(@Nullable Object @Nullable ... parts) {
        return with(range.withBounds(following(bound(parts)), range.until()));
    }

    /** Returns a copy with an inclusive upper bound. */
    public ViewQuery<Value> to(@Nullable Object @Nullable ... parts) {
        return with(range.withBounds(range.from(), following(bound(parts))));
    }

    /** Returns a copy with an exclusive upper bound. */
    public ViewQuery<Value> until(@Nullable Object @Nullable ... parts) {
        return with(range.withBounds(range.from(), bound(parts).toBytes()));
    }

    /**
     * Returns a copy that selects the keys whose part after the {@link #prefix} is a text that starts with {@code text}, like {@code LIKE 'text%'}
     * without wildcards. Case matters. It replaces both bounds.
     */
    public ViewQuery<Value> startingWith(String text) {
        byte[] whole = Key.of(Objects.requireNonNull(text, "The text of startingWith is null"))
                .toBytes();
        // Without its terminator, it precedes every longer text. No character starts with AFTER_ALL.
        byte[] start = Arrays.copyOf(whole, whole.length - 1);
        return with(range.withBounds(start, ViewKeys.concat(start, ViewRange.AFTER_ALL)));
    }

    /** Returns the view that this query reads. */
    public View<?, ?> view() {
        return reader.view();
    }

    /** Returns whether a row with this key is within the prefixes and bounds. */
    public boolean selects(Key key) {
        return range.contains(key.toBytes());
    }

    /**
     * Returns the range that a transaction has to protect. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public ViewRange rangeInTransaction() {
        if (skipCount > 0 || options.onSkipped() != null) {
            throw new IllegalStateException(
                    "A transaction cannot protect a query with skip or skipFailed. Use a bound such as after, or run the query outside of tx.");
        }
        return range;
    }

    /**
     * Returns the selected positions. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public ViewRange range() {
        return range;
    }

    /** Reads the records of the selected rows; empty before protocol version 9. */
    CompletionStage<Optional<Map<String, Object>>> records(Duration timeout) {
        return reader.records(range, skipCount, options, timeout);
    }

    private static Key bound(@Nullable Object @Nullable [] parts) {
        for (Object part : parts == null ? new Object[0] : parts) {
            if (KeyCodec.isConstant(part)) {
                throw new InvalidArgumentException(
                        "The enum constant " + part
                                + " cannot be a bound of a query, because keys sort by the names of constants, and not in their declared order."
                                + " Select constants with prefix or prefixes, or put their rank into the key. For the order of the names, pass the name.");
            }
        }
        return Key.of(parts);
    }

    private static byte[] following(Key key) {
        return ViewKeys.concat(key.toBytes(), ViewRange.AFTER_ALL);
    }

    private ViewQuery<Value> with(ViewRange other) {
        return new ViewQuery<>(reader, other, skipCount, options);
    }

    /** Returns a copy that starts with the highest key. The bounds keep their meaning. */
    public ViewQuery<Value> descending() {
        return with(range.withDirection(true));
    }

    /** Returns a copy that reads each group at this level. A token comes from {@link ClusterSharding#token}. */
    public ViewQuery<Value> withConsistency(Consistency level) {
        return new ViewQuery<>(
                reader, range, skipCount, new ViewReader.Options(Objects.requireNonNull(level), options.onSkipped()));
    }

    /**
     * Returns a copy that omits the entities whose rows cannot be computed, instead of failing. It still prefers a replica that has all
     * rows, and fails if a group has more than {@value #MAX_SKIPPED_ENTITIES} such entities. It waits up to a second for such a replica,
     * and otherwise prefers the leader. The ids can be anyone's, so do not show them to users.
     *
     * @param onSkipped receives their ids, if there are any, before each page or count completes. Their keys are unknown, so it gets all of
     *     them, whatever the query selects. If it throws, the query fails
     */
    public ViewQuery<Value> skipFailed(Consumer<Set<String>> onSkipped) {
        return new ViewQuery<>(
                reader, range, skipCount, new ViewReader.Options(options.level(), Objects.requireNonNull(onSkipped)));
    }

    /** Reads the first page; see {@link #page(int, Optional, Duration)}. */
    public CompletionStage<ViewPage<Value>> page(int limit, Duration timeout) {
        return page(limit, Optional.empty(), timeout);
    }

    /**
     * Reads a page. If it ends among up to 500 rows of one entity with the same key, its cursor has about 5 characters for each, so that an
     * unchanged one appears exactly once. Beyond 500, a change can shift the others.
     *
     * @param limit the maximum number of rows, from 1 to {@value #MAX_PAGE_ROWS}
     * @param cursor the {@link ViewPage#next} of the previous page; empty for the first. It may come from an untrusted source, because it
     *     cannot select a row outside this query's prefix and bounds
     * @throws IllegalArgumentException if the limit or the cursor is invalid, or the cursor is from another view, version, prefix or direction
     */
    public CompletionStage<ViewPage<Value>> page(int limit, Optional<String> cursor, Duration timeout) {
        requireInRange("The page size", limit, 1, MAX_PAGE_ROWS);
        return reader.page(range, cursor, skipCount, limit, options, timeout);
    }

    /**
     * Reads the different values of the key part that follows the {@link #prefix}, in the order of the query and as {@link Key#parts} returns
     * them. For more, repeat it with the last one as an exclusive bound. Each value costs a seek. The disk store caches about 6,000 of
     * these until it next writes its changes.
     *
     * @param limit the maximum number of values, from 1 to {@value #MAX_DISTINCT_VALUES}
     * @throws IllegalArgumentException if the limit is invalid, or the query has {@link #prefixes} or {@link #skip}
     */
    public CompletionStage<List<@Nullable Object>> distinct(int limit, Duration timeout) {
        requireInRange("The number of distinct values", limit, 1, MAX_DISTINCT_VALUES);
        if (range.isMerged() || skipCount > 0) {
            throw new InvalidArgumentException(
                    "distinct cannot be combined with prefixes or skip. Use one prefix, and a bound such as after");
        }
        return reader.distinct(range, limit, options, timeout);
    }

    /** Counts the rows at one moment of each group. With the disk store, the first count of a range and one of {@link #prefixes} read the keys. */
    public CompletionStage<Long> count(Duration timeout) {
        return reader.count(range, options, timeout);
    }

    /**
     * Streams all rows. It reads a page whenever there is demand, and fails if a page does.
     *
     * @param timeout for each page
     */
    public Source<ViewRow<Value>, NotUsed> source(Duration timeout) {
        return Source.<Optional<ViewPage<Value>>, ViewPage<Value>>unfoldAsync(
                        Optional.empty(),
                        last -> last.isPresent() && last.get().next().isEmpty()
                                ? completedFuture(Optional.empty())
                                : page(MAX_PAGE_ROWS, last.flatMap(ViewPage::next), timeout)
                                        .thenApply(page -> Optional.of(Pair.create(Optional.of(page), page))))
                .mapError(CompletionException.class, StageFailures::causeOf)
                .mapConcat(ViewPage::rows);
    }
}
