package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Tests schema evolution. A class is identified by its id, so another class under the same id acts as its next version.
 */
final class ChangedClassTest {
    private static final Map<List<Class<?>>, ActorSystem> SYSTEMS = new ConcurrentHashMap<>();

    record Paid(long net, long fee) implements KryoSerializable {}

    record PaidWithDiscount(
            long net,
            Optional<String> code,
            long discount,
            long fee,
            @Nullable String note) implements KryoSerializable {}

    record PaidWithOptions(OptionalInt count, long net, OptionalLong tip, long fee, OptionalDouble rate)
            implements KryoSerializable {}

    record PaidTurned(long fee, long net) implements KryoSerializable {}

    record PaidNet(long net) implements KryoSerializable {}

    record PaidCharge(long net, long charge) implements KryoSerializable {}

    record PaidFormerlyFee(long net, @Formerly("fee") long charge) implements KryoSerializable {}

    @Removed("fee")
    record PaidWithoutFee(long net, long charge) implements KryoSerializable {}

    record PaidInt(int net, long fee) implements KryoSerializable {}

    record PaidBoxed(Long net, long fee) implements KryoSerializable {}

    record Person(String name, List<String> friends) implements KryoSerializable {}

    record Numbers(List<Integer> all) implements KryoSerializable {}

    record LongNumbers(List<Long> all) implements KryoSerializable {}

    record NumbersCounted(java.util.Collection<Integer> all, int count) implements KryoSerializable {}

    record Invoice(String id, List<Paid> paid, Map<String, Paid> byName, Optional<Paid> last)
            implements KryoSerializable {}

    record InvoiceOfInts(String id, List<PaidInt> paid, Map<String, PaidInt> byName, Optional<PaidInt> last)
            implements KryoSerializable {}

    record InvoiceNext(
            String id,
            List<PaidWithDiscount> paid,
            Map<String, PaidWithDiscount> byName,
            Optional<PaidWithDiscount> last)
            implements KryoSerializable {}

    record Parcel(String id, Object inside, Paid paid) implements KryoSerializable {}

    @Removed("inside")
    record ParcelEmpty(String id, Paid paid) implements KryoSerializable {}

    record Unheard(int number, Level level, List<Object> more) {}

    enum Level {
        LOW,
        HIGH
    }

    enum LevelNext {
        HIGH,
        MIDDLE,
        @Formerly("LOW")
        LITTLE
    }

    enum LevelRenamed {
        LITTLE,
        HIGH
    }

    record Alarm(Level level) implements KryoSerializable {}

    record AlarmNext(LevelNext level) implements KryoSerializable {}

    record AlarmRenamed(LevelRenamed level) implements KryoSerializable {}

    enum LevelMerged {
        @Formerly("LOW")
        HIGH
    }

    record Counts(Map<Object, Integer> byLevel) implements KryoSerializable {}

    static class Shelf implements KryoSerializable {
        Map<String, Integer> pieces = new HashMap<>(Map.of("hammer", 1));
    }

    static class ShelfSorted implements KryoSerializable {
        TreeMap<String, Integer> pieces = new TreeMap<>();
    }

    static class Idle implements KryoSerializable {
        static final Idle INSTANCE = new Idle();
    }

    static class Lively implements KryoSerializable {
        static final Lively NONE = new Lively() {};
    }

    static class Account implements KryoSerializable {
        long balance;
        int branch;

        @Nullable
        String owner;
    }

    static class AccountNext implements KryoSerializable {
        int age;
        long balance;

        @Nullable
        String owner;
    }

    /** A system in which the first of {@code types} has the id 2000, the next 2001 and so on; null leaves one out. */
    private static ActorSystem with(@Nullable Class<?>... types) {
        return SYSTEMS.computeIfAbsent(Arrays.asList(types), _ -> {
            StringBuilder lines = new StringBuilder("pekko.loglevel = OFF, pekko.stdout-loglevel = OFF\n");
            for (int i = 0; i < types.length; i++) {
                Class<?> type = types[i];
                if (type != null) {
                    lines.append("uitto.kryo.registrations.\"" + type.getName() + "\" = " + (2000 + i) + "\n");
                }
            }
            return ActorSystem.create(
                    "changed", ConfigFactory.parseString(lines.toString()).withFallback(ConfigFactory.load()));
        });
    }

    @AfterAll
    static void stop() {
        SYSTEMS.values().forEach(ActorSystem::terminate);
        SYSTEMS.clear();
    }

    /** {@code written}, stored in one system and read in the other. */
    private static Object read(ActorSystem before, Object written, ActorSystem after) {
        Serialization serialization = SerializationExtension.get(before);
        Serializer serializer = serialization.findSerializerFor(written);
        return SerializationExtension.get(after)
                .deserialize(
                        serializer.toBinary(written),
                        serializer.identifier(),
                        Serializers.manifestFor(serializer, written))
                .get();
    }

    private static Object read(Object written, Class<?> next) {
        return read(with(written.getClass()), written, with(next));
    }

    private static void assertRefused(Object written, Class<?> next, String... words) {
        assertRefused(with(written.getClass()), written, with(next), words);
    }

