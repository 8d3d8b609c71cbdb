package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Uses;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Each edit of a class is read exactly or refused, in both directions, and the comparison of the schemas predicts which. Another class
 * under the same id acts as another version.
 */
@SuppressWarnings({"NullAway", "NullOptional", "UnusedVariable"}) // Null is one of the stored values.
final class ClassEditsTest {
    private static final int ID = 2000;
    private static final Map<List<Class<?>>, ActorSystem<?>> SYSTEMS = new HashMap<>();

    @AfterAll
    static void stop() {
        SYSTEMS.values().forEach(ActorSystem::terminate);
        SYSTEMS.clear();
    }

    private static KryoCodec codec(Class<?>... types) {
        return KryoCodec.get(SYSTEMS.computeIfAbsent(
                List.of(types),
                _ -> CodecTest.startSystem(IntStream.range(0, types.length)
                        .mapToObj(i -> "uitto.kryo.registrations.\"" + types[i].getName() + "\" = " + (ID + i))
                        .collect(Collectors.joining("\n")))));
    }

    private Object read(Object value, Class<?> reader) throws KryoSerializationException {

        byte[] bytes = StoredValue.of(codec(value.getClass()).rest(value)).toBytes();
        return StoredValue.ofBytes(bytes, codec(reader)).value(codec(reader));
    }

    private void assertReads(Object stored, Object expected) throws KryoSerializationException {
        assertEquals(expected, read(stored, expected.getClass()));
        assertEquals(Optional.empty(), obstacleTo(stored, expected.getClass()));
        assertFalse(compare(expected.getClass(), stored.getClass()).contains("UNREADABLE"));
    }

    private void assertBothWays(Object one, Object other) throws KryoSerializationException {
        assertReads(one, other);
        assertReads(other, one);
    }

    /** Returns what a voter with the class {@code reader} replies to a leader that wants to log {@code stored}. */
    private static Optional<String> obstacleTo(Object stored, Class<?> reader) {
        Uses writer = codec(stored.getClass()).uses();
        Set<Uses.Use> found = new HashSet<>();
        writer.collect(stored, found);
        return found.stream()
                .flatMap(use -> codec(reader).uses().obstacleTo(writer.describe(use)).stream())
                .findFirst();
    }

    /** Also asserts that a voter objects before the value is stored. */
    private void assertRefusedInAdvance(Object stored, Class<?> reader, String words) {
        assertRefused(stored, reader, words);
        assertTrue(obstacleTo(stored, reader).isPresent());
    }

    private void assertRefused(Object stored, Class<?> reader, String words) {
        String refusal = "" + assertThrows(UnreadableBytesException.class, () -> read(stored, reader));
        assertTrue(refusal.contains(words), refusal);
        assertTrue(
                compare(reader, stored.getClass()).matches(".*(UNREADABLE|SOME_VALUES|UNKNOWN_FIELD|DROPPED_FIELD).*"));
    }

    private static String compare(Class<?> reader, Class<?>... writers) {
        return compare(
                reader,
                Stream.of(writers).map(writer -> codec(writer).describe(ID)).toList());
    }

    private static String compare(Class<?> reader, List<ClassSchema> stored) {
        return codec(reader).incompatibilities(stored).stream()
                .map(each -> (each.kind() + " " + each.part()).strip())
                .collect(Collectors.joining(", "));
    }

    record Price(long price) {}

    record Extended(
            boolean a,
            char b,
            int c,
            float d,
            double e,
            String f,
            Long g,
            Optional<String> h,
            OptionalInt i,
            scala.Option<String> j,
            long price) {}

    @Test
    void anUnknownFieldIsSkippedOnlyWithItsDefault() throws Exception {
        assertBothWays(
                new Price(5),
                new Extended(
                        false,
                        '\0',
                        0,
                        0,
                        0,
                        null,
                        null,
                        Optional.empty(),
                        OptionalInt.empty(),
                        scala.Option.empty(),
                        5));
        Object[] values = {true, 'b', 1, -0f, -0d, "", 0L, Optional.of(""), OptionalInt.of(0), scala.Option.apply("")};
        var components = Extended.class.getRecordComponents();
        for (int i = 0; i < values.length; i++) {
            Object[] arguments = Stream.of(components)
                    .map(component -> RecordField.absent(component.getType()))
                    .toArray();
            arguments[i] = values[i];
            assertRefusedInAdvance(
                    Extended.class.getDeclaredConstructors()[0].newInstance(arguments),
                    Price.class,
                    "a value in the field " + components[i].getName() + ",");
        }
        assertRefusedInAdvance(
                new Extended(false, '\0', 0, 0, 0, null, null, null, OptionalInt.empty(), scala.Option.empty(), 5),
                Price.class,
                "a value in the field h,");
    }

