package org.uitto.replicated.internal.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.DIFFERENT;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.INCOMPARABLE;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.SAME;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.UNRECOGNIZED;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Constructor;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Removed;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.FirstCommand.Match;
import org.uitto.replicated.internal.part.KeyOwner;

/** Compares commands between two releases of an application, each of which may be a caller or a leader. */
@SuppressWarnings("NullableOptional") // Applications have such commands.
class FirstCommandTest {
    public interface Json {}

    public static final class Old {
        enum Speed {
            SLOW,
            FAST
        }

        record Line(String item, int count) {}

        record Order(List<Line> lines, long cents, Speed speed, ActorRef<String> replyTo) {}

        record Pay(long cents, long fee) {}

        record Refund(long cents, long fee) {}

        record Tip(long cents) {}

        record Plan(Collection<String> stops, Set<String> tags, LinkedHashMap<String, Integer> legs, Object any) {}

        record Login(String user, @JsonIgnore String password) {}

        record Sent(@Formerly("sum") long cents) {}

        record Patch(@Nullable Optional<String> note, long price) {}

        record Offer(long price) {}

        record Tours(List<Plan> plans) {}

        public record Rename(String name, int age, Collection<String> roles, Map<String, Integer> scores)
                implements Json {}
    }

    public static final class New {
        enum Pace {
            FAST,
            MEDIUM,
            @Formerly("SLOW")
            RELAXED
        }

        record Position(int count, @Formerly("item") String article) {}

        record Purchase(
                ActorRef<String> replyTo,
                Pace speed,
                @Formerly("cents") long price,
                Collection<Position> lines,
                Optional<String> note,
                boolean isGift) {}

        @Removed("fee")
        record Pay(long cents) {}

        record Refund(long cents, long fee) {}

        record Tip(long cents, int percent, @Nullable String currency) {
            Tip {
                currency = currency == null ? "EUR" : currency;
            }
        }

        record Plan(Collection<String> stops, Set<String> tags, LinkedHashMap<String, Integer> legs, Object any) {}

        record Login(String user, @JsonIgnore String password) {}

        record Sent(long cents) {}

        record Patch(@Nullable Optional<String> note, long price, int added) {}

        record Offer(long price, @Formerly("price") long net) {}

        public record SetName(
                String first, String last, long age, Collection<String> roles, Map<String, Integer> scores)
                implements Json {}
    }

