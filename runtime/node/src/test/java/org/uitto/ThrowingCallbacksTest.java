package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.LoopbackGroups.TIMEOUT;
import static org.uitto.LoopbackGroups.joined;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;

/** Whatever a callback throws fails at most its command: the leader stays, in the same term. */
class ThrowingCallbacksTest {
    private static final LoopbackCluster CLUSTER = new LoopbackCluster(ConfigFactory.parseString("""
            uitto.log.journal = "pekko.persistence.journal.inmem"
            uitto.kryo.registrations {
              "org.uitto.ThrowingCallbacksTest$Step" = 1100
              "org.uitto.ThrowingCallbacksTest$Stepped" = 1101
              "org.uitto.ThrowingCallbacksTest$Steps" = 1102
              "org.uitto.ThrowingCallbacksTest$Place" = 1103
              "org.uitto.Thrown" = 1104
            }
            """), "a");

    private static final Semaphore TIMER_FIRED = new Semaphore(0);

    enum Place {
        COMMAND_HANDLER(true),
        EVENT_HANDLER(true),
        REPLY_FUNCTION(true),
        REPLY_FUNCTION_WITHOUT_EVENTS(true),
        NULL_REPLY(true),
        COMMAND_CONSTRUCTOR(true),
        EVENT_ACCESSOR(true),
        THEN_RUN(false),
        SIGNAL_HANDLER(false),
        TIMERS(false),
        TIMER_KEY(false),
        TIMER_COMMAND(false),
        NOWHERE(false);

        final boolean rejects;

        Place(boolean rejects) {
            this.rejects = rejects;
        }

        void raiseAt(Place here, Thrown thrown) {
            if (this == here) {
                thrown.raise();
            }
        }
    }

    record Step(Place place, Thrown thrown, ActorRef<Long> replyTo) implements KryoSerializable {
        Step {
            if (Thread.currentThread().getName().startsWith("loopback")) { // Deserialized by the leader.
                place.raiseAt(Place.COMMAND_CONSTRUCTOR, thrown);
            }
        }
    }

    record Stepped(Place place, Thrown thrown) implements KryoSerializable {
        @Override
        public Thrown thrown() {
            place.raiseAt(Place.EVENT_ACCESSOR, thrown);
            return thrown;
        }
    }

    record Steps(long count, Place place, Thrown thrown) implements KryoSerializable {
        void raiseAt(Place here) {
            place.raiseAt(here, thrown);
        }
    }

    private record Key(Steps steps) {
        @Override
        public boolean equals(Object other) {
            steps.raiseAt(Place.TIMER_KEY);
            return other instanceof Key;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    private static final class Stepper extends ReplicatedBehavior<Step, Stepped, Steps> {
        @Override
        protected Steps emptyState() {
            return new Steps(0, Place.NOWHERE, Thrown.RUNTIME);
        }

        @Override
        @SuppressWarnings("NullAway") // A null reply is one of the faults.
        protected CommandHandler<Step, Stepped, Steps> commandHandler() {
            return (_, step) -> {
                Steps asked = new Steps(0, step.place, step.thrown);
                if (step.replyTo.equals(node().ignoreRef())) {
                    TIMER_FIRED.release();
                }
                asked.raiseAt(Place.COMMAND_HANDLER);
                if (step.place == Place.REPLY_FUNCTION_WITHOUT_EVENTS || step.place == Place.NULL_REPLY) {
                    return Effect().none().thenReply(step.replyTo, _ -> {
                        asked.raiseAt(Place.REPLY_FUNCTION_WITHOUT_EVENTS);
                        return null;
                    });
                }
                return Effect()
                        .persist(new Stepped(step.place, step.thrown))
                        .thenRun(() -> asked.raiseAt(Place.THEN_RUN))
                        .thenReply(step.replyTo, after -> {
                            asked.raiseAt(Place.REPLY_FUNCTION);
                            return after.count();
                        });
            };
        }

        @Override
        protected EventHandler<Steps, Stepped> eventHandler() {
            return (state, stepped) -> {
                stepped.place.raiseAt(Place.EVENT_HANDLER, stepped.thrown);
                return new Steps(state.count() + 1, stepped.place, stepped.thrown);
            };
        }

        @Override
        protected SignalHandler<Steps> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(ReplicaSignal.Applied.class, (state, _) -> state.raiseAt(Place.SIGNAL_HANDLER))
                    .build();
        }

        @Override
        protected Timers<Step> timers(Steps state) {
            state.raiseAt(Place.TIMERS);
            Step failing = new Step(Place.COMMAND_HANDLER, state.thrown(), node().ignoreRef());
            Duration interval = state.place() == Place.TIMER_COMMAND ? Duration.ofMillis(20) : Duration.ofDays(1);
            return Timers.<Step>none().every(new Key(state), interval, failing);
        }
    }

    private static ActorSystem<Void> node() {
        return CLUSTER.system("a");
    }

    @BeforeAll
    static void start() {
        Raft.get(CLUSTER.startNode("a")).start(ReplicatedActor.of("steps", Stepper::new));
        CLUSTER.startClient("client");
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    private static CompletionStage<Long> step(String from, Place place, Thrown thrown) {
        ActorSystem<Void> system = CLUSTER.system(from);
        return AskPattern.ask(
                Raft.get(system).ref(Step.class, "steps"),
                replyTo -> new Step(place, thrown, replyTo),
                TIMEOUT,
                system.scheduler());
    }

    private static long term() throws Exception {
        return joined(Raft.get(node()).operations().status("steps", CLUSTER.contact("a"), TIMEOUT))
                .group()
                .term();
    }

    private static void assertRejected(CompletionStage<?> reply, Place place) {
        Throwable failure = assertThrows(ExecutionException.class, () -> joined(reply), place.name());
        assertInstanceOf(ReplicationException.Rejected.class, failure.getCause(), place.name());
        assertTrue(String.valueOf(failure.getCause()).length() < 10_000, place.name());
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void failsOnlyTheCommand(Thrown thrown) throws Exception {
        long count = joined(step("client", Place.NOWHERE, thrown));
        long term = term();

        for (Place place : Place.values()) {
            TIMER_FIRED.drainPermits();
            CompletionStage<Long> reply = step(place == Place.NULL_REPLY ? "a" : "client", place, thrown);
            if (place.rejects) {
                assertRejected(reply, place);
            } else {
                assertEquals(++count, joined(reply), place.name());
            }
            if (place == Place.TIMER_COMMAND) {
                assertTrue(TIMER_FIRED.tryAcquire(2, TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }
        }
        assertRejected(
                Raft.get(node())
                        .<Step, Long>read(
                                "steps",
                                Consistency.local(),
                                replyTo -> new Step(Place.COMMAND_HANDLER, thrown, replyTo),
                                TIMEOUT),
                Place.COMMAND_HANDLER);

        assertEquals(count + 1, joined(step("client", Place.NOWHERE, thrown)));
        assertEquals(term, term());
    }

    @Test
    void doesNotContainErrorsOfTheJvm() {
        assertThrows(OutOfMemoryError.class, () -> ApplicationExceptionPolicy.contain(new OutOfMemoryError()));
        assertThrows(InternalError.class, () -> ApplicationExceptionPolicy.describe(new InternalError()));
    }

    @Test
    void shortensTheDescriptionThatIsSentToTheCaller() {
        assertEquals(
                2_003,
                ApplicationExceptionPolicy.describe(new Exception("x".repeat(1 << 20)))
                        .length());
    }
}
