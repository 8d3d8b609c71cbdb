package org.uitto.entity.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.View;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.RecordCommand.Create;
import org.uitto.entity.records.RecordCommand.Current;
import org.uitto.entity.records.RecordCommand.Delete;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.entity.records.RecordCommand.Replace;
import org.uitto.entity.records.RecordCommand.Replaced;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/** A record without an activation has the events, replies, states and rejections of one that is activated. */
class PlainRecordsTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "plain");
    private static final EntityTypeKey<RecordCommand<Note>> KEY = RecordBehavior.typeKey("Note");
    private static final List<String> IDS = List.of("a", "b", "c", "invalid");

    record Note(List<String> words, Object extra) implements KryoSerializable {}

    record Other(int number) implements KryoSerializable {}

    static final class Lossy implements KryoSerializable {
        transient int lost;
    }

    static final class Plain extends RecordBehavior<Note> {
        Plain(EntityContext<RecordCommand<Note>> context) {
            super(context);
        }
    }

    /** Overrides a method without any effect, so that it is activated. */
    static final class Activated extends RecordBehavior<Note> {
        Activated(EntityContext<RecordCommand<Note>> context) {
            super(context);
        }

        @Override
        public String journalPluginId() {
            return "";
        }
    }

    static final class Tagged extends RecordBehavior<Note> {
        Tagged(EntityContext<RecordCommand<Note>> context) {
            super(context);
        }

        @Override
        public Set<String> tagsFor(Changed<Note> event) {
            return Set.of("tag");
        }
    }

    /** A leader, and a follower that applies its events. Its view functions empty each mutable list that they get. */
    private static final class Group {
        final List<String> seenByViews = new ArrayList<>();
        final List<EntityEvent> log = new ArrayList<>();
        final EntityHost<RecordCommand<Note>> leader;
        final EntityHost<RecordCommand<Note>> follower;
        EntityTable state;
        EntityTable followerState;
        int behaviorCount;

        Group(Function<EntityContext<RecordCommand<Note>>, Behavior<RecordCommand<Note>>> factory) {
            var entity = Entity.of(KEY, context -> {
                        behaviorCount++;
                        if (context.getEntityId().equals("invalid")) {
                            throw new IllegalArgumentException("Invalid id");
                        }
                        return factory.apply(context);
                    })
                    .withViews(view("first"), view("second"));
            leader = hostOf(entity.hostBehavior(SYSTEM));
            follower = hostOf(entity.hostBehavior(SYSTEM));
            state = leader.emptyState();
            followerState = follower.emptyState();
        }

        @SuppressWarnings("unchecked")
        private static EntityHost<RecordCommand<Note>> hostOf(Object behavior) {
            return (EntityHost<RecordCommand<Note>>) behavior;
        }

        private View<Note, Done> view(String name) {
            return View.of(KEY, name, 1, (id, note) -> {
                seenByViews.add(id + note.words());
                List<View.Row<Done>> rows = note.words().stream()
                        .map(word -> View.row(Key.of(word)))
                        .toList();
                spoil(note);
                return rows;
            });
        }

        /** Returns the reply, and the rest of the decision; or the rejection. */
        List<Object> send(String id, RecordCommand<Note> command) {
            Decision<EntityEvent, EntityTable> decision;
            try {
                decision = leader.decide(state, new ShardingEnvelope<>(id, command), UnaryOperator.identity());
            } catch (RuntimeException e) {
                return List.of(e);
            }
            state = decision.state();
            log.addAll(decision.events());
            for (EntityEvent event : decision.events()) {
                followerState = follower.eventHandler().apply(followerState, event);
            }
            return List.of(
                    ((Step.Reply) decision.steps().getFirst()).message(),
                    decision.steps().size(),
                    decision.events(),
                    decision.isConsumed(),
                    decision.endsLife(),
                    decision.hasBarrier(),
                    decision.growth().getAsInt());
        }
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static void spoil(Note note) {
        if (note.words() instanceof ArrayList) {
            note.words().clear();
        }
    }

    private static String stored(EntityTable table, String id) throws KryoSerializationException {
        EntityRecord record = table.findOwned(KEY, id);
        return record == null ? "none" : record.sequenceNr() + " " + record.state(KryoCodec.get(SYSTEM));
    }

    private static Note note(String... words) {
        return new Note(new ArrayList<>(List.of(words)), "");
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // One value has the wrong class.
    private static <T> T randomValue(Random random) {
        String word = "w".repeat(1 + random.nextInt(3));
        Lossy lossy = new Lossy();
        lossy.lost = 1;
        return (T)
                switch (random.nextInt(12)) {
                    case 0 -> new Other(1);
                    case 1 -> new Note(List.of(), lossy);
                    case 2 -> new Note(List.of(), Thread.currentThread());
                    case 3, 4, 5, 6 -> new Note(List.of(word), 1);
                    default -> note(word, "x");
                };
    }

    private static <T> RecordCommand<T> randomCommand(Random random, Current<T> current) {
        String version = List.of(Replace.ANY_VERSION, current.version(), "old").get(random.nextInt(3));
        Optional<T> received = List.of(Optional.<T>empty(), current.value(), Optional.<T>of(cast(note("other"))))
                .get(random.nextInt(3));
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Create<>(randomValue(random), SYSTEM.ignoreRef());
            case 2 -> new Delete<>(SYSTEM.ignoreRef());
            default -> new Replace<>(version, received, randomValue(random), SYSTEM.ignoreRef());
        };
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T> T cast(Object value) {
        return (T) value;
    }

    @Test
    void agreesWithTheActivatedBehavior() throws KryoSerializationException {
        Group plain = new Group(Plain::new);
        Group oracle = new Group(Activated::new);
        Set<String> outcomes = new TreeSet<>();

        for (int seed = 0; seed < 400; seed++) {
            String id = IDS.get(seed % IDS.size());
            List<Object> read = oracle.send(id, new Get<>(SYSTEM.ignoreRef()));
            assertEquals(
                    read.toString(),
                    plain.send(id, new Get<>(SYSTEM.ignoreRef())).toString());
            Current<Note> current = read.size() == 1 ? new Current<>(Optional.empty(), "") : cast(read.getFirst());

            List<Object> expected = oracle.send(id, randomCommand(new Random(seed * 7_919L), current));
            List<Object> actual = plain.send(id, randomCommand(new Random(seed * 7_919L), current));

            assertEquals(expected.toString(), actual.toString());
            assertEquals(stored(oracle.state, id), stored(plain.state, id));
            assertEquals(stored(oracle.state, id), stored(plain.followerState, id));
            outcomes.add(actual.getFirst().getClass().getSimpleName());
        }

        assertEquals(oracle.seenByViews, plain.seenByViews);
        assertEquals(
                "[Boolean, CopyDiffers, Current, IllegalArgumentException, IllegalStateException, Replaced,"
                        + " RoundTripException]",
                outcomes.toString());
    }

    @Test
    void keepsNoBehavior() {
        Group group = new Group(Plain::new);
        group.send("a", new Create<>(note("x"), SYSTEM.ignoreRef()));
        group.behaviorCount = 0;

        group.send("a", new Replace<>(Replace.ANY_VERSION, Optional.empty(), note("y"), SYSTEM.ignoreRef()));

        assertEquals(2, group.behaviorCount, "The leader and the follower have cached none");
    }

    @Test
    void sharesNoMutableValueWithTheCaller() throws KryoSerializationException {
        Group group = new Group(Plain::new);
        Note sent = note("y");
        group.send("a", new Create<>(note("x"), SYSTEM.ignoreRef()));

        Replaced<Note> reply =
                cast(group.send("a", new Replace<>(Replace.ANY_VERSION, Optional.empty(), sent, SYSTEM.ignoreRef()))
                        .getFirst());
        assertEquals(List.of(note("y"), note("y")), List.of(sent, reply.value()));
        spoil(sent);
        spoil(reply.value());

        assertEquals("2 " + note("y"), stored(group.state, "a"));
        assertEquals(
                new RecordBehavior.Changed<>(Optional.of(note("y"))),
                ((EntityEvent.Happened) group.log.get(1)).event());
    }

    @Test
    void activatesTheIdsForWhichTheFactoryChoosesAnotherBehavior() {
        Group group =
                new Group(context -> context.getEntityId().equals("b") ? new Tagged(context) : new Plain(context));

        IDS.subList(0, 3).forEach(id -> group.send(id, new Create<>(note(), SYSTEM.ignoreRef())));

        assertEquals(
                List.of(List.of(), List.of("tag"), List.of()),
                group.log.stream()
                        .map(event -> ((EntityEvent.Happened) event).numbered().tags())
                        .toList());
        assertTrue(PlainRecords.isPlain(Plain.class));
        assertFalse(PlainRecords.isPlain(Tagged.class));
    }
}
