package org.uitto.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.AskableRef;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import scala.concurrent.Await;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;

/** A handler that waits for its own group gets an error that says so, instead of a timeout. */
@Tag("thorough")
class BlockingHandlerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Call> KEY = EntityTypeKey.create(Call.class, "Caller");
    private static final View<String, String> EMPTY = View.of(KEY, "empty", 1, (_, _) -> List.of());
    private static final String SINGLE = "single";

    private static @Nullable ActorSystem<Void> system;
    private static volatile Supplier<String> action = () -> "";

    /** Runs the action in the {@code handler} or in {@code thenRun}. Otherwise it only replies. */
    record Call(String where, ActorRef<String> replyTo) implements KryoSerializable {}

    static final class Caller extends ReplicatedBehavior<Call, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Call, String, String> commandHandler() {
            return (_, call) -> switch (call.where()) {
                case "handler" -> Effect().reply(call.replyTo(), action.get());
                case "thenRun" ->
                    Effect().persist("called").thenRun(_ -> call.replyTo().tell(action.get()));
                default -> Effect().reply(call.replyTo(), "reached");
            };
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, event) -> event;
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        system = ActorSystem.create(
                Behaviors.empty(),
                "blocking",
                ConfigFactory.parseString("""
                                uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }
                                uitto.kryo.registrations."org.uitto.entity.BlockingHandlerTest$Call" = 1900
                                """).withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort())));
        ClusterSharding.get(system()).init(Entity.of(KEY, _ -> new Caller()).withViews(EMPTY));
        Raft.get(system()).start(ReplicatedActor.of(SINGLE, Caller::new));
    }

    @AfterAll
    static void stop() {
        system().terminate();
        system().getWhenTerminated().toCompletableFuture().join();
    }

    private static ActorSystem<Void> system() {
        return Objects.requireNonNull(system);
    }

    private static EntityRef<Call> entity(String id) {
        return ClusterSharding.get(system()).entityRefFor(KEY, id);
    }

    private static CompletionStage<String> ask(AskableRef<Call> ref, String where) {
        return ref.ask(replyTo -> new Call(where, replyTo), TIMEOUT);
    }

    private static CompletionStage<String> askSingle(String where) {
        return AskPattern.ask(
                Raft.get(system()).ref(Call.class, SINGLE),
                replyTo -> new Call(where, replyTo),
                TIMEOUT,
                system().scheduler());
    }

    /** Returns the reply or the failure. */
    private static String await(CompletionStage<String> stage) {
        return stage.exceptionally(Throwable::toString).toCompletableFuture().join();
    }

    private static String awaitInScala(CompletionStage<String> stage) {
        try {
            return Await.result(FutureConverters.asScala(stage), DurationConverters.toScala(TIMEOUT));
        } catch (Exception e) {
            return e.toString();
        }
    }

    private static String awaitWithLatch(CompletionStage<String> stage) {
        CountDownLatch latch = new CountDownLatch(1);
        CompletionStage<String> outcome = stage.whenComplete((_, _) -> latch.countDown());
        assertDoesNotThrow(() -> latch.await());
        return await(outcome);
    }

    private static void assertDetected(String outcome) {
        assertTrue(outcome.contains("has asked its own group and blocks"), outcome);
    }

    @ParameterizedTest
    @ValueSource(strings = {"handler", "thenRun"})
    void eachWayOfWaitingForTheOwnGroupFails(String where) {
        for (Supplier<String> waiting : List.<Supplier<String>>of(
                () -> await(ask(entity("other"), "")),
                () -> await(ask(entity("other").withIdempotencyKey(where), "")),
                () -> await(entity("other").read(Consistency.local(), replyTo -> new Call("", replyTo), TIMEOUT)),
                () -> await(entity("other").delete(TIMEOUT).thenApply(String::valueOf)),
                () -> await(ClusterSharding.get(system())
                        .query(EMPTY)
                        .page(1, TIMEOUT)
                        .thenApply(String::valueOf)),
                () -> await(ClusterSharding.get(system())
                        .query(EMPTY)
                        .count(TIMEOUT)
                        .thenApply(String::valueOf)),
                () -> awaitInScala(ask(entity("own"), "")),
                () -> await(entity("other")
                        .<String>askWithStatus(replyTo -> new Call("", replyTo.unsafeUpcast()), TIMEOUT)),
                () -> await(completedFuture("")
                        .thenCompose(_ -> ask(entity("other"), "").thenApply(String::strip))),
                () -> await(CompletableFuture.allOf(
                                ask(entity("a"), "").toCompletableFuture(),
                                ask(entity("b"), "").toCompletableFuture())
                        .thenApply(_ -> "done")),
                () -> awaitWithLatch(ask(entity("other"), "")))) {
            action = waiting;
            assertDetected(await(ask(entity("own"), where)));
        }
        action = () -> await(askSingle(""));
        assertDetected(await(askSingle(where)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"handler", "thenRun"})
    void aTransactionIsRefusedAtOnce(String where) {
        action = () -> assertThrows(
                        IllegalStateException.class,
                        () -> Transactions.of(system()).run(_ -> "ran"))
                .toString();

        String outcome = await(ask(entity("own"), where));

        assertTrue(outcome.contains("cannot run a transaction"), outcome);
    }

    @Test
    void waitingForAnotherGroupWorks() {
        action = () -> await(askSingle(""));

        assertEquals("reached", await(ask(entity("own"), "handler")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"handler", "thenRun"})
    void anAskSurvivesAShortWaitForAnotherFuture(String where) {
        for (Function<CompletionStage<String>, String> waiting : List.<Function<CompletionStage<String>, String>>of(
                BlockingHandlerTest::await, BlockingHandlerTest::awaitInScala, BlockingHandlerTest::awaitWithLatch)) {
            CompletableFuture<CompletionStage<String>> both = new CompletableFuture<>();
            action = () -> {
                CompletableFuture<String> other =
                        new CompletableFuture<String>().completeOnTimeout("waited", 250, TimeUnit.MILLISECONDS);
                both.complete(ask(entity("other"), "").thenCombine(other, (reply, text) -> reply + " " + text));
                return waiting.apply(other);
            };

            assertEquals("waited", await(ask(entity("own"), where)));
            assertEquals("reached waited", await(both.join()));
        }
    }

    @Test
    void anAskThatIsNotAwaitedSurvivesASlowHandlerAndTheWaitOfALaterOne() {
        CompletableFuture<CompletionStage<String>> inner = new CompletableFuture<>();
        action = () -> {
            if (inner.isDone()) {
                return new CompletableFuture<String>()
                        .completeOnTimeout("waited", 300, TimeUnit.MILLISECONDS)
                        .join();
            }
            inner.complete(ask(entity("other"), ""));
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300);
            while (System.nanoTime() < end) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            return "slow";
        };

        CompletionStage<String> first = ask(entity("own"), "handler");
        CompletionStage<String> second = ask(entity("own"), "handler");

        assertEquals("slow waited reached", await(first) + " " + await(second) + " " + await(inner.join()));
    }
}
