package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.sql.internal.Nodes.Run;

/** Loads the files of {@code uitto sql --output}, and a file while the leader fails. */
@Tag("thorough")
class LoadRoundTripTest {
    sealed interface Shape extends KryoSerializable {}

    record Circle(BigDecimal radius, Thread.State state) implements Shape {}

    record Group(List<Shape> members, Map<Long, Instant> times) implements Shape {}

    record Line(@Nullable String text, BigDecimal price, Optional<LocalDate> day, Optional<Shape> shape) {}

    record Texts(
            @Nullable String id,
            Optional<String> text,
            List<@Nullable String> list,
            Map<String, Set<String>> map,
            List<Line> lines)
            implements KryoSerializable {}

    record Values(
            boolean flag,
            char letter,
            long whole,
            OptionalInt count,
            float single,
            List<Double> doubles,
            BigDecimal exact,
            BigInteger big,
            UUID uuid,
            URI uri,
            Instant instant,
            LocalDateTime local,
            OffsetDateTime offset,
            LocalTime time,
            OffsetTime offsetTime,
            Year year,
            YearMonth month,
            Duration duration,
            Period period,
            ByteString bytes,
            Shape shape,
            scala.Option<String> option,
            scala.collection.immutable.List<String> scalaList)
            implements KryoSerializable {}

    /** No type of SQL keeps all values of these fields. */
    record Unusual(
            BigDecimal amount,
            List<Optional<BigDecimal>> amounts,
            ZonedDateTime zoned,
            Instant instant,
            Duration duration,
            Period period)
            implements KryoSerializable {}

    record Ring(BigDecimal radius) implements Shape {}

    private static final EntityTypeKey<RecordCommand<Unusual>> UNUSUAL = RecordBehavior.typeKey("Unusual");
    private static final EntityTypeKey<RecordCommand<Texts>> TEXTS = RecordBehavior.typeKey("Texts");
    private static final EntityTypeKey<RecordCommand<Values>> VALUES = RecordBehavior.typeKey("Value");
    private static final EntityTypeKey<RecordCommand<Shape>> SHAPES = RecordBehavior.typeKey("Shape");
    private static final Shape CIRCLE = new Circle(new BigDecimal("1.50"), Thread.State.NEW);
    private static final Shape GROUP = new Group(List.of(CIRCLE), Map.of(7L, Instant.EPOCH));

    @TempDir
    private Path folder = Path.of("");

    private Nodes start(String... names) throws IOException {
        return new Nodes(
                folder,
                Nodes.SHARED_LOG,
                sharding -> {
                    sharding.init(Entity.of(TEXTS, context -> new RecordBehavior<Texts>(context) {}));
                    sharding.init(Entity.of(UNUSUAL, context -> new RecordBehavior<Unusual>(context) {}));
                    sharding.init(Entity.of(VALUES, context -> new RecordBehavior<Values>(context) {}));
                    sharding.init(Entity.of(SHAPES, context -> new RecordBehavior<Shape>(context) {}));
                },
                names);
    }

    private static Map<String, Texts> texts() {
        Map<String, Texts> all = new HashMap<>();
        all.put("nulls", new Texts(null, Optional.empty(), Arrays.asList((String) null), Map.of(), List.of()));
        for (String text : List.of(
                "",
                " ",
                " a ",
                "=1+1",
                "'=1+1",
                "''-",
                "'",
                "-5",
                "\t",
                "a\nb",
                "a\r\nb\r",
                "\"",
                "\"a\"",
                "a,b;c",
                "NULL",
                "null",
                "[1]",
                "{a=b}",
                "\\n",
                "1e5",
                "ä\uD83D\uDC15",
                "id",
                "a\0b")) {
            Line line = new Line(text, new BigDecimal("0.10"), Optional.of(LocalDate.EPOCH), Optional.of(GROUP));
            all.put(
                    text.isEmpty() ? "empty" : text,
                    new Texts(text, Optional.of(text), List.of(text), Map.of(text, Set.of(text)), List.of(line)));
        }
        return all;
    }

