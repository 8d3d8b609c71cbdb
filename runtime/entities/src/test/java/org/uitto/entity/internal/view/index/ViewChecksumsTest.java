package org.uitto.entity.internal.view.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.typesafe.config.ConfigFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.index.ViewChecksums.Served;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

class ViewChecksumsTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(),
            "checksums",
            ConfigFactory.parseString(
                    "pekko.actor.serialization-bindings.\"" + Tags.class.getName() + "\" = jackson-json"));
    private static final KryoCodec CODEC = KryoCodec.get(SYSTEM);
    private static final EntityTypeKey<String> KEY = EntityTypeKey.create(String.class, "Article");
    private static final View<Tags, List<String>> VIEW =
            View.of(KEY, "tags", 1, (id, tags) -> List.of(View.row(Key.of(id), tags.all())));
    private static final ViewFunctions FUNCTIONS = new ViewFunctions(List.of(VIEW), CODEC, _ -> new Article());
    private static final Tags STATE = new Tags(List.of("blue"));

    record Tags(List<String> all) {}

    record Line(String text) implements KryoSerializable {}

    record Post(Instant time, Optional<String> title, List<Line> lines) implements KryoSerializable {}

    record Labels(Set<String> all) implements KryoSerializable {}

    private static final class Article extends ReplicatedBehavior<String, String, Object> {
        @Override
        protected Object emptyState() {
            return STATE;
        }

        @Override
        protected CommandHandler<String, String, Object> commandHandler() {
            return (_, _) -> Effect().none();
        }

        @Override
        protected EventHandler<Object, String> eventHandler() {
            return (tags, _) -> tags;
        }
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static byte[] checksumsOf(EntityRecord record) throws KryoSerializationException {
        return new ViewChecksums(CODEC).of(tableOf(record), FUNCTIONS, () -> Served.NONE);
    }

    private static EntityTable tableOf(EntityRecord record) {
        return EntityTable.none(CODEC, null).with(KEY.sliceOf("a"), "a", null, record);
    }

    /** Returns how often a checksum of {@code compared} calls the function while the rows of {@code served} are served. */
    private static int callsFor(Object served, Object compared) throws KryoSerializationException {
        AtomicInteger calls = new AtomicInteger();
        View<Object, Object> view = View.of(KEY, "all", 1, (_, state) -> {
            calls.incrementAndGet();
            return List.of(View.row(Key.of(state.toString()), state));
        });
        ViewFunctions functions = new ViewFunctions(List.of(view), CODEC, _ -> new Article());
        EntityTable table = tableOf(new EntityRecord(CODEC.rest(compared), 1));
        byte[] expected = new ViewChecksums(CODEC).of(table, functions, () -> Served.NONE);
        ViewRows.Editor rows = new ViewRows.Editor(ViewRows.EMPTY, false);
        rows.put(
                KEY.sliceOf("a"),
                "a",
                functions.rowsOfRecord("a", served.getClass(), function -> function.apply(served)));
        Served present = new Served(tableOf(new EntityRecord(CODEC.rest(served), 1)), rows.result());
        calls.set(0);

        assertArrayEquals(expected, new ViewChecksums(CODEC).of(table, functions, () -> present));
        return calls.get();
    }

    @Test
    void servedRowsAreUsedOnlyIfTheStoredStateHasTheSame() throws KryoSerializationException {
        Post post = new Post(Instant.ofEpochSecond(1, 1), Optional.of("title"), List.of(new Line("a")));
        Post changed = new Post(post.time(), Optional.empty(), post.lines());
        Labels unordered = new Labels(Set.of("a"));

        assertEquals(0, callsFor(post, post));
        assertEquals(1, callsFor(changed, post));
        assertEquals(1, callsFor(unordered, unordered));
        assertEquals(1, callsFor(STATE, STATE), "Jackson serializes it");
    }

    @Test
    void servedRowsAreNotUsedOnceAValueOfALossyClassHasReplacedOneWithEqualRows() throws KryoSerializationException {
        View<Object, Object> view = View.of(KEY, "all", 1, (id, _) -> List.of(View.row(Key.of(id), "same")));
        ViewFunctions functions = new ViewFunctions(List.of(view), CODEC, _ -> new Article());
        Labels unordered = new Labels(Set.of("a"));
        ViewRows.Editor editor = new ViewRows.Editor(ViewRows.EMPTY, false);

        for (Object value : List.of(new Line("a"), unordered)) {
            editor.put(0, "a", functions.rowsOfRecord("a", value.getClass(), function -> function.apply(value)));
        }

        EntityRows served = Objects.requireNonNull(editor.result().byEntity().find(0, "a"));
        assertFalse(served.standsFor(CODEC.rest(unordered), CODEC));
    }

    @Test
    void servedRowsOfAnotherFunctionShowAsADifference() throws KryoSerializationException {
        Line line = new Line("a");
        EntityTable table = tableOf(new EntityRecord(CODEC.rest(line), 1));
        List<byte[]> checksums = new ArrayList<>();
        for (int part : List.of(1, 2)) {
            View<Object, Object> view = View.of(KEY, "all", 1, (_, state) -> List.of(View.row(Key.of(part), state)));
            ViewFunctions functions = new ViewFunctions(List.of(view), CODEC, _ -> new Article());
            ViewRows.Editor rows = new ViewRows.Editor(ViewRows.EMPTY, false);
            rows.put(KEY.sliceOf("a"), "a", functions.rowsOfRecord("a", Line.class, function -> function.apply(line)));
            checksums.add(new ViewChecksums(CODEC).of(table, functions, () -> new Served(table, rows.result())));
        }

        assertEquals(
                1,
                ViewChecksums.differing(checksums.getFirst(), checksums.getLast())
                        .size());
    }

    @Test
    void aStateThatJacksonReadsBackWithOtherClassesHasTheSameRows() throws KryoSerializationException {
        EntityRecord live = new EntityRecord(STATE, 1);
        live.setViewRows(FUNCTIONS.rowsOf("a", function -> function.apply(STATE)));

        byte[] restored = checksumsOf(new EntityRecord(CODEC.rest(STATE), 1));

        assertEquals(List.of(ViewKeys.of(VIEW)), ViewChecksums.viewsIn(restored));
        assertEquals(List.of(), ViewChecksums.differing(checksumsOf(live), restored));
    }

    @Test
    void equalValuesOfAnEntityAreHeldOnce() {
        View<Tags, List<String>> other = View.of(
                KEY,
                "other",
                1,
                (_, tags) -> List.of(View.row(Key.of(1), tags.all()), View.row(Key.of(2), tags.all())));

        var values = new ViewFunctions(List.of(VIEW, other), CODEC, _ -> new Article())
                .rowsOfStored("a", () -> CODEC.rest(STATE))
                .values();

        assertSame(values[0], values[1]);
        assertSame(values[0], values[2]);
    }

    @Test
    void aSnapshotNamesItsViewsAndShowsNoDifferenceToAReleaseThatComparesThem() throws KryoSerializationException {
        List<ViewKeys> views = List.of(new ViewKeys(-7), ViewKeys.of(VIEW));

        byte[] stored = ViewChecksums.naming(views);

        assertEquals(views, ViewChecksums.viewsIn(stored));
        assertEquals(List.of(), ViewChecksums.differing(checksumsOf(new EntityRecord(STATE, 1)), stored));
    }
}
