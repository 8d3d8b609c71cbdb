package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;
import org.uitto.replicated.internal.part.InPart;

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
