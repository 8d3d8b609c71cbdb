package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;

/** Finds and replays the mistake that docs/guide/testing.md shows. */
@Tag("thorough")
class TestingGuideTest {
    record Book(int seats, ActorRef<Integer> replyTo) implements KryoSerializable {}

    static final class FaultyShow extends ReplicatedBehavior<Book, Integer, Integer> {
        @Override
        protected Integer emptyState() {
            return 10;
        }

        @Override
        protected CommandHandler<Book, Integer, Integer> commandHandler() {
            return (free, book) -> free > 0
                    ? Effect().persist(book.seats()).thenReply(book.replyTo(), after -> after)
                    : Effect().reply(book.replyTo(), free);
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return (free, booked) -> {
                if (booked > free) {
                    throw new AssertionError("Overbooked: " + booked + " of " + free);
                }
                return free - booked;
            };
        }
    }

    @Test
    void theKitReportsTheMistake() {
        var kit = ReplicatedTestKit.of("show", FaultyShow::new)
                .commands((_, replyTo) -> new Book(6, replyTo.narrow()))
                .faults(Faults.random())
                .seeds(1, 10);

        AssertionError failure = assertThrows(AssertionError.class, () -> kit.check(Models.sequential()));

        // The times, the leader and the token change with the implementation of Raft.
        Block shown = Block.with("docs/guide/testing.md", "6 of 4");
        String message = String.valueOf(failure.getMessage());
        assertTrue(message.startsWith(shown.lineWith("Overbooked")), message);
        assertTrue(message.contains(shown.lineWith("shrunk").replaceFirst(".*shrunk", "shrunk")), message);
        String token = message.replaceFirst("(?s).*replay\\(\"([^\"]+)\".*", "$1");
        AssertionError replayed = assertThrows(AssertionError.class, () -> kit.replay(token, Models.sequential()));
        assertTrue(String.valueOf(replayed.getMessage()).startsWith(shown.lineWith("Overbooked")), replayed::toString);
    }
}
