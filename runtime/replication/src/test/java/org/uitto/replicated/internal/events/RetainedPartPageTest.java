package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.role.internal.RaftInput.Entries;

class RetainedPartPageTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String KEPT = "entities-Kept";
    private static final String PLAIN = "entities-Plain";

    private final ValueCodec codec = new ValueCodec(KIT.system());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private EventPage retained(List<String> parts) throws CodecException {
        List<StoredCommand> commands = new ArrayList<>();
        for (String part : parts) {
            Output events = new Output(64, -1);
            codec.append(new InPart(part, "event"), events);
            commands.add(new StoredCommand(
                    commands.size() + 1, 1, ClassShapes.NONE, ByteString.fromArray(events.toBytes())));
        }
        return RetainedPartPage.of(
                EventPageCodec.filled(
                        new EventPage(1, parts.size(), 0, ByteString.emptyByteString()),
                        commands,
                        codec,
                        Integer.MAX_VALUE),
                KEPT::equals,
                codec);
    }

    /** Each argument lists the parts of one entry's events. The time of an entry is its index. */
    private Entries entries(long firstIndex, List<List<String>> commands) throws CodecException {
        Payloads.Builder payloads = new Payloads.Builder();
        long index = firstIndex;
        for (List<String> parts : commands) {
            Output entry = new Output(64, -1);
            new CommandEntry(1, index, index, index++, Optional.of(new byte[3]), false).write(entry);
            for (String part : parts) {
                codec.append(new InPart(part, "event"), entry);
            }
            payloads.add(EntryKind.EVENTS, entry.toBytes());
        }
        return new Entries(firstIndex, List.of(new EntryBatch(new LogPosition(1, firstIndex), payloads.build())));
    }

    @Test
    void omittedEntriesTakeNoRoomAndLeaveTheLastGapOfEachPart() throws CodecException {
        String other = PLAIN + "er";
        List<List<String>> commands = new ArrayList<>(List.of(List.of(PLAIN, KEPT, other)));
        commands.addAll(Collections.nCopies(50, List.of(PLAIN, other, PLAIN)));
        commands.addAll(List.of(List.of(KEPT), List.of(PLAIN), List.of()));
        Entries log = entries(1, commands);
        EventPage all = EventPageCodec.page(1, log.batches(), Map.of(), codec, Integer.MAX_VALUE);
        RetainedPartPage retained = new RetainedPartPage(KEPT::equals, codec);

        assertTrue(retained.add(log, Map.of(), 1_000));
        assertFalse(retained.add(entries(60, List.of(List.of(other))), Map.of(), 1_000));
        EventPage page = retained.build();

        assertEquals(RetainedPartPage.of(all, KEPT::equals, codec), page);
        assertEquals(List.of(54L, 53L), List.of(page.lastIndex(), page.timeMillis()));
        assertEquals(PartPages.select(all, KEPT, 1, codec), PartPages.select(page, KEPT, 1, codec));
        assertEquals(52, PartPages.select(page, other, 1, codec).firstIndex());
        assertEquals(54, PartPages.select(page, PLAIN, 1, codec).firstIndex());
    }

    @Test
    void noRetainedEventIsLostAndNoGapIsHiddenWhereverAPageEnds() throws CodecException {
        List<String> parts = List.of(KEPT, PLAIN, PLAIN + "er", "entities-Rare");
        Random random = new Random(1);
        List<List<String>> commands = Stream.generate(() -> random.ints(random.nextInt(4), 0, 7)
                        .mapToObj(number -> parts.get(number / 2))
                        .toList())
                .limit(40)
                .toList();
        EventPage all = EventPageCodec.page(1, entries(1, commands).batches(), Map.of(), codec, Integer.MAX_VALUE);

        for (int maxBytes : List.of(1, 100, 200, 500)) {
            RetainedPartPage retained = new RetainedPartPage(KEPT::equals, codec);
            for (int count = 0; count < commands.size(); count = (int) retained.lastIndex()) {
                assertTrue(
                        retained.add(entries(count + 1, commands.subList(count, commands.size())), Map.of(), maxBytes));
            }
            EventPage page = retained.build();

            assertEquals(PartPages.select(all, KEPT, 1, codec), PartPages.select(page, KEPT, 1, codec));
            for (String part : parts.subList(1, parts.size())) {
                int last = commands.stream()
                        .map(each -> each.contains(part))
                        .toList()
                        .lastIndexOf(true);
                assertEquals(last + 2, PartPages.select(page, part, 1, codec).firstIndex(), part);
            }
        }
    }

    @Test
    void aCutPageKeepsItsEventsAndShowsEachGap() throws CodecException {
        List<String> parts = List.of(KEPT, PLAIN, KEPT, KEPT, PLAIN, PLAIN, KEPT, PLAIN, KEPT);
        EventPage page = retained(parts);

        for (int last = 1; last <= parts.size(); last++) {
            // A replica that serves the copy filters it again.
            EventPage cut = RetainedPartPage.of(RetainedPartPage.upTo(page, last), KEPT::equals, codec);

            assertEquals(PartPages.select(page.upTo(last), KEPT, 1, codec), PartPages.select(cut, KEPT, 1, codec));
            assertEquals(
                    parts.subList(0, last).lastIndexOf(PLAIN) + 2,
                    PartPages.select(cut, PLAIN, 1, codec).firstIndex(),
                    "up to " + last);
        }
    }
}
