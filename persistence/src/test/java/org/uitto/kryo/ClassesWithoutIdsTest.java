package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Classes that only implement {@link KryoSerializable}. Each reader is a system that has never seen them. */
final class ClassesWithoutIdsTest {
    private static final AtomicBoolean IS_INITIALIZED = new AtomicBoolean();
    private static final String PRICE = '"' + Price.class.getName() + '"';

    interface Event extends KryoSerializable {}

    record Ordered(
            Map<Size, List<? extends Line>> lines, Optional<Payment> payment, EnumSet<DayOfWeek> days, Object note)
            implements Event {}

    record Line(Locale language, Date added) {}

    enum Size {
        SMALL,
        LARGE {}
    }

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Price(long cents) implements Event {}

    @SuppressWarnings("ArrayRecordComponent")
    record Grid(Line[][] cells) implements Event {}

    record Undeclared(long cents) {
        static {
            IS_INITIALIZED.set(true);
        }
    }

    record Foreign() {}

    sealed interface Answer {}

    record Yes() implements Answer {}

    record No() implements Answer {}

    private final List<ActorSystem<?>> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    private record Written(String manifest, List<Byte> bytes) {
        int length() {
            return manifest.length() + bytes.size();
        }
    }

    private Serializer serializer(String settings) {
        systems.add(CodecTest.startSystem(settings));
        return SerializationExtension.get(systems.getLast()).findSerializerFor(new Price(0));
    }

    private static Written write(Serializer serializer, Object value) {
        List<Byte> bytes = new ArrayList<>();
        for (byte each : serializer.toBinary(value)) {
            bytes.add(each);
        }
        return new Written(Serializers.manifestFor(serializer, value), bytes);
    }

    private static Object read(Serializer serializer, Written written) throws KryoSerializationException {
        byte[] bytes = new byte[written.bytes.size()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = written.bytes.get(i);
        }
        return ((KryoSerializer) serializer).fromBinary(bytes, written.manifest);
    }

    @Test
    void readsAClassAndWhatItsFieldsDeclare() throws Exception {
        Line line = new Line(Locale.FRANCE, Date.from(Instant.EPOCH));
        Ordered ordered = new Ordered(
                Map.of(Size.LARGE, List.of(line)),
                Optional.of(new Card("1")),
                EnumSet.of(DayOfWeek.MONDAY),
                new Price(3));
        Serializer writer = serializer("");
        Serializer reader = serializer("");

        assertEquals(Size.SMALL, read(reader, write(writer, Size.SMALL)));
        assertEquals(ordered, read(reader, write(writer, ordered)));
        assertEquals(line, ((Grid) read(reader, write(writer, new Grid(new Line[][] {{line}})))).cells[0][0]);
    }

    @Test
    void neitherWritesNorInitializesAnUndeclaredClass() {
        Serializer serializer = serializer("");
        int id = ClassNames.hash(ClassNames.of(Undeclared.class).getFirst()).id();
        Written forged = new Written("" + id, List.of((byte) 1, (byte) 2));

        assertThrows(UnreadableBytesException.class, () -> read(serializer, forged));
        assertFalse(IS_INITIALIZED.get());
        Ordered ordered = new Ordered(Map.of(), Optional.empty(), EnumSet.of(DayOfWeek.MONDAY), new Foreign());
        String refusal = "" + assertThrows(UnregisteredClassException.class, () -> write(serializer, ordered));
        assertTrue(refusal.contains("Let " + Foreign.class.getName() + " implement"), refusal);
    }

    @Test
    void givesUpAnIdWhileOtherNodesStillUseIt() throws Exception {
        Serializer numbered = serializer("uitto.kryo.registrations { " + PRICE + " = 1900 }");
        Serializer changed = serializer("uitto.kryo.former-ids { " + PRICE + " = 1900 }");
        Serializer named = serializer("");
        Written old = write(numbered, new Price(7));
        Written current = write(changed, new Price(7));

        assertEquals(new Price(7), read(changed, old));
        assertEquals(new Price(7), read(numbered, current));
        assertEquals(current, write(named, new Price(7)));
        assertEquals(12, current.length() - old.length());
        String refusal = "" + assertThrows(UnreadableBytesException.class, () -> read(named, old));
        assertTrue(refusal.contains("uitto.kryo.former-ids"), refusal);
    }

    @Test
    void aSealedFamilyMayHaveIdsForSomeOfItsMembers() throws Exception {
        String settings = "uitto.kryo.registrations { \"" + Answer.class.getName() + "\" { Yes = 1900 } }";
        Serializer writer = serializer(settings);

        assertEquals("1900", write(writer, new Yes()).manifest());
        assertEquals(new No(), read(serializer(settings), write(writer, new No())));
    }

    @Test
    void theHashOfANameNeverChanges() {
        assertEquals(
                new ClassNames.Hash(123775526, "\033\054\026\161"), ClassNames.hash("com.example.Wallet.Deposited"));
    }
}
