package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.NotMigrated;
import org.uitto.kryo.Removed;
import org.uitto.kryo.SchemaVersion;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** {@link ReleasedValues#classesOf}. A class acts as the next version of another by its id, or by replacing the name in the file. */
class ReleasedSchemasTest {
    @TempDir
    private Path folder = Path.of("");

    private Path file() {
        return folder.resolve("released-values.txt");
    }

    private ReleasedValues check(String settings, Class<?> root) {
        return ReleasedValues.in(file())
                .config(ConfigFactory.parseString("pekko.actor.serialization-bindings.\"" + Cbor.class.getName()
                        + "\" = jackson-cbor\n" + settings))
                .classesOf(root);
    }

    private ReleasedValues withIds(Class<?>... types) {
        return check(
                IntStream.range(0, types.length)
                        .mapToObj(i -> "uitto.kryo.registrations.\"" + types[i].getName() + "\" = " + (3000 + i))
                        .collect(Collectors.joining("\n")),
                types[0]);
    }

    private static void release(ReleasedValues values) {
        String message = "" + assertThrows(AssertionError.class, values::check);
        assertTrue(message.contains("Commit the file"), message);
        values.check();
    }

    private void assertRefused(ReleasedValues values, String... parts) throws IOException {
        String before = Files.readString(file());
        String message = "" + assertThrows(AssertionError.class, values::check);
        assertEquals(
                List.of(),
                Stream.of(parts).filter(part -> !message.contains(part)).toList(),
                message);
        assertEquals(before, Files.readString(file()));
    }

    private void edit(String from, String to) throws IOException {
        Files.writeString(file(), Files.readString(file()).replace(from, to));
    }

    record Issue(String code, List<Size> sizes, ActorRef<String> replyTo) implements KryoSerializable {}

    record Copying(String code, List<Size> sizes, ActorRef<String> replyTo, List<String> watchers)
            implements KryoSerializable {
        Copying {
            Objects.requireNonNull(replyTo);
            sizes = List.of(sizes.getFirst());
            watchers = List.copyOf(watchers);
        }
    }

    record Replacing(
            String code,
            List<Size> sizes,
            ActorRef<String> replyTo,
            @Nullable List<String> watchers) implements KryoSerializable {
        Replacing {
            Objects.requireNonNull(replyTo);
            sizes = List.copyOf(sizes);
            watchers = watchers == null ? List.of() : List.copyOf(watchers);
        }
    }

    @Test
    void theConstructorMustAcceptTheDefaultOfAnAddedField() throws IOException {
        release(withIds(Issue.class));

        assertRefused(
                withIds(Copying.class),
                "lacks watchers, and the constructor rejects the default",
                "NullPointerException");
        release(withIds(Replacing.class));
    }

    record Limited(String code, int limit) implements KryoSerializable {
        Limited {
            limit = limit == 0 ? 100 : limit;
        }
    }

    record Raised(String code, int limit) implements KryoSerializable {
        Raised {
            limit = limit == 0 ? 200 : limit;
        }
    }

    @Test
    void aConstantDefaultMustNotChange() throws IOException {
        release(withIds(Coupon.class));
        release(withIds(Limited.class));

        assertRefused(withIds(Raised.class), "The default of limit", "has changed");
    }

    record Coupon(String code) implements KryoSerializable {}

    record Validated(String code, int uses) implements KryoSerializable {
        Validated {
            if (!code.matches("C-\\d+")) {
                throw new IllegalArgumentException("Invalid code");
            }
        }
    }

    @Test
    void aConstructorThatRejectsMadeUpArgumentsNeedsAValue() throws IOException {
        release(withIds(Coupon.class));

        assertRefused(withIds(Validated.class), "Invalid code", "Add a valid Validated");
        release(withIds(Validated.class).value("coupon", new Validated("C-1", 2)));
    }

    record Labelled(String title) implements Cbor {}

    record Watched(String title, List<String> watchers) implements Cbor {
        Watched {
            watchers = List.copyOf(watchers);
        }
    }

    @Test
    void theConstructorOfAJacksonRecordMustAcceptTheDefaultToo() throws IOException {
        release(check("", Labelled.class));
        edit("Labelled", "Watched");

        assertRefused(check("", Watched.class), "lacks watchers, and the constructor rejects the default");
    }

    abstract static class Shop extends ReplicatedBehavior<Command, Event, Map<String, Stock>> {}

    interface Command extends KryoSerializable {}

    record Buy(ActorRef<StatusReply<Receipt>> replyTo) implements Command {}

    record Receipt() implements KryoSerializable {}

    sealed interface Event extends Cbor {}

    record Bought(int count) implements Event {}

    record Stock(List<Size> sizes) implements KryoSerializable {}

    enum Size {
        SMALL,
        LARGE
    }

    @Test
    void recordsAllClassesThatABehaviorLeadsTo() throws IOException {
        release(check("", Shop.class));

        assertEquals(
                List.of(
                        "jackson Bought#1 33",
                        "kryo Buy(ActorRef replyTo)",
                        "kryo Receipt()",
                        "kryo Size(LARGE, SMALL)",
                        "kryo Stock(List<Size> sizes)"),
                Files.readAllLines(file()).stream()
                        .skip(1)
                        .map(line -> line.replaceAll(getClass().getName() + ".| \\S+$", ""))
                        .toList());
        Files.writeString(file(), "\uFEFF" + Files.readString(file()).replace("\n", "\r\n"));
        check("", Shop.class).check();
        assertThrows(IllegalArgumentException.class, check("", String.class)::check);
    }

    record Paid(int net, long fee, String note, Size size) {}

    record PaidBadly(String net, int fee, OneSize size) {}

    enum OneSize {
        SMALL
    }

    @Removed("note")
    @SchemaVersion(2)
    record PaidSkipping(long net, @Formerly("fee") Long charge, Size size) {}

    @Removed("note")
    @NotMigrated("note")
    @SchemaVersion(2)
    record PaidNext(long net, @Formerly("fee") Long charge, Size size) {}

    @SchemaVersion(value = 2, oldestReadable = 2)
    record PaidLast(long net, Long charge, Size size) {}

    @Test
    void listsAllIncompatibilitiesOfKryoClasses() throws IOException {
        release(withIds(Paid.class, Size.class));

        assertRefused(
                withIds(PaidBadly.class, OneSize.class),
                "Line 2: The component net",
                "int, not long",
                "@Removed(\"note\")",
                "Line 3: ",
                "has no constant LARGE");
        assertRefused(withIds(Paid.class), "ReleasedSchemasTest.Size is missing");
        edit(") ", ") 0");
        assertRefused(withIds(Paid.class, Size.class), "Line 2 cannot be checked");
    }

    @Test
    void checksDeclaredVersionsAgainstEveryRelease() throws IOException {
        release(withIds(Paid.class, Size.class));
        assertRefused(withIds(PaidSkipping.class, Size.class), "@NotMigrated(\"note\")");
        release(withIds(PaidNext.class, Size.class));

        assertRefused(withIds(Paid.class, Size.class), "keep its @SchemaVersion(2)");
        assertRefused(withIds(PaidLast.class, Size.class), "Line 2: Version 1");
        edit(Files.readAllLines(file()).get(1), "");
        release(withIds(PaidLast.class, Size.class));
    }

    interface First {
        record Deposited(long cents, String note) implements KryoSerializable {}
    }

    interface Faulty {
        record Deposited(long cents, String reference, Instant at) implements KryoSerializable {}
    }

    interface Second {
        record Deposited(long cents, @Formerly("note") String reference, Instant at) implements KryoSerializable {}
    }

    @Test
    @SuppressWarnings("NullAway") // Old data has no time.
    void theExampleOfTheGuideHasItsOutput() throws IOException {
        String guide = Files.readString(Path.of("../../docs/guide/schema-evolution.md"));
        release(withIds(First.Deposited.class));

        String failure = String.valueOf(assertThrows(AssertionError.class, withIds(Faulty.Deposited.class)::check)
                        .getMessage())
                .replace(Faulty.class.getName() + "$", "com.example.")
                .replace(file().toString(), "src/test/resources/released-values.txt");
        assertTrue(guide.contains(failure), failure);

        Object read = new Second.Deposited(500, "rent", null);
        release(withIds(First.Deposited.class).value("deposit", new First.Deposited(500, "rent")));
        release(withIds(Second.Deposited.class).value("deposit", read));
        assertTrue(guide.contains("`" + read + "`"));
    }

    interface Cbor {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Split.class, name = "split")
    })
    interface Payment {}

    record Card(String number) implements Payment {}

    record Split(List<Payment> parts) implements Payment {}

    record Item(int count, Size size) {}

    record Cart(String owner, Long tip, List<Item> items, List<String> tags, Map<String, Payment> paid)
            implements Cbor {}

    record BadItem(int quantity, OneSize size) {}

    record BadCart(Instant owner, long tip, List<BadItem> items, Set<String> tags, Map<String, Card> paid)
            implements Cbor {}

    enum NextSize {
        SMALL,
        @JsonAlias("LARGE")
        BIG
    }

    record NextItem(@JsonAlias("count") long quantity, NextSize size) {}

    record Owner(@JsonValue String name) {}

    @JsonIgnoreProperties("tags")
    @NotMigrated("tags")
    static final class NextCart implements Cbor {
        @JsonProperty("owner")
        Owner customer = new Owner("");

        Optional<Long> tip = Optional.empty();
        Collection<NextItem> items = List.of();
        Map<String, Payment> paid = Map.of();
        boolean isAdded;
    }

    public static final class Migration extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public String transformClassName(int from, String name) {
            return BadCart.class.getName();
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    private static String migrationFor(String className) {
        return "pekko.serialization.jackson.migrations.\"" + className + "\" = \"" + Migration.class.getName() + "\"";
    }

    @Test
    void aJacksonClassThatLosesDataNeedsAMigrationAndKeepsIt() throws IOException {
        release(check("", Cart.class));
        edit("$Cart#", "$BadCart#");

        assertRefused(
                check("", BadCart.class),
                "BadCart.owner is now java.time.Instant, not java.lang.String",
                "BadCart.tip is now long",
                "BadCart.items[].count no longer exists",
                "BadCart.items[].size has no constant LARGE",
                "BadCart.tags is no longer the same kind of collection",
                "BadCart.paid[value](type=split) no longer exists");
        release(check(migrationFor(BadCart.class.getName()), BadCart.class));
        assertRefused(check("", BadCart.class), "Line 3: ", "Keep its JacksonMigration");
    }

    @Test
    void aRenamedJacksonClassNeedsAMigration() throws IOException {
        release(check("", Cart.class));
        edit(Cart.class.getName(), "shop.Basket");

        assertRefused(check("", BadCart.class), "shop.Basket no longer exists", "transformClassName");
        release(check(migrationFor("shop.Basket"), BadCart.class));
    }

    @Test
    void acceptsTheChangesThatJacksonReads() throws IOException {
        release(check("", Cart.class));
        edit("$Cart#", "$NextCart#");

        release(check("", NextCart.class));

        ObjectMapper mapper = JacksonObjectMapperProvider.get(
                        World.ofSeed(1).boot(SimulationConfig.defaults()).system())
                .getOrCreate("jackson-json", Optional.empty());
        Cart cart = new Cart("ann", 1L, List.of(new Item(2, Size.LARGE)), List.of("a"), Map.of("b", new Card("3")));
        NextCart read = mapper.readValue(mapper.writeValueAsBytes(cart), NextCart.class);
        assertEquals(
                List.of(new Owner("ann"), Optional.of(1L), List.of(new NextItem(2, NextSize.BIG)), cart.paid, false),
                List.of(read.customer, read.tip, read.items, read.paid, read.isAdded));
    }

    @Test
    void aRenameWithAnAliasNamesTheReleaseThatMustPrecedeIt() throws IOException {
        release(check("", Cart.class));
        edit("$Cart#", "$NextCart#");

        String message = "" + assertThrows(AssertionError.class, check("", NextCart.class)::check);

        assertTrue(message.contains("need a release with @JsonAlias(\"quantity\")"), message);
    }

    record Shelf(Map<String, Long> counts, List<String> tags, Collection<? extends Integer> ids, Integer size) {}

    record NarrowShelf(
            SortedMap<String, Long> counts,
            @Formerly("tags") List<Payment> paid,
            Queue<? extends Long> ids,
            Long size) {}

    record WideShelf(Object counts, Collection<CharSequence> tags, Iterable<? extends Number> ids, Long size) {}

    @Test
    void findsTheChangesOfTypesThatNoSchemaShows() throws IOException {
        release(withIds(Shelf.class));

        assertRefused(
                withIds(NarrowShelf.class),
                "is no java.util.SortedMap",
                "The component paid",
                "is no java.util.Queue",
                "is no java.lang.Long");
        release(withIds(WideShelf.class));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    interface Unlisted {}

    @JsonTypeName("card")
    record UnlistedCard(String number) implements Unlisted {}

    enum ReusedSize {
        SMALL,
        LARGE,
        @JsonAlias("LARGE")
        MEDIUM
    }

    static final class Box {
        @Nullable
        Item item;
    }

    static final class FlatBox {
        @JsonUnwrapped
        @Nullable
        Item item;
    }

    record Offer(long price, Size size, int stock, List<Offer> parts, Payment paid, Box box) implements Cbor {}

    record BadOffer(
            @JsonAlias("price") long net,
            long price,
            ReusedSize size,
            @JsonIgnore int stock,
            List<Item> parts,
            Unlisted paid,
            FlatBox box,
            @JsonProperty(required = true) int tax)
            implements Cbor {}

    @Test
    void findsTheAnnotationsWithWhichJacksonMisreadsOldData() throws IOException {
        release(check("", Offer.class));
        edit("$Offer#", "$BadOffer#");

        assertRefused(
                check("", BadOffer.class),
                "price needs another name",
                "size.LARGE needs another name",
                "stock no longer exists",
                "parts[] is now",
                "paid(type=card) no longer exists",
                "box.item no longer exists",
                "tax is required");
        Files.delete(file());
        release(check("", BadOffer.class));
    }

    record Stocks(Map<Size, Long> bySize, List<Map<Item, Long>> byItem, Map<String, Size> sizes) {}

    enum MergedSize {
        @Formerly("LARGE")
        @JsonAlias("LARGE")
        SMALL
    }

    @Removed("size")
    record UnsizedItem(int count) {}

    record MergedStocks(
            Map<MergedSize, Long> bySize, List<Map<UnsizedItem, Long>> byItem, Map<String, MergedSize> sizes) {}

    record Counts(Map<Size, Long> bySize) implements Cbor {}

    record MergedCounts(Map<MergedSize, Long> bySize) implements Cbor {}

    @Test
    void findsKeysOfAMapThatBecomeEqual() throws IOException {
        release(withIds(Stocks.class, Size.class, Item.class));
        ReleasedValues merged = withIds(MergedStocks.class, MergedSize.class, UnsizedItem.class);
        assertRefused(merged, "Keys of the map in bySize", "Keys of the map in byItem");
        assertFalse(assertThrows(AssertionError.class, merged::check).toString().contains("in sizes"));

        Files.delete(file());
        release(check("", Counts.class));
        edit("$Counts#", "$MergedCounts#");
        assertRefused(check("", MergedCounts.class), "bySize has keys that become equal");
    }

    sealed interface Discount {}

    record Voucher(Code code) implements Discount {}

    record Code(String text) {}

    record Note(String text) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Order(long price, Note[] notes, Discount discount) {}

    @Removed({"notes", "discount"})
    record BareOrder(long price) {}

    @Removed("notes")
    record DiscountedOrder(long price, Object discount) {}

    @Test
    void theClassesOfARemovedArrayOrSealedFieldMayBeDeleted() throws IOException {
        release(withIds(Order.class, Note.class, Note[].class, Voucher.class, Code.class));

        assertRefused(withIds(DiscountedOrder.class), "Voucher is missing");
        release(withIds(BareOrder.class));
    }

    record Euros(int euros) {}

    @Removed("euros")
    record Cents(long cents) {}

    @Removed("euros")
    @NotMigrated("euros")
    record Points(long points) {}

    record JsonEuros(int euros) implements Cbor {}

    @Removed("euros")
    record JsonCents(long cents) implements Cbor {}

    @Test
    void aRemovalNextToANewFieldNeedsADeclaration() throws IOException {
        release(withIds(Euros.class));
        assertRefused(withIds(Cents.class), "Line 2: ", "newer field cents", "@NotMigrated(\"euros\")");
        release(withIds(Points.class));

        Files.delete(file());
        release(check("", JsonEuros.class));
        edit("JsonEuros", "JsonCents");
        assertRefused(check("", JsonCents.class), "newer field cents", "@NotMigrated(\"euros\")");
    }
}
