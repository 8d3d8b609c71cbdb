package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.uitto.Counter;
import org.uitto.Counter.Incremented;
import org.uitto.Counter.State;
import org.uitto.replicated.internal.behavior.Rehearsal;

class RehearsalTest {
    private final Rehearsal<Counter.Command, Incremented, State> rehearsal = Rehearsal.of(new Counter());
    private final TestInbox<Long> inbox = TestInbox.create();

    @Test
    void returnsTheEventsStateAndRepliesOfACommand() {
        var outcome = rehearsal.handle(new State(3), new Counter.Increment(2, inbox.getRef()));

        assertEquals(List.of(new Incremented(2)), outcome.events());
        assertEquals(new State(5), outcome.state());
        assertEquals(
                List.of(5L),
                outcome.replies().stream().map(Rehearsal.Reply::message).toList());
    }

    @Test
    void sendsNothing() {
        rehearsal.handle(rehearsal.emptyState(), new Counter.GetValue(inbox.getRef()));

        assertTrue(inbox.getAllReceived().isEmpty());
    }

    @Test
    void appliesEvents() {
        assertEquals(new State(4), rehearsal.apply(new State(1), new Incremented(3)));
    }

    /** Has a null empty state, as Pekko allows. */
    @SuppressWarnings("NullAway") // The type does not declare that the state is nullable.
    private static final class Note extends ReplicatedBehavior<String, String, String> {
        @Override
        protected String emptyState() {
            return null;
        }

        @Override
        protected CommandHandler<String, String, String> commandHandler() {
            return newCommandHandlerBuilder()
                    .forNullState()
                    .onCommand(String.class, (_, text) -> Effect().persist(text))
                    .build();
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return newEventHandlerBuilder()
                    .forNullState()
                    .onEvent(String.class, (_, text) -> text)
                    .build();
        }
    }

    @Test
    void acceptsANullStateAndNamesAnUnhandledMessage() {
        Rehearsal<String, String, String> note = Rehearsal.of(new Note());

        assertEquals("milk", note.handle(note.emptyState(), "milk").state());
        assertMessage("java.lang.String in state java.lang.String", () -> note.handle("milk", "eggs"));
        assertMessage(
                "java.lang.Integer in a state that is null",
                () -> new EventHandlerBuilder<Object, Object>().build().apply(none(), 1));
    }

    @SuppressWarnings("NullAway") // The type does not declare that the state is nullable.
    private static Object none() {
        return null;
    }

    private static void assertMessage(String part, Executable failing) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, failing).getMessage());
        assertTrue(message.contains(part), message);
    }

    @Test
    void serializesWithASystem() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local")
                .withFallback(ConfigFactory.load("loopback.conf")));
        try {
            var counter = Rehearsal.of(new Counter(), kit.system());
            TestProbe<Long> probe = kit.createTestProbe();

            var outcome = counter.handle(new State(3), new Counter.Increment(2, probe.getRef()));

            assertEquals(new State(5), outcome.state());
            assertEquals(5L, outcome.reply());
            assertEquals(probe.getRef(), outcome.replies().getFirst().replyTo());
            assertEquals(
                    3L,
                    counter.handle(new State(3), new Counter.GetValue(Rehearsal.asker()))
                            .reply());
            assertMessage(Unregistered.Said.class.getName(), () -> Rehearsal.of(new Unregistered(), kit.system()));
            assertMessage("uitto.kryo.registrations", () -> Rehearsal.of(new Unregistered(), kit.system()));
        } finally {
            kit.shutdownTestKit();
        }
    }

    /** Its event class has no Kryo registration. */
    private static final class Unregistered extends ReplicatedBehavior<String, Unregistered.Said, String> {
        record Said(String word) {}

        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<String, Said, String> commandHandler() {
            return (_, word) -> Effect().persist(new Said(word));
        }

        @Override
        protected EventHandler<String, Said> eventHandler() {
            return (_, said) -> said.word();
        }
    }

    @Test
    void propagatesAHandlersException() {
        assertThrows(
                IllegalArgumentException.class,
                () -> rehearsal.handle(rehearsal.emptyState(), new Counter.Fail(inbox.getRef())));
    }
}
