package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;

/** The event at each index is the id of its entity. */
class EntityEventCacheTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int PAGE_BYTES = 200;

    private final ValueCodec codec = new ValueCodec(KIT.system());
    private int examinedCount;

    @TempDir
    private Path folder = Path.of("");

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static String entityAt(long index) {
        return index % 1_000 == 0 ? "" : index % 3 == 0 ? "busy" : "id-" + index % 701;
    }

    private EntityEventCache cacheIn(Path directory) {
        return new EntityEventCache(
                directory,
                codec,
                (events, _, _) -> {
                    examinedCount++;
                    return Optional.of(events.readString()).filter(id -> !id.isEmpty());
                },
                PAGE_BYTES);
    }

    private EventPage page(long first, long last) {
        List<StoredCommand> commands = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            Output event = new Output(16);
            event.writeString(entityAt(index));
            commands.add(new StoredCommand(index, index, ClassShapes.NONE, ByteString.fromArray(event.toBytes())));
        }
        return EventPageCodec.filled(
                new EventPage(first, last, 0, ByteString.emptyByteString()), commands, codec, Integer.MAX_VALUE);
    }

    private void assertComplete(String id, EventPage page) throws CodecException {
        List<Long> found = new ArrayList<>();
        EventPageCodec.read(page, codec, (index, _, events, _, _) -> {
            assertEquals(entityAt(index), events.readString());
            found.add(index);
        });
        assertEquals(
                LongStream.rangeClosed(page.firstIndex(), page.lastIndex())
                        .filter(index -> List.of(id, "").contains(entityAt(index)))
                        .boxed()
                        .toList(),
                found);
    }

    @Test
    void readsAnEntityFromAnyIndexWithoutExaminingOtherEvents() throws CodecException {
        EntityEventCache cache = cacheIn(folder);
        for (long first = 1; first < 5_000; first += 100) {
            cache.offer(first, page(Math.max(1, first - 7), first + 99));
        }
        examinedCount = 0;

        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            String id = i % 2 == 0 ? "busy" : "id-" + random.nextInt(800);
            EventPage page = cache.find(id, 1 + random.nextInt(5_000)).orElseThrow();
            assertComplete(id, page);
            assertTrue(page.events().length() <= PAGE_BYTES && page.lastIndex() >= page.firstIndex());
        }

        assertEquals(5_000, cache.find("absent", 1).orElseThrow().lastIndex());
        assertEquals(0, examinedCount);
        cache.clear();
        assertEquals(Optional.empty(), cache.find("busy", 1));
    }

    @Test
    void neverSpansAGapAndStartsOverWhenItIsFilled() throws CodecException {
        EntityEventCache cache = cacheIn(folder);
        cache.offer(1, page(11, 20));
        cache.offer(21, page(31, 40));
        cache.offer(51, page(51, 60));

        assertEquals(20, cache.find("busy", 11).orElseThrow().lastIndex());
        assertComplete("busy", cache.find("busy", 31).orElseThrow());
        List.of(1, 21, 41, 51).forEach(index -> assertEquals(Optional.empty(), cache.find("busy", index)));

        cache.offer(1, page(1, 35));
        assertEquals(35, cache.find("busy", 1).orElseThrow().lastIndex());
        cache.clear();
    }

    @Test
    void filtersPagesIfItsDirectoryIsUnusable() throws CodecException, IOException {
        EntityEventCache cache = cacheIn(Files.createFile(folder.resolve("file")));

        cache.offer(990, page(990, 1_010));

        assertEquals(Optional.empty(), cache.find("busy", 990));
        assertComplete("busy", cache.filter("busy", page(990, 1_010)));
    }
}
