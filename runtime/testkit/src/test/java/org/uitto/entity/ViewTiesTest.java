package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Lines;

/** Pages through entities that have several rows with one key, while these change. */
@Tag("thorough")
class ViewTiesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Each word of the last line is a row, whose key is its first letter. A word that ends with "!" has a large value. */
    private static final View<Lines, String> WORDS = View.of(
            Notebook.KEY,
            "words",
            1,
            (_, lines) -> List.of(lines.all().getLast().split(" ")).stream()
                    .filter(word -> !word.isEmpty())
                    .map(word -> View.row(Key.of(word.substring(0, 1)), word.replace("!", " ".repeat(8_000))))
                    .toList());

    private final NotebookCluster cluster = NotebookCluster.stopped(1);
    private final Random random = new Random(Long.getLong("seed", 1));
    private final Map<String, List<String>> words = new TreeMap<>();

    private ViewQuery<String> start(boolean isOnDisk) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {WORDS}));
        cluster.restart(CLIENT);
        cluster.restartAll();
        return cluster.client().query(WORDS);
    }

    private void write(String id, List<String> all) {
        words.put(id, new ArrayList<>(all));
        cluster.write(List.of(id), String.join(" ", all));
    }

    private void change(String id, Consumer<List<String>> change) {
        List<String> all = new ArrayList<>(words.getOrDefault(id, List.of()));
        change.accept(all);
        write(id, all);
    }

    /** Returns each row as its entity id and its word. */
    private List<String> read(
            ViewQuery<String> query, int limit, Optional<String> first, Consumer<List<ViewRow<String>>> afterPage) {
        List<String> found = new ArrayList<>();
        Optional<String> cursor = first;
        do {
            ViewPage<String> page = cluster.join(query.page(limit, cursor, TIMEOUT));
            page.rows()
                    .forEach(row -> found.add(row.entityId() + ":" + row.value().strip()));
            cursor = page.next();
            assertTrue(found.size() < 2_000 && (cursor.isEmpty() || page.rows().size() == limit), found::toString);
            afterPage.accept(page.rows());
        } while (cursor.isPresent());
        return found;
    }

    @Test
    void aWorkerThatRemovesTheRowsOfEachPageGetsAll() {
        ViewQuery<String> all = start(false);
        write("e", List.of("a1", "a2", "a2", "a2", "a3", "a4"));

        assertEquals(
                List.of("e:a1", "e:a2", "e:a2", "e:a2", "e:a3", "e:a4"),
                read(
                        all.prefix("a"),
                        2,
                        Optional.empty(),
                        rows -> change("e", left -> rows.forEach(row -> left.remove(row.value())))));
    }

    @Test
    void rowsWhoseValuesChangeWithEachPageAppearOnce() {
        ViewQuery<String> all = start(false);
        write("e", List.of("a1", "a2", "a3", "b1"));

        assertEquals(
                List.of("e:a1", "e:a2+", "e:a3++", "e:b1+++"),
                read(all, 1, Optional.empty(), _ -> change("e", each -> each.replaceAll(word -> word + "+"))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnchangedRowAppearsOnceWhileOthersComeAndGo(boolean isOnDisk) {
        ViewQuery<String> all = start(isOnDisk);
        List<String> ids = List.of("e", "e\0", "f", "g");
        List<ViewQuery<String>> queries =
                List.of(all, all.prefix("a"), all.prefixes(List.of(Key.of("a"), Key.of("b"))));
        for (int round = 0; round < 24; round++) {
            if (round == 12) {
                cluster.join(cluster.client()
                        .split(Math.max(Notebook.KEY.sliceOf("f"), Notebook.KEY.sliceOf("g")), Duration.ofMinutes(1)));
            }
            ids.forEach(id -> write(
                    id,
                    IntStream.range(0, 1 + random.nextInt(9))
                            .mapToObj(_ -> randomWord(""))
                            .toList()));
            ViewQuery<String> query = round % 2 == 0
                    ? queries.get(round % 3)
                    : queries.get(round % 3).descending();
            cluster.snapshot();
            List<String> unchanged = new ArrayList<>(read(query, 1_000, Optional.empty(), _ -> {}));
            List<String> removed = new ArrayList<>();

            List<String> found = read(query, 1 + random.nextInt(4), Optional.empty(), rows -> {
                String id = rows.isEmpty() ? "e" : rows.getLast().entityId();
                change(id, own -> {
                    if (random.nextBoolean() && !own.isEmpty()) {
                        removed.add(id + ":" + own.remove(random.nextInt(own.size())));
                    } else {
                        own.add(randomWord("+"));
                    }
                });
            });

            unchanged.removeAll(removed);
            found.removeIf(row -> row.endsWith("+") || removed.contains(row));
            assertEquals(
                    unchanged.stream().sorted().toList(),
                    found.stream().sorted().toList(),
                    "Round " + round);
        }
    }

    private String randomWord(String suffix) {
        return (random.nextBoolean() ? "a" : "b") + random.nextInt(10) + suffix;
    }

    @Test
    void aTieLargerThanAMessageIsReadAtOnce() {
        ViewQuery<String> all = start(false);
        write("e", IntStream.range(100, 200).mapToObj(i -> "a" + i + "!").toList());

        assertEquals(
                IntStream.range(100, 200).mapToObj(i -> "e:a" + i).toList(),
                read(
                        all,
                        30,
                        Optional.empty(),
                        rows -> change("e", left -> left.subList(0, rows.size()).clear())));
    }

    @Test
    void aTieThatExceedsItsLimitIsPagedByPositions() {
        ViewQuery<String> all = start(false);
        List<String> letters = List.of("a", "b", "c", "d", "e", "f", "g");
        write(
                "e",
                letters.stream()
                        .flatMap(letter -> IntStream.range(0, 100).mapToObj(i -> letter + i))
                        .toList());

        List<String> found = read(all.prefixes(letters.stream().map(Key::of).toList()), 90, Optional.empty(), _ -> {});

        assertEquals(
                words.getOrDefault("e", List.of()).stream()
                        .map(word -> "e:" + word)
                        .sorted()
                        .toList(),
                found.stream().sorted().toList());
    }

    /** Release 0.6 has returned these cursors after a page of two rows. */
    @Test
    void savedCursorsKeepWorking() {
        ViewQuery<String> all = start(false);
        write("e", List.of("a1", "a2", "a3", "a4", "a5"));

        assertEquals(List.of("e:a3", "e:a4", "e:a5"), read(all.prefix("a"), 1, Optional.of("LXyekQBlAAEAAw"), _ -> {}));
        assertEquals(
                List.of("e:a3", "e:a2", "e:a1"),
                read(all.prefix("a").descending(), 2, Optional.of("qUW3OQBlAAMAAw"), _ -> {}));
        assertEquals(
                List.of("e:a3", "e:a4", "e:a5"),
                read(all.prefixes(List.of(Key.of("a"))), 2, Optional.of("CITHmgBlAAEAAwlhAAAD"), _ -> {}));
    }
}