    /** Splits the name. */
    public static final class Forward extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public String transformClassName(int fromVersion, String className) {
            return New.SetName.class.getName();
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            String[] names = ((ObjectNode) json).remove("name").asText().split(" ", 2);
            return ((ObjectNode) json).put("first", names[0]).put("last", names[1]);
        }
    }

    /** Joins the names. */
    public static final class Backward extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 1;
        }

        @Override
        public int supportedForwardVersion() {
            return 2;
        }

        @Override
        public String transformClassName(int fromVersion, String className) {
            return Old.Rename.class.getName();
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return ((ObjectNode) json)
                    .put(
                            "name",
                            json.get("first").asText() + " " + json.get("last").asText());
        }
    }

    private record Release(ActorSystem<Void> system, KryoCodec kryo, ValueCodec values) {
        static Release of(Class<?> migration, Class<?>... classes) {
            StringBuilder settings = new StringBuilder("""
                    pekko.actor.serialization-bindings."%s" = jackson-cbor
                    pekko.serialization.jackson.migrations { "%s" = "%4$s", "%s" = "%4$s" }
                    """.formatted(
                            Json.class.getName(),
                            Old.Rename.class.getName(),
                            New.SetName.class.getName(),
                            migration.getName()));
            for (int i = 0; i < classes.length; i++) {
                settings.append("uitto.kryo.registrations.\"%s\" = %d\n".formatted(classes[i].getName(), 9000 + i));
            }
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "release",
                    ConfigFactory.parseString(settings.toString()).withFallback(ConfigFactory.defaultReference()));
            return new Release(system, KryoCodec.get(system), new ValueCodec(system));
        }

        /** Returns {@code command} as {@code leader} receives it. */
        KeyedCommand send(KeyedCommand command, Release leader) throws Exception {
            return (KeyedCommand) leader.values.readSingle(ByteString.fromArray(values.write(List.of(command))));
        }
    }

    private static final Release OLD = Release.of(
            Backward.class,
            Old.Speed.class,
            Old.Line.class,
            Old.Order.class,
            Old.Pay.class,
            Old.Refund.class,
            Old.Tip.class,
            Old.Plan.class,
            Old.Login.class,
            Old.Sent.class,
            Old.Patch.class,
            Old.Offer.class,
            Old.Tours.class);
    private static final Release NEW = Release.of(
            Forward.class,
            New.Pace.class,
            New.Position.class,
            New.Purchase.class,
            New.Pay.class,
            New.Refund.class,
            New.Tip.class,
            New.Plan.class,
            New.Login.class,
            New.Sent.class,
            New.Patch.class,
            New.Offer.class);
    private static final List<Release> BOTH = List.of(OLD, NEW);

    @AfterAll
    static void stop() {
        BOTH.forEach(release -> release.system.terminate());
    }

    private static Release callerOf(Object command) {
        return command.getClass().getDeclaringClass() == Old.class ? OLD : NEW;
    }

    private static KeyedCommand described(Object command) {
        return new KeyedCommand.Described(
                "key",
                StructuralChecksum.ofCommand(command),
                CommandDescription.of(callerOf(command).kryo, command, false),
                command);
    }

    private static KeyedCommand supplied(long fingerprint, Object command) {
        return new KeyedCommand.Described(
                "key", fingerprint, CommandDescription.of(callerOf(command).kryo, command, true), command);
    }

    private static Match compare(
            KeyedCommand first, Release storing, KeyedCommand second, Release comparing, int version) throws Exception {
        FirstCommand command =
                FirstCommand.of(storing.kryo, callerOf(first.message()).send(first, storing));
        KeyOutcome stored = KeyOutcome.of(
                KeyOutcome.first(version, first.key(), 1, command, true, KeyOwner.ANY, KeyOutcome.NO_REPLY)
                        .toBytes());
        return stored.command()
                .compare(comparing.kryo, callerOf(second.message()).send(second, comparing), stored.salt(second.key()));
    }

    /** Checks both orders of the commands, with each of {@code leaders} as the first and the second leader, with and without a salt. */
    private static void check(Match expected, List<Release> leaders, KeyedCommand one, KeyedCommand other)
            throws Exception {
        for (Release storing : leaders) {
            for (Release comparing : leaders) {
                for (int version : List.of(ProtocolVersion.EIGHTH, ProtocolVersion.NINTH)) {
                    String where = " first at leaders " + BOTH.indexOf(storing) + " and " + BOTH.indexOf(comparing);
                    assertEquals(expected, compare(one, storing, other, comparing, version), one + where);
                    assertEquals(expected, compare(other, storing, one, comparing, version), other + where);
                }
            }
        }
    }

    private static void check(Match expected, Object one, Object other) throws Exception {
        check(expected, BOTH, described(one), described(other));
    }

    private static Old.Order order(Old.Speed speed, String... items) {
        return new Old.Order(
                List.of(items).stream().map(item -> new Old.Line(item, 1)).toList(),
                100,
                speed,
                OLD.system.deadLetters());
    }

    private static New.Purchase purchase(New.Pace pace, String... items) {
        return new New.Purchase(
                NEW.system.ignoreRef(),
                pace,
                100,
                List.of(items).stream().map(item -> new New.Position(1, item)).toList(),
                Optional.empty(),
                false);
    }

    @Test
    void renamedReorderedAndAddedPartsMakeNoDifference() throws Exception {
        check(
                SAME,
                List.of(NEW),
                described(order(Old.Speed.SLOW, "a", "b")),
                described(purchase(New.Pace.RELAXED, "a", "b")));
        check(SAME, order(Old.Speed.FAST, "a", "b"), purchase(New.Pace.FAST, "a", "b"));
        check(UNRECOGNIZED, order(Old.Speed.FAST, "a", "b"), purchase(New.Pace.FAST, "b", "a"));
        check(
                UNRECOGNIZED,
                List.of(NEW),
                described(order(Old.Speed.SLOW, "a")),
                described(purchase(New.Pace.FAST, "a")));
    }

    @Test
    @SuppressWarnings("NullAway") // Null leaves a value as it is, and an empty Optional clears it.
    void nullIsNoRepeatOfAnEmptyOptional() throws Exception {
        Function<Object, KeyedCommand> plan = any -> described(new Old.Plan(List.of(), Set.of(), linked(), any));
        for (Object empty : List.of(Optional.empty(), OptionalInt.empty(), scala.Option.empty())) {
            check(UNRECOGNIZED, List.of(OLD), plan.apply(null), plan.apply(empty));
            check(SAME, BOTH, plan.apply(empty), plan.apply(empty));
        }
        check(SAME, BOTH, plan.apply(null), plan.apply(null));
    }

    @Test
    void nullIsNoRepeatOfAnEmptyOptionalOfAnotherRelease() throws Exception {
        check(UNRECOGNIZED, new Old.Patch(null, 1), new New.Patch(Optional.empty(), 1, 0));
        check(UNRECOGNIZED, new Old.Patch(Optional.empty(), 1), new New.Patch(null, 1, 0));
        check(SAME, new Old.Patch(Optional.empty(), 1), new New.Patch(Optional.empty(), 1, 0));
    }

    @Test
    void aFieldThatReusesANameIsNotTheRenamedOne() throws Exception {
        check(UNRECOGNIZED, List.of(NEW), described(new Old.Offer(5)), described(new New.Offer(5, 0)));
        assertEquals(
                UNRECOGNIZED,
                compare(described(new Old.Offer(5)), OLD, described(new New.Offer(5, 0)), NEW, ProtocolVersion.NINTH));
        assertEquals(
                UNRECOGNIZED,
                compare(described(new New.Offer(5, 0)), NEW, described(new Old.Offer(5)), OLD, ProtocolVersion.NINTH));
    }

    @Test
    void callersWithTheSameClassesAreComparedByEachLeaderThatReadsThem() throws Exception {
        check(DIFFERENT, new Old.Pay(100, 3), new Old.Pay(100, 4));
        KeyedCommand tip = described(new New.Tip(100, 5, "SEK"));
        check(SAME, List.of(NEW), tip, described(new New.Tip(100, 5, "SEK")));
        check(DIFFERENT, List.of(NEW), tip, described(new New.Tip(100, 6, "SEK")));
        check(DIFFERENT, List.of(NEW), tip, described(new New.Tip(100, 0, "EUR")));
    }

    @Test
    void anotherClassWithEqualFieldsIsDifferent() throws Exception {
        check(DIFFERENT, BOTH, described(new Old.Pay(100, 3)), described(new New.Refund(100, 3)));
    }

    @Test
    void aSetThatJacksonReadsAsAListHasNoOrder() throws Exception {
        Function<Collection<String>, Object> rename = roles -> new Old.Rename("Ann Lee", 30, roles, Map.of());

        check(SAME, rename.apply(colliding("Aa", "BB")), rename.apply(colliding("BB", "Aa")));
        check(DIFFERENT, rename.apply(List.of("Aa", "BB")), rename.apply(List.of("BB", "Aa")));
    }

    /** Returns a set that iterates in the order of insertion, because the hash codes are equal. */
    private static Set<String> colliding(String... elements) {
        return new HashSet<>(List.of(elements));
    }

    @SuppressWarnings("NonApiType") // A field has this type.
    private static LinkedHashMap<String, Integer> linked(String... keys) {
        LinkedHashMap<String, Integer> map = new LinkedHashMap<>();
        List.of(keys).forEach(key -> map.put(key, key.hashCode()));
        return map;
    }

    private static void checkOrder(Match expected, Function<List<String>, Object> command) throws Exception {
        check(expected, command.apply(List.of("Aa", "BB")), command.apply(List.of("BB", "Aa")));
    }

    @Test
    void orderCountsUnlessTheTypePromisesNone() throws Exception {
        checkOrder(DIFFERENT, stops -> new Old.Plan(stops, Set.of(), linked(), ""));
        checkOrder(DIFFERENT, stops -> new Old.Plan(new ArrayDeque<>(stops), Set.of(), linked(), ""));
        checkOrder(DIFFERENT, stops -> new Old.Plan(new LinkedHashSet<>(stops), Set.of(), linked(), ""));
        checkOrder(DIFFERENT, stops -> new Old.Plan(List.of(), Set.of(), linked(stops.toArray(String[]::new)), ""));
        checkOrder(DIFFERENT, stops -> new Old.Plan(colliding("Aa", "BB"), Set.of(), linked(), stops));
        checkOrder(
                DIFFERENT,
                stops -> new Old.Plan(
                        List.of(),
                        Set.of(),
                        linked(),
                        stops.stream().map(stop -> Set.of(stop, "z")).toList()));
        checkOrder(SAME, stops -> new Old.Plan(new HashSet<>(stops), Set.of(), linked(), ""));
        checkOrder(SAME, tags -> new Old.Plan(List.of(), new LinkedHashSet<>(tags), linked(), ""));
        check(
                SAME,
                new Old.Plan(List.of(), new TreeSet<>(Set.of("a", "b")), linked(), ""),
                new New.Plan(List.of(), Set.of("b", "a"), linked(), ""));
    }

    @Test
    void aSetDoesNotHideTheOrderOfAListInTheSameField() throws Exception {
        Function<Collection<String>, Old.Plan> plan = stops -> new Old.Plan(stops, Set.of(), linked(), "");
        Function<List<String>, KeyedCommand> tours =
                stops -> described(new Old.Tours(List.of(plan.apply(colliding("x", "y")), plan.apply(stops))));

        check(DIFFERENT, List.of(OLD), tours.apply(List.of("a", "b")), tours.apply(List.of("b", "a")));
    }

    @Test
    void aFieldThatKryoWritesCountsEvenIfJacksonIgnoresIt() throws Exception {
        check(DIFFERENT, new Old.Login("ann", "one"), new Old.Login("ann", "two"));
        check(UNRECOGNIZED, new Old.Login("ann", "one"), new New.Login("ann", "two"));
        check(SAME, new Old.Login("ann", "one"), new New.Login("ann", "one"));
    }

    static final class OptionalDependency {}

    static final class Library {
        @Nullable
        OptionalDependency dependency;
    }

    record Fetch(@Nullable Library library) {}

    @Test
    void aDeclaredClassMayLackAnOptionalDependency() throws Exception {
        URL classes = Fetch.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.equals(OptionalDependency.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.findClass(name);
            }
        }) {
            Constructor<?> constructor = loader.loadClass(Fetch.class.getName()).getDeclaredConstructors()[0];
            constructor.setAccessible(true);

            assertEquals(
                    CommandDescription.of(OLD.kryo, new Fetch(null), false).content(),
                    CommandDescription.of(OLD.kryo, constructor.newInstance((Object) null), false)
                            .content());
        }
    }

    @Test
    void valuesWithEqualTextsOrHashCodesAreDifferent() throws Exception {
        Function<Object, Object> plan = any -> new Old.Plan(List.of(), Set.of(), linked(), any);

        check(UNRECOGNIZED, plan.apply("FAST"), plan.apply(Old.Speed.FAST));
        check(DIFFERENT, plan.apply("1"), plan.apply(BigDecimal.ONE));
        check(DIFFERENT, plan.apply(0.0), plan.apply(Double.longBitsToDouble(0x4000000040000000L)));
    }

    static final class Declined extends RuntimeException {
        Declined(String message) {
            super(message);
        }
    }

    @Test
    void anExceptionCountsWithItsClassMessageAndCause() {
        Supplier<Stream<Long>> digests = () -> Stream.of(
                        new IllegalStateException("a"),
                        new IllegalStateException("b"),
                        new IllegalArgumentException("a"),
                        new IllegalStateException("a", new Declined("a")),
                        new Declined("a"),
                        new Declined("b"))
                .map(exception -> CommandDescription.of(
                                OLD.kryo, new Old.Plan(List.of(), Set.of(), linked(), exception), false)
                        .content());

        assertEquals(6, digests.get().distinct().count());
        assertEquals(digests.get().toList(), digests.get().toList());
    }

    @Test
    void someClassChangesMakeARepeatUnrecognizable() throws Exception {
        check(UNRECOGNIZED, List.of(NEW), described(new Old.Pay(100, 3)), described(new New.Pay(100)));
        check(UNRECOGNIZED, List.of(NEW), described(new Old.Tip(100)), described(new New.Tip(100, 0, "EUR")));
        check(UNRECOGNIZED, new Old.Sent(5), new New.Sent(5));
        check(UNRECOGNIZED, new Old.Offer(5), new New.Offer(0, 5));
        check(
                UNRECOGNIZED,
                new Old.Rename("Ann Lee", 30, List.of(), Map.of()),
                new New.SetName("Ann", "Lee", 30, List.of(), Map.of()));
    }

    /** Compares {@code repeat} with the row that Uitto 0.5 to 0.8 have written for {@code old}, which contains the command. */
    private static Match compareWithStored(Object old, Object repeat) throws Exception {
        KeyedCommand first = described(old);
        CommandDescription description = CommandDescription.of(OLD.kryo, old, false);
        Output row = new Output(64, -1);
        row.writeBoolean(true);
        row.writeLong(description.content());
        row.writeLong(description.classes());
        row.writeVarInt(description.classId(), false);
        row.writeBoolean(false);
        for (List<Integer> places : List.of(description.removed(), description.unordered())) {
            row.writeVarInt(places.size(), true);
            places.forEach(row::writeInt);
        }
        byte[] command = StoredValue.of(OLD.kryo.rest(old)).toBytes();
        row.writeVarInt(command.length, true);
        row.writeBytes(command);
        row.writeBoolean(true);
        return FirstCommand.read(first.fingerprint(), new Input(row.toBytes()))
                .compare(NEW.kryo, callerOf(repeat).send(described(repeat), NEW), Salt.NONE);
    }

    @Test
    void aKeyThatHasStoredItsCommandRecognizesARepeatAfterAnyClassChange() throws Exception {
        assertEquals(SAME, compareWithStored(new Old.Pay(100, 3), new New.Pay(100)));
        assertEquals(SAME, compareWithStored(new Old.Tip(100), new New.Tip(100, 0, "EUR")));
        assertEquals(SAME, compareWithStored(new Old.Sent(5), new New.Sent(5)));
        assertEquals(SAME, compareWithStored(new Old.Offer(5), new New.Offer(0, 5)));
        assertEquals(
                SAME,
                compareWithStored(
                        new Old.Rename("Ann Lee", 30, List.of("a", "b"), linked("x", "y")),
                        new New.SetName("Ann", "Lee", 30, List.of("a", "b"), linked("y", "x"))));
    }

    @Test
    void aKeyThatHasStoredItsCommandRefusesAnotherOne() throws Exception {
        assertEquals(UNRECOGNIZED, compareWithStored(new Old.Pay(100, 3), new New.Pay(101)));
        assertEquals(UNRECOGNIZED, compareWithStored(new Old.Offer(5), new New.Offer(5, 0)));
        assertEquals(DIFFERENT, compareWithStored(new Old.Pay(100, 3), new New.Refund(100, 3)));
        // The leader skips the field in which they differ.
        assertEquals(DIFFERENT, compareWithStored(new Old.Pay(100, 3), new Old.Pay(100, 4)));
    }

    @Test
    void suppliedFingerprintsAloneDecide() throws Exception {
        check(SAME, BOTH, supplied(1, new Old.Pay(100, 3)), supplied(1, new New.Tip(5, 0, null)));
        check(DIFFERENT, BOTH, supplied(1, new Old.Pay(100, 3)), supplied(2, new Old.Pay(100, 3)));
        check(SAME, BOTH, supplied(1, new Old.Pay(100, 3)), described(new Old.Pay(100, 3)));
        check(INCOMPARABLE, BOTH, supplied(1, new Old.Pay(100, 3)), described(new Old.Pay(101, 3)));
    }

    @Test
    void clientsOfTheFourthReleaseAreComparedToo() throws Exception {
        Function<List<String>, KeyedCommand> plan =
                stops -> keyedByFourthRelease(new Old.Plan(stops, Set.of(), linked(), ""));

        check(
                SAME,
                List.of(OLD),
                keyedByFourthRelease(order(Old.Speed.FAST, "a")),
                described(purchase(New.Pace.FAST, "a")));
        check(
                UNRECOGNIZED,
                BOTH,
                keyedByFourthRelease(order(Old.Speed.FAST, "a")),
                described(purchase(New.Pace.FAST, "b")));
        check(DIFFERENT, List.of(OLD), plan.apply(List.of("a", "b")), plan.apply(List.of("b", "a")));
    }

    @Test
    void keysOfTheFourthVersionAreComparedByTheirChecksum() {
        FirstCommand first = new FirstCommand(StructuralChecksum.ofCommand(new Old.Tip(1)), null);

        assertEquals(SAME, first.compare(OLD.kryo, described(new Old.Tip(1)), Salt.NONE));
        assertEquals(SAME, first.compare(OLD.kryo, supplied(7, new Old.Tip(1)), Salt.NONE));
        assertEquals(UNRECOGNIZED, first.compare(OLD.kryo, described(new Old.Tip(2)), Salt.NONE));
    }

    /** Stored keys hold these numbers. */
    @Test
    void theHashesNeverChange() {
        Object command = order(Old.Speed.SLOW, "a", "b");

        assertEquals(
                List.of(-40007333819482351L, -18271420223437701L, 57806518238957353L),
                List.of(
                        StructuralChecksum.ofCommand(command),
                        CommandDescription.of(OLD.kryo, command, false).content(),
                        KeyedCommand.hashOfFingerprint("body")));
    }

    /** Returns {@code message} as a client of release 0.4 sends it. */
    private static KeyedCommand keyedByFourthRelease(Object message) {
        return new KeyedCommand.Plain("key", StructuralChecksum.ofCommand(message), message);
    }
}
