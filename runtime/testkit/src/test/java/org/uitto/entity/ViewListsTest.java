package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;
import static org.uitto.internal.testing.Failures.assertFails;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Lines;

/** Compares merged prefixes, offsets, distinct values and counts with a sorted list, on three simulated nodes. */
@Tag("thorough")
class ViewListsTest {
    private static final List<String> TAGS = List.of("", "a", "a\0", "a\0b", "ab", "b");

    /** The last line is the number of rows. Several of an entity differ only in their tags. */
    private static final View<Lines, Integer> TAGGED = View.of(
            Notebook.KEY,
            "tagged",
            1,
            (id, lines) -> rowsOf(id, Integer.parseInt(lines.all().getLast())));

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));
    private final Random random = new Random(Long.getLong("seed", 1));
    private final Map<String, Integer> rowCounts = new TreeMap<>();

    /** Only the value of the first row depends on their number. */
    private static List<View.Row<Integer>> rowsOf(String id, int count) {
        int offset = Math.floorMod(id.hashCode(), 31);
        return IntStream.range(0, count)
                .mapToObj(i ->
                        View.row(Key.of(TAGS.get((offset + i) % TAGS.size()), offset + i / 3), i == 0 ? count : i))
                .toList();
    }

    private void start(boolean isOnDisk, View<?, ?>... views) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, views));
        cluster.restart(CLIENT);
        cluster.restartAll();
    }

    private void write(String id, int rowCount) {
        cluster.write(List.of(id), "" + rowCount);
        rowCounts.put(id, rowCount);
    }

    private ViewQuery<Integer> all() {
        return cluster.client().query(TAGGED);
    }

    private static Key partOf(ViewRow<?> row, int index) {
        return Key.of(row.key().parts().get(index));
    }

    private List<ViewRow<Integer>> expectedRows() {
        return rowCounts.entrySet().stream()
                .flatMap(entity -> rowsOf(entity.getKey(), entity.getValue()).stream()
                        .map(row -> new ViewRow<>(entity.getKey(), row.key(), row.value())))
                .sorted(Comparator.comparing(ViewRow::key))
                .toList();
    }

    private List<ViewRow<Integer>> rowsIn(ViewQuery<Integer> query, int pageSize) {
        List<ViewRow<Integer>> rows = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            ViewPage<Integer> page = cluster.join(query.page(pageSize, cursor, TIMEOUT));
            rows.addAll(page.rows());
            cursor = page.next();
        } while (cursor.isPresent());
        return rows;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void randomQueriesMatchASortedListInOneGroupAndInSeveral(boolean isOnDisk) {
        start(isOnDisk, TAGGED);
        for (int slice : List.of(0, 0, 700, 100)) {
            IntStream.range(0, 25).forEach(_ -> write(random.nextInt(60) + "-id", random.nextInt(20)));
            if (slice > 0) {
                cluster.join(cluster.client().split(slice, Duration.ofMinutes(1)));
            }
            IntStream.range(0, 25).forEach(_ -> checkRandomQuery());
            cluster.snapshot();
        }
    }

    @Test
    void cachedCountsOfTheDiskStoreFollowWrittenAndUnwrittenChanges() {
        start(true, TAGGED);
        for (int round = 0; round < 150; round++) {
            write(random.nextInt(40) + "-id", random.nextInt(round < 100 ? 20 : 3));
            List<ViewRow<Integer>> expected = expectedRows();
            int skip = random.nextInt(expected.size() + 1);

            assertEquals(expected.size(), cluster.join(all().count(TIMEOUT)));
            assertEquals(
                    expected.stream().skip(skip).limit(2).toList(),
                    cluster.join(all().skip(skip).page(2, TIMEOUT)).rows());
            if (round % 3 == 0) {
                checkRandomQuery();
            }
        }
    }

    private void checkRandomQuery() {
        List<ViewRow<Integer>> expected = new ArrayList<>(expectedRows());
        ViewQuery<Integer> query = all();
        boolean hasPrefix = random.nextInt(3) > 0;
        boolean isMerged = hasPrefix && random.nextInt(3) > 0;
        if (hasPrefix) {
            List<Key> tags = random.ints(isMerged ? random.nextInt(9) : 1, 0, TAGS.size())
                    .mapToObj(i -> Key.of(TAGS.get(i)))
                    .toList();
            int from = random.nextInt(8);
            int to = 25 + random.nextInt(15);
            query = (isMerged
                            ? query.prefixes(tags)
                            : query.prefix(tags.getFirst().parts().toArray()))
                    .from(from)
                    .to(to);
            expected.removeIf(row -> !tags.contains(partOf(row, 0))
                    || partOf(row, 1).compareTo(Key.of(from)) < 0
                    || partOf(row, 1).compareTo(Key.of(to)) > 0);
            // Among an entity's rows that differ only in their tags, the shorter tag is first.
            expected.sort(Comparator.comparing((ViewRow<Integer> row) -> partOf(row, 1))
                    .thenComparing(ViewRow::entityId)
                    .thenComparingInt(row -> row.key().toBytes().length));
        }
        if (random.nextBoolean()) {
            query = query.descending();
            Collections.reverse(expected);
        }
        int skip = random.nextInt(expected.size() * 5 / 4 + 1);
        int limit = 1 + random.nextInt(25);

        assertEquals(expected.stream().skip(skip).toList(), rowsIn(query.skip(skip), limit));
        assertEquals(expected.size(), cluster.join(query.skip(skip).count(TIMEOUT)));
        if (!isMerged) {
            assertEquals(
                    expected.stream()
                            .map(row -> row.key().parts().get(hasPrefix ? 1 : 0))
                            .distinct()
                            .limit(limit)
                            .toList(),
                    cluster.join(query.distinct(limit, TIMEOUT)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntityMayHaveTenThousandRows(boolean isOnDisk) {
        start(isOnDisk, TAGGED);
        write("a", 9_999);
        write("b", 2_000);
        cluster.snapshot();
        write("a", 10_000);
        write("b", 1_990);
        cluster.snapshot();
        List<ViewRow<Integer>> expected = expectedRows();
        List<Key> many = IntStream.range(0, ViewQuery.MAX_PREFIXES)
                .mapToObj(i -> Key.of(i < TAGS.size() ? TAGS.get(i) : "x" + i))
                .toList();

        assertFails("but the limit is 10000", () -> write("a", 10_001));
        assertEquals(expected, rowsIn(all(), 1_000));
        assertEquals(expected.subList(11_900, 11_990), rowsIn(all().skip(11_900), 50));
        assertEquals(11_990, cluster.join(all().prefixes(many).count(TIMEOUT)));
        assertEquals(
                expected.stream()
                        .filter(row -> partOf(row, 0).equals(Key.of("a")))
                        .map(row -> row.key().parts().get(1))
                        .distinct()
                        .toList(),
                cluster.join(all().prefix("a").distinct(10_000, TIMEOUT)));
        assertEquals(
                List.of(),
                cluster.join(all().prefix(expected.getFirst().key().parts().toArray())
                        .distinct(1, TIMEOUT)));
    }

    @Test
    void theRowsOfAnEntityAreLimitedInTheirTotalSize() {
        start(
                false,
                View.<Lines, String>of(
                        Notebook.KEY,
                        "large",
                        1,
                        (_, _) -> IntStream.range(0, 600)
                                .mapToObj(i -> View.row(Key.of(i), "x".repeat(8_000)))
                                .toList()));

        assertFails("bytes of rows, but the limit is 4194304", () -> write("a", 1));
    }

    @Test
    void invalidArgumentsAreRefused() {
        start(false, TAGGED);
        write("a", 100);
        Optional<String> cursor = cluster.join(all().page(1, TIMEOUT)).next();
        ViewQuery<Integer> merged = all().prefixes(List.of(Key.of("a")));

        List.<Executable>of(
                        () -> all().prefixes(IntStream.range(0, 100)
                                .mapToObj(i -> Key.of("x".repeat(1_000) + i))
                                .toList()),
                        () -> all().skip(-1),
                        () -> all().skip(1_000_001),
                        () -> all().distinct(10_001, TIMEOUT),
                        () -> merged.distinct(1, TIMEOUT),
                        () -> merged.page(1, cursor, TIMEOUT),
                        () -> all().prefixes(List.of(Key.of("a"), Key.of("a", 1))),
                        () -> all().prefixes(IntStream.rangeClosed(0, 5_000)
                                .mapToObj(i -> Key.of(i))
                                .toList()))
                .forEach(call -> assertThrows(IllegalArgumentException.class, call));
    }
}
