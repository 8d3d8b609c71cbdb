package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.DurableMessages;
import org.uitto.entity.Entity;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.MessageStatus.Kind;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.Reminders.AddTask;
import org.uitto.testkit.entity.Reminders.Count;
import org.uitto.testkit.entity.Reminders.FinishTask;
import org.uitto.testkit.entity.Reminders.Fragile;
import org.uitto.testkit.entity.Reminders.Task;

/** Scheduled procedures in the simulation. */
class ScheduledProceduresTest {
    private static final String LOG = "shared-main";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration HOUR = Duration.ofHours(1);

    /** Stands for a release that cannot read {@link OfLaterRelease}. */
    private static final AtomicBoolean IS_OLD_RELEASE = new AtomicBoolean();

    record OfLaterRelease(String id) implements Procedure<Boolean> {
        OfLaterRelease {
            if (IS_OLD_RELEASE.get()) {
                throw new IllegalArgumentException("unknown here");
            }
        }

        @Override
        public Boolean run(Transaction tx) {
            return new Count(id).run(tx);
        }
    }

    /** Writes the task of its number, and repeats an hour later. */
    record Job(int number, int step) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.schedule("job", tx.now().plus(HOUR), new Job(number + step, step));
            return new Count("t" + number).run(tx);
        }
    }

    /** Repeats with a time in the past, until the task "other" exists. */
    record Impatient(String name) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (tx.get(Task.KEY, "other").isEmpty()) {
                tx.schedule(name, Instant.EPOCH, this);
            }
            return true;
        }
    }

    record WithUnserializableResult() implements Procedure<Object> {
        @Override
        public Object run(Transaction tx) {
            new Count("a").run(tx);
            return Thread.currentThread();
        }
    }

    @Table
    record Team() {}

    @Table
    record Player(@References(to = Team.class) String teamId) {}

    record Dissolve(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return tx.delete(Team.class, id);
        }
    }

    private static EntityTestKit kit(String settings) {
        return EntityTestKit.of(Reminders.entity())
                .config(ConfigFactory.parseString(settings))
                .faults(Faults.none())
                .seeds(1, 1);
    }

    private static void commit(EntityRun run, Consumer<Transaction> writes) {
        run.transact(tx -> {
            writes.accept(tx);
            return true;
        });
    }

    private static int countOf(EntityRun run, String id) {
        return run.await(run.records(Task.KEY).get(id)).map(Task::reminders).orElse(0);
    }

    private static DurableMessages messages(EntityRun run) {
        return run.cluster().client().operations().messages();
    }

    private static MessageStatus status(EntityRun run) {
        return run.await(messages(run).list(LOG, 100, TIMEOUT));
    }

    @Test
    void repeatsUntilItIsUnscheduled() {
        kit("").check(run -> {
            run.call(new AddTask("report", run.now().plus(Duration.ofDays(7))));
            run.advanceClock(Duration.ofDays(7));
            run.settle();
            assertEquals(1, countOf(run, "report"));

            run.advanceClock(Duration.ofHours(23));
            run.settle();
            assertEquals(1, countOf(run, "report"));
            run.advanceClock(HOUR);
            run.settle();
            assertEquals(2, countOf(run, "report"));

            run.call(new FinishTask("report"));
            assertEquals(0, run.await(messages(run).discard(LOG, "call:remind report", TIMEOUT)));
        });
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void takesEffectOnceAndNotEarlyUnderFaults(String store) {
        kit("uitto.entities.store = " + store)
                .faults(Faults.random())
                .seeds(1, Long.getLong("schedule.seeds", 3))
                .check(run -> {
                    Map<String, Instant> expected = new HashMap<>();
                    for (String id : Reminders.ids(60)) {
                        Instant due = run.now().plusMillis(run.random().between(-100, 4_000));
                        commit(run, tx -> tx.schedule(id, Instant.MAX, new Count("replaced")));
                        if (run.random().chance(0.2)) {
                            commit(run, tx -> tx.unschedule(id));
                        } else {
                            commit(run, tx -> tx.schedule(id, due, new Count(id)));
                            expected.put(id, due);
                        }
                        run.runFor(Duration.ofMillis(run.random().below(400)));
                    }
                    run.settle();
                    run.runFor(Duration.ofSeconds(10));
                    run.settle();

                    Map<String, Task> tasks = run.await(run.records(Task.KEY).all());
                    assertEquals(expected.keySet(), tasks.keySet());
                    tasks.forEach((id, task) -> {
                        assertEquals(1, task.reminders(), id);
                        assertFalse(task.due().isBefore(expected.get(id)), id);
                    });
                    assertEquals(0, run.await(messages(run).discard(LOG, "calls", TIMEOUT)));
                });
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void parksFailedCallsWithoutDelayingOthers(String store) {
        kit("uitto.entities.store = " + store + "\nuitto.messages.max-attempts = 5")
                .check(run -> {
                    commit(run, tx -> {
                        Reminders.ids(250).forEach(id -> tx.schedule(id, tx.now(), new Fragile(id)));
                        tx.schedule("sound", tx.now().plusMillis(300), new Count("sound"));
                    });
                    run.runFor(Duration.ofSeconds(1));
                    assertEquals(1, countOf(run, "sound"));
                    assertEquals(
                            Kind.RETRYING, status(run).problems().getFirst().kind());

                    run.runFor(Duration.ofSeconds(30));
                    run.cluster().nodes().forEach(run.cluster()::restart);
                    run.runFor(Duration.ofSeconds(10));
                    MessageStatus parked = status(run);
                    assertEquals(List.of(250, 250), List.of(parked.inboxCount(), parked.parkedCount()));
                    assertEquals(
                            new MessageStatus.Problem(
                                    "call:t0",
                                    Kind.PARKED,
                                    "",
                                    "t0",
                                    Fragile.class.getName(),
                                    "java.lang.IllegalStateException: broken"),
                            parked.problems().getFirst());
                    assertEquals(
                            250,
                            messages(run)
                                    .local()
                                    .getOrDefault(LOG, MessageStatus.NONE)
                                    .parkedCount());
                    assertEquals(0, countOf(run, "t0"));

                    run.call(new Count("repaired"));
                    assertEquals(1, run.await(messages(run).discard(LOG, "call:t0", TIMEOUT)));
                    assertEquals(1, run.await(messages(run).retry(LOG, "call:t1", TIMEOUT)));
                    assertEquals(248, run.await(messages(run).retryParked(LOG, TIMEOUT)));
                    run.settle();
                    Reminders.ids(250).forEach(id -> assertEquals(id.equals("t0") ? 0 : 1, countOf(run, id), id));
                });
    }

    @Test
    @Tag("thorough")
    void letsAnUnreadableCallWaitAloneWithoutParkingIt() {
        kit("uitto.messages.max-attempts = 1").check(run -> {
            commit(run, tx -> {
                tx.schedule("later", tx.now().plus(HOUR), new OfLaterRelease("later"));
                tx.schedule("known", tx.now().plus(HOUR), new Count("known"));
            });
            IS_OLD_RELEASE.set(true);
            try {
                run.advanceClock(HOUR);
                run.runFor(Duration.ofSeconds(10));
            } finally {
                IS_OLD_RELEASE.set(false);
            }
            MessageStatus.Problem waiting = status(run).problems().getFirst();
            assertEquals(List.of("call:later", Kind.RETRYING), List.of(waiting.id(), waiting.kind()));
            assertTrue(waiting.error().contains("cannot read the call"), waiting.error());
            assertEquals(List.of(1, 0), List.of(countOf(run, "known"), countOf(run, "later")));

            run.settle();
            assertEquals(1, countOf(run, "later"));
        });
    }

    @Test
    @Tag("thorough")
    void schedulesNothingInATransactionThatFails() {
        kit("").check(run -> {
            run.call(new Count("taken"));
            assertThrows(
                    ReplicationException.Refused.class,
                    () -> commit(run, tx -> {
                        tx.schedule("a", tx.now(), new Count("a"));
                        tx.create(Task.KEY, "taken", new Task(tx.now(), 0));
                    }));
            assertThrows(
                    InvalidArgumentException.class, () -> commit(run, tx -> tx.schedule("", tx.now(), new Count("a"))));
            assertThrows(InvalidArgumentException.class, () -> commit(run, tx -> tx.schedule("a", tx.now(), _ -> 1)));
            assertThrows(
                    IllegalStateException.class,
                    () -> run.transactions().blocking().read(new FinishTask("a")));
            assertThrows(
                    IllegalStateException.class,
                    () -> commit(
                            run,
                            tx -> Reminders.ids(101).forEach(id -> {
                                tx.create(Task.KEY, id, new Task(tx.now(), 0));
                                tx.schedule(id, tx.now(), new Count("a"));
                            })));

            run.settle();
            assertEquals(Optional.empty(), run.await(run.records(Task.KEY).get("a")));
        });
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"0, first, 0", "0, t0, 1", "1, first, 0", "1, t1, 0", "1, t0, 1"})
    void aRepeatedCallEndsWithTheEntitiesWhoseDataItMayHave(int step, String erased, int leftCount) {
        kit("").check(run -> {
            commit(run, tx -> {
                new Count("first").run(tx);
                tx.schedule("job", tx.now(), new Job(0, step));
            });
            run.settle();
            run.advanceClock(HOUR);
            run.settle();

            run.await(run.cluster().typeOnRunningNode(Task.KEY).erasure().erase(Task.KEY, erased, TIMEOUT));

            assertEquals(leftCount, run.await(messages(run).discard(LOG, "call:job", TIMEOUT)));
        });
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureThatIsRefusedDiscardsNoCall(String store) {
        EntityTestKit.ofTables(Team.class, Player.class)
                .config(ConfigFactory.parseString("uitto.entities.store = " + store))
                .seeds(1, 1)
                .check(run -> {
                    var teams = Tables.keyOf(Team.class);
                    var erasure = run.cluster().typeOnRunningNode(teams).erasure();
                    for (String id : List.of("full", "empty")) {
                        commit(run, tx -> {
                            tx.put(Team.class, id, new Team());
                            tx.schedule(id, tx.now().plus(HOUR), new Dissolve(id));
                        });
                    }
                    commit(run, tx -> tx.put(Player.class, "a", new Player("full")));

                    var refusal = assertThrows(
                            CompletionException.class, () -> run.await(erasure.erase(teams, "full", TIMEOUT)));
                    run.await(erasure.erase(teams, "empty", TIMEOUT));

                    assertInstanceOf(ReplicationException.BrokenReference.class, refusal.getCause());
                    assertEquals(1, run.await(messages(run).discard(LOG, "call:full", TIMEOUT)));
                    assertEquals(0, run.await(messages(run).discard(LOG, "call:empty", TIMEOUT)));
                });
    }

    @Test
    @Tag("thorough")
    void keepsOnlyItsOwnTypesInTheLog() {
        EntityTestKit.of(
                        Reminders.entity(),
                        Entity.of(Boards.LABEL, context -> new RecordBehavior<Boards.Label>(context) {}))
                .seeds(1, 1)
                .check(run -> {
                    var tasks = run.cluster().typeOnRunningNode(Task.KEY);
                    run.call(new AddTask("a", run.now().plus(HOUR)));
                    run.await(run.cluster().typeOnRunningNode(Boards.LABEL).move(Optional.empty(), TIMEOUT));

                    var refusal = assertThrows(
                            CompletionException.class, () -> run.await(tasks.move(Optional.empty(), TIMEOUT)));
                    assertTrue(refusal.toString().contains("scheduled calls, such as [remind a]"), refusal::toString);
                    run.advanceClock(HOUR);
                    run.settle();
                    assertEquals(1, countOf(run, "a"));

                    run.call(new FinishTask("a"));
                    run.await(tasks.move(Optional.empty(), TIMEOUT));
                });
    }

    @Test
    @Tag("thorough")
    void callsThatRepeatAtOnceLetOthersRun() {
        kit("").check(run -> {
            commit(run, tx -> {
                Reminders.ids(70).forEach(id -> tx.schedule(id, Instant.EPOCH, new Impatient(id)));
                tx.schedule("other", tx.now(), new Count("other"));
            });
            run.runFor(Duration.ofMillis(300));
            assertEquals(1, countOf(run, "other"));
        });
    }

    @Test
    @Tag("thorough")
    void refusesACallThatLeavesNoRoomForItsFailure() {
        kit("uitto { pieces.max-bytes = 300 KiB, messages.max-attempts = 1 }").check(run -> {
            assertThrows(
                    InvalidArgumentException.class,
                    () -> commit(run, tx -> tx.schedule("a", tx.now(), new Fragile("x".repeat(154_000)))));

            commit(run, tx -> tx.schedule("a", tx.now(), new Fragile("x".repeat(153_000))));
            run.runFor(Duration.ofSeconds(2));
            assertEquals(1, run.await(messages(run).discardParked(LOG, TIMEOUT)));
        });
    }

    @Test
    @Tag("thorough")
    void dropsTheResultUnseen() {
        kit("").check(run -> {
            commit(run, tx -> tx.schedule("a", tx.now(), new WithUnserializableResult()));
            run.settle();
            assertEquals(1, countOf(run, "a"));
        });
    }

    @Test
    @Tag("thorough")
    void isRefusedBeforeTheUpgrade() {
        kit("uitto.raft.initial-protocol-version = 8").check(run -> {
            var refusal = assertThrows(
                    ReplicationException.Rejected.class,
                    () -> run.transactions().blocking().call(new AddTask("a", run.now())));

            assertTrue(String.valueOf(refusal.getMessage()).contains("need protocol version 9"), refusal::toString);
            assertEquals(Optional.empty(), run.await(run.records(Task.KEY).get("a")));
        });
    }

    @Test
    @Tag("thorough")
    void runsEveryCallAlthoughTheLeaderIsOverloaded() {
        kit("uitto.replica.max-uncommitted-commands = 4").check(run -> {
            commit(run, tx -> Reminders.ids(300).forEach(id -> tx.schedule(id, tx.now(), new Count("all"))));
            for (int round = 0; round < 20; round++) {
                Reminders.ids(20).forEach(id -> run.transactions().call(new Count(id)));
                run.runFor(Duration.ofMillis(5));
            }

            run.settle();
            assertEquals(300, countOf(run, "all"));
        });
    }
}
