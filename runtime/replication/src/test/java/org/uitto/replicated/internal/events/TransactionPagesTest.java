package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.part.Blank;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/** The pages of a log entry with several entities. Each event is a text whose first letter is its entity. */
class TransactionPagesTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());
    private static final Object BLANK = Blank.INSTANCE;

    private static final ErasedEventFilter.EntityReader ENTITIES = (events, _, codec) -> {
        try {
            return InPart.unwrap(codec.read(events)) instanceof String text
                    ? Optional.of(text.substring(0, 1))
                    : Optional.empty();
        } catch (CodecException e) {
            throw new AssertionError(e);
        }
    };

    private final ValueCodec codec = new ValueCodec(KIT.system());
    private final byte[] entry;
    private final EventPage page;

    TransactionPagesTest() throws CodecException {
        Output output = new Output(64, -1);
        BatchHeader header = new BatchHeader(1, 1, 1, 1, 1, false);
        CommandEntry.of(
                        new CommandOrigin(KIT.system().ignoreRef(), header, 1, Optional.empty(), false, Handling.NONE),
                        1,
                        Optional.empty(),
                        false)
                .write(output);
        for (String event : List.of("a1", "x1", "b1", "b2", "a2", "c1")) {
            codec.append(new InPart(event.startsWith("x") ? "other" : "own", event), output);
        }
        entry = output.toBytes();
        EntryBatch batch = new EntryBatch(
                new LogPosition(1, 1),
                new Payloads.Builder().add(EntryKind.EVENTS, entry).build());
        page = EventPageCodec.page(1, List.of(batch), Map.of(), codec, 10_000);
    }

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    private List<Object> eventsOf(String part, EventPage all) {
        return new EventReader(KIT.system())
                .read(PartPages.select(all, part, 1, codec), 1).stream()
                        .flatMap(command -> command.events().stream())
                        .toList();
    }

    private EventPage erased(EventPage before, String... entities) {
        Erasures erasures = Erasures.NONE;
        for (String entity : entities) {
            erasures = erasures.after(
                    new EntityAddressing.Subject(entity, 0, "", false, EntityAddressing.Impact.ERASES, null), 2);
        }
        return new ErasedEventFilter(erasures, ENTITIES).apply(before, codec);
    }

    @Test
    void anErasureLeavesBlanksUntilNoEntityIsLeft() {
        EventPage withoutB = erased(page, "b");

        assertEquals(List.of("a1", BLANK, BLANK, "a2", "c1"), eventsOf("own", withoutB));
        assertEquals(List.of("x1"), eventsOf("other", erased(withoutB, "a", "c")));
        assertTrue(erased(withoutB, "a", "c", "x").events().isEmpty());
    }

    @Test
    void aBackupRestoresAPageWithBlanks() throws IOException {
        for (EventPage stored : List.of(page, erased(page, "a"), erased(page, "c"))) {
            assertEquals(
                    stored.events(),
                    PageOutline.fill(PageOutline.of(stored, _ -> true), _ -> new Input(entry))
                            .events());
        }
    }

    @Test
    void eachEntityFindsItsEventsAtTheirPositions(@TempDir Path folder) throws CodecException {
        EntityEventCache cache = new EntityEventCache(folder, codec, ENTITIES, 10_000);
        cache.offer(1, erased(page, "c"));

        assertEquals(
                List.of("a1", BLANK, BLANK, "a2", BLANK),
                eventsOf("own", cache.find("a", 1).orElseThrow()));
        assertEquals(
                List.of(BLANK, "b1", "b2", BLANK, BLANK),
                eventsOf("own", cache.find("b", 1).orElseThrow()));
        assertEquals(List.of(), eventsOf("own", cache.find("c", 1).orElseThrow()));
        assertEquals(List.of("x1"), eventsOf("other", cache.filter("x", page)));
        cache.clear();
    }

    @Test
    void theMarkOfAGapSurvivesAnErasureAndTheIndex() throws CodecException {
        RetainedPartPage retained = new RetainedPartPage("own"::equals, codec);
        retained.add(page);
        EntityEventCache cache = new EntityEventCache(Path.of(""), codec, ENTITIES, 10_000);

        assertEquals(
                2,
                PartPages.select(erased(retained.build(), "a", "b", "c"), "other", 1, codec)
                        .firstIndex());
        assertEquals(
                2,
                PartPages.select(cache.filter("x", retained.build()), "other", 1, codec)
                        .firstIndex());
    }
}
