package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Boards.LABEL;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import org.uitto.entity.internal.live.WatchMessage;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.LiveQueryCounters;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.testkit.entity.Boards.Card;
import org.uitto.testkit.entity.Boards.Kind;
import org.uitto.testkit.entity.Boards.Label;
import org.uitto.testkit.entity.Boards.PutCard;
import org.uitto.testkit.entity.Boards.PutLabel;
import org.uitto.testkit.entity.Boards.Query;

/** The rules and the refusals of {@code docs/guide/live-queries.md}. */
class LiveQueryRulesTest {
    private static final Duration MOMENT = Duration.ofMillis(200);

    record VersionOf(String id) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            return tx.get(LABEL, id).map(Label::version).orElse(0);
        }
    }

    record IsLate(Instant deadline, boolean usesHandler) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            var _ = new Query(usesHandler ? Kind.READ : Kind.GET, 0).run(tx);
            return tx.now().isAfter(deadline);
        }
    }

    /** Reads no entity before its time. */
    record OpensAt(Instant time) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            return tx.now().isBefore(time) ? -1 : new VersionOf("a").run(tx);
        }
    }

    /** Breaks a rule once the label has a text. */
    record Faulty(String id) implements Procedure<String> {
        @Override
        @SuppressWarnings("NullAway") // That is one of the faults.
        public String run(Transaction tx) {
            return switch (id.isEmpty()
                    ? "constant"
                    : tx.get(LABEL, id).map(Label::text).orElse("")) {
                case "null" -> null;
                case "throw" -> throw new ArithmeticException("Thrown");
                case "write" -> "" + tx.delete(LABEL, id);
                case "limit" ->
                    ""
                            + IntStream.range(0, 2_000)
                                    .mapToObj(i -> tx.get(LABEL, "" + i))
                                    .toList()
                                    .size();
                default -> "fine";
            };
        }
    }

    /** A subscriber whose demand the test controls. */
    private static final class Probe<R> implements Subscriber<R> {
        final List<R> results = new ArrayList<>();
        final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();

        static <R> Probe<R> of(EntityRun run, Procedure<R> procedure, long demand) {
            Probe<R> probe = new Probe<>();
            run.transactions()
                    .watch(procedure)
                    .runWith(Sink.<R>asPublisher(AsPublisher.WITHOUT_FANOUT), systemOf(run))
                    .subscribe(probe);
            run.await(probe.subscription).request(demand);
            return probe;
        }

        @Override
        public void onSubscribe(Subscription own) {
            subscription.complete(own);
        }

        @Override
        public void onNext(R result) {
            results.add(result);
        }

        @Override
        public void onError(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void onComplete() {
            failure.complete(new AssertionError("Completed"));
        }
    }

    private static ActorSystem<?> systemOf(EntityRun run) {
        return run.cluster().system().system();
    }

    private static LiveQueryCounters.OfProcedure countsOf(EntityRun run, Class<?> procedure) {
        return TransactionCounters.of(systemOf(run)).liveQueries.ofProcedure(procedure.getName());
    }

    private static void check(String settings, Consumer<EntityRun> script) {
        EntityTestKit.in(_ -> Boards.entities())
                .config(ConfigFactory.parseString(settings))
                .seeds(1, 1)
                .check(script);
    }

    private static void put(EntityRun run, int version, String text) {
        run.call(new PutLabel("a", new Label(version, text)));
        run.runFor(MOMENT);
    }

    @Test
    void theKitCollectsTheResults() {
        check("", run -> {
            List<Integer> versions = run.watch(new VersionOf("a"));
            run.call(new PutLabel("a", new Label(1, "Urgent")));
            run.settle();
            assertEquals(List.of(0, 1), versions);
        });
    }

    @Test
    void followsTheClockOfItsTransaction() {
        check("", run -> {
            Instant deadline = run.transactions().run(Transaction::now).plusSeconds(4);
            List<Boolean> held = run.watch(new IsLate(deadline, false));
            List<Boolean> onReplica = run.watch(new IsLate(deadline, true));
            List<Integer> opened = run.watch(new OpensAt(deadline));
            run.runFor(Duration.ofSeconds(6));
            assertEquals(List.of(-1, 0), opened);
            assertEquals(List.of(false, true), held);
            assertEquals(List.of(false, true), onReplica);
        });
    }

    /** The transfers make the stream's replica a follower. Heartbeats are 50 ms apart. */
    @Test
    @Tag("thorough")
    void aResultWaitsForNoHeartbeat() {
        check("", run -> {
            List<Integer> versions = run.watch(new VersionOf("a"));
            for (int version = 1; version <= 12; version++) {
                if (version % 4 == 1) {
                    run.cluster().faults().handOver();
                    run.runFor(Duration.ofSeconds(3));
                }
                run.transactions().blocking().call(new PutLabel("a", new Label(version, "")));
                run.runFor(Duration.ofMillis(10));
                assertEquals(version, versions.getLast());
                run.runFor(Duration.ofMillis(107));
            }
        });
    }

    @Test
    void subscribersShareRunsAndGetEachDifferentResultOrTheLatest() {
        check("", run -> {
            put(run, 1, "");
            Probe<Integer> slow = Probe.of(run, new VersionOf("a"), 1);
            List<Probe<Integer>> fast = IntStream.range(0, 20)
                    .mapToObj(_ -> Probe.of(run, new VersionOf("a"), 100))
                    .toList();
            run.runFor(Duration.ofSeconds(3));
            var counts = countsOf(run, VersionOf.class);
            long runs = counts.runs().sum();

            put(run, 2, "");
            put(run, 2, "The result is equal");
            put(run, 3, "");
            slow.subscription.join().request(1);
            run.runFor(Duration.ofSeconds(3));

            fast.forEach(each -> assertEquals(List.of(1, 2, 3), each.results));
            assertEquals(List.of(1, 3), slow.results);
            assertEquals(
                    List.of(1L, 21L),
                    List.of(counts.queries().sum(), counts.subscribers().sum()));
            assertEquals(runs + 3, counts.runs().sum());

            fast.forEach(each -> each.subscription.join().cancel());
            put(run, 4, "");
            put(run, 5, "");
            assertEquals(runs + 3, counts.runs().sum(), "Without demand");
            slow.subscription.join().request(1);
            run.runFor(MOMENT);
            assertEquals(List.of(1, 3, 5), slow.results);
        });
    }

    @Test
    @Tag("thorough")
    void aNewSubscriberSeesAnAcknowledgedWriteWhoseNoticeIsMissing() {
        check("", run -> {
            Probe<Integer> first = Probe.of(run, new VersionOf("a"), 100);
            Probe<Integer> idle = Probe.of(run, new VersionOf("a"), 1);
            run.runFor(Duration.ofSeconds(2));
            put(run, 1, "");
            run.cluster().dropIf((_, message) -> message instanceof WatchMessage.Notice);
            run.call(new PutLabel("a", new Label(2, "")));

            Probe<Integer> second = Probe.of(run, new VersionOf("a"), 100);
            run.runFor(MOMENT);

            assertEquals(List.of(2), second.results);
            assertEquals(List.of(0, 1, 2), first.results);
            assertEquals(List.of(0), idle.results);
        });
    }

    @Test
    @Tag("thorough")
    void aWriteRunsOnlyTheQueriesThatItAffectsAndNoCancelledOne() {
        check("", run -> {
            run.call(new PutCard("id0", new Card(0, 1, "slug0")));
            List<Probe<String>> probes =
                    List.of(Kind.GET, Kind.LIST, Kind.FIRST, Kind.FIND, Kind.READ, Kind.COUNT).stream()
                            .map(kind -> Probe.of(run, new Query(kind, 0), 100))
                            .toList();
            run.runFor(Duration.ofSeconds(3));
            var runs = countsOf(run, Query.class).runs();
            long before = runs.sum();

            run.call(new PutCard("id1", new Card(1, 0, "slug1")));
            run.call(new Boards.Tell("id1", new Boards.Add(1)));
            run.runFor(Duration.ofSeconds(40));
            assertEquals(before, runs.sum());

            run.call(new PutCard("id2", new Card(0, 2, "slug2")));
            run.runFor(MOMENT);
            assertEquals(before + 2, runs.sum(), "Only the list and the count");

            probes.forEach(each -> each.subscription.join().cancel());
            run.runFor(Duration.ofSeconds(2));
            List<Object> notices = new ArrayList<>();
            run.cluster().dropIf((_, message) -> message instanceof WatchMessage.Notice && !notices.add(message));
            run.call(new Boards.DeleteBoard(0));
            run.runFor(MOMENT);
            assertEquals(List.of(), notices);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    @Tag("thorough")
    void aStreamFailsWithoutALeader(int version) {
        check("uitto.raft.initial-protocol-version = " + version, run -> {
            Probe<Integer> probe = Probe.of(run, new VersionOf("a"), 100);
            run.runFor(Duration.ofSeconds(2));

            run.cluster().nodes().forEach(run.cluster().faults()::isolate);
            run.runFor(Duration.ofSeconds(8));
            assertFalse(probe.failure.isDone());
            run.runFor(Duration.ofSeconds(7));

            assertInstanceOf(ReplicationException.NotLeader.class, probe.failure.getNow(null));
            assertEquals(0, countsOf(run, VersionOf.class).queries().sum());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    @Tag("thorough")
    void refusesWhatAStreamCannotShow(int version) {
        check("uitto.watch.max-queries = 2, uitto.raft.initial-protocol-version = " + version, run -> {
            assertFails(run, "null", IllegalStateException.class, "Return an Optional");
            assertFails(run, "throw", ArithmeticException.class, "Thrown");
            assertFails(run, "write", IllegalStateException.class, "was passed to read");
            assertFails(run, "limit", IllegalStateException.class, "at most 1000 reads");
            assertTrue(run.await(Probe.of(run, new Faulty(""), 1).failure)
                    .toString()
                    .contains("reads no entity"));

            Procedure<Integer> lambda = _ -> 0;
            assertThrows(
                    InvalidArgumentException.class, () -> run.transactions().watch(lambda));
            assertThrows(
                    InvalidArgumentException.class,
                    () -> run.transactions().withIdempotencyKey("a", "b", "c").watch(new VersionOf("a")));
            assertThrows(
                    IllegalStateException.class,
                    () -> run.transactions().run(_ -> run.transactions().watch(new VersionOf("a"))));

            List.of("a", "b", "a").forEach(id -> run.watch(new VersionOf(id)));
            CompletionException third = assertThrows(
                    CompletionException.class,
                    () -> run.await(run.transactions().watch(new VersionOf("c")).runWith(Sink.head(), systemOf(run))));
            assertInstanceOf(ReplicationException.Overloaded.class, third.getCause());
        });
    }

    private static void assertFails(EntityRun run, String fault, Class<? extends Throwable> type, String text) {
        put(run, 0, "");
        Probe<String> probe = Probe.of(run, new Faulty("a"), 100);
        run.runFor(MOMENT);
        put(run, 0, fault);
        Throwable failure = assertInstanceOf(type, run.await(probe.failure));
        assertTrue(failure.toString().contains(text), failure::toString);
        assertEquals(List.of("fine"), probe.results);
    }
}
