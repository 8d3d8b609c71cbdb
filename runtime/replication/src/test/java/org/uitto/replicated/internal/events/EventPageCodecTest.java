package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.Counter.Incremented;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

class EventPageCodecTest {
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("uitto.kryo.registrations { \"org.uitto.Counter$Incremented\" = 1000 }")
                    .withFallback(ConfigFactory.load()));
    private static final int MAX_BYTES = 16 * 1024;

    private final ValueCodec codec = new ValueCodec(KIT.system());

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    /** Returns a batch with one command, as a leader logs commands that arrive one at a time. */
    private EntryBatch batch(long term, long index, Object event) throws CodecException {
        Output output = new Output(64, -1);
        BatchHeader header = new BatchHeader(1, 1, 1, index, index, false);
        CommandOrigin origin =
                new CommandOrigin(KIT.system().ignoreRef(), header, index, Optional.empty(), false, Handling.NONE);
        CommandEntry.of(origin, index, Optional.empty(), false).write(output);
        codec.append(event, output);
        byte[] entry = output.toBytes();
        return new EntryBatch(
                new LogPosition(term, index),
                new Payloads.Builder().add(EntryKind.EVENTS, entry).build());
    }

    /** Reads all events of {@code batches}, page by page. */
    private List<Object> read(List<EntryBatch> batches, Map<Long, ClassShapes> shapes) throws CodecException {
        EventReader reader = new EventReader(KIT.system());
        List<Object> events = new ArrayList<>();
        for (int next = 1; next <= batches.size(); ) {
            EventPage page =
                    EventPageCodec.page(next, batches.subList(next - 1, batches.size()), shapes, codec, MAX_BYTES);
            assertTrue(page.events().length() <= MAX_BYTES || page.lastIndex() == next, page::toString);
            reader.read(page, next).forEach(persisted -> events.addAll(persisted.events()));
            next = (int) page.lastIndex() + 1;
        }
        return events;
    }

    @Test
    void limitsThePageSizeForAnyNumberOfBatches() throws Exception {
        List<EntryBatch> batches = new ArrayList<>();
        for (long index = 1; index <= 3000; index++) {
            batches.add(batch(1 + index / 1000, index, new Incremented(index)));
        }
        ClassShapes shapes = codec.takeSchemas();
        assertFalse(shapes.isEmpty());

        List<Object> events = read(batches, Map.of(1L, shapes, 2L, shapes, 4L, shapes));

        assertEquals(
                LongStream.rangeClosed(1, 3000)
                        .<Object>mapToObj(Incremented::new)
                        .toList(),
                events);
        EventPage first = EventPageCodec.page(1, batches.subList(0, 100), Map.of(1L, shapes), codec, MAX_BYTES);
        assertEquals(100, first.lastIndex());
    }

    @Test
    void splitsAStoredPageThatExceedsTheLimit() throws Exception {
        List<EntryBatch> batches = new ArrayList<>();
        for (long index = 1; index <= 3000; index++) {
            batches.add(batch(1 + index / 1000, index, new Incremented(index)));
        }
        ClassShapes shapes = codec.takeSchemas();
        EventPage page = EventPageCodec.page(1, batches, Map.of(1L, shapes, 2L, shapes), codec, 1 << 20);
        assertTrue(page.events().length() > 3 * MAX_BYTES, page::toString);
        EventReader reader = new EventReader(KIT.system());
        List<Object> events = new ArrayList<>();

        for (long next = 1; next <= page.lastIndex(); ) {
            EventPage part = EventPageCodec.part(page, next, codec, MAX_BYTES);
            assertEquals(next, part.firstIndex());
            assertTrue(part.events().length() <= MAX_BYTES, part::toString);
            reader.read(part, next).forEach(persisted -> events.addAll(persisted.events()));
            next = part.lastIndex() + 1;
        }

        assertEquals(
                LongStream.rangeClosed(1, 3000)
                        .<Object>mapToObj(Incremented::new)
                        .toList(),
                events);
    }

    @Test
    void eventsWithoutRecordedSchemasGetTheLocalOnes() throws Exception {
        List<EntryBatch> batches = List.of(batch(1, 1, new Incremented(1)), batch(1, 2, "text"), batch(2, 3, "text"));
        ClassShapes schemas = codec.takeSchemas();

        EventPage page = EventPageCodec.page(1, batches, Map.of(), codec, MAX_BYTES);

        List<ClassShapes> found = new ArrayList<>();
        EventPageCodec.read(page, codec, (_, _, _, _, shapes) -> found.add(shapes));
        assertEquals(List.of(schemas, schemas, ClassShapes.NONE), found);
    }

    @Test
    void anOversizedEventGetsItsOwnPage() throws Exception {
        List<Object> events = List.of("small", "x".repeat(2 * MAX_BYTES), "y".repeat(MAX_BYTES), "last");
        List<EntryBatch> batches = new ArrayList<>();
        for (Object event : events) {
            batches.add(batch(1, batches.size() + 1, event));
        }

        assertEquals(events, read(batches, Map.of()));
    }

    @Test
    void aPageCanBeTruncatedAtAnyIndex() throws Exception {
        List<EntryBatch> batches = new ArrayList<>();
        for (long index = 1; index <= 9; index++) {
            batches.add(batch(1 + index / 4, index, new Incremented(index)));
        }
        EventPage page = EventPageCodec.page(1, batches, Map.of(1L, codec.takeSchemas()), codec, MAX_BYTES);

        for (long last = 1; last <= 9; last++) {
            EventPage cut = page.upTo(last);

            assertEquals(List.of(last, last), List.of(cut.lastIndex(), cut.timeMillis()));
            assertEquals(
                    LongStream.rangeClosed(1, last).mapToObj(Incremented::new).toList(),
                    new EventReader(KIT.system())
                            .read(cut, 1).stream()
                                    .flatMap(each -> each.events().stream())
                                    .toList());
        }
    }
}
