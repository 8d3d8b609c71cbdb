package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.records.RecordBehavior.Changed;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** The leader serializes a record once, and a follower keeps those bytes only if it would write the same. */
class NumberedEventSerializerTest {
    private static final int MAX_DEPTH = 40;

    record Box(@Nullable Object content) implements KryoSerializable {}

    record Line(int count, String text, Optional<Line> next) implements KryoSerializable {
        Line {
            Objects.requireNonNull(text);
        }
    }

    enum Size implements KryoSerializable {
        SMALL
    }

    /** It has a Kryo id, but is bound to Jackson. */
    record Bound(String text) implements KryoSerializable {}

    // Two releases of four classes.
    record Point(int x, int y) implements KryoSerializable {}

    record SwappedPoint(int y, int x) implements KryoSerializable {}

    record Name(String text) implements KryoSerializable {}

    record StrippedName(String text) implements KryoSerializable {
        StrippedName {
            text = text.strip();
        }
    }

    record Words(List<String> all) implements KryoSerializable {}

    record SortedWords(List<String> all) implements KryoSerializable {
        SortedWords {
            all.sort(null);
        }
    }

    enum Color {
        GREY
    }

    enum RenamedColor {
        @Formerly("GREY")
        GRAY
    }

    private static final ActorSystem<Void> LEADER = start(Point.class, Name.class, Words.class, Color.class);
    private static final ActorSystem<Void> FOLLOWER =
            start(SwappedPoint.class, StrippedName.class, SortedWords.class, RenamedColor.class);

    private static final VersionListener REPLICA = new VersionListener() {
        @Override
        public void onOtherVersion(String className, boolean isNewer) {}

        @Override
        public boolean keepsBytes() {
            return true;
        }
    };

    private static final List<Object> STABLE = List.of(
            new Box(null),
            new Line(-1, "long ".repeat(30), Optional.of(new Line(2, "\u20ac", Optional.empty()))),
            new Box(List.of(new Line(1, "", Optional.empty()), Size.SMALL, 7L, "text", List.of())),
            new Box(List.of(Instant.ofEpochSecond(1, 2), new BigDecimal("1.50"), new UUID(1, 2))),
            new Box(new Bound("only a payload is delegated")),
            new Box(new Changed<>(Optional.of(new Box(1)))));

    private static ActorSystem<Void> start(Class<?>... classes) {
        StringBuilder settings = new StringBuilder("uitto.kryo.limits.max-depth = " + MAX_DEPTH + "\n");
        settings.append("pekko.actor.serialization-bindings.\"%s\" = jackson-json\n".formatted(Bound.class.getName()));
        for (int i = 0; i < classes.length; i++) {
            settings.append("uitto.kryo.registrations.\"%s\" = %s\n".formatted(classes[i].getName(), 3000 + i));
        }
        return ActorSystem.create(
                Behaviors.empty(), "records", ConfigFactory.load(ConfigFactory.parseString(settings.toString())));
    }

    @AfterAll
    static void stop() {
        LEADER.terminate();
        FOLLOWER.terminate();
    }

    private static NumberedEvent eventOf(Object value) {
        return NumberedEvent.of(3, new Changed<>(Optional.of(value)));
    }

    private static RestingValue serialized(Object value) throws KryoSerializationException {
        return KryoCodec.get(LEADER).rest(value, NumberedEventSerializer.VALUE_DEPTH);
    }

    private static byte[] logged(NumberedEvent event) throws CodecException {
        return new ValueCodec(LEADER).write(List.of(new Happened("id", event)));
    }

    private static NumberedEvent read(byte[] logged, ReadMode mode) throws CodecException {
        ValueCodec codec = new ValueCodec(FOLLOWER);
        return ((Happened) codec.read(new Input(logged), codec.schemasAfter(logged), mode)).numbered();
    }

    private static void assertSerializedAgain(Object written, Object expected) throws CodecException {
        NumberedEvent event = read(logged(eventOf(written)), REPLICA);

        assertEquals(new Changed<>(Optional.of(expected)), event.event());
        assertNull(event.value(), written::toString);
    }