    private static void assertRefused(ActorSystem before, Object written, ActorSystem after, String... words) {
        Exception refusal = assertThrows(UnreadableBytesException.class, () -> read(before, written, after));
        for (String word : words) {
            assertTrue(
                    Objects.requireNonNull(refusal.getMessage()).contains(word),
                    () -> "\"" + word + "\" is not in: " + refusal.getMessage());
        }
    }

    @Test
    void rejectsChangesThatWouldLoseOrMisreadData() {
        assertRefused(new Shelf(), ShelfSorted.class, "The field pieces", "java.util.TreeMap", "java.util.HashMap");
        assertRefused(
                with(Counts.class, Level.class),
                new Counts(Map.of(Level.LOW, 3, Level.HIGH, 5)),
                with(Counts.class, LevelMerged.class),
                "Two entries of a map have the same key after deserialization, HIGH");
    }

    @Test
    void preservesSingletonIdentity() {
        assertSame(Idle.INSTANCE, read(Idle.INSTANCE, Idle.class));
        assertEquals(Lively.class, read(new Lively(), Lively.class).getClass());
    }

    record Box(List<Object> things) implements KryoSerializable {}

    @Test
    void bytesDoNotDependOnEarlierValues() {
        ActorSystem system = with(Box.class, Paid.class);
        Box empty = new Box(List.of());
        Serializer serializer = SerializationExtension.get(system).findSerializerFor(empty);

        byte[] before = serializer.toBinary(empty);
        serializer.toBinary(new Box(List.of(new Paid(1, 2))));

        assertArrayEquals(before, serializer.toBinary(empty));
    }

    @Test
    void addedComponentsGetDefaultValues() {
        assertEquals(
                new PaidWithDiscount(10_000, Optional.empty(), 0, 250, null),
                read(new Paid(10_000, 250), PaidWithDiscount.class));
        assertEquals(
                new PaidWithOptions(OptionalInt.empty(), 10_000, OptionalLong.empty(), 250, OptionalDouble.empty()),
                read(new Paid(10_000, 250), PaidWithOptions.class));
    }

    @Test
    void theOrderOfComponentsMayChange() {
        assertEquals(new PaidTurned(250, 10_000), read(new Paid(10_000, 250), PaidTurned.class));
    }

    @Test
    void skipsAnUnknownComponentOnlyWithoutAValue() {
        assertEquals(new PaidNet(10_000), read(new Paid(10_000, 0), PaidNet.class));
        assertRefused(new Paid(10_000, 250), PaidNet.class, "field fee", "@Removed(\"fee\")");
        assertRefused(new PaidWithDiscount(1, Optional.of("summer"), 0, 4, null), Paid.class, "field code");
    }

    @Test
    void renamedComponentRequiresAnAnnotation() {
        assertRefused(
                new Paid(10_000, 250),
                PaidCharge.class,
                "fee (long) of " + PaidCharge.class.getName(),
                "@Formerly(\"fee\")",
                "@Removed(\"fee\")");
        assertEquals(new PaidFormerlyFee(10_000, 250), read(new Paid(10_000, 250), PaidFormerlyFee.class));
        assertEquals(new PaidWithoutFee(10_000, 0), read(new Paid(10_000, 250), PaidWithoutFee.class));
    }

    @Test
    void oldClassReadsARenamedComponent() {
        assertEquals(new Paid(10_000, 250), read(new PaidFormerlyFee(10_000, 250), Paid.class));
        assertRefused(new PaidWithoutFee(10_000, 0), Paid.class, "A release has removed fee");
    }

    @Test
    void anotherTypeIsReadExactlyOrRefused() {
        assertRefused(new Paid(1L << 31, 250), PaidInt.class, "net", PaidInt.class.getName(), "int, not long");
        assertEquals(new Paid(10_000, 250), read(new PaidInt(10_000, 250), Paid.class));
        assertEquals(new PaidBoxed(10_000L, 250), read(new Paid(10_000, 250), PaidBoxed.class));
        assertRefused(new Numbers(List.of()), LongNumbers.class, "all", "List<Long>, not List<Integer>");
    }

    @Test
    void collectionTypeMayBeWidened() {
        assertEquals(new NumbersCounted(List.of(1, 2), 0), read(new Numbers(List.of(1, 2)), NumbersCounted.class));
    }

    @Test
    void anotherClassUnderTheSameIdIsRefused() {
        assertRefused(new Paid(10_000, 250), Person.class, "id 2000", Person.class.getName());
        assertRefused(new Paid(10_000, 250), Account.class, "id 2000", Account.class.getName());
        assertRefused(new Person("ann", List.of()), Level.class, "id 2000", Level.class.getName());
    }

    @Test
    void recordsWithinOthersMayChangeToo() {
        Paid paid = new Paid(10_000, 250);
        PaidWithDiscount next = new PaidWithDiscount(10_000, Optional.empty(), 0, 250, null);

        assertEquals(
                new InvoiceNext("i", List.of(next, next), Map.of("a", next), Optional.of(next)),
                read(
                        with(Invoice.class, Paid.class),
                        new Invoice("i", List.of(paid, paid), Map.of("a", paid), Optional.of(paid)),
                        with(InvoiceNext.class, PaidWithDiscount.class)));
        assertRefused(
                with(Invoice.class, Paid.class),
                new Invoice("i", List.of(new Paid(1L << 31, 250)), Map.of(), Optional.empty()),
                with(InvoiceOfInts.class, PaidInt.class),
                "net",
                "int, not long");
    }

