package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases of an application without ids, each compiled into a jar with the layout of Spring Boot. */
@Tag("thorough")
final class RenamedClassesTest {
    private static final String SERIALIZABLE = " implements KryoSerializable {} ";

    // Two names in the package shop that have the same id.
    private static final String ONE = "record C17921(long cents)" + SERIALIZABLE;
    private static final String OTHER = "record C18967(long cents)" + SERIALIZABLE;

    @TempDir
    private Path folder = Path.of("");

    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    private record Release(KryoCodec codec, ClassLoader loader, String packageName) {
        Class<?> sample() throws ClassNotFoundException {
            return loader.loadClass(packageName.isEmpty() ? "Sample" : packageName + ".Sample");
        }

        byte[] write() throws Exception {
            Object value = sample().getField("VALUE").get(null);
            return StoredValue.of(codec.rest(value)).toBytes();
        }

        String read(byte[] bytes) throws KryoSerializationException {
            return StoredValue.ofBytes(bytes, codec).value(codec).toString();
        }

        void assertRefuses(byte[] bytes, String... words) {
            String refusal = "" + assertThrows(UnreadableBytesException.class, () -> read(bytes));
            assertTrue(Stream.of(words).allMatch(refusal::contains), refusal);
        }
    }

    private Release release(String declarations, String value) throws Exception {
        return release("shop", declarations, value);
    }

    private Release release(String packageName, String declarations, String value) throws Exception {
        Path classes = Files.createDirectory(folder.resolve("release" + systems.size()));
        Path source = Files.writeString(
                folder.resolve("Sample.java"),
                "%s import java.util.*; import org.uitto.kryo.*; %s public class Sample { public static Object VALUE = %s; }"
                        .formatted(packageName.isEmpty() ? "" : "package " + packageName + ";", declarations, value));
        String path = packageName.isEmpty() ? "" : packageName.replace('.', '/') + "/";
        Path library = Path.of(KryoSerializable.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", "" + library, "-d", "" + classes, "" + source));
        Path jar = Path.of(classes + ".jar");
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.list(classes.resolve(path))) {
            output.putNextEntry(new JarEntry("BOOT-INF/classes/"));
            for (Path file : files.toList()) {
                output.putNextEntry(new JarEntry("BOOT-INF/classes/" + path + file.getFileName()));
                output.write(Files.readAllBytes(file));
            }
        }
        URL url = URI.create("jar:" + jar.toUri() + "!/BOOT-INF/classes/").toURL();
        ClassLoader loader = new URLClassLoader(new URL[] {url}, getClass().getClassLoader());
        ActorSystem system = ActorSystem.create(
                "release",
                ConfigFactory.parseString("pekko.loglevel = OFF, pekko.stdout-loglevel = OFF")
                        .withFallback(ConfigFactory.load()),
                loader);
        systems.add(system);
        return new Release(KryoCodec.get(system), loader, packageName);
    }

    @Test
    void readsARenamedOrMovedClassOnlyWithFormerly() throws Exception {
        String nested = " { enum Kind { CARD } record %s(long cents, Kind kind)" + SERIALIZABLE + "}";
        Release first = release("class Till" + nested.formatted("Paid"), "new Till.Paid(5, Till.Kind.CARD)");
        Release unmarked = release("class Till" + nested.formatted("Sold"), "new Till.Sold(6, null)");
        Release renamed = release(
                "class Till"
                        + nested.replace("record", "@Formerly(\"Paid\") record").formatted("Sold"),
                "null");
        Release moved = release(
                "store",
                "@Formerly(\"shop.Till\") class Desk" + nested.formatted("Paid"),
                "new Desk.Paid(5, Desk.Kind.CARD)");

        unmarked.assertRefuses(first.write(), "renamed or moved", "@Formerly", "cents, kind");
        assertEquals("Sold[cents=5, kind=CARD]", renamed.read(first.write()));
        assertEquals("Sold[cents=6, kind=null]", renamed.read(unmarked.write()));
        assertEquals("Paid[cents=5, kind=CARD]", moved.read(first.write()));
        assertArrayEquals(first.write(), moved.write());
    }