    /** Has the usual ways to write a default, beside a check that would reject a made-up price. */
    record Defaulted(
            long price,
            List<String> tags,
            String unit,
            int limit,
            long fee,
            boolean isNew,
            Duration grace,
            Set<String> roles) {
        static final Duration GRACE = Duration.ofDays(3);

        Defaulted {
            if (price != 5) {
                throw new IllegalArgumentException();
            }
            tags = tags == null ? List.of() : List.copyOf(tags);
            unit = unit != null && !unit.isBlank() ? unit : "EUR";
            if (limit <= 0) {
                limit = 100;
            }
            fee = fee == 0 ? 250 : fee;
            grace = Objects.requireNonNullElse(grace, GRACE);
            if (roles == null) {
                roles = new HashSet<>();
            }
            roles = Set.copyOf(roles);
        }
    }

    record Computed(long price, long cents) {
        Computed {
            cents = cents == 0 ? 100 * price : cents;
        }
    }

    record Conditional(long price, long cents) {
        Conditional {
            if (price > 0 && cents == 0) {
                cents = 100;
            }
        }
    }

    record Timed(long price, Instant at) {
        @SuppressWarnings("TimeInStaticInitializer") // It differs between nodes.
        static final Instant STARTED = Instant.now();

        Timed {
            at = at == null ? STARTED : at;
        }
    }

    static final class Capped {
        long price = 5;
        int limit = 100;
    }

    @Test
    void aConstantThatTheClassGivesToOldDataCountsAsTheDefault() throws Exception {
        assertBothWays(new Price(5), new Defaulted(5, null, null, 0, 0, false, null, null));
        assertRefusedInAdvance(
                new Defaulted(5, List.of("a"), null, 0, 0, false, null, null), Price.class, "field tags");
        assertRefusedInAdvance(new Defaulted(5, null, "EURO", 0, 0, false, null, null), Price.class, "field unit");
        assertRefusedInAdvance(new Defaulted(5, null, null, 101, 0, false, null, null), Price.class, "field limit");

        Capped capped = new Capped();
        assertReads(capped, new Price(5));
        capped.limit = 0;
        assertRefusedInAdvance(capped, Price.class, "field limit");
    }

    @Test
    void aComputedValueIsNoDefault() {
        assertRefusedInAdvance(new Computed(5, 0), Price.class, "field cents");
        assertRefusedInAdvance(new Conditional(5, 0), Price.class, "field cents");
        assertRefusedInAdvance(new Timed(5, null), Price.class, "field at");
    }

    record Narrow(int a, long b, float c, Integer d, String e, short f) {}

    record Wide(long a, Long b, double c, Long d, Object e, double f) {}

    @Test
    void widensEveryValueAndNarrowsThoseThatFit() throws Exception {
        assertBothWays(
                new Narrow(Integer.MIN_VALUE, 2, 0.1f, 4, "e", (short) -6),
                new Wide(Integer.MIN_VALUE, 2L, 0.1f, 4L, "e", -6));
        assertBothWays(new Narrow(0, 0, Float.NaN, null, null, (short) 0), new Wide(0, 0L, Double.NaN, null, null, 0));
        assertEquals("", compare(Wide.class, Narrow.class));
        assertRefused(new Wide(1L << 31, 0L, 0, null, null, 0), Narrow.class, "int, not long");
        assertRefused(new Wide(0, null, 0, null, null, 0), Narrow.class, "stored null");
        assertRefused(new Wide(0, 0L, 0.1, null, null, 0), Narrow.class, "float, not double");
        assertRefused(new Wide(0, 0L, 0, 1L << 32, null, 0), Narrow.class, "Integer, not Long");
        assertRefused(new Wide(0, 0L, 0, null, 7, 0), Narrow.class, "String, not Object");
        assertRefused(new Wide(0, 0L, 0, null, null, 0.5), Narrow.class, "short, not double");
    }

    static final class Plain {
        final int a;
        Long b = 2L;
        float c = 3;
        long d = 4;
        String e = "e";
        byte f = 6;

        Plain(int a) {
            this.a = a;
        }
    }

