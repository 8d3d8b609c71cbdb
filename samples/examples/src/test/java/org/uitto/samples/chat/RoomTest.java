package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.samples.chat.ChatMessage.Before;
import org.uitto.samples.chat.ChatMessage.Block;
import org.uitto.samples.chat.ChatMessage.Post;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.EntityTestKit;

/** The procedures of the chat on simulated clusters. */
@Tag("thorough")
class RoomTest {
    private static final List<String> SESSIONS = List.of("session-of-alice", "session-of-bobby");

    private static EntityTestKit chat() {
        return EntityTestKit.ofTables(Room.class, ChatMessage.class, ChatMessage.Session.class, Presence.class);
    }

    @Test
    void acceptsEachMessageOnceAndInOrderUnderFaults() {
        chat().faults(Faults.random()).seeds(1, 2).check(run -> {
            String room = run.call(new Room.Open("1", "Yard"));
            assertEquals(room, run.call(new Room.Open("2", "YARD")));
            List<String> accepted = new ArrayList<>();
            long[] last = new long[SESSIONS.size()];

            for (int i = 0; i < 30; i++) {
                int page = (int) run.random().between(0, 1);
                long number = Math.max(1, last[page] + run.random().between(0, 2)); // A repeat, the next, or too early.
                String text = page + "-" + number;
                if (number == last[page] + 1) {
                    last[page]++;
                    accepted.add(text);
                }
                assertEquals(
                        Optional.of(last[page]), run.call(new Post(room, SESSIONS.get(page), number, "Aino", text)));
                run.runFor(Duration.ofMillis(200));
            }
            List<Optional<Block>> shown = run.watch(new Before(room, Long.MAX_VALUE, 50));
            run.settle();

            Block block = shown.getLast().orElseThrow();
            assertEquals(
                    accepted, block.messages().stream().map(ChatMessage::text).toList());
            assertEquals(
                    LongStream.rangeClosed(1, accepted.size()).boxed().toList(),
                    block.messages().stream().map(ChatMessage::sequence).toList());
            assertFalse(block.hasOlder());
        });
    }

    @Test
    void theUsersOfANodeExpireUnlessItRenewsItsReport() {
        chat().faults(Faults.none()).seeds(1, 1).check(run -> {
            run.call(new Presence.Report("a", Map.of("lobby", List.of("lempi", "Aino"), "yard", List.of("Eino"))));
            List<List<String>> names = run.watch(new Presence.In("lobby"));

            for (int renewal = 0; renewal < 4; renewal++) {
                run.runFor(Presence.RENEWAL);
                run.call(new Presence.Report("b", Map.of("lobby", List.of("Väinö", "Aino"))));
            }

            assertEquals(
                    List.of(List.of("Aino", "lempi"), List.of("Aino", "lempi", "Väinö"), List.of("Aino", "Väinö")),
                    names);
        });
    }
}
