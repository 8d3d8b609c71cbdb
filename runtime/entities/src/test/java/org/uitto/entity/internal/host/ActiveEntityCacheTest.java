package org.uitto.entity.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.NumberedEvent;

/** The active entities stay within their share of the heap. */
class ActiveEntityCacheTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(), "cache", ConfigFactory.parseString("""
                    uitto.entities.awake = 1%%
                    pekko.actor.serialization-bindings."%s" = jackson-json
                    """.formatted(Text.class.getName())));
    private static final KryoCodec CODEC = KryoCodec.get(SYSTEM);
    private static final long BUDGET_BYTES = Runtime.getRuntime().maxMemory() / 100;
    private static final String LONG_TEXT = "0123456789".repeat(50_000);

    private final ActiveEntityCache<String> cache = new ActiveEntityCache<>(
            SYSTEM,
            EntityTypeKey.create(String.class, "Note"),
            _ -> new Note(),
            CODEC,
            MutableStateCopier.ofEntities(CODEC),
            _ -> {});

    record Text(String text) {}

    private static final class Note extends ReplicatedBehavior<String, String, Text> {
        @Override
        protected Text emptyState() {
            return new Text("");
        }

        @Override
        protected CommandHandler<String, String, Text> commandHandler() {
            return (_, command) -> Effect().persist(command);
        }

        @Override
        protected EventHandler<Text, String> eventHandler() {
            return (_, event) -> new Text(event);
        }
    }

    @AfterEach
    void close() {
        cache.close();
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    @Test
    void countsAStateAsItIsBeforeCompression() throws KryoSerializationException {
        RestingValue state = CODEC.rest(new Text(LONG_TEXT));
        int lengthBytes = LONG_TEXT.length() + "{\"text\":\"\"}".length();
        assertTrue(state.lengthBytes() < lengthBytes / 100);
        int fitting = (int) (BUDGET_BYTES / (6L * lengthBytes + 2_000));

        IntStream.range(0, fitting + 3).forEach(id -> cache.activate(new EntityRecord(state, 1), "e" + id));

        assertEquals(lengthBytes, state.uncompressedLengthBytes());
        assertFalse(cache.contains("e0"));
        assertTrue(cache.contains("e4"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void countsAStateThatASmallEventHasMadeLarge(int earlierEventCount) {
        long fitting = BUDGET_BYTES / (6L * LONG_TEXT.length());

        for (int i = 0; i < fitting + 5; i++) {
            var entity = cache.activate(null, "e" + i);
            for (int number = 1; number <= earlierEventCount + 1; number++) {
                NumberedEvent event = NumberedEvent.of(number, "small");
                Text state = new Text(number > earlierEventCount ? LONG_TEXT : "");
                entity = cache.next("e" + i, entity, new AppliedEvent<>(event, event, state, false, false), true);
            }
        }

        assertFalse(cache.contains("e0"));
    }

    @Test
    void countsTheIds() {
        for (int i = 0; i <= BUDGET_BYTES / LONG_TEXT.length(); i++) {
            cache.activate(null, i + LONG_TEXT);
        }

        assertFalse(cache.contains(0 + LONG_TEXT));
    }
}
