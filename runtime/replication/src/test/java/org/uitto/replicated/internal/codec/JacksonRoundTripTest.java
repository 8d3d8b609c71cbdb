package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.serialization.jackson.JacksonSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.internal.jackson.JacksonMapper;

/** Round trips with Jackson give the results of Pekko's serializers. */
@SuppressWarnings("NullAway") // Every component is also tried with null.
class JacksonRoundTripTest {
    private static final int JSON = 31;
    private static final int CBOR = 33;
    private static final ActorSystem<Void> SYSTEM = start("");
    private static final Serialization PEKKO = SerializationExtension.get(SYSTEM);
    private static final SerializerBindings BINDINGS = KryoCodec.get(SYSTEM).bindings();

    interface Json {}

    enum Color {
        RED,
        green {
            @Override
            public String toString() {
                return "RED";
            }
        }
    }

    record Text(String text) implements Json {}

    record Empty() implements Json {}

    record All(
            boolean on,
            int xCount,
            Long URL,
            double ratio,
            UUID id,
            Color color,
            BigDecimal amount,
            Instant time,
            LocalDate date,
            Text nested,
            Empty empty)
            implements Json {}

    record Ask(String text, ActorRef<Object> replyTo) implements Json {}

    record Ignored(@JsonIgnore String text) implements Json {}

    @JsonIgnoreProperties("text")
    interface Hiding extends Json {}

    record Inherits(String text) implements Hiding {}

    record Getter(String text) implements Json {
        public String getText() {
            return "other";
        }
    }

    record Doubled(int count) implements Json {
        Doubled {
            count *= 2;
        }
    }

    record Masked(String text) implements Json {
        @Override
        public String text() {
            return "***";
        }
    }

    record Validated(long count, String text) implements Json {
        Validated {
            if (count < 0 || text.isEmpty()) {
                throw new IllegalArgumentException("Invalid: " + count);
            }
        }
    }

    record Names(
            String url,
            String uRL,
            String URl,
            String _url,
            String $url,
            String get,
            String is,
            String set,
            String a1B,
            boolean value)
            implements Json {}

    record Count(long value) implements Json {
        static Count valueOf(long value) {
            return new Count(-value);
        }
    }

    record Wrapper(Text value) implements Json {}

    enum Merged {
        A,
        @JsonProperty("A")
        B
    }

    record Holder<T>(T value) implements Json {}

    record OfMerged(Merged value) implements Json {}

    record Migrated(String text) implements Json {}

