package org.uitto.entity.internal.rebuild;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.NumberedEvent;

/** Replays the events of an entity from before protocol version 3, which have no sequence numbers. */
class UnnumberedEventsTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());
    private static final KryoCodec KRYO = KryoCodec.get(KIT.system());

    /** The event "hi" of entity "id". */
    private static final String STORED = "0269e40a68e9";

    private static final class Text extends ReplicatedBehavior<String, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<String, String, String> commandHandler() {
            return (_, word) -> Effect().persist(word);
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return String::concat;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static HistoryEntry entryOf(EntityEvent event) {
        return new HistoryEntry(0, HistoryEntry.Source.COMMAND, List.of(event));
    }

    @Test
    void theFirstNumberedEventContinuesTheirLife() throws Exception {
        Happened next = new Happened("id", NumberedEvent.of(1, "!"));
        byte[] bytes = HexFormat.of().parseHex(STORED);
        Happened old = (Happened) KRYO.fromBytes(KRYO.idOf(next), bytes, 0, bytes.length);
        EntityReplay<String> replay = new EntityReplay<>(new Text(), KRYO);

        replay.apply(new EntityHistory.Page(
                false, List.of(entryOf(old), entryOf(old), entryOf(next)), HistoryPosition.START, true));

        assertEquals(0, old.sequenceNr());
        assertEquals(Optional.empty(), replay.refusal(1));
        assertEquals("hihi!", KRYO.wake(Objects.requireNonNull(replay.serialized())));
    }
}
