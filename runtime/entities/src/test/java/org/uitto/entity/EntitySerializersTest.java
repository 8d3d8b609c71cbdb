package org.uitto.entity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.math.BigInteger;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.LoggedLines;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.storage.EntitiesSerializer;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.LargeObjects;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.internal.codec.ChecksumOutput;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachine;

/** Entities with serializers other than Kryo, in a host without Raft. */
class EntitySerializersTest {
    private static final List<ActorTestKit> KITS = new ArrayList<>();

    private static final ActorSystem<?> JSON = start(
            Playlist.bindingTo("jackson-json") + """
            uitto.kryo.limits.max-message-bytes = 8 KiB
            pekko.actor.serializers.notes = "%s"
            pekko.actor.serialization-bindings { "%s" = notes }
            """.formatted(NoteSerializer.class.getName(), Note.class.getName()));

    private static final ActorSystem<?> UNBOUND = start("");

    private static ActorSystem<?> start(String settings) {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("uitto.entities.awake = 2\n" + settings)
                .withFallback(ConfigFactory.load()));
        KITS.add(kit);
        return kit.system();
    }

    @AfterAll
    static void stop() {
        KITS.forEach(ActorTestKit::shutdownTestKit);
    }

    record Note(String text) implements Serializable {}

    /** Reads only the manifest that it writes. */
    public static final class NoteSerializer extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return 4711;
        }

        @Override
        public String manifest(Object note) {
            return ((Note) note).text().equals("unreadable") ? "N2" : "N1";
        }

        @Override
        public byte[] toBinary(Object note) {
            return ((Note) note).text().getBytes(UTF_8);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
            if (!manifest.equals("N1")) {
                throw new NotSerializableException("Unknown manifest");
            }
            return new Note(new String(bytes, UTF_8));
        }
    }

    /** The host of one replica, with its state. */
    private static final class Host {
        final ActorSystem<?> system;
        final Rehearsal<EntityCommand<Playlist.Command>, EntityEvent, EntityTable> handlers;
        final StateMachine<?, EntityEvent, EntityTable> machine;
        final EntityAddressing addressing;
        EntityTable state;

        Host(ActorSystem<?> system, UnaryOperator<String> bug) {
            var host = new MachineHandlers<>(Playlist.entity(bug), system, () -> 0);
            this.system = system;
            handlers = Rehearsal.of(host);
            machine = host.machine;
            addressing = host.definition().addressing();
            state = handlers.emptyState();
        }

        Host play(String id, String... titles) {
            for (String title : titles) {
                state = machine.apply(state, List.of(new Happened(id, new Playlist.Played(title))));
            }
            return this;
        }

        List<String> history(String id) {
            Object reply = handlers.handle(state, new ShardingEnvelope<>(id, new Playlist.Get(Rehearsal.asker())))
                    .reply();
            return ((Playlist.Summary) reply).history();
        }

        /** Returns a host in {@code next} that has restored a snapshot of this one. */
        Host restartedIn(ActorSystem<?> next) throws IOException {
            return restartedIn(next, ByteArrayInputStream::new);
        }

        Host restartedIn(ActorSystem<?> next, Function<byte[], InputStream> source) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            ClassShapes shapes = LargeObjects.of(system).write(state, chunk -> bytes.writeBytes(chunk.toArray()));
            Host host = new Host(next, identity());
            host.state = host.machine.restore(LargeObjects.of(next)
                    .read(
                            Integer.toString(KryoCodec.get(system).idOf(state)),
                            source.apply(bytes.toByteArray()),
                            bytes.size(),
                            shapes,
                            ReadMode.PLAIN));
            return host;
        }

        String checksum() throws KryoSerializationException {
            return ChecksumOutput.of(system, new byte[0], state);
        }
    }

    @Test
    void writesTheReleasedLayout() throws IOException {
        KryoCodec codec = KryoCodec.get(JSON);
        Happened event = new Happened("id", new Note("hi"));
        byte[] bytes = HexFormat.of().parseHex("0269e4" + "64" + "e724" + "4eb1" + "026869");

        assertEquals(HexFormat.of().formatHex(bytes), HexFormat.of().formatHex(codec.toBytes(event)));
        assertEquals(event, codec.fromBytes(codec.idOf(event), bytes, 0, bytes.length));
    }

    @Test
    void delegatesTheContentOfAnOptionalState() throws IOException {
        KryoCodec codec = KryoCodec.get(JSON);

        for (Optional<Note> state : List.of(Optional.of(new Note("draft")), Optional.<Note>empty())) {
            assertEquals(state, codec.wake(codec.rest(state)));
        }
    }

    @Test
    void hasOneChecksumForEqualStatesWithDifferentBytes() throws IOException {
        String[] titles = {"zebra", "yak", "x", "walrus", "vole"};
        Host active = new Host(JSON, identity()).play("list", titles);
        Host restored =
                new Host(JSON, identity()).play("list", titles[0], titles[1]).restartedIn(JSON);
        restored.play("list", titles[2], titles[3], titles[4]);
        KryoCodec codec = KryoCodec.get(JSON);

        assertNotEquals(
                new String(codec.toBytes(active.state), UTF_8), new String(codec.toBytes(restored.state), UTF_8));
        assertEquals(active.checksum(), restored.checksum());
        assertEquals(active.checksum(), restored.restartedIn(JSON).checksum());
    }

    @Test
    void aLargeSnapshotIsNeverLoadedAtOnce() throws IOException {
        Host large = new Host(JSON, identity());
        Random random = new Random(1);
        for (int id = 0; id < 3_000; id++) {
            large.play("list" + id, new BigInteger(4_000, random).toString(Character.MAX_RADIX));
        }
        IntSummaryStatistics reads = new IntSummaryStatistics();

        Host restored = large.restartedIn(JSON, bytes -> new ByteArrayInputStream(bytes) {
            @Override
            public int readNBytes(byte[] target, int offset, int count) {
                reads.accept(count);
                return super.readNBytes(target, offset, count);
            }
        });

        assertEquals(large.history("list999"), restored.history("list999"));
        assertTrue(reads.getMax() < reads.getSum() / 4, reads::toString);
    }

    @Test
    void theChecksumCoversTheCodeOfAFactoryThatParsesItsId() throws IOException {
        EntityTable state = new Host(JSON, identity()).play("a:1", "x").state;
        Entity<Playlist.Command, ?> parsing = Entity.of(
                Playlist.KEY, context -> new Playlist(context.getEntityId().split(":", -1)[1]::concat));
        Entity<Playlist.Command, ?> broken = Entity.of(Playlist.KEY, _ -> {
            throw new IllegalStateException("expected");
        });
        List<String> codes = new ArrayList<>();

        for (var entity : List.of(parsing, parsing, broken)) {
            codes.add(new MachineHandlers<>(entity, JSON, () -> 0)
                    .machine
                    .checksum(state)
                    .orElseThrow()
                    .compute(new byte[0])
                    .toString());
        }

        assertEquals(codes.get(0), codes.get(1));
        assertNotEquals(codes.get(0), codes.get(2));
    }

    @Test
    void hasAnotherChecksumForADivergentState() throws IOException {
        String correct = new Host(JSON, identity()).play("list", "ab", "cd").checksum();

        assertNotEquals(
                correct,
                new Host(JSON, title -> title.replace('d', 'e'))
                        .play("list", "ab", "cd")
                        .checksum());
        assertNotEquals(
                correct,
                new Host(JSON, identity())
                        .play("list", "cd", "ab")
                        .restartedIn(JSON)
                        .checksum());
    }

    @Test
    void comparesTheStateOfASingleActorByItsStructure() throws IOException {
        Playlist.State first = new Playlist.State().play("Aa").play("BB"); // These have the same hash code.
        Playlist.State second = new Playlist.State().play("BB").play("Aa");
        String checksum = ChecksumOutput.of(JSON, new byte[0], first);

        assertNotEquals(checksum, ChecksumOutput.of(JSON, new byte[0], second));
        second.history = first.history;
        assertEquals(checksum, ChecksumOutput.of(JSON, new byte[0], second));
    }

    @Test
    void leavesEarlierVersionsOfAMutableStateUnchanged() {
        Host host = new Host(JSON, identity()).play("list", "one", "two");
        EntityTable committed = host.state;

        host.play("list", "uncommitted");
        host.state = committed;

        assertEquals(List.of("one", "two"), host.history("list"));
    }

    @Test
    void warnsOfAnEventThatIsReadBackChanged() {
        Host host = new Host(JSON, identity());
        var command =
                new ShardingEnvelope<Playlist.Command>("list", new Playlist.Annotate(new Note("x"), Rehearsal.asker()));

        try (LoggedLines log = new LoggedLines(ActorSystem.class)) {
            assertEquals(1, host.handlers.handle(host.state, command).events().size());

            assertTrue(
                    log.all().toString().contains("applies it as it is stored: at Annotated.note"),
                    log.all()::toString);
        }
    }

    /** A state with a field that Jackson does not write. */
    public static final class Meter implements Playlist.Bound {
        public int written;

        @JsonIgnore
        public int ignored;
    }

    @Test
    void rejectsTheFirstStateThatUsesAnIgnoredField() {
        RoundTripCheck check = new RoundTripCheck("state", JSON, true, () -> 0);
        Meter meter = new Meter();
        for (meter.written = 0; meter.written < 20; meter.written++) {
            check.require(meter, false);
        }

        meter.ignored = 1;

        assertContains(
                assertThrows(IllegalArgumentException.class, () -> check.require(meter, false)), "Meter.ignored");
    }

    public record Meeting(ZonedDateTime start, OffsetDateTime end) implements Playlist.Bound {}

    @Test
    void namesTheSettingsWithWhichJacksonKeepsTimeZones() {
        ZonedDateTime start = ZonedDateTime.parse("2024-03-01T00:30+01:00[Europe/Paris]");
        Meeting meeting = new Meeting(start, start.toOffsetDateTime());
        String reading = "deserialization-features.ADJUST_DATES_TO_CONTEXT_TIME_ZONE = off";
        String writing = "serialization-features.WRITE_DATES_WITH_ZONE_ID = on";

        String message;
        try (LoggedLines log = new LoggedLines(ActorSystem.class)) {
            assertNotEquals(meeting, new RoundTripCheck("event", JSON, true, () -> 0).copyOf(meeting));
            message = log.all().toString();
        }
        assertTrue(message.contains(reading) && message.contains(writing), message);

        ActorSystem<?> configured = start(Playlist.bindingTo("jackson-cbor") + "pekko.serialization.jackson { "
                + reading + ", " + writing + " }");
        assertEquals(meeting, new RoundTripCheck("event", configured, true, () -> 0).copyOf(meeting));
    }

    @Test
    void enforcesTheSizeLimit() {
        Happened event = new Happened("list", new Note("x".repeat(9_000)));

        assertContains(
                assertThrows(
                        KryoSerializationException.class,
                        () -> KryoCodec.get(JSON).toBytes(event)),
                "max-message-bytes");
    }

    @Test
    void confinesAnUnreadableEventToItsEntity() throws IOException {
        Host host = new Host(JSON, identity()).play("other", "fine");
        byte[] bytes = KryoCodec.get(JSON).toBytes(new Happened("victim", new Note("unreadable")));

        Object placeholder = host.addressing
                .placeholder(Integer.toString(EntitiesSerializer.HAPPENED), new Input(bytes), ClassShapes.NONE)
                .orElseThrow();
        host.state = host.machine.apply(host.state, List.of((EntityEvent) placeholder));

        assertContains(assertThrows(IllegalStateException.class, () -> host.history("victim")), "manifest \"N2\"");
        assertEquals(List.of("fine"), host.restartedIn(JSON).history("other"));
    }

    @Test
    void movesFromKryoToJacksonAndRetainsStatesThatANodeCannotRead() throws IOException {
        String ids = idsThatAFailedStartProposes();
        ActorSystem<?> withoutJackson = start(ids);
        ActorSystem<?> withBoth = start(ids + Playlist.bindingTo("jackson-cbor"));
        ActorSystem<?> moving = start(ids + Playlist.bindingTo("jackson-cbor") + "uitto.kryo.prefer-bindings = on");
        Host old = new Host(withoutJackson, identity()).play("list", "Kryo");

        assertEquals(
                List.of("Kryo"),
                old.restartedIn(withBoth).restartedIn(withoutJackson).history("list"));
        Host moved = old.restartedIn(moving).play("list", "Jackson");
        assertEquals(List.of("Kryo", "Jackson"), moved.restartedIn(JSON).history("list"));

        Host unable = moved.restartedIn(withoutJackson).play("list", "later").play("other", "fine");
        assertContains(assertThrows(IllegalStateException.class, () -> unable.history("list")), "Playlist$State");
        assertEquals(List.of("fine"), unable.history("other"));
        assertEquals(
                List.of("Kryo", "Jackson", "later"),
                unable.restartedIn(withBoth).history("list"));
    }

    private static String idsThatAFailedStartProposes() {
        String message = String.valueOf(assertThrows(ConfigurationException.class, () -> new Host(UNBOUND, identity()))
                .getMessage());
        return message.substring(message.indexOf("uitto.kryo.registrations {")) + "\n";
    }

    @Test
    void listsEveryMissingIdAtTheFirstStart() {
        String ids = idsThatAFailedStartProposes();

        assertEquals(
                List.of("Annotate", "Annotated", "Get", "Mood", "Play", "Played", "State", "Summary"),
                ConfigFactory.parseString(ids).getObject("uitto.kryo.registrations").keySet().stream()
                        .map(name -> name.substring(name.indexOf('$') + 1))
                        .sorted()
                        .toList());
    }

    @Test
    void usesJavaSerializationOnlyIfPekkoAllowsIt() throws IOException {
        Note note = new Note("Serializable");
        KryoCodec allowing = KryoCodec.get(
                start("pekko.actor { allow-java-serialization = on, warn-about-java-serializer-usage = off }"));

        assertContains(
                assertThrows(
                        KryoSerializationException.class,
                        () -> KryoCodec.get(UNBOUND).rest(note)),
                "is not declared as serializable");
        assertEquals(note, allowing.wake(allowing.rest(note)));
    }

    private static void assertContains(Exception failure, String text) {
        assertTrue(String.valueOf(failure.getMessage()).contains(text), failure::toString);
    }
}
