package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.Counter.Incremented;
import org.uitto.kryo.ClassShapes;

class SchemaHistoryTest {
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("uitto.kryo.registrations { \"org.uitto.Counter$Incremented\" = 1000 }")
                    .withFallback(ConfigFactory.load()));

    private final ValueCodec codec = new ValueCodec(KIT.system());

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    private ClassShapes some() throws Exception {
        codec.append(new Incremented(1), new Output(64, -1));
        return codec.takeSchemas();
    }

    private SchemaHistory restored(SchemaHistory from, PerTermEventSchemas latest) throws Exception {
        SchemaHistory restored = new SchemaHistory();
        restored.restore(Optional.of(from.toBytes()), latest, codec);
        return restored;
    }

    @Test
    void aSnapshotKeepsTheSchemasOfEarlierTerms() throws Exception {
        ClassShapes some = some();
        SchemaHistory earlier = new SchemaHistory();
        earlier.add(new PerTermEventSchemas(2, some, true));
        earlier.add(new PerTermEventSchemas(3, ClassShapes.NONE, true));
        earlier.add(new PerTermEventSchemas(5, some, true));
        PerTermEventSchemas latest = new PerTermEventSchemas(7, some, true);

        SchemaHistory restored = restored(earlier, latest);

        assertEquals(0, restored.firstTerm());
        assertEquals(Map.of(2L, some, 5L, some, 7L, some), restored.with(latest));
    }

    @Test
    void treatsTermsWithoutRecordedSchemasAsUnknown() throws Exception {
        PerTermEventSchemas latest = new PerTermEventSchemas(40, some(), true);
        SchemaHistory silent = new SchemaHistory();
        silent.restore(Optional.empty(), latest, codec);
        assertEquals(40, silent.firstTerm());
        silent.restore(Optional.empty(), PerTermEventSchemas.unknown(40), codec);
        assertEquals(41, silent.firstTerm());

        SchemaHistory many = new SchemaHistory();
        for (long term = 1; term < 40; term++) {
            many.add(new PerTermEventSchemas(term, some(), true));
        }
        SchemaHistory newest = restored(many, latest);
        assertEquals(40 - newest.firstTerm() + 1, newest.with(latest).size());
    }
}