    @Test
    void aClassBecomesARecordAndBack() throws Exception {
        assertReads(new Plain(1), new Wide(1, 2L, 3, 4L, "e", 6));
        Plain read = (Plain) read(new Wide(7, 8L, 9, 10L, "x", 11), Plain.class);
        assertEquals(List.of(7, 8L, 9f, 10L, "x", (byte) 11), List.of(read.a, read.b, read.c, read.d, read.e, read.f));
        assertRefused(new Wide(7, 8L, 9, 10L, 1, 11), Plain.class, "String, not Object");
    }

    static final class Initialized {
        long price;
        long at = System.nanoTime();
        final UUID id = UUID.randomUUID();
        Optional<Long> since = Optional.of(at);
        List<Long> times = List.of(at);
        final List<String> tags = new ArrayList<>();
    }

    @Test
    void anAddedFieldKeepsNoResultOfAnInitializerThatMayVary() throws Exception {
        Initialized read = (Initialized) read(new Price(5), Initialized.class);

        assertEquals(
                Arrays.asList(5L, 0L, null, Optional.empty(), null, List.of()),
                Arrays.asList(read.price, read.at, read.id, read.since, read.times, read.tags));
    }

    record Reused(long price, @Formerly("price") long net) {}

    record Unannotated(long net, long price) {}

    record RenamedAgain(@Formerly({"price", "net"}) long amount, long price) {}

    record Shifted(
            @Formerly("net") long price, @Formerly("price") long gross) {}

    record Exchanged(
            @Formerly("net") long price, @Formerly("price") long net) {}

    @Removed("price")
    record Replaced(@Formerly("net") long price) {}

    record BothRenamed(
            @Formerly("price") long gross,
            @Formerly("price") long net) {}

    @Test
    void aRenamedFieldKeepsItsValuesIfItsNameIsReused() throws Exception {
        assertBothWays(new Price(5), new Reused(0, 5));
        assertRefusedInAdvance(new Reused(7, 5), Price.class, "a value in the field price");
        assertBothWays(new Reused(7, 5), new Unannotated(5, 7));
        assertBothWays(new Reused(7, 5), new RenamedAgain(5, 7));
        assertBothWays(new Price(5), new RenamedAgain(5, 0));
        assertBothWays(new Reused(7, 5), new BothRenamed(7, 5));
        assertBothWays(new Unannotated(5, 7), new Shifted(5, 7));
        assertReads(new Unannotated(5, 7), new Replaced(5));
        assertReads(new Unannotated(5, 7), new Exchanged(5, 7));
    }

    @Test
    void refusesANameThatMayMeanTwoFields() {
        assertRefused(new Exchanged(5, 7), Unannotated.class, "two components");
        assertRefused(new Price(5), BothRenamed.class, "two components");
        assertEquals("", compare(RenamedAgain.class, Price.class, Reused.class, Unannotated.class));
        assertEquals("UNKNOWN_FIELD price", compare(Price.class, Price.class, Reused.class));
        assertEquals("UNREADABLE price", compare(Unannotated.class, Price.class, Reused.class));
    }

    enum Phase {
        OPEN,
        DONE
    }

    enum PhaseReused {
        OPEN,
        @Formerly("OPEN")
        ACTIVE,
        DONE
    }

    enum PhaseUnannotated {
        OPEN,
        ACTIVE,
        DONE
    }

    enum PhaseMerged {
        @Formerly("OPEN")
        DONE
    }

    enum PhaseReplaced {
        @Formerly({"OPEN", "DONE"})
        ANY
    }

    enum PhaseExchanged {
        @Formerly("DONE")
        OPEN,
        @Formerly("OPEN")
        DONE
    }

    @Test
    void aRenamedConstantIsReadInBothDirections() throws Exception {
        assertBothWays(Phase.OPEN, PhaseReused.ACTIVE);
        assertReads(PhaseReused.OPEN, PhaseReused.OPEN);
        assertBothWays(Phase.DONE, PhaseMerged.DONE);
        assertReads(Phase.OPEN, PhaseMerged.DONE);
        assertReads(Phase.OPEN, PhaseExchanged.DONE);
        assertReads(PhaseExchanged.DONE, PhaseExchanged.DONE);
        assertRefused(PhaseReused.OPEN, Phase.class, "a new one that reuses");
        assertRefused(PhaseReused.OPEN, PhaseUnannotated.class, "Keep @Formerly(\"OPEN\") on ACTIVE");
        assertRefusedInAdvance(PhaseReplaced.ANY, Phase.class, "has no constant ANY");
        assertRefused(PhaseExchanged.DONE, Phase.class, "two constants");
    }

    @SchemaVersion(value = 2, oldestReadable = 2)
    record Migrated(long price) {}

