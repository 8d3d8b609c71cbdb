package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Wallet.KEY;
import static org.uitto.testkit.entity.Wallet.SAVINGS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Operations;
import org.uitto.ReplicatedActor;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.Wallet.Add;
import org.uitto.testkit.entity.Wallet.AddThenRun;
import org.uitto.testkit.entity.Wallet.Command;
import org.uitto.testkit.entity.Wallet.Credit;
import org.uitto.testkit.entity.Wallet.Get;
import org.uitto.testkit.entity.Wallet.Lock;
import org.uitto.testkit.entity.Wallet.Pay;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Idempotency keys on simulated nodes. */
@Tag(Seeds.TAG)
class IdempotencyKeysTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int SEEDS = Integer.getInteger("seeds", Seeds.count(1, 4));

    private static CompletionStage<Long> add(IdempotentRef<Command> ref, long amount) {
        return ref.ask(replyTo -> new Add(amount, replyTo), TIMEOUT);
    }

    private static CompletionStage<Long> addThenRun(IdempotentRef<Command> ref) {
        return ref.ask(replyTo -> new AddThenRun(1, replyTo), TIMEOUT);
    }

    private static Function<String, IdempotentRef<Command>> keysOf(EntityRun run, String id) {
        return run.entityRefFor(KEY, id)::withIdempotencyKey;
    }

    private static Throwable failureOf(EntityRun run, CompletionStage<?> reply) {
        return Objects.requireNonNull(
                assertThrows(CompletionException.class, () -> run.await(reply)).getCause());
    }

    private static void restartAll(EntityRun run) {
        run.runFor(Duration.ofSeconds(1));
        run.cluster().nodes().forEach(run.cluster().faults()::crash);
        run.settle();
    }

    private static void checkRepeats(EntityRun run, Function<String, IdempotentRef<Command>> keys, Runnable restart) {
        Runnable sendAllTwice = () -> {
            List<CompletionStage<Long>> replies = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                replies.addAll(List.of(
                        add(keys.apply("refused"), -3), add(keys.apply("added"), 5), addThenRun(keys.apply("late"))));
                keys.apply("told").tell(new Credit(100));
            }
            assertEquals(
                    List.of(Wallet.REFUSED, 5L, 6L, Wallet.REFUSED, 5L, 6L),
                    replies.stream().map(run::await).toList());
        };
        sendAllTwice.run();
        restart.run();
        sendAllTwice.run();

        assertInstanceOf(ReplicationException.IdempotencyKeyReused.class, failureOf(run, add(keys.apply("added"), 6)));
        assertEquals(
                ReplicationException.Rejected.class,
                failureOf(run, add(keys.apply("free"), 0)).getClass());
        assertEquals(107, run.await(add(keys.apply("free"), 1)), "A rejected command does not use up its key");
        run.runFor(Duration.ofSeconds(31));
        assertEquals(112, run.await(add(keys.apply("added"), 5)), "The key has expired");
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anEntityRepeatsItsFirstRepliesAfterASplitAndARestart(String store) {
        Wallet.kit("uitto.idempotency.expire-after = 30 s, uitto.entities.store = " + store)
                .replay(
                        "1",
                        run -> checkRepeats(run, keysOf(run, "a"), () -> {
                            run.await(run.split(KEY, KEY.sliceOf("a")));
                            restartAll(run);
                            assertEquals(
                                    7,
                                    run.await(add(keysOf(run, "b").apply("added"), 7)),
                                    "Each entity has its own keys");
                        }));
    }

    @Test
    void aSingleActorRepeatsItsFirstRepliesAfterARestart() {
        Wallet.kit("uitto.idempotency.expire-after = 30 s").replay("1", run -> {
            Runnable start = () -> {
                run.cluster()
                        .nodes()
                        .forEach(node -> run.cluster()
                                .processOf(node)
                                .ifPresent(process -> process.execute(
                                        () -> process.raft().start(ReplicatedActor.of("single", Wallet::new)))));
                run.runFor(Duration.ofSeconds(2));
            };
            start.run();
            checkRepeats(run, key -> run.cluster().client().withIdempotencyKey(Command.class, "single", key), () -> {
                run.cluster().nodes().forEach(node -> snapshotBytes(run, "single", node));
                restartAll(run);
                start.run();
            });
        });
    }

    static long snapshotBytes(EntityRun run, String group, NodeId node) {
        Operations operations = run.cluster().client().operations();
        run.runFor(Duration.ofMillis(300));
        run.await(operations.takeSnapshot(group, SimulatedCluster.addressOf(node), TIMEOUT));
        run.runFor(Duration.ofMillis(300));
        return run.await(operations.status(group, SimulatedCluster.addressOf(node), TIMEOUT))
                .group()
                .log()
                .snapshotBytes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aStashedCommandTakesEffectOnceAndAnswersItsRepeat(String store) {
        Wallet.kit("uitto.entities.store = " + store).replay("1", run -> {
            IdempotentRef<Command> ref = keysOf(run, "a").apply("key");
            run.<Command, Long>ask(KEY, "a", replyTo -> new Lock(true, replyTo));
            add(ref, 5);
            restartAll(run);
            CompletionStage<Long> repeat = add(ref, 5);
            add(ref, 6);
            run.<Command, Long>ask(KEY, "a", replyTo -> new Lock(true, replyTo));
            run.<Command, Long>ask(KEY, "a", replyTo -> new Lock(false, replyTo));

            assertEquals(5, run.await(repeat));
            assertEquals(5, run.await(add(ref, 5)));
            assertEquals(5, run.ask(KEY, "a", Get::new));
        });
    }

    @Test
    @Tag("thorough")
    void anErasureEmptiesMoreKeysThanAnEntryCanName() {
        Wallet.kit("uitto { pieces.max-bytes = 64 KiB, replica.max-event-bytes = 64 KiB }")
                .replay("1", run -> {
                    String id = "w".repeat(200);
                    for (int i = 0; i < 200; i++) {
                        run.await(add(keysOf(run, id).apply(i + "k".repeat(250)), 1));
                    }

                    run.await(run.cluster().typeOnRunningNode(KEY).erasure().erase(KEY, id, TIMEOUT));

                    for (int i = 0; i < 200; i++) {
                        assertInstanceOf(
                                ReplicationException.IdempotencyKeyReused.class,
                                failureOf(run, add(keysOf(run, id).apply(i + "k".repeat(250)), 1)));
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void keysOutliveADeletionAndAnErasure(String store) {
        Wallet.kit("uitto.entities.store = " + store).replay("1", run -> {
            String neighbor = IntStream.range(0, 100_000)
                    .mapToObj(i -> "n" + i)
                    .filter(id -> KEY.sliceOf(id) == KEY.sliceOf("a"))
                    .findFirst()
                    .orElseThrow();
            run.await(add(keysOf(run, neighbor).apply("0"), 1));
            addMany(run, 1);
            run.await(run.entityRefFor(KEY, "a").delete(TIMEOUT));
            addMany(run, 1);
            assertEquals(0, run.ask(KEY, "a", Get::new));

            run.await(run.cluster().typeOnRunningNode(KEY).erasure().erase(KEY, "a", TIMEOUT));

            for (int i = 0; i < 250; i++) {
                assertInstanceOf(
                        ReplicationException.IdempotencyKeyReused.class,
                        failureOf(run, add(keysOf(run, "a").apply("" + i), 1)));
            }
            assertEquals(2, run.await(add(keysOf(run, "a").apply("new"), 2)));
            assertEquals(1, run.await(add(keysOf(run, neighbor).apply("0"), 1)));
        });
    }

    /** Uses more keys than one page of a scan has. */
    private static void addMany(EntityRun run, long amount) {
        for (int first = 0; first < 250; first += 50) {
            IntStream.range(first, first + 50)
                    .mapToObj(i -> add(keysOf(run, "a").apply("" + i), amount))
                    .toList()
                    .forEach(run::await);
        }
    }

    @Tag("thorough")
    @Test
    void expiredKeysLeaveTheStateAndOthersStay() {
        Wallet.kit("uitto.idempotency.expire-after = 20 s").replay("1", run -> {
            NodeId node = run.cluster().nodes().getFirst();
            addMany(run, 1);
            long full = snapshotBytes(run, KEY.group(), node);
            restartAll(run);
            run.runFor(Duration.ofSeconds(15));
            run.await(add(keysOf(run, "a").apply("young"), 1));
            run.runFor(Duration.ofSeconds(18));

            assertEquals(251, run.await(add(keysOf(run, "a").apply("young"), 1)));
            long swept = snapshotBytes(run, KEY.group(), node);
            assertTrue(swept < full / 10, swept + " of " + full + " bytes remain");
        });
    }

    @Test
    void anotherEntityReferenceMakesAnotherCommand() {
        Wallet.kit("").replay("1", run -> {
            Function<String, CompletionStage<Long>> pay = to -> keysOf(run, "a")
                    .apply("key")
                    .ask(replyTo -> new Pay(run.entityRefFor(SAVINGS, to), 1, replyTo), TIMEOUT);

            assertEquals(run.await(pay.apply("b")), run.await(pay.apply("b")));
            assertInstanceOf(ReplicationException.IdempotencyKeyReused.class, failureOf(run, pay.apply("c")));
            assertThrows(IllegalArgumentException.class, () -> keysOf(run, "a").apply(""));
        });
    }

    /** Each command adds 1, so the replies of different keys must be different. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void everyKeyTakesEffectOnceUnderFaultsAndSplits(String store) {
        Wallet.kit("uitto.snapshot.retained-log-bytes = 100, uitto.entities.store = " + store)
                .faults(Faults.random())
                .seeds(1, SEEDS)
                .check(run -> {
                    Map<Integer, List<CompletionStage<Optional<Long>>>> replies = new TreeMap<>();
                    int splitAt = run.random().below(60);
                    for (int i = 0; i < 80; i++) {
                        int key = run.random().below(30);
                        IdempotentRef<Command> ref = keysOf(run, "a").apply("" + key);
                        boolean isLate = key % 3 == 0;
                        replies.computeIfAbsent(key, _ -> new ArrayList<>())
                                .add(run.retry(() -> isLate ? addThenRun(ref) : add(ref, 1))
                                        .handle((reply, failure) -> {
                                            assertTrue(
                                                    failure == null
                                                            || (isLate
                                                                    && failure.getCause()
                                                                            instanceof
                                                                            ReplicationException.AlreadyHandled),
                                                    () -> "" + failure);
                                            return Optional.ofNullable(reply);
                                        }));
                        if (i == splitAt) {
                            run.split(KEY, KEY.sliceOf("a"));
                        }
                        run.runFor(Duration.ofMillis(
                                run.random().below(2) * run.random().between(1, 500)));
                    }
                    run.settle();

                    Set<Long> seen = new HashSet<>();
                    replies.values().forEach(ofKey -> {
                        List<Long> distinct = ofKey.stream()
                                .map(run::await)
                                .flatMap(Optional::stream)
                                .distinct()
                                .toList();
                        assertTrue(distinct.size() <= 1 && distinct.stream().allMatch(seen::add), distinct::toString);
                    });
                    assertEquals(replies.size(), run.ask(KEY, "a", Get::new));
                });
    }
}