    @Test
    void logsTheSameBytesAndSchemasForASerializedValue() throws Exception {
        List<Object> values = new ArrayList<>(STABLE);
        values.addAll(List.of(new Point(1, 2), new Box(Set.of("b", "a")), new Box(new byte[] {1})));
        for (Object value : values) {
            assertArrayEquals(logged(eventOf(value)), logged(eventOf(value).withValue(serialized(value))));
        }
    }

    @Test
    void keepsTheBytesAndSchemasThatTheFollowerWouldWrite() throws Exception {
        for (Object value : STABLE) {
            NumberedEvent event = read(logged(eventOf(value)), REPLICA);

            RestingValue kept = Objects.requireNonNull(event.value(), value::toString);
            RestingValue own = KryoCodec.get(FOLLOWER).rest(value);
            assertEquals(eventOf(value).event(), event.event());
            assertTrue(own.hasBytesOf(kept), value::toString);
            assertEquals(own.shapes(), kept.shapes());
        }
    }

    @Test
    void keepsNoBytesOfAnotherSchemaAtAnyDepth() throws CodecException {
        assertSerializedAgain(new Point(1, 2), new SwappedPoint(2, 1));
        assertSerializedAgain(new Box(List.of(1, new Point(1, 2))), new Box(List.of(1, new SwappedPoint(2, 1))));
        assertSerializedAgain(new Box(Color.GREY), new Box(RenamedColor.GRAY));
    }

    @Test
    void keepsNoBytesThatAConstructorMayChangeUnderTheSameSchema() throws CodecException {
        assertSerializedAgain(new Box(new Name(" a ")), new Box(new StrippedName("a")));
        assertSerializedAgain(
                new Words(new ArrayList<>(List.of("b", "a"))), new SortedWords(new ArrayList<>(List.of("a", "b"))));
    }

    @Test
    void keepsNoBytesOfAValueThatAnotherSerializerStores() throws Exception {
        for (Object value : List.of(new Bound("a"), Optional.of(new Bound("a")))) {
            assertTrue(KryoCodec.get(FOLLOWER).rest(value).isDelegated());
            assertSerializedAgain(value, value);
        }
    }

    @Test
    void keepsNoBytesOfOtherEventsOrForOtherReaders() throws CodecException {
        assertNull(read(logged(NumberedEvent.of(1, new Changed<>(Optional.empty()))), REPLICA)
                .value());
        assertNull(read(logged(NumberedEvent.of(1, new Box(Optional.of(new Box(1))))), REPLICA)
                .value());
        assertNull(read(logged(eventOf(new Box(1))), ReadMode.PLAIN).value());
    }

    /** A follower could not read an event that is logged without this limit. */
    @Test
    void serializesAValueOnlyIfItsEventFitsTheDepthLimit() throws Exception {
        Box value = new Box(null);
        for (int depth = 2; depth < MAX_DEPTH - NumberedEventSerializer.VALUE_DEPTH; depth++) { // Null counts too.
            value = new Box(value);
        }
        Box tooDeep = new Box(value);

        assertEquals(
                eventOf(value).event(),
                read(logged(eventOf(value).withValue(serialized(value))), REPLICA)
                        .event());
        assertThrows(CodecException.class, () -> logged(eventOf(tooDeep)));
        assertThrows(KryoSerializationException.class, () -> serialized(tooDeep));
        assertEquals(tooDeep, KryoCodec.get(LEADER).wake(KryoCodec.get(LEADER).rest(tooDeep)));
    }

    @Test
    void aSliceEqualsItsCopy() throws Exception {
        KryoCodec codec = KryoCodec.get(LEADER);
        RestingValue whole = serialized(STABLE.get(1));
        byte[] packed = new byte[whole.lengthBytes() + 5];
        whole.copyTo(packed, 3);

        RestingValue slice = RestingValue.sliceOf(packed, 3, packed.length - 2, whole.shapes());

        assertEquals(STABLE.get(1), codec.wake(slice));
        assertTrue(slice.hasBytesOf(whole) && slice.compact().hasBytesOf(whole));
        assertEquals(
                List.of(0, whole.hashOfBytes(), whole.uncompressedLengthBytes()),
                List.of(slice.compareBytes(whole), slice.hashOfBytes(), slice.uncompressedLengthBytes()));
        assertArrayEquals(
                logged(eventOf(STABLE.get(1))), logged(eventOf(STABLE.get(1)).withValue(slice)));
    }
}