    @Test
    void refusesAVersionThatTheClassNoLongerReads() {
        assertRefused(new Price(5), Migrated.class, "oldestReadable = 2");
    }

    @Removed("cents")
    record Dropped(long price) {}

    @Test
    void refusesAHigherVersionAndDataWithoutAFieldThatItsWriterHasRemoved() {
        assertRefusedInAdvance(new Migrated(5), Price.class, "keep its @SchemaVersion(2)");
        assertRefusedInAdvance(new Dropped(5), Computed.class, "A release has removed cents");
    }

    record Faulty(String a, int b, double renamed, List<String> d) {}

    record Order(long price, List<Line> lines) {}

    record Line(Phase phase) {}

    @Test
    void listsAllIncompatibilitiesAtOnce() {
        assertEquals(
                "UNREADABLE a, SOME_VALUES b, UNREADABLE d, UNREADABLE c, UNKNOWN_FIELD e, UNREADABLE f",
                compare(Faulty.class, Narrow.class));
        assertEquals("DROPPED_FIELD price", compare(Unannotated.class, Replaced.class));
    }

    @Test
    void needsNoClassThatOnlySkippedFieldsDeclare() {
        List<ClassSchema> stored = Stream.of(ID, ID + 1, ID + 2)
                .map(codec(Order.class, Line.class, Phase.class)::describe)
                .toList();

        assertEquals("UNKNOWN_FIELD lines", compare(Price.class, stored));
        assertEquals("UNKNOWN_CLASS, UNKNOWN_CLASS", compare(Price.class, stored.subList(1, 3)));
    }

    record Anything(Map<String, List<Object>> all) {}

    record Texts(Map<String, List<String>> all) {}

    @Test
    void refusesAnElementThatDoesNotFit() throws Exception {
        assertBothWays(new Anything(Map.of("a", List.of("b"))), new Texts(Map.of("a", List.of("b"))));
        assertRefused(new Anything(Map.of("a", List.of("b", 1))), Texts.class, "does not fit");
    }

    record RenamedOtherwise(@Formerly("price") long amount) {}

    @Test
    void aReplicaRemembersAFormerNameThatWasReused() throws Exception {
        read(new Price(5), Reused.class);
        ClassSchema oldest = codec(Price.class).describe(ID);

        for (Class<?> reader : List.of(Unannotated.class, RenamedAgain.class, RenamedOtherwise.class, Price.class)) {
            ClassVersions versions = codec(reader, Phase.class).schemas().versions();
            versions.restore(codec(Reused.class).schemas().versions().toBytes());

            assertEquals(
                    reader == Unannotated.class ? Optional.of(true) : Optional.empty(),
                    versions.missingMigration(_ -> oldest).map(text -> text.contains("Keep net with @Formerly")));
        }
    }

    static class Stamped {
        long second = Instant.now().getEpochSecond();
    }

    static final class Limited extends Stamped {
        static final Duration GRACE = Duration.ofDays(3);
        static final List<String> ROLES = List.of("guest");
        static final long STARTED = System.currentTimeMillis();

        long price;
        int limit = 100;
        String day = LocalDate.now(ZoneOffset.UTC).toString();
        Duration grace = GRACE;
        long started = STARTED;
        Phase phase = Phase.OPEN;
        long deadline = second + limit;
        List<String> roles = new ArrayList<>(ROLES);
        Price fee = new Price(2L * limit);
        BigDecimal credit = BigDecimal.TEN;
    }

    @Test
    void anAddedFieldKeepsAConstantInitializer() throws Exception {
        Limited read = (Limited) read(new Price(5), Limited.class);

        assertEquals(
                List.of(100, Limited.GRACE, Phase.OPEN, Limited.ROLES, new Price(200), BigDecimal.TEN),
                Arrays.asList(read.limit, read.grace, read.phase, read.roles, read.fee, read.credit));
        assertEquals(
                Arrays.asList(0L, null, 0L, 0L), Arrays.asList(read.second, read.day, read.started, read.deadline));
    }

    @SuppressWarnings("serial")
    static final class Page extends ArrayList<String> {
        int limit = 10;
    }

    @Test
    void aCollectionIsNotWrittenWithAFieldThatWouldBeLost() throws Exception {
        Page page = new Page();
        page.add("a");
        assertEquals(page, read(page, Page.class));

        page.limit = 0;

        String error = "" + assertThrows(KryoSerializationException.class, () -> read(page, Page.class));
        assertTrue(error.contains("limit") && error.contains("only its elements"), error);
    }
}
