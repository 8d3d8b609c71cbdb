package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.entity.Notebook.Lines;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException.Rejected;
import scala.Option;

/** A page is from one state of each group, and a query with a part of the wrong kind is refused. On three simulated nodes. */
@Tag("thorough")
class ViewPagesTest {
    private static final Instant NOON = Instant.parse("2027-03-03T12:00:00Z");
    private static final LocalDate DAY = LocalDate.of(2020, 1, 1);
    private static final UUID ID = new UUID(1, 2);
    private static final int ROW_COUNT = 60;

    /** Each row of an entity has the number of its lines, and 1,000 further bytes. */
    private static final View<Lines, String> LARGE = View.of(
            Notebook.KEY,
            "large",
            1,
            (_, lines) -> IntStream.range(0, ROW_COUNT)
                    .mapToObj(i -> View.row(Key.of(i), lines.all().size() + " ".repeat(1_000)))
                    .toList());

    /** The parts that follow each first part. The entities "anna" and "bert" have one row for each. */
    private static final Map<String, List<Object>> PARTS = Map.of(
            "instant", List.of(NOON, NOON.plusSeconds(1)),
            "optional", Arrays.asList(null, NOON),
            "number", List.of(7, 8.5),
            "digits", List.of("7", "x"),
            "uuid", List.of(ID, ID),
            "uuid-text", List.of("", ID.toString()),
            "names", List.of("none", "other"),
            "times", List.of(NOON, DAY),
            "mixed", List.of(7, "none"));

