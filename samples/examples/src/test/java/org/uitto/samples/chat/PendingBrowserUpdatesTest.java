package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.tools.commandline.ActorSystems;

/** The messages that a browser is sent by a node that is behind it, is ahead of it, or has a different room history. */
class PendingBrowserUpdatesTest {
    private static final String SESSION = "session-of-this-test";

    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(),
            "view",
            ConfigFactory.parseString("pekko.loglevel=ERROR").withFallback(ConfigFactory.load()));

    private final PendingBrowserUpdates view = new PendingBrowserUpdates();

    @AfterAll
    static void stop() {
        ActorSystems.stop(SYSTEM);
    }

    private static ChatRoom lobby(int messages) {
        RoomState state = RoomState.EMPTY;
        for (int i = 1; i <= messages; i++) {
            state = state.and(new Room.Posted(SESSION, i, i, "Aino", "message " + i));
        }
        Directory.RoomOpened opened = new Directory.RoomOpened("lobby", "Lobby");
        return new ChatRoom(opened, SYSTEM.deadLetters(), state);
    }

    private void subscribe(ChatRoom room, long after) {
        view.updateRoom(room);
        view.viewRoom(room, after, SESSION);
    }

    /** Returns the sequence numbers sent to the browser since the last call, with "anew" where the page is reset. */
    private List<String> sent() {
        List<String> sent = new ArrayList<>();
        for (Optional<ObjectNode> next = view.next(); next.isPresent(); next = view.next()) {
            ObjectNode update = next.get();
            if (update.path("t").asText().equals("messages")) {
                if (update.path("begins").asBoolean()) {
                    sent.add("anew");
                }
                sent.addAll(update.path("list").findValuesAsText("seq"));
            }
        }
        return sent;
    }

    private static List<String> numbers(int from, int to) {
        return Stream.iterate(from, i -> i <= to, i -> i + 1)
                .map(String::valueOf)
                .toList();
    }

    @Test
    void aNewBrowserStartsWithTheLastBlock() {
        subscribe(lobby(120), -1);

        List<String> sent = sent();
        assertEquals("anew", sent.getFirst());
        assertEquals(numbers(71, 120), sent.subList(1, sent.size()));
    }

    @Test
    void aLaggingBrowserGetsTheMissingMessages() {
        subscribe(lobby(120), 100);

        assertEquals(numbers(101, 120), sent());
    }

    @Test
    void aBrowserAheadOfTheNodeWaitsForIt() {
        subscribe(lobby(100), 120);
        assertEquals(List.of(), sent());
        assertTrue(view.roomAheadOfNode().isPresent());

        view.endsAt("lobby", 122);
        view.updateRoom(lobby(119));
        assertEquals(List.of(), sent());
        view.updateRoom(lobby(122));
        assertEquals(numbers(121, 122), sent());
        assertTrue(view.roomAheadOfNode().isEmpty());
    }

    @Test
    void resetsABrowserWithADifferentHistory() {
        subscribe(lobby(3), 120);

        view.endsAt("lobby", 3);
        assertEquals(List.of("anew", "1", "2", "3"), sent());
        assertTrue(view.roomAheadOfNode().isEmpty());
    }

    @Test
    void resetsABrowserEvenIfTheRoomIsEmpty() {
        subscribe(lobby(0), 120);

        view.endsAt("lobby", 0);
        assertEquals(List.of("anew"), sent());
    }

    @Test
    void ignoresAStaleReply() {
        subscribe(lobby(100), 120);
        view.updateRoom(lobby(121));
        assertEquals(numbers(121, 121), sent());

        view.endsAt("lobby", 120);
        view.endsAt("other", 0);
        assertEquals(List.of(), sent());
    }
}
