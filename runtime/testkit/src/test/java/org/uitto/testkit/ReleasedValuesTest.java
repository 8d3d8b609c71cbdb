package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;

/** A class is identified by its id, so another class under the same id acts as its later version. */
class ReleasedValuesTest {
    private static final String NAME = "paid, 1.0";

    @TempDir
    private Path folder = Path.of("");

    private Path file = Path.of("");

    record Paid(long net, long fee) implements KryoSerializable {}

    record PaidWithDiscount(long net, long discount, long fee) implements KryoSerializable {}

    record PaidWithCharge(long net, long charge) implements KryoSerializable {}

    record PaidFormerlyWithFee(long net, @Formerly("fee") long charge) implements KryoSerializable {}

    record PaidNet(long net) implements KryoSerializable {}

    @Removed("fee")
    record PaidNetForGood(long net) implements KryoSerializable {}

    record Pay(long cents, ActorRef<Paid> replyTo) implements KryoSerializable {}

    @BeforeEach
    void release() {
        file = folder.resolve("resources/released-values.txt");
        assertThrows(
                AssertionError.class,
                () -> values(Paid.class).value(NAME, new Paid(100, 3)).check());
    }

    /** Returns the released values of an application in which {@code type} represents a payment. */
    private ReleasedValues values(Class<?> type) {
        return ReleasedValues.in(file)
                .config(ConfigFactory.parseString("uitto.kryo.registrations { \"" + type.getName() + "\" = 3000, \""
                        + Pay.class.getName() + "\" = 3001 }"));
    }

    private static void assertFailsWith(ReleasedValues values, String... parts) {
        AssertionError failure = assertThrows(AssertionError.class, values::check);
        for (String part : parts) {
            assertTrue(String.valueOf(failure.getMessage()).contains(part), failure::getMessage);
        }
    }

    @Test
    void addsNewValuesAndFailsOnce() throws IOException {
        ReleasedValues values = values(Paid.class)
                .value(NAME, new Paid(100, 3))
                .value("pay, 1.0", new Pay(100, ReplicatedBehaviorTestKit.replyTo()));
        List<String> before = Files.readAllLines(file);

        assertFailsWith(values, "had no bytes of \"pay, 1.0\"", "Commit the file");
        values.check();

        List<String> after = Files.readAllLines(file);
        assertEquals(before, after.subList(0, before.size()));
        assertEquals(before.size() + 1, after.size());
    }

    @Test
    void acceptsCompatibleChanges() {
        values(PaidWithDiscount.class)
                .value(NAME, new PaidWithDiscount(100, 0, 3))
                .check();
        values(PaidFormerlyWithFee.class)
                .value(NAME, new PaidFormerlyWithFee(100, 3))
                .check();
        values(PaidNetForGood.class).value(NAME, new PaidNetForGood(100)).check();
    }

    @Test
    void rejectsARenamedComponentAndSuggestsAFix() {
        assertFailsWith(
                values(PaidWithCharge.class).value(NAME, new PaidWithCharge(100, 3)),
                "\"" + NAME + "\" of " + file,
                "@Formerly(\"fee\")");
    }

    @Test
    void rejectsARemovedComponentWithoutAnnotation() {
        assertFailsWith(values(PaidNet.class).value(NAME, new PaidNet(100)), "@Removed(\"fee\")");
    }

    @Test
    void rejectsAValueThatIsReadDifferently() {
        assertFailsWith(
                values(Paid.class).value(NAME, new Paid(100, 4)),
                "as Paid[net=100, fee=3], and not as Paid[net=100, fee=4]");
    }

    @Test
    void refusesAnIdThatIsGone() {
        ReleasedValues values = ReleasedValues.in(file)
                .config(ConfigFactory.parseString(
                        "uitto.kryo.registrations { \"" + Paid.class.getName() + "\" = 3002 }"));

        assertFailsWith(values.value(NAME, new Paid(100, 3)), "can't be read by today's classes", "3000");
    }

    @Test
    void refusesToForgetAValue() {
        assertFailsWith(values(Paid.class), "\"" + NAME + "\"", "is no longer a value of this test");
    }

    @Test
    void reportsAMalformedLine() throws IOException {
        Files.writeString(file, "nothing");

        assertFailsWith(values(Paid.class), "has a line that is not NAME = BYTES: nothing");
    }

    @Test
    void takesOnlyNamesThatTheFileCanHold() {
        assertThrows(IllegalArgumentException.class, () -> values(Paid.class).value("a = b", new Paid(1, 2)));
        assertThrows(
                IllegalArgumentException.class,
                () -> values(Paid.class).value("a", new Paid(1, 2)).value("a", new Paid(1, 2)));
    }
}