    private static Values values(int sign) {
        return new Values(
                sign > 0,
                sign > 0 ? ' ' : '=',
                sign * Long.MAX_VALUE,
                sign > 0 ? OptionalInt.of(3) : OptionalInt.empty(),
                sign * 0.1f,
                List.of(sign * 0.0, sign * Double.POSITIVE_INFINITY, Double.NaN, sign * 1e-300),
                new BigDecimal(sign + "2345678901234567890.123456789012345670"),
                BigInteger.TWO.pow(100),
                new UUID(sign, 2),
                URI.create("urn:a"),
                Instant.ofEpochSecond(sign * 1_000_000_000L, 123_456_789),
                LocalDateTime.of(2027, 1, 2, 0, 0),
                OffsetDateTime.parse(sign > 0 ? "2027-01-02T03:04:05+02:00" : "2027-01-02T03:04:05Z"),
                LocalTime.of(1, 2, 3, 4),
                OffsetTime.parse(sign > 0 ? "10:00+05:30" : "10:00Z"),
                Year.of(2027),
                YearMonth.of(2027, 1),
                Duration.ofMillis(sign * 90_000_001L),
                Period.of(sign, 2 * sign, 3),
                ByteString.fromArray(new byte[] {0, 'a', '\\', '"', (byte) sign}),
                sign > 0 ? CIRCLE : GROUP,
                scala.Option.apply(sign > 0 ? "a" : null),
                scala.jdk.javaapi.CollectionConverters.asScala(List.of("a", "b"))
                        .toList());
    }

    private static Unusual unusual(String amount, String zoned, Instant instant, Period period) {
        return new Unusual(
                new BigDecimal(amount),
                List.of(Optional.of(new BigDecimal(amount)), Optional.empty()),
                ZonedDateTime.parse(zoned),
                instant,
                Duration.ofNanos(-1),
                period);
    }

    private <T> void assertRoundTrips(Nodes nodes, EntityTypeKey<RecordCommand<T>> key, Map<String, T> expected) {
        BlockingRecords<T> records = nodes.records(key).blocking();
        nodes.create(key, expected);
        for (String format : List.of("csv", "jsonl", "parquet")) {
            String file = folder.resolve(key.name() + "." + format).toString();
            nodes.run("sql", "from \"" + key.name() + "\"", "--output", file).lines();
            expected.keySet().forEach(records::delete);

            assertEquals(
                    new Run(0, expected.size() + " rows were stored in " + key.name() + ".\n", ""),
                    nodes.run("load", key.name(), file),
                    file);
            Map<String, T> loaded = records.all();
            expected.forEach((id, value) -> assertEquals(value, loaded.get(id), file));
        }
    }

    @Test
    void eachFormatGivesEqualRecords() throws IOException {
        try (Nodes nodes = start("a")) {
            assertRoundTrips(nodes, TEXTS, texts());
            assertRoundTrips(nodes, VALUES, Map.of("1", values(1), "-1", values(-1)));
            assertRoundTrips(
                    nodes, SHAPES, Map.of("circle", CIRCLE, "group", GROUP, "ring", new Ring(new BigDecimal("2.500"))));
            assertRoundTrips(
                    nodes,
                    UNUSUAL,
                    Map.of(
                            "a",
                            unusual("-1.50", "2027-10-31T02:30+01:00[Europe/Paris]", Instant.MIN, Period.ofMonths(14)),
                            "b",
                            unusual("1E+3", "2027-01-01T00:00Z[UTC]", Instant.MAX, Period.of(1, -1, 0)),
                            "c",
                            unusual(
                                    "0",
                                    "2027-01-01T00:00Z",
                                    Instant.parse("2027-12-31T23:59:59.999999999Z"),
                                    Period.ZERO)));
            assertTrue(Files.readString(folder.resolve("Unusual.csv")).contains("\"a\",-1.50,"));
            assertTrue(Files.readString(folder.resolve("Unusual.jsonl")).contains("\"amount\":-1.50,"));
        }
    }

    @Test
    void aLoadOutlastsTheFailureOfANode() throws IOException {
        int count = 30_000;
        Path file = Files.writeString(
                folder.resolve("shapes.csv"),
                IntStream.range(0, count)
                        .mapToObj(i -> i + "," + Circle.class.getName() + "," + i + ",NEW\n")
                        .collect(Collectors.joining("", "id,class,radius,state\n", "")));
        try (Nodes nodes = start("a", "b", "c")) {
            nodes.records(SHAPES).blocking().get("any");
            String leader = nodes.run("groups", "--json").out().replaceAll("(?s).*?\"leader\":\"(.)\".*", "$1");
            ClusterSharding survivor = ClusterSharding.get(nodes.system(leader.equals("a") ? "b" : "a"));
            CompletableFuture<Run> load = CompletableFuture.supplyAsync(
                    () -> nodes.run("load", "Shape", file.toString()), Thread::startVirtualThread);
            Waiting.waitAtMost(Nodes.TIMEOUT)
                    .until(() -> survivor.count(SHAPES, Nodes.TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                            > 0);

            nodes.kill(leader);

            assertEquals(0, load.join().exitCode(), load.join().err());
            assertEquals(
                    count,
                    survivor.count(SHAPES, Nodes.TIMEOUT).toCompletableFuture().join());
            assertTrue(
                    nodes.run("load", "Shape", file.toString()).out().endsWith(count + " rows were already there.\n"));
        }
    }
}