    @Test
    void skippedComponentsMayContainRemovedClasses() {
        Paid paid = new Paid(10_000, 250);
        Unheard unheard =
                new Unheard(1, Level.HIGH, List.of("a", new Unheard(2, Level.LOW, List.of()), Optional.of(3L)));

        for (Object inside :
                Arrays.asList(unheard, List.of(unheard), Map.of(1, unheard), null, Level.LOW, 'c', 1.5, paid)) {
            assertEquals(
                    new ParcelEmpty("p", paid),
                    read(
                            with(Parcel.class, Paid.class, Unheard.class, Level.class),
                            new Parcel("p", inside, paid),
                            with(ParcelEmpty.class, Paid.class)));
        }
    }

    @Test
    void constantsAreKnownByTheirNames() {
        ActorSystem before = with(Alarm.class, Level.class);
        ActorSystem after = with(AlarmNext.class, LevelNext.class);

        assertEquals(new AlarmNext(LevelNext.HIGH), read(before, new Alarm(Level.HIGH), after));
        assertEquals(new AlarmNext(LevelNext.LITTLE), read(before, new Alarm(Level.LOW), after));
        assertRefused(
                before,
                new Alarm(Level.LOW),
                with(AlarmRenamed.class, LevelRenamed.class),
                LevelRenamed.class.getName(),
                "LOW",
                "@Formerly(\"LOW\")",
                "if it was removed, put it back");
    }

    @Test
    void fieldsOfOrdinaryClassesAreKnownByTheirNames() {
        Account account = new Account();
        account.balance = 5;
        account.branch = 7;
        account.owner = "ann";

        assertRefused(account, AccountNext.class, "branch (int)", "age is new");

        ActorSystem after = with(PlainAccount.class);
        PlainAccount read = (PlainAccount) read(with(Account.class), account, after);
        assertEquals("ann", read.owner);
        assertEquals(5, read.balance);
        assertEquals(Optional.empty(), read.agent);
        assertEquals(OptionalInt.empty(), read.limit);
    }

    @Removed("branch")
    @NotMigrated("branch")
    static class PlainAccount implements KryoSerializable {
        Optional<String> agent = Optional.empty();
        long balance;

        @Nullable
        OptionalInt limit;

        @Nullable
        String owner;
    }

    /** Deserializes bytes that the first release wrote; see {@link #with}. */
    private static Object readReleased(String hex, int id, @Nullable Class<?>... types) throws Exception {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return ((KryoSerializer) SerializationExtension.get(with(types)).serializerFor(Paid.class))
                .fromBinary(bytes, String.valueOf(id));
    }

    @Test
    void readsDataOfTheFirstRelease() throws Exception {
        assertEquals(new Paid(10_000, 250), readReleased("02a09c01f403", 2000, Paid.class));
        assertEquals(
                new Invoice("i", List.of(new Paid(1, 2)), Map.of("a", new Paid(3, 4)), Optional.of(new Paid(5, 6))),
                readReleased("0482693301d10f02020435010a8261d10f02060829d10f020a0c", 2001, Paid.class, Invoice.class));
        assertEquals(new Alarm(Level.HIGH), readReleased("01d30f484947c8", 2003, null, null, Level.class, Alarm.class));
        Account account = (Account) readReleased("0a0e616eee", 2004, null, null, null, null, Account.class);
        assertEquals("5 7 ann", account.balance + " " + account.branch + " " + account.owner);
    }

    @Test
    void firstReleaseDataMayLackTrailingComponents() throws Exception {
        assertEquals(new PaidThenTip(10_000, 250, 0), readReleased("02a09c01f403", 2000, PaidThenTip.class));
        assertThrows(UnreadableBytesException.class, () -> readReleased("02a09c01f403", 2000, PaidNet.class));
    }

    record PaidThenTip(long net, long fee, long tip) implements KryoSerializable {}

    @Test
    void valueBytesAreCompatibleWithTheFirstRelease() throws Exception {
        KryoCodec codec = KryoCodec.get(with(Paid.class));

        assertEquals("02a09c01f403", HexFormat.of().formatHex(codec.toBytes(new Paid(10_000, 250))));
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Sealed(byte[] bytes) implements KryoSerializable {}

    @Test
    void serializedValueMayBeNestedInAnother() throws Exception {
        ActorSystem system = with(Sealed.class, Paid.class);
        Serializer serializer = SerializationExtension.get(system).serializerFor(Paid.class);
        byte[] inner = serializer.toBinary(new Paid(1, 2));

        Sealed read = (Sealed) read(system, new Sealed(inner), system);

        assertEquals(new Paid(1, 2), ((KryoSerializer) serializer).fromBinary(read.bytes, "2001"));
    }
}
