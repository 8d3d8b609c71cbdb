package org.uitto.values;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.ImmutableList;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.Removed;

/** The values against which all code that takes values apart is tested. Stored digests depend on the names of the nested classes and their fields. */
@SuppressWarnings({"JavaUtilDate", "ArrayRecordComponent", "HidingField", "NullableOptional"
}) // Applications have such classes.
final class AwkwardValues {
    /**
     * A kind of value.
     *
     * @param factory returns different values for 1 and 2
     * @param change changes the first of them in place; null if it is immutable
     */
    record Row(
            String name, IntFunction<?> factory, @Nullable Consumer<Object> change) {
        Holder create(int number) {
            return new Holder(factory.apply(number));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    record Holder(Object value) {}

    record Texts(String[] all) {}

    sealed interface Move {}

    record Deposit(long cents) implements Move {}

    record Withdrawal(long cents) implements Move {}

    record Moves(List<Move> moves) {}

    enum Level {
        LOW,
        HIGH;

        @Override
        public String toString() {
            return "level";
        }
    }

    record Secret(int number) {
        @Override
        public String toString() {
            return "***";
        }
    }

    record Generic<T extends Move>(
            T bounded,
            List<? extends Secret> upper,
            List<Level> @Nullable [] array,
            List<? super Texts> lower,
            @Nullable ActorRef<Patch> replyTo) {}

    @Removed("old")
    record Patch(
            @Nullable Optional<String> unset,
            Optional<String> empty,
            long zero,
            @Formerly("sum") int count) {}

    static final class Initialized {
        final List<Integer> numbers = list(7);

        @Nullable
        String note = "initial";

        int count = 7;

        Initialized(int count) {
            this.count = count;
            this.note = null;
        }
    }

    static class Base {
        int count;
    }

    static final class Derived extends Base {
        int count;

        Derived(int count) {
            this.count = count;
        }
    }

    static final class Wrapped {
        final List<Integer> numbers = new ArrayList<>();
        final List<Integer> readOnly = Collections.unmodifiableList(numbers);

        Wrapped(int number) {
            numbers.add(number);
        }
    }

    @JsonIgnoreProperties("byClass")
    static final class Cached {
        int count;

        @JsonIgnore
        int byField = 1;

        int byGetter = 1;
        boolean byIsGetter = true;
        int byClass = 1;
        transient int byModifier = 1;

        Cached(int count) {
            this.count = count;
        }

        @JsonIgnore
        public int getByGetter() {
            return byGetter;
        }

        @JsonIgnore
        public boolean isByIsGetter() {
            return byIsGetter;
        }
    }

    static final class Full extends RuntimeException {
        private static final long serialVersionUID = 1;
        final List<Integer> guests;

        Full(List<Integer> guests) {
            super("full");
            this.guests = guests;
        }

        @Override
        public String getMessage() {
            return "The party is " + super.getMessage();
        }
    }

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
        final int firstGuest;

        Refused(Full cause) {
            super("refused", cause);
            firstGuest = cause.guests.getFirst();
        }

        Full full() {
            return (Full) Objects.requireNonNull(getCause());
        }
    }

    private AwkwardValues() {}

    static List<Row> all() {
        return Stream.of(jdkValues(), containers(), applicationClasses())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Row> jdkValues() {
        return List.of(
                immutable("Boolean", n -> n == 1),
                immutable("Byte", n -> (byte) n),
                immutable("Short", n -> (short) n),
                immutable("Character", n -> (char) ('a' + n)),
                immutable("Integer", n -> n),
                immutable("Long", n -> (long) n),
                immutable("Float", n -> n / 3f),
                immutable("Double", n -> n / 3.0),
                immutable("String", n -> "text" + n),
                immutable("BigInteger", n -> BigInteger.TEN.pow(400 * n)),
                immutable("BigDecimal", n -> BigDecimal.ONE.setScale(n)),
                immutable("MathContext", n -> new MathContext(n)),
                immutable("UUID", n -> new UUID(0, n)),
                immutable("Currency", n -> Currency.getInstance(n == 1 ? "EUR" : "SEK")),
                immutable("Locale", n -> n == 1 ? Locale.UK : Locale.US),
                immutable("URI", n -> URI.create("urn:item:" + n)),
                immutable("File", n -> new File("file" + n)),
                immutable("Path", n -> Path.of("file" + n)),
                immutable("Pattern", n -> Pattern.compile("a{" + n + "}")),
                immutable("Charset", n -> n == 1 ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16),
                immutable("Class", n -> n == 1 ? String.class : Long.class),
                immutable("InetSocketAddress", n -> InetSocketAddress.createUnresolved("localhost", n)),
                immutable("OptionalInt", n -> OptionalInt.of(n)),
                immutable("OptionalLong", n -> OptionalLong.of(n)),
                immutable("OptionalDouble", n -> OptionalDouble.of(n)),
                immutable("Instant", n -> Instant.ofEpochSecond(0, n)),
                immutable("Duration", n -> Duration.ofNanos(n)),
                immutable("Period", n -> Period.ofDays(n)),
                immutable("LocalDate", n -> LocalDate.ofEpochDay(n)),
                immutable("LocalTime", n -> LocalTime.ofNanoOfDay(n)),
                immutable("LocalDateTime", n -> LocalDateTime.of(2020, 1, n, 0, 0)),
                immutable("OffsetTime", n -> OffsetTime.of(LocalTime.NOON, ZoneOffset.ofHours(n))),
                immutable("OffsetDateTime", n -> Instant.EPOCH.atOffset(ZoneOffset.ofHours(n))),
                immutable("ZonedDateTime", n -> Instant.EPOCH.atZone(zone(n))),
                immutable("ZoneId", n -> zone(n)),
                immutable("ZoneOffset", n -> ZoneOffset.ofHours(n)),
                immutable("Year", n -> Year.of(n)),
                immutable("YearMonth", n -> YearMonth.of(2020, n)),
                immutable("MonthDay", n -> MonthDay.of(1, n)),
                immutable("Month", n -> Month.of(n)),
                immutable("DayOfWeek", n -> DayOfWeek.of(n)),
                mutable("Date", n -> new Date(n), date -> date.setTime(9)),
                mutable("Timestamp", n -> new Timestamp(n), time -> time.setTime(9)),
                mutable(
                        "Calendar",
                        n -> GregorianCalendar.from(Instant.ofEpochMilli(n).atZone(ZoneOffset.UTC)),
                        calendar -> calendar.setTimeInMillis(9)),
                mutable("TimeZone", n -> TimeZone.getTimeZone(zone(n)), zone -> zone.setID("other")),
                mutable("BitSet", n -> BitSet.valueOf(new long[] {n}), bits -> bits.set(9)),
                mutable("StringBuilder", n -> new StringBuilder("text" + n), text -> text.append(9)),
                mutable("AtomicBoolean", n -> new AtomicBoolean(n == 1), flag -> flag.set(false)),
                mutable("AtomicInteger", n -> new AtomicInteger(n), number -> number.set(9)),
                mutable("AtomicLong", n -> new AtomicLong(n), number -> number.set(9)));
    }

    private static List<Row> containers() {
        return List.of(
                mutable("bytes", n -> new byte[] {(byte) n}, bytes -> bytes[0] = 9),
                mutable("matrix", n -> new int[][] {{n}}, rows -> rows[0][0] = 9),
                mutable("array-of-texts", n -> new Texts(new String[] {"text" + n}), texts -> texts.all[0] = "other"),
                immutable("ByteString", n -> ByteString.fromString("text" + n)),
                mutable(
                        "Optional",
                        n -> Optional.of(list(n)),
                        optional -> optional.orElseThrow().add(9)),
                mutable("AtomicReference", n -> new AtomicReference<>(list(n)), reference -> reference.set(list(9))),
                mutable(
                        "map-entry",
                        n -> Map.entry("key", list(n)),
                        entry -> entry.getValue().add(9)),
                immutable("List.of", n -> List.of(n, 2)),
                immutable("Set.of", n -> Set.of(n, 7, 8)),
                mutable("EnumSet", n -> EnumSet.of(Month.of(n)), months -> months.add(Month.MAY)),
                mutable(
                        "TreeMap",
                        n -> new TreeMap<>(Map.of("key", list(n))),
                        map -> map.firstEntry().getValue().add(9)),
                immutable("unmodifiable-list", n -> Collections.unmodifiableList(list(n))),
                mutable(
                        "unmodifiable-map",
                        n -> Collections.unmodifiableMap(new HashMap<>(Map.of("key", list(n)))),
                        map -> map.values().forEach(each -> each.add(9))),
                mutable(
                        "unmodifiable-sorted-map",
                        n -> Collections.unmodifiableSortedMap(new TreeMap<>(Map.of("key", list(n)))),
                        map -> map.values().forEach(each -> each.add(9))),
                mutable(
                        "guava",
                        n -> ImmutableList.of(list(n)),
                        lists -> lists.getFirst().add(9)),
                mutable(
                        "vavr",
                        n -> io.vavr.collection.HashMap.of("key", list(n)),
                        map -> map.head()._2.add(9)),
                immutable("pcollections", n -> TreePVector.singleton(n)),
                mutable(
                        "scala-option",
                        n -> scala.Option.apply(list(n)),
                        option -> option.get().add(9)));
    }

    private static List<Row> applicationClasses() {
        return List.of(
                immutable("sealed-family", n -> new Moves(List.of(n == 1 ? new Deposit(5) : new Withdrawal(5)))),
                immutable("enum-with-toString", n -> n == 1 ? Level.LOW : Level.HIGH),
                immutable("key-with-toString", n -> Map.of(new Secret(n), "value")),
                immutable("generic-fields", n -> new Generic<>(new Deposit(n), List.of(), null, List.of(), null)),
                immutable("absent-fields", n -> new Patch(null, Optional.empty(), 0, n)),
                mutable("field-initializers", n -> new Initialized(n), value -> value.numbers.add(9)),
                mutable("hidden-field", n -> new Derived(n), value -> ((Base) value).count = 9),
                mutable("wrapper-of-a-field", n -> new Wrapped(n), value -> value.numbers.add(9)),
                mutable("ignored-by-jackson", n -> new Cached(n), value -> value.count = 9),
                mutable("exception", n -> new Full(list(n)), full -> full.guests.add(9)),
                mutable(
                        "exception-as-cause",
                        n -> new Refused(new Full(list(n))),
                        refused -> refused.full().guests.add(9)));
    }

    private static Row immutable(String name, IntFunction<?> factory) {
        return new Row(name, factory, null);
    }

    @SuppressWarnings("unchecked")
    private static <T> Row mutable(String name, IntFunction<T> factory, Consumer<T> change) {
        return new Row(name, factory, value -> change.accept((T) value));
    }

    private static List<Integer> list(int element) {
        return new ArrayList<>(List.of(element));
    }

    private static ZoneId zone(int number) {
        return ZoneId.of(number == 1 ? "Europe/Helsinki" : "Asia/Tokyo");
    }
}
