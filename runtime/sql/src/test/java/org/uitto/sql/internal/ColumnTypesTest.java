package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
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
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.sql.internal.Nodes.Run;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.duration.FiniteDuration;
import scala.math.BigInt;

/** SQL returns what {@link Records} returns, for each type of field. */
@Tag("thorough")
@Tag("acceptance")
class ColumnTypesTest {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(com.fasterxml.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    enum Color {
        RED,
        GREEN
    }

    sealed interface Payment extends KryoSerializable {}

    record Cash(BigDecimal amount, String note) implements Payment {}

    record Card(BigDecimal amount, long note, String number) implements Payment {}

    record Tree(int value, List<Tree> children) implements KryoSerializable {}

    @SuppressWarnings("ArrayRecordComponent")
    record Part(BigDecimal price, byte[] bytes, Instant at, Payment payment) implements KryoSerializable {}

    @SuppressWarnings("ArrayRecordComponent")
    record Everything(
            String id,
            boolean flag,
            byte tiny,
            short small,
            int number,
            long large,
            float single,
            double real,
            char letter,
            String text,
            String likeADate,
            @Nullable Integer missing,
            Optional<String> maybe,
            BigDecimal money,
            BigInteger huge,
            UUID uuid,
            Color color,
            Instant instant,
            LocalDate day,
            LocalTime time,
            LocalDateTime local,
            OffsetDateTime zoned,
            Duration duration,
            byte[] bytes,
            List<Part> parts,
            Set<Color> colors,
            long[] array,
            Map<String, Double> byName,
            Map<Integer, List<String>> byNumber,
            Payment payment,
            Tree tree)
            implements KryoSerializable {}

    record Extreme(BigDecimal money, Instant never, Instant late, LocalTime fine) implements KryoSerializable {}

    record Times(
            OffsetDateTime offset,
            ZonedDateTime zoned,
            Duration duration,
            FiniteDuration finite,
            Period period,
            OffsetTime time,
            Year year,
            Duration fine,
            Duration forever)
            implements KryoSerializable {}

    sealed interface Status extends KryoSerializable {}

    /** A case object, as Scala compiles it. */
    @SuppressWarnings("IdentifierName")
    static final class Paid$ implements Status, scala.Product {
        public static final Paid$ MODULE$ = new Paid$();

        @Override
        public String productPrefix() {
            return "Paid";
        }

        @Override
        public int productArity() {
            return 0;
        }

        @Override
        public Object productElement(int index) {
            throw new IndexOutOfBoundsException(index);
        }

        @Override
        public boolean canEqual(Object other) {
            return other instanceof Paid$;
        }
    }

    /** Scala compiles {@code Option[Int]} to {@code Option<Object>}. */
    record Order(
            scala.math.BigDecimal money,
            BigInt huge,
            Option<Object> count,
            Option<Object> rate,
            Option<Object> mixed,
            Seq<Object> range,
            Status status,
            OptionalInt maybe,
            Tax tax)
            implements KryoSerializable {}

    /** Scala 3 compiles a field without its type arguments. */
    @SuppressWarnings({"rawtypes", "unchecked"})
    static final class Tax implements KryoSerializable {
        private final Option rate;

        Tax(Option<BigDecimal> rate) {
            this.rate = rate;
        }

        public Option<BigDecimal> rate() {
            return rate;
        }
    }

    record Bill(BigDecimal net, BigDecimal rate, LocalDateTime due, Payment payment) implements KryoSerializable {}

    record Tables(Set<Integer> numbers, Map<String, Set<String>> byName, Map<Balance, Set<Integer>> json)
            implements KryoSerializable {}

    record Balance(long cents) implements KryoSerializable {}

    record StoredBalance(String text) implements KryoSerializable {}

    private static final SnapshotAdapter<Balance> AS_TEXT = new SnapshotAdapter<>() {
        @Override
        public Object toJournal(Balance balance) {
            return new StoredBalance(Long.toString(balance.cents()));
        }

        @Override
        public Balance fromJournal(Object stored) {
            return new Balance(Long.parseLong(((StoredBalance) stored).text()));
        }
    };

    static final class BalanceRecord extends RecordBehavior<Balance> {
        BalanceRecord(EntityContext<RecordCommand<Balance>> context) {
            super(context);
        }

        @Override
        public SnapshotAdapter<Balance> snapshotAdapter() {
            return AS_TEXT;
        }
    }

    record SetBalance(Balance balance, ActorRef<Balance> replyTo) implements KryoSerializable {}

    static final class Wallet extends EventSourcedBehavior<SetBalance, Balance, Balance> {
        Wallet(String id) {
            super(PersistenceId.of("Wallet", id));
        }

        @Override
        @SuppressWarnings("NullAway") // Pekko allows it.
        protected Balance emptyState() {
            return null;
        }

        @Override
        protected CommandHandler<SetBalance, Balance, Balance> commandHandler() {
            return (_, set) -> Effect().persist(set.balance()).thenReply(set.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Balance, Balance> eventHandler() {
            return (_, balance) -> balance;
        }

        @Override
        public SnapshotAdapter<Balance> snapshotAdapter() {
            return AS_TEXT;
        }
    }

    private static final EntityTypeKey<RecordCommand<Order>> ORDER = RecordBehavior.typeKey("Orders");
    private static final EntityTypeKey<RecordCommand<Times>> TIMES = RecordBehavior.typeKey("Order");
    private static final EntityTypeKey<RecordCommand<Bill>> BILL = RecordBehavior.typeKey("Bill");
    private static final EntityTypeKey<RecordCommand<Balance>> BALANCE = RecordBehavior.typeKey("Balance");
    private static final EntityTypeKey<RecordCommand<Tables>> TABLES = RecordBehavior.typeKey("Hashed");
    private static final EntityTypeKey<SetBalance> WALLET = EntityTypeKey.create(SetBalance.class, "Wallet");
    private static final EntityTypeKey<RecordCommand<Everything>> EVERYTHING = RecordBehavior.typeKey("Everything");
    private static final EntityTypeKey<RecordCommand<Extreme>> EXTREME = RecordBehavior.typeKey("Extreme");
    private static final EntityTypeKey<RecordCommand<Payment>> PAYMENT = RecordBehavior.typeKey("Payment");

    @TempDir
    private Path folder = Path.of("");

    private final Random random = new Random(115);

    private Nodes start(String settings) throws IOException {
        return new Nodes(
                folder,
                settings,
                sharding -> {
                    sharding.init(Entity.of(EVERYTHING, context -> new RecordBehavior<Everything>(context) {}));
                    sharding.init(Entity.of(EXTREME, context -> new RecordBehavior<Extreme>(context) {}));
                    sharding.init(Entity.of(PAYMENT, context -> new RecordBehavior<Payment>(context) {}));
                    sharding.init(Entity.of(ORDER, context -> new RecordBehavior<Order>(context) {}));
                    sharding.init(Entity.of(TIMES, context -> new RecordBehavior<Times>(context) {}));
                    sharding.init(Entity.of(BILL, context -> new RecordBehavior<Bill>(context) {}));
                    sharding.init(Entity.of(TABLES, context -> new RecordBehavior<Tables>(context) {}));
                    sharding.init(Entity.of(BALANCE, BalanceRecord::new));
                    sharding.init(Entity.of(WALLET, context -> new Wallet(context.getEntityId())));
                },
                "a");
    }

    @SafeVarargs
    private <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    private String text() {
        return IntStream.range(0, random.nextInt(5))
                .mapToObj(_ -> oneOf("a", "'", "\"", "\\", "\0", "\n", "ä", "😀", "NaN", "null", "\\x41", " ", "{"))
                .collect(Collectors.joining());
    }

    private BigDecimal money() {
        return new BigDecimal(new BigInteger(70, random).subtract(BigInteger.TWO.pow(69)), random.nextInt(-3, 12));
    }

    private double real() {
        return oneOf(
                Double.longBitsToDouble(random.nextLong()),
                0.1,
                Double.NaN,
                Double.NEGATIVE_INFINITY,
                Double.MIN_VALUE);
    }

    private Instant instant() {
        return Instant.ofEpochSecond(
                random.nextLong(-9_000_000_000L, 9_000_000_000L), oneOf(0, random.nextInt(1_000_000_000)));
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        return bytes;
    }

    private <T> List<T> some(Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(3)).toList();
    }

    private Everything generate() {
        Supplier<Payment> payment =
                () -> oneOf(new Cash(money(), text()), new Card(money(), random.nextLong(), text()));
        return new Everything(
                text(),
                random.nextBoolean(),
                (byte) random.nextInt(),
                (short) random.nextInt(),
                random.nextInt(),
                oneOf(random.nextLong(), Long.MIN_VALUE, Long.MAX_VALUE),
                Float.intBitsToFloat(random.nextInt()),
                real(),
                oneOf('a', '\0', 'ä'),
                text(),
                "2026-01-01",
                random.nextBoolean() ? null : 1,
                oneOf(Optional.empty(), Optional.of(text())),
                money(),
                new BigInteger(120, random),
                new UUID(random.nextLong(), random.nextLong()),
                oneOf(Color.values()),
                instant(),
                LocalDate.ofEpochDay(random.nextInt(-700_000, 2_900_000)),
                LocalTime.ofSecondOfDay(oneOf(0, random.nextInt(86_400))),
                LocalDateTime.ofInstant(oneOf(instant(), Instant.EPOCH), ZoneOffset.UTC),
                instant().atOffset(ZoneOffset.ofHours(2)),
                Duration.of(random.nextLong() / 1_000, ChronoUnit.MICROS),
                bytes(),
                some(() -> new Part(money(), bytes(), instant(), payment.get())),
                Set.of(oneOf(Color.values())),
                random.longs(random.nextInt(3)).toArray(),
                Map.of(text(), real(), "A", 1.0),
                Map.of(random.nextInt(), some(this::text)),
                payment.get(),
                new Tree(1, some(() -> new Tree(2, List.of()))));
    }

    @Test
    void returnsEachGeneratedValueExactly() throws IOException, ReflectiveOperationException {
        try (Nodes nodes = start("uitto.entities.groups = 3")) {
            nodes.create(
                    EVERYTHING,
                    IntStream.range(0, 300).boxed().collect(Collectors.toMap(i -> text() + i, _ -> generate())));
            Map<String, Everything> records =
                    nodes.records(EVERYTHING).blocking().all();

            Run run = nodes.run("sql", "from Everything", "--json");

            assertEquals(records.size(), run.lines().size());
            assertTrue(!run.err().contains("is text"), run::err);
            for (String line : run.lines()) {
                JsonNode row = JSON.readTree(line);
                Everything record =
                        Objects.requireNonNull(records.get(row.get("id").asText()), line);
                for (RecordComponent field : Everything.class.getRecordComponents()) {
                    assertSameValue(
                            field.getAccessor().invoke(record),
                            row.get(field.getName().equals("id") ? "id_1" : field.getName()));
                }
            }
            assertEquals(
                    "VARCHAR VARCHAR BOOLEAN TINYINT SMALLINT INTEGER BIGINT FLOAT DOUBLE VARCHAR VARCHAR VARCHAR INTEGER VARCHAR"
                            + " DECIMAL(35,11) DECIMAL(37,0) UUID VARCHAR TIMESTAMP_NS DATE TIME TIMESTAMP_NS TIMESTAMP_NS INTERVAL BLOB"
                            + " STRUCT(price DECIMAL(35,11), bytes BLOB, \"at\" TIMESTAMP_NS, payment VARCHAR)[] VARCHAR[] BIGINT[]"
                            + " MAP(VARCHAR, DOUBLE) MAP(INTEGER, VARCHAR[]) JSON STRUCT(\"value\" INTEGER, children VARCHAR[])",
                    JSON.readTree(nodes.run(
                                            "sql",
                                            "select string_agg(column_type, ' ') as types from (describe Everything)",
                                            "--json")
                                    .out())
                            .get("types")
                            .asText());
        }
    }

    private static void assertSameValue(@Nullable Object value, JsonNode cell)
            throws IOException, ReflectiveOperationException {
        String text = cell.asText();
        switch (value) {
            case Optional<?> optional -> assertSameValue(optional.orElse(null), cell);
            case null -> assertTrue(cell.isNull(), cell::toString);
            case Float single -> {
                assertEquals(single, Float.parseFloat(text));
                assertTrue(
                        !Float.isFinite(single)
                                || cell.decimalValue().stripTrailingZeros().precision() <= 9,
                        text);
            }
            case OffsetDateTime zoned -> assertSameValue(zoned.toInstant(), cell);
            case Duration _ ->
                assertEquals(value, Duration.parse(text.replaceFirst("(\\d+):(\\d+):(.*)", "PT$1H$2M$3S")));
            case Double _ -> assertEquals(((Number) value).doubleValue(), Double.parseDouble(text));
            case Number _ ->
                assertEquals(0, new BigDecimal(value.toString()).compareTo(new BigDecimal(text)), value + " " + cell);
            case Instant _, LocalDateTime _ -> {
                LocalDateTime time = LocalDateTime.parse(text.replace(' ', 'T'));
                assertEquals(value, value instanceof Instant ? time.toInstant(ZoneOffset.UTC) : time);
            }
            case LocalTime _ -> assertEquals(value, LocalTime.parse(text));
            case byte[] bytes -> {
                String latin = Pattern.compile("\\\\x(..)")
                        .matcher(text)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
                assertEquals(new String(bytes, StandardCharsets.ISO_8859_1), latin);
            }
            case long[] array -> assertSameValue(Arrays.stream(array).boxed().toList(), cell);
            case Collection<?> elements -> {
                assertEquals(elements.size(), cell.size());
                Iterator<JsonNode> cells = cell.elements();
                for (Object element : elements) {
                    assertSameValue(element, cells.next());
                }
            }
            case Map<?, ?> map -> {
                assertEquals(map.size(), cell.size());
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    assertSameValue(entry.getValue(), cell.get(entry.getKey().toString()));
                }
            }
            case Record _ -> {
                JsonNode object = cell.isTextual() ? JSON.readTree(text) : cell;
                assertEquals(
                        value instanceof Payment ? value.getClass().getName() : "",
                        object.path("@class").asText());
                for (RecordComponent field : value.getClass().getRecordComponents()) {
                    assertSameValue(field.getAccessor().invoke(value), object.get(field.getName()));
                }
            }
            default -> assertEquals(value.toString(), text);
        }
    }

    @Test
    void takesAWiderTypeOrTextInsteadOfRounding() throws IOException {
        try (Nodes nodes = start("uitto.entities.groups = 2")) {
            Instant late = Instant.parse("9999-12-31T23:59:59.999999Z");
            nodes.create(
                    EXTREME,
                    Map.of(
                            "1", new Extreme(new BigDecimal("1e30"), Instant.MAX, late, LocalTime.MAX),
                            "2", new Extreme(new BigDecimal("1e-10"), Instant.EPOCH, Instant.EPOCH, LocalTime.NOON)));

            Run run = nodes.run("sql", "select *, typeof(late) as type from Extreme where id = '1'", "--json");

            assertEquals(
                    List.of(
                            "{\"id\":\"1\",\"money\":\"1" + "0".repeat(30) + "\",\"never\":\"" + Instant.MAX
                                    + "\",\"late\":\"9999-12-31 23:59:59.999999\",\"fine\":\"23:59:59.999999999\",\"type\":\"TIMESTAMP\"}"),
                    run.lines());
            assertTrue(
                    run.err().contains("Extreme.money is text") && run.err().contains("Extreme.never is text"),
                    run::err);
        }
    }

    private static Times times(String dateTime, int length, int year) {
        OffsetDateTime time = OffsetDateTime.parse(dateTime);
        return new Times(
                time,
                time.toZonedDateTime(),
                Duration.ofMinutes(length),
                FiniteDuration.apply(length, TimeUnit.MINUTES),
                Period.ofDays(length),
                time.toOffsetTime(),
                Year.of(year),
                Duration.ofNanos(-length * 1_001L),
                ChronoUnit.FOREVER.getDuration());
    }

    /** As texts, all values of the first record would be the greater ones. */
    @Test
    void ordersTimesAndDurationsByTheirValuesInATableThatIsAKeyword() throws IOException {
        try (Nodes nodes = start("")) {
            nodes.create(
                    TIMES,
                    Map.of(
                            "1", times("2027-01-08T11:00+02:00", 9, 999),
                            "2", times("2027-01-08T10:00Z", 10, 2027)));

            Run run = nodes.run("sql", "select max(columns(* exclude (id, forever))) from \"Order\"", "--csv");

            assertEquals(
                    "2027-01-08 10:00:00,2027-01-08 10:00:00,00:10:00,00:10:00,10 days,10:00:00+00,2027,'-00:00:00.000009",
                    run.lines().get(1).replace("\"", ""));
            assertTrue(run.err().contains("Order.fine has only microseconds"), run::err);
            assertTrue(run.err().contains("Order.forever is text"), run::err);
            assertTrue(nodes.run("sql", "select * from Order").err().contains("double quotes: \"Order\""));
            assertTrue(nodes.run("sql").lines().stream().anyMatch(line -> line.matches("\"Order\" +\"offset\" .*")));
        }
    }

    private static Order order(String money, int count, Object mixed) {
        return new Order(
                scala.math.BigDecimal.exact(money),
                BigInt.apply(Long.MAX_VALUE),
                Option.apply(count),
                Option.apply(count == 9 ? 0.5f : null),
                Option.apply(mixed),
                new Range.Inclusive(count, 11, 1),
                Paid$.MODULE$,
                count == 9 ? OptionalInt.of(count) : OptionalInt.empty(),
                new Tax(Option.apply(new BigDecimal("0.1"))));
    }

    @Test
    void computesWithScalaTypesAndOptionalNumbers() throws IOException {
        try (Nodes nodes = start("uitto.entities.groups = 4")) {
            nodes.create(ORDER, Map.of("1", order("12345678901234567.89", 9, 1), "2", order("0.02", 10, "a")));

            Run run = nodes.run("sql", """
                    select sum(money), sum(huge), max(count), sum(rate), list(mixed::text order by id), min(range),
                    sum(maybe), sum(tax.rate) from Orders where status = 'Paid'""", "--csv");

            assertEquals(
                    "12345678901234567.91,18446744073709551614,10,0.5,\"[1, '\"\"a\"\"']\",\"[9, 10, 11]\",9,0.2",
                    run.lines().get(1));
        }
    }

    /** The order of a hash table depends on its class, its history and the process. */
    @Test
    void equalHashTablesAreEqualInSql() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            Set<Integer> numbers = Set.of(9, 10, 16, 33, 100, 1_000);
            Map<String, Set<String>> byName = Map.of("z", Set.of("q", "b", "aa"), "ab", Set.of(), "p", Set.of("x"));
            Map<Balance, Set<Integer>> json = Map.of(new Balance(1), numbers, new Balance(16), Set.of());
            nodes.create(
                    TABLES,
                    Map.of(
                            "jdk", new Tables(numbers, byName, json),
                            "hash", new Tables(new HashSet<>(numbers), new HashMap<>(byName), new HashMap<>(json)),
                            "linked", new Tables(new LinkedHashSet<>(List.of(10, 9)), Map.of(), Map.of())));

            Run run = nodes.run(
                    "sql",
                    "select distinct numbers, byName from Hashed where id <> 'linked'",
                    "select distinct json from Hashed where id <> 'linked'",
                    "select numbers from Hashed where id = 'linked'",
                    "--json");

            assertEquals(
                    List.of(
                            "{'numbers':[9,10,16,33,100,1000],'byName':{'ab':[],'p':['x'],'z':['aa','b','q']}}",
                            "{'json':[{'key':{'cents':16},'value':[]},{'key':{'cents':1},'value':[9,10,16,33,100,1000]}]}",
                            "{'numbers':[10,9]}"),
                    run.lines().stream().map(line -> line.replace('"', '\'')).toList());
        }
    }

    @Test
    void aQueryRoundsNoDecimalAndNoDayUnasked() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            LocalDateTime endOfYear = LocalDate.of(2026, 12, 31).atTime(LocalTime.MAX);
            Cash cash = new Cash(new BigDecimal("12345678901234567.89"), "");
            nodes.create(
                    BILL, Map.of("1", new Bill(new BigDecimal("19.99"), new BigDecimal("0.0725"), endOfYear, cash)));

            Run run = nodes.run(
                    "sql",
                    """
                    select least(net, rate), if(net > 0, 0.005, net), net * net * 2000000000, rate::decimal(38, 2),
                    payment.amount::decimal(38, 2), year(due), due::date, due from Bill""",
                    "select sum(net)::decimal(38, 4) from Bill union all select sum(rate) from Bill order by 1",
                    "--csv");
            Run sums = nodes.run("sql", "select sum(net) from Bill union all select sum(rate) from Bill");

            assertEquals(
                    "0.0725,0.005,799200200000.0000,0.07,12345678901234567.89,2026,\"2026-12-31\",\"2026-12-31 23:59:59.999999\"",
                    run.lines().get(1));
            assertEquals(List.of("0.0725", "19.9900"), run.lines().subList(4, 6));
            assertTrue(run.err().contains("Bill.due has only microseconds"), run::err);
            assertEquals(1, sums.exitCode());
            assertTrue(sums.err().contains("sum(x)::DECIMAL(38, 4)"), sums::err);
        }
    }

    @Test
    void hasTheRecordOrElseTheStoredFormOfASnapshotAdapter() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            nodes.create(BALANCE, Map.of("1", new Balance(5)));
            ClusterSharding.get(nodes.system("a"))
                    .entityRefFor(WALLET, "1")
                    .<Balance>ask(replyTo -> new SetBalance(new Balance(7), replyTo), Nodes.TIMEOUT)
                    .toCompletableFuture()
                    .join();

            assertEquals(
                    List.of("{\"id\":\"1\",\"cents\":5}", "{\"id\":\"1\",\"text\":\"7\"}"),
                    nodes.run("sql", "from Balance", "select * exclude (class) from Wallet", "--json")
                            .lines());
        }
    }

    @Test
    void hasTheFieldsOfAllClassesOfAState() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            nodes.records(PAYMENT).blocking().get("1");
            assertEquals(
                    List.of("\"id\",\"class\",\"amount\",\"note\",\"number\""),
                    nodes.run("sql", "from Payment", "--csv").lines());
            nodes.create(
                    PAYMENT,
                    Map.of("1", new Cash(new BigDecimal("0.125"), "tip"), "2", new Card(BigDecimal.TEN, 7, "4242")));

            assertEquals(
                    List.of(
                            "\"1\",\"" + Cash.class.getName() + "\",0.125,\"tip\",",
                            "\"2\",\"" + Card.class.getName() + "\",10.000,\"7\",\"4242\""),
                    nodes.run("sql", "from Payment order by id", "--csv")
                            .lines()
                            .subList(1, 3));
        }
    }
}