    private static final View<Lines, String> KINDS = View.of(
            Notebook.KEY,
            "kinds",
            1,
            (id, _) -> PARTS.entrySet().stream()
                    .map(each -> View.row(Key.of(each.getKey(), each.getValue().get(id.equals("anna") ? 0 : 1)), id))
                    .toList());

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));

    /** If it splits, "anna" and "bert" are in different groups. */
    private ViewQuery<String> start(boolean isOnDisk, boolean isSplit, View<Lines, String> view) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {view}));
        cluster.restart(CLIENT);
        cluster.restartAll();
        cluster.write(List.of("anna", "bert"), "line");
        if (isSplit) {
            int slice = Math.max(Notebook.KEY.sliceOf("anna"), Notebook.KEY.sliceOf("bert"));
            cluster.join(cluster.client().split(slice, Duration.ofMinutes(1)));
        }
        return cluster.client().query(view);
    }

    private static void keepWriting(NotebookCluster cluster, String id, int count) {
        if (count > 0) {
            var _ = cluster.client()
                    .<Integer>ask(id, replyTo -> new Notebook.Write("line", replyTo), TIMEOUT)
                    .thenRun(() -> keepWriting(cluster, id, count - 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aLargePageHasOneStateOfEachEntity(boolean isOnDisk, boolean isSplit) {
        ViewQuery<String> query = start(isOnDisk, isSplit, LARGE);
        cluster.snapshot();
        keepWriting(cluster, "anna", 100);
        keepWriting(cluster, "bert", 100);

        for (int i = 0; i < 30; i++) {
            int limit = i % 2 == 0 ? ViewQuery.MAX_PAGE_ROWS : 2 * ROW_COUNT - i;
            List<ViewRow<String>> rows =
                    cluster.join(query.page(limit, TIMEOUT)).rows();

            assertEquals(Math.min(limit, 2 * ROW_COUNT), rows.size());
            Set<String> states = rows.stream()
                    .map(row -> row.entityId() + row.value().strip())
                    .collect(Collectors.toSet());
            assertEquals(2, states.size(), states::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aGroupThatHasMoreThanItsShareOfAPageIsReadAgain(boolean isOnDisk) {
        ViewQuery<String> query = start(isOnDisk, true, LARGE);
        cluster.write(List.of("bert"), Notebook.END);
        keepWriting(cluster, "anna", 150);

        for (int i = 0; i < 20; i++) {
            List<ViewRow<String>> rows =
                    cluster.join(query.page(ROW_COUNT, TIMEOUT)).rows();

            assertEquals(ROW_COUNT, rows.size());
            assertEquals(1, rows.stream().map(ViewRow::value).distinct().count());
        }
    }

    @Test
    void aCountThatExceedsOneReplyHasOneStateOfTheGroup() {
        int largeCount = 11;
        // The only row of "anna" alternates between both ends of the range.
        View<Lines, String> view = View.of(
                Notebook.KEY,
                "many",
                1,
                (id, lines) -> id.equals("anna")
                        ? List.of(View.row(Key.of(0, lines.all().size() % 2 == 0 ? -1 : Integer.MAX_VALUE), ""))
                        : IntStream.range(0, 10_000)
                                .mapToObj(i -> View.row(Key.of(i % 2, i), ""))
                                .toList());
        NotebookCluster single = NotebookCluster.stopped(1, 1);
        single.settings().diskStoreChance(1).initialVersion(ProtocolVersion.PRESENT);
        single.nodes().forEach(node -> single.views.put(node, new View<?, ?>[] {view}));
        single.restart(CLIENT);
        single.restartAll();
        single.write(IntStream.range(0, largeCount).mapToObj(i -> "n" + i).toList(), "line");
        single.write(List.of("anna"), "line");
        single.snapshot();
        ViewQuery<String> all = single.client().query(view);
        keepWriting(single, "anna", 300);

        for (int i = 0; i < 3; i++) {
            assertEquals(largeCount * 5_000 + 1, single.join(all.prefix(0).count(TIMEOUT)));
            assertEquals(
                    largeCount * 10_000 + 1,
                    single.join(all.prefixes(List.of(Key.of(0), Key.of(1))).count(TIMEOUT)));
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aPartOfTheWrongKindIsRefused(boolean isOnDisk, boolean isSplit) {
        ViewQuery<String> all = start(isOnDisk, isSplit, KINDS);

        assertRefused("a LocalDate", "an Instant", all.prefix("instant").until(DAY));
        assertRefused(
                "a LocalDate",
                "an Instant",
                all.prefix("instant").from(NOON).to(DAY).descending());
        assertRefused("a LocalDate", "an Instant", all.prefix("optional").after(DAY));
        assertRefused("a LocalDate", "an Instant", all.from("instant", DAY).to("instant"));
        assertRefused(
                "a LocalDate",
                "an Instant",
                all.prefixes(List.of(Key.of("absent"), Key.of("instant"))).until(DAY));
        assertRefused("a text", "a number", all.prefix("number", "7"));
        assertRefused("a text", "a number", all.prefix("number").to("8.5"));
        assertRefused("a text", "a number", all.prefix("number").startingWith("7"));
        assertRefused("a text", "a number", all.prefixes(List.of(Key.of("number", "7"), Key.of("number", "9"))));
        assertRefused("a number", "a text", all.prefix("digits", 7));
        assertRefused("a number", "a text", all.prefix("names", 7));
        assertRefused("a text", "a number", all.prefix("number", "none"));
        assertRefused("a text", "a number", all.prefix("number", DayOfWeek.MONDAY));
        assertRefused("an Instant", "a number", all.prefix("number").until(NOON));
        assertRefused("a number", "an Instant", all.prefix("instant").until(NOON.toEpochMilli()));
        assertRefused("a text", "an Instant", all.prefix("instant").from(NOON.toString()));
        assertRefused("a Boolean", "a text", all.prefix("names", true));
        assertRefused("a text", "a UUID", all.prefix("uuid", ID.toString()));
        assertRefused("a UUID", "a text", all.prefix("uuid-text", ID));
        assertRefused(
                "a LocalDate", "an Instant", all.prefix("instant").until(DAY).distinct(5, TIMEOUT));
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aViewMayMixKinds(boolean isOnDisk, boolean isSplit) {
        ViewQuery<String> all = start(isOnDisk, isSplit, KINDS);

        assertCount(1, all.prefix("times", DAY));
        assertCount(0, all.prefix("times", DAY.plusDays(1)));
        assertCount(1, all.prefix("times").to(NOON));
        assertCount(1, all.prefix("mixed", 7));
        assertCount(0, all.prefix("mixed", "7"));
        assertCount(0, all.prefix("number", null));
        assertCount(2, all.prefix("number").after((Object) null));
        assertCount(0, all.prefix("absent").until(DAY));
        assertCount(1, all.prefix("optional").from(NOON));
        assertCount(1, all.prefix("digits").startingWith("7"));
        assertCount(1, all.prefixes(List.of(Key.of("instant"), Key.of("times"))).from(DAY));
    }

    @Test
    void anEnumConstantIsAPrefixButNoBound() {
        View<Lines, String> days =
                View.of(Notebook.KEY, "days", 1, (id, _) -> List.of(View.row(Key.of(DayOfWeek.MONDAY, id), id)));
        ViewQuery<String> all = start(false, false, days);

        assertCount(1, all.prefix(DayOfWeek.MONDAY).after("anna"));
        assertCount(2, all.from(DayOfWeek.FRIDAY.name()));
        for (Object day : List.of(DayOfWeek.FRIDAY, Optional.of(DayOfWeek.FRIDAY), Option.apply(DayOfWeek.FRIDAY))) {
            for (Executable bound : List.<Executable>of(
                    () -> all.from(day), () -> all.after(day), () -> all.to("x", day), () -> all.until(day))) {
                String message =
                        assertThrows(InvalidArgumentException.class, bound).toString();
                assertTrue(message.contains("FRIDAY") && message.contains("prefix or prefixes"), message);
            }
        }
    }

    private void assertCount(int expected, ViewQuery<String> query) {
        assertEquals(expected, cluster.join(query.count(TIMEOUT)));
        assertEquals(expected, cluster.join(query.page(5, TIMEOUT)).rows().size());
    }

    private void assertRefused(String given, String found, ViewQuery<String> query) {
        assertRefused(given, found, query.page(5, TIMEOUT));
        assertRefused(given, found, query.count(TIMEOUT));
    }

    private void assertRefused(String given, String found, CompletionStage<?> result) {
        Throwable cause = assertThrows(CompletionException.class, () -> cluster.join(result))
                .getCause();
        String message =
                Objects.requireNonNull(assertInstanceOf(Rejected.class, cause).getMessage());
        assertTrue(
                message.contains("view kinds has " + given + " as part 2 of the key, but the rows have " + found),
                message);
    }
}