    public static final class Migration extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return ((ObjectNode) json).put("text", "migrated");
        }
    }

    private static ActorSystem<Void> start(String settings) {
        String config = """
                pekko.actor.serialization-bindings."%s" = jackson-json
                pekko.actor.serialization-identifiers { e = 905 }
                pekko.serialization.jackson.migrations."%s" = "%s"
                """.formatted(Json.class.getName(), Migrated.class.getName(), Migration.class.getName());
        return ActorSystem.create(
                Behaviors.empty(), "jackson", ConfigFactory.load(ConfigFactory.parseString(config + settings)));
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static Serializer serializer(int id) {
        return PEKKO.serializerByIdentity().apply(id);
    }

    @Test
    void cachedManifestsAndReadersGiveTheResultsOfPekko() {
        Random random = new Random(1);
        List<Object> values = new ArrayList<>(List.of(
                new Empty(),
                new Text(null),
                new Text(""),
                new Text("\0\"\\ \uffff"),
                new Text("x".repeat(100_000)),
                new All(false, 0, null, Double.MIN_VALUE, null, null, null, null, null, null, null),
                new Validated(1, "a"),
                new Names("a", "b", "c", "d", "e", "f", "g", "h", "i", true),
                new Count(1),
                new Wrapper(new Text("a")),
                new All(
                        false,
                        0,
                        0L,
                        -0.0,
                        new UUID(0, 0),
                        null,
                        new BigDecimal("0.00"),
                        Instant.EPOCH,
                        null,
                        null,
                        null)));
        for (int i = 0; i < 300; i++) {
            values.add(new All(
                    random.nextBoolean(),
                    random.nextInt(),
                    random.nextLong(),
                    Math.scalb(random.nextDouble(-1, 1), random.nextInt(-1_070, 1_020)),
                    new UUID(random.nextLong(), random.nextLong()),
                    Color.values()[random.nextInt(2)],
                    new BigDecimal(new BigInteger(random.nextInt(330), random), random.nextInt(-100, 101))
                            .multiply(BigDecimal.valueOf(i % 3 - 1)),
                    Instant.ofEpochSecond(
                            random.nextLong(-62_000_000_000L, 253_000_000_000L), random.nextInt(1_000_000_000)),
                    LocalDate.ofYearDay(random.nextInt(1, 10_000), random.nextInt(1, 366)),
                    new Text(Character.toString(random.nextInt(Character.MIN_SURROGATE))),
                    new Empty()));
        }
        for (int id : List.of(JSON, CBOR)) {
            Serializer serializer = serializer(id);
            for (Object value : values) {
                byte[] bytes = serializer.toBinary(value);
                String manifest = Serializers.manifestFor(serializer, value);

                assertEquals(value, PEKKO.deserialize(bytes, id, manifest).get());
                assertEquals(manifest, BINDINGS.manifestOf(serializer, value));
                assertEquals(value, BINDINGS.fromBinary(id, manifest, bytes));
            }
        }
    }

    @Test
    void eventsAndLocalCommandsAndRepliesAreWhatJacksonReads() {
        RoundTripCheck events = new RoundTripCheck("event", SYSTEM, true, () -> 0);
        LocalCopies copies = new LocalCopies(new ValueCodec(SYSTEM));
        Serializer json = serializer(JSON);
        for (Object value : List.of(
                new Text("a"),
                new Ignored("a"),
                new Inherits("a"),
                new Getter("a"),
                new Doubled(1),
                new Masked("a"),
                new Holder<>(1L),
                new OfMerged(Merged.B))) {
            Object read = PEKKO.deserialize(json.toBinary(value), JSON, Serializers.manifestFor(json, value))
                    .get();

            assertNotSame(value, events.asStored(value));
            assertEquals(read, copies.ofCommand(value, value));
            assertEquals(StatusReply.success(read), copies.ofReply(StatusReply.success(value)));
        }
    }

    @Test
    void anEventThatJacksonCannotReadIsRefused(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("reference.conf"), "pekko.serialization.jackson.read.max-string-length = 3");
        try (URLClassLoader jar = new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "jackson",
                    ConfigFactory.parseResources(jar, "reference.conf")
                            .withFallback(SYSTEM.settings().config()));
            try {
                RoundTripCheck events = new RoundTripCheck("event", system, true, () -> 0);

                assertThrows(RoundTripCheck.RoundTripException.class, () -> events.asStored(new Text("long")));
            } finally {
                system.terminate();
            }
        }
    }

    @Test
    void laterReadsFollowAChangeOfTheMapper() {
        ObjectMapper mapper =
                (ObjectMapper) JacksonMapper.of(serializer(JSON)).orElseThrow().mapper();
        byte[] trailing = "{\"text\":\"a\"} 1".getBytes(StandardCharsets.UTF_8);
        assertEquals(new Text("a"), BINDINGS.fromBinary(JSON, Text.class.getName(), trailing));

        mapper.enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        try {
            assertTrue(PEKKO.deserialize(trailing, JSON, Text.class.getName()).isFailure());
            assertThrows(JacksonException.class, () -> BINDINGS.fromBinary(JSON, Text.class.getName(), trailing));
        } finally {
            mapper.disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        }
    }

    @Test
    void aSubclassOfPekkosSerializerIsAlwaysCalled() {
        ExtendedActorSystem classic = (ExtendedActorSystem) SYSTEM.classicSystem();
        Serializer own =
                new JacksonSerializer(classic, "e", (ObjectMapper)
                        JacksonMapper.of(serializer(JSON)).orElseThrow().mapper()) {
                    @Override
                    public String manifest(Object value) {
                        return value.toString();
                    }
                };
        for (Text text : List.of(new Text("a"), new Text("b"))) {
            assertEquals(text.toString(), BINDINGS.manifestOf(own, text));
        }
    }

    @Test
    void laterReadsOfAClassStillMigrateResolveReferencesAndFailAsInPekko() {
        byte[] bytes = "{\"text\":\"stored\"}".getBytes(StandardCharsets.UTF_8);
        String name = Migrated.class.getName();
        Ask ask = new Ask("a", SYSTEM.deadLetters());
        for (int i = 0; i < 3; i++) {
            assertEquals(new Migrated("stored"), BINDINGS.fromBinary(JSON, name + "#2", bytes));
            assertEquals(new Migrated("migrated"), BINDINGS.fromBinary(JSON, name, bytes));
            assertEquals(ask, BINDINGS.fromBinary(JSON, Ask.class.getName(), BINDINGS.toBinary(serializer(JSON), ask)));
            assertThrows(IllegalStateException.class, () -> BINDINGS.fromBinary(JSON, name + "#3", bytes));
            assertThrows(JacksonException.class, () -> BINDINGS.fromBinary(JSON, name + "#2", new byte[] {'{'}));
        }
    }
}
