package org.uitto.entity.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.NumberedEvent;

/** With the default settings, a node keeps only some thousands of small entities active. */
class EarlyPassivationTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "early");
    private static final KryoCodec CODEC = KryoCodec.get(SYSTEM);

    private final Map<String, EntityRecord> records = new HashMap<>();
    private final ActiveEntityCache<String> cache = new ActiveEntityCache<>(
            SYSTEM,
            EntityTypeKey.create(String.class, "Note"),
            actor -> actor.entityId().equals("signaled") ? new SignaledNote() : new Note(),
            CODEC,
            MutableStateCopier.ofEntities(CODEC),
            _ -> {});

    private static class Note extends ReplicatedBehavior<String, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<String, String, String> commandHandler() {
            return (_, command) -> Effect().persist(command);
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return String::concat;
        }
    }

    private static final class SignaledNote extends Note {
        @Override
        protected SignalHandler<String> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(ReplicaSignal.RecoveryCompleted.class, (_, _) -> {})
                    .build();
        }
    }

    @BeforeEach
    void fill() {
        cache.setPassivatesEarly(true);
        appendToMany("first", 8_000);
    }

    @AfterEach
    void close() {
        cache.close();
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private Object append(String id, String text) {
        var before = cache.activate(records.get(id), id);
        NumberedEvent event = NumberedEvent.of(before.life().sequenceNr() + 1, text);
        var after = cache.next(id, before, before.instance().runner().apply(before.life(), event), true);
        records.put(id, Objects.requireNonNull(after.record()));
        return after.state();
    }

    private void appendToMany(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            append(prefix + i, "a");
        }
    }

    @Test
    void passivatesFurtherSmallEntitiesWithTheirLatestStates() {
        append("small", "a");
        append("small", "b");
        appendToMany("later", 100);

        assertTrue(cache.contains("first5000"));
        assertTrue(cache.contains("later50"));
        assertFalse(cache.contains("small"));
        assertEquals("abc", append("small", "c"));
    }

    @Test
    void keepsLargerEntitiesAndThoseThatWouldNotice() {
        append("large", "a".repeat(200));
        append("signaled", "a");
        append("pinned", "a");
        cache.pin("pinned");
        appendToMany("later", 100);

        assertTrue(cache.contains("large"));
        assertTrue(cache.contains("signaled"));
        assertTrue(cache.contains("pinned"));
    }
}