    @Test
    void skipsTheLastFieldOfEachJdkValueClass() throws Exception {
        Release before = release(
                "record Extra(BitSet a, Currency b, Date c, java.io.File d, Locale[] e, java.time.MonthDay f, java.time.OffsetTime g,"
                        + " java.util.regex.Pattern h, java.net.URI i, List<java.time.Year> j, java.time.YearMonth k, java.time.Month l) {}"
                        + " record User(Extra extra, String name)" + SERIALIZABLE,
                "new User(new Extra(BitSet.valueOf(new long[] {5}), Currency.getInstance(\"EUR\"), new Date(7), new java.io.File(\"f\"),"
                        + " new Locale[] {Locale.UK}, java.time.MonthDay.of(1, 2), java.time.OffsetTime.MAX, java.util.regex.Pattern.compile(\"a\"),"
                        + " java.net.URI.create(\"a:b\"), List.of(java.time.Year.of(3)), java.time.YearMonth.of(4, 5), java.time.Month.MAY), \"Anna\")");

        assertEquals(
                "User[name=Anna]",
                release("@Removed(\"extra\") record User(String name)" + SERIALIZABLE, "null")
                        .read(before.write()));
    }

    @Test
    void readsAClassThatHasLeftARenamedClass() throws Exception {
        String coupon = "record Coupon(Kind kind) implements KryoSerializable { enum Kind { GIFT } }";
        String basket = "class App { @Formerly(\"Cart\") static class Basket { %s } }";
        Release inside = release(basket.formatted(coupon), "new App.Basket.Coupon(App.Basket.Coupon.Kind.GIFT)");
        Release outside = release(
                basket.formatted("") + "@Formerly(\"shop.App.Basket.Coupon\") " + coupon,
                "new Coupon(Coupon.Kind.GIFT)");

        assertEquals("Coupon[kind=GIFT]", outside.read(inside.write()));
        assertEquals("Coupon[kind=GIFT]", inside.read(outside.write()));
    }

    @Test
    void readsAClassThatHasLeftTheUnnamedPackage() throws Exception {
        String paid = "record Paid(Kind kind) implements KryoSerializable { enum Kind { CARD } }";
        byte[] stored = release("", paid, "new Paid(Paid.Kind.CARD)").write();

        assertEquals(
                "Paid[kind=CARD]",
                release("@Formerly(\"Paid\") " + paid, "null").read(stored));
    }

    @Test
    void findsTheClassesThatCodeUsesInAPackageThatIsNotSearched() throws Exception {
        String declarations =
                "record Paid(long cents)" + SERIALIZABLE + "class Till { static Object pay() { return new Paid(5); } }";
        Release writer = release("org.springframework.samples.shop", declarations, "Till.pay()");
        Release restarted = release("org.springframework.samples.shop", declarations, "Till.pay()");

        restarted.codec.declareClassesOf(restarted.sample());

        assertEquals("Paid[cents=5]", restarted.read(writer.write()));
    }

    @Test
    void keepsApartClassesThatSwapTheirNames() throws Exception {
        String both = "%s record %s(long cents)" + SERIALIZABLE + "%s record %s(long cents, int fee)" + SERIALIZABLE;
        byte[] stored = release(both.formatted("", "In", "", "Out"), "List.of(new In(1), new Out(2, 3))")
                .write();

        assertEquals(
                "[Out[cents=1], In[cents=2, fee=3]]",
                release(both.formatted("@Formerly(\"In\")", "Out", "@Formerly(\"Out\")", "In"), "null")
                        .read(stored));
        release(both.formatted("", "Out", "", "In"), "null").assertRefuses(stored, "swapped names");
        release(both.formatted("@Formerly(\"In\")", "Out", "", "In"), "null")
                .assertRefuses(stored, "both stored under the name shop.In");
    }

    @Test
    void readsTwoMergedClassesByTheirOwnSchemas() throws Exception {
        byte[] stored = release(
                        "record Cash(long cents)" + SERIALIZABLE + "record Card(String number, long cents)"
                                + SERIALIZABLE,
                        "List.of(new Cash(1), new Card(\"x\", 2))")
                .write();

        assertEquals(
                "[Paid[cents=1, number=null], Paid[cents=2, number=x]]",
                release("@Formerly({\"Cash\", \"Card\"}) record Paid(long cents, String number)" + SERIALIZABLE, "null")
                        .read(stored));
    }

    @Test
    void neverConfusesClassesWhoseNamesHaveTheSameId() throws Exception {
        byte[] stored = release(ONE, "new C17921(1)").write();
        Release together = release(ONE + OTHER, "new C18967(1)");

        release(OTHER, "null").assertRefuses(stored, "No class has the id");
        together.assertRefuses(stored, "shop.C17921", "shop.C18967", "the same id");
        String refusal = "" + assertThrows(UnregisteredClassException.class, together::write);
        assertTrue(refusal.contains("the same id"), refusal);
        assertEquals(
                "C17921[cents=1]",
                release(ONE + "@Formerly(\"Unused\") " + OTHER, "null").read(stored));
    }
}
