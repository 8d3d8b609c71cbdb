package org.uitto.entity.internal.view.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.kryo.KryoCodec;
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

    private static final class Article extends ReplicatedBehavior<String, String, Tags> {
        @Override
        protected Tags emptyState() {
            return STATE;
        }

        @Override
        protected CommandHandler<String, String, Tags> commandHandler() {
            return (_, _) -> Effect().none();
        }

        @Override
        protected EventHandler<Tags, String> eventHandler() {
            return (tags, _) -> tags;
        }
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static byte[] checksumsOf(EntityRecord record) throws KryoSerializationException {
        return new ViewChecksums(CODEC)
                .of(EntityTable.none(CODEC, null).with(KEY.sliceOf("a"), "a", null, record), FUNCTIONS);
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
