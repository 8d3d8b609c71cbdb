package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicatedFlow;
import org.uitto.samples.counter.Counter;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the examples of the guides on behaviors, reads and durable messages, and compares their output. */
@Tag("thorough")
@Timeout(300)
@SuppressWarnings("SameNameButDifferent") // Each behavior is shown on a page of its own.
class GuideExamplesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final StringWriter printed = new StringWriter();
    private final PrintWriter out = new PrintWriter(printed);
    private ActorSystem<Void> system;

    static final class Show extends ReplicatedBehavior<Show.Command, Show.Booked, Show.State> {
        static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Show");

        sealed interface Command extends KryoSerializable {}

        record Book(int seats, ActorRef<StatusReply<State>> replyTo) implements Command {}

        record Get(ActorRef<State> replyTo) implements Command {}

        record Booked(int seats) implements KryoSerializable {}

        record State(int free) implements KryoSerializable {}

        @Override
        protected State emptyState() {
            return new State(10);
        }

        @Override
        protected CommandHandler<Command, Booked, State> commandHandler() {
            return (state, command) -> switch (command) {
                case Book book -> book(state, book);
                case Get get -> Effect().reply(get.replyTo(), state);
            };
        }

        private Effect<Booked, State> book(State state, Book book) {
            if (book.seats() < 1 || book.seats() > state.free()) {
                return Effect().reply(book.replyTo(), StatusReply.error(state.free() + " seats are free"));
            }
            return Effect().persist(new Booked(book.seats())).thenReply(book.replyTo(), StatusReply::success);
        }

        @Override
        protected EventHandler<State, Booked> eventHandler() {
            return (state, booked) -> new State(state.free() - booked.seats());
        }
    }

    static final class Purse extends ReplicatedBehavior<Purse.Command, Purse.Changed, Long> {
        static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Purse");

        sealed interface Command extends KryoSerializable {}

        record Pay(String to, long cents, ActorRef<Long> replyTo) implements Command {}

        record Credit(long cents) implements Command {}

        record Get(ActorRef<Long> replyTo) implements Command {}

        record Changed(long cents) implements KryoSerializable {}

        @Override
        protected Long emptyState() {
            return 100L;
        }

        @Override
        protected CommandHandler<Command, Changed, Long> commandHandler() {
            return (balance, command) -> switch (command) {
                case Pay pay ->
                    Effect()
                            .persist(new Changed(-pay.cents()))
                            .thenSend(KEY, pay.to(), new Credit(pay.cents()))
                            .thenReply(pay.replyTo(), after -> after);
                case Credit credit -> Effect().persist(new Changed(credit.cents()));
                case Get get -> Effect().reply(get.replyTo(), balance);
            };
        }

        @Override
        protected EventHandler<Long, Changed> eventHandler() {
            return (balance, changed) -> balance + changed.cents();
        }
    }

    @BeforeEach
    void startNode(@TempDir Path folder) {
        system = ActorSystem.create(Behaviors.empty(), "pages", OneNode.patientSettings(folder, LoopbackPorts.one()));
    }

    @AfterEach
    void stopNode() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    @Test
    void aShowRefusesTooManySeatsAndIsReadAtEachLevel() {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(Show.KEY, _ -> new Show()));
        var hamlet = sharding.entityRefFor(Show.KEY, "hamlet");

        for (int seats : List.of(6, 6, 3)) {
            CompletionStage<StatusReply<Show.State>> reply =
                    hamlet.ask(replyTo -> new Show.Book(seats, replyTo), TIMEOUT);
            out.println(reply.toCompletableFuture().join());
        }
        assertPrinted("behaviors", "free=4");

        CompletionStage<Show.State> latest = hamlet.read(Consistency.linearizable(), Show.Get::new, TIMEOUT);
        CompletionStage<Show.State> recent =
                hamlet.read(Consistency.boundedStale(Duration.ofSeconds(5)), Show.Get::new, TIMEOUT);
        out.println("latest: " + latest.toCompletableFuture().join());
        out.println("recent: " + recent.toCompletableFuture().join());
        assertPrinted("reads", "latest: State");
    }

    @Test
    void theHandlersOfAShowAreTestedWithoutANode() {
        var show = ReplicatedBehaviorTestKit.of(new Show());

        var outcome = show.handle(new Show.State(10), new Show.Book(6, ReplicatedBehaviorTestKit.replyTo()));

        assertEquals(List.of(new Show.Booked(6)), outcome.events());
        assertEquals(new Show.State(4), outcome.state());
        assertEquals(StatusReply.success(new Show.State(4)), outcome.reply());
    }

    @Test
    void aFlowAddsEachNumberOnce() {
        ActorRef<Counter.Command> counter = Raft.get(system).start(ReplicatedActor.of("counter", Counter::new));

        CompletionStage<Counter.Value> last = Source.range(1, 1000)
                .via(ReplicatedFlow.<Integer, Counter.Command, Counter.Value>ask(
                        counter, 100, TIMEOUT, Counter.Add::new))
                .runWith(Sink.last(), system);

        assertEquals(500_500, join(last).value());
    }

    @Test
    void aPaymentReachesTheOtherPurse() {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(Purse.KEY, _ -> new Purse()));
        var anna = sharding.entityRefFor(Purse.KEY, "anna");
        var bert = sharding.entityRefFor(Purse.KEY, "bert");

        CompletionStage<Long> paid = anna.ask(replyTo -> new Purse.Pay("bert", 30, replyTo), TIMEOUT);
        out.println("anna has " + paid.toCompletableFuture().join());
        waitAtMost(TIMEOUT).until(() -> join(bert.ask(Purse.Get::new, TIMEOUT)) != 100);
        out.println("bert has "
                + bert.ask(Purse.Get::new, TIMEOUT).toCompletableFuture().join());

        assertPrinted("messages", "anna has 70");
    }

    private void assertPrinted(String guide, String part) {
        assertEquals(
                Block.with("docs/guide/" + guide + ".md", part).text().lines().toList(),
                printed.toString().lines().toList());
        printed.getBuffer().setLength(0);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
