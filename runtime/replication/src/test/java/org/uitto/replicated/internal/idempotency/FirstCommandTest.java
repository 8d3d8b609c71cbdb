package org.uitto.replicated.internal.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.DIFFERENT;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.DIFFERENT_CHECKSUM;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.SAME;
import static org.uitto.replicated.internal.idempotency.FirstCommand.Match.UNKNOWN;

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
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.FirstCommand.Match;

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
    private static final int KEPT = 1 << 16;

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
            KeyedCommand first, Release storing, KeyedCommand second, Release comparing, int maxBytes)
            throws Exception {
        KeyedCommand received = callerOf(first.message()).send(first, storing);
        Output row = new Output(64, -1);
        FirstCommand.of(storing.kryo, received, received.message(), maxBytes).write(row);
        return FirstCommand.read(first.fingerprint(), new Input(row.toBytes()))
                .compare(comparing.kryo, callerOf(second.message()).send(second, comparing));
    }

    /** Checks both orders of the commands, with each of {@code leaders} as the first and the second leader. */
    private static void check(Match expected, List<Release> leaders, int maxBytes, KeyedCommand one, KeyedCommand other)
            throws Exception {
        for (Release storing : leaders) {
            for (Release comparing : leaders) {
                String where = " at leaders " + BOTH.indexOf(storing) + " and " + BOTH.indexOf(comparing);
                assertEquals(expected, compare(one, storing, other, comparing, maxBytes), one + " first" + where);
                assertEquals(expected, compare(other, storing, one, comparing, maxBytes), other + " first" + where);
            }
        }
    }

    private static void check(Match expected, Object one, Object other) throws Exception {
        check(expected, BOTH, KEPT, described(one), described(other));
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
    void renamedReorderedAndAddedPartsMakeNoDifferenceEvenIfTheCommandIsNotKept() throws Exception {
        for (int maxBytes : List.of(KEPT, 0)) {
            check(
                    SAME,
                    List.of(NEW),
                    maxBytes,
                    described(order(Old.Speed.SLOW, "a", "b")),
                    described(purchase(New.Pace.RELAXED, "a", "b")));
            check(
                    SAME,
                    BOTH,
                    maxBytes,
                    described(order(Old.Speed.FAST, "a", "b")),
                    described(purchase(New.Pace.FAST, "a", "b")));
        }
        check(DIFFERENT, order(Old.Speed.FAST, "a", "b"), purchase(New.Pace.FAST, "b", "a"));
        check(
                DIFFERENT,
                List.of(NEW),
                KEPT,
                described(order(Old.Speed.SLOW, "a")),
                described(purchase(New.Pace.FAST, "a")));
    }

    @Test
    @SuppressWarnings("NullAway") // Null leaves a value as it is, and an empty Optional clears it.
    void nullDiffersFromAnEmptyOptional() throws Exception {
        Function<Object, KeyedCommand> plan = any -> described(new Old.Plan(List.of(), Set.of(), linked(), any));
        for (Object empty : List.of(Optional.empty(), OptionalInt.empty(), scala.Option.empty())) {
            check(DIFFERENT, List.of(OLD), KEPT, plan.apply(null), plan.apply(empty));
            check(UNKNOWN, List.of(OLD), 0, plan.apply(null), plan.apply(empty));
            check(SAME, BOTH, 0, plan.apply(empty), plan.apply(empty));
        }
        check(SAME, BOTH, 0, plan.apply(null), plan.apply(null));
    }

    private static void checkNeverSame(Object old, Object changed) throws Exception {
        assertEquals(DIFFERENT, compare(described(old), OLD, described(changed), NEW, KEPT));
        assertEquals(DIFFERENT, compare(described(changed), NEW, described(old), OLD, KEPT));
        assertEquals(UNKNOWN, compare(described(old), NEW, described(changed), NEW, KEPT));
        check(UNKNOWN, List.of(NEW), 0, described(old), described(changed));
    }

    @Test
    void nullDiffersFromAnEmptyOptionalOfAnotherRelease() throws Exception {
        checkNeverSame(new Old.Patch(null, 1), new New.Patch(Optional.empty(), 1, 0));
        checkNeverSame(new Old.Patch(Optional.empty(), 1), new New.Patch(null, 1, 0));
        check(SAME, new Old.Patch(null, 1), new New.Patch(null, 1, 0));
        check(
                SAME,
                BOTH,
                0,
                described(new Old.Patch(Optional.empty(), 1)),
                described(new New.Patch(Optional.empty(), 1, 0)));
    }

    @Test
    void aFieldThatReusesANameIsNotTheRenamedOne() throws Exception {
        checkNeverSame(new Old.Offer(5), new New.Offer(5, 0));
        check(SAME, new Old.Offer(5), new New.Offer(0, 5));
    }

    @Test
    void aRemovedFieldCountsOnlyBetweenCallersThatHaveIt() throws Exception {
        check(SAME, new Old.Pay(100, 3), new New.Pay(100));
        check(DIFFERENT, new Old.Pay(100, 3), new New.Pay(101));
        check(DIFFERENT, List.of(OLD), KEPT, described(new Old.Pay(100, 3)), described(new Old.Pay(100, 4)));
    }

    @Test
    void anAddedFieldIsComparedWithItsDefault() throws Exception {
        check(SAME, new Old.Tip(100), new New.Tip(100, 0, "EUR"));
        check(SAME, new New.Tip(100, 5, "SEK"), new New.Tip(100, 5, "SEK"));
        check(DIFFERENT, new New.Tip(100, 5, "SEK"), new New.Tip(100, 6, "SEK"));
        check(DIFFERENT, new New.Tip(100, 5, "SEK"), new New.Tip(100, 0, "EUR"));
        check(DIFFERENT, List.of(NEW), KEPT, described(new Old.Tip(100)), described(new New.Tip(100, 5, "EUR")));
    }

    @Test
    void anotherClassWithEqualFieldsIsDifferent() throws Exception {
        check(DIFFERENT, BOTH, 0, described(new Old.Pay(100, 3)), described(new New.Refund(100, 3)));
    }

    @Test
    void aJacksonMigrationIsApplied() throws Exception {
        Old.Rename old = new Old.Rename("Ann Lee", 30, List.of("a", "b"), linked("x", "y"));

        check(SAME, old, new New.SetName("Ann", "Lee", 30, List.of("a", "b"), linked("y", "x")));
        check(
                SAME,
                new Old.Rename("Ann Lee", 30, colliding("Aa", "BB"), Map.of()),
                new New.SetName("Ann", "Lee", 30, colliding("BB", "Aa"), Map.of()));
        check(DIFFERENT, old, new New.SetName("Ann", "Lee", 30, List.of("b", "a"), linked("x", "y")));
        check(DIFFERENT, old, new New.SetName("Ann", "Low", 30, List.of("a", "b"), linked("x", "y")));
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

        check(DIFFERENT, List.of(OLD), KEPT, tours.apply(List.of("a", "b")), tours.apply(List.of("b", "a")));
    }

    @Test
    void aFieldThatKryoWritesCountsEvenIfJacksonIgnoresIt() throws Exception {
        check(DIFFERENT, new Old.Login("ann", "one"), new Old.Login("ann", "two"));
        check(DIFFERENT, new Old.Login("ann", "one"), new New.Login("ann", "two"));
        check(SAME, new Old.Login("ann", "one"), new New.Login("ann", "one"));
    }

    @Test
    void aRepeatIsRecognizedAfterAFormerNameIsRemoved() throws Exception {
        check(SAME, new Old.Sent(5), new New.Sent(5));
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

        check(DIFFERENT, plan.apply("FAST"), plan.apply(Old.Speed.FAST));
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
    void aCommandThatIsNotKeptIsNeverCalledDifferentBecauseOfAClassChange() throws Exception {
        check(UNKNOWN, BOTH, 0, described(new Old.Pay(100, 3)), described(new New.Pay(100)));
        check(DIFFERENT, BOTH, 0, described(new Old.Pay(100, 3)), described(new Old.Pay(100, 4)));
    }

    @Test
    void suppliedFingerprintsAloneDecide() throws Exception {
        check(SAME, BOTH, KEPT, supplied(1, new Old.Pay(100, 3)), supplied(1, new New.Tip(5, 0, null)));
        check(DIFFERENT, BOTH, KEPT, supplied(1, new Old.Pay(100, 3)), supplied(2, new Old.Pay(100, 3)));
        check(SAME, BOTH, KEPT, supplied(1, new Old.Pay(100, 3)), described(new Old.Pay(100, 3)));
        check(UNKNOWN, BOTH, KEPT, supplied(1, new Old.Pay(100, 3)), described(new Old.Pay(101, 3)));
        assertEquals(
                0,
                FirstCommand.of(OLD.kryo, supplied(1, new Old.Tip(1)), new Old.Tip(1), KEPT)
                        .bytes()
                        .length);
    }

    @Test
    void clientsOfTheFourthReleaseAreComparedToo() throws Exception {
        Function<List<String>, KeyedCommand> plan =
                stops -> keyedByFourthRelease(new Old.Plan(stops, Set.of(), linked(), ""));

        check(
                SAME,
                BOTH,
                KEPT,
                keyedByFourthRelease(order(Old.Speed.FAST, "a")),
                described(purchase(New.Pace.FAST, "a")));
        check(
                DIFFERENT,
                BOTH,
                KEPT,
                keyedByFourthRelease(order(Old.Speed.FAST, "a")),
                described(purchase(New.Pace.FAST, "b")));
        check(DIFFERENT, List.of(OLD), KEPT, plan.apply(List.of("a", "b")), plan.apply(List.of("b", "a")));
    }

    @Test
    void keysOfTheFourthVersionAreComparedByTheirChecksum() {
        FirstCommand first = FirstCommand.ofFingerprint(StructuralChecksum.ofCommand(new Old.Tip(1)));

        assertEquals(SAME, first.compare(OLD.kryo, described(new Old.Tip(1))));
        assertEquals(SAME, first.compare(OLD.kryo, supplied(7, new Old.Tip(1))));
        assertEquals(DIFFERENT_CHECKSUM, first.compare(OLD.kryo, described(new Old.Tip(2))));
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
