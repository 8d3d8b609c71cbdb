package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Office.KEY;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.testkit.entity.Office.Order;
import org.uitto.testkit.entity.Office.Records;
import org.uitto.testkit.entity.Office.Task;

/** The commands of clients and timers in the stash of an entity, on simulated nodes. */
@Tag("thorough")
class StashTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Long enough for the removals from a stash to exceed an entry. */
    private static final String ID = "o".repeat(200);

    @SuppressWarnings("NullAway.Init") // Set by simulate.
    private EntityRun run;

    /** Runs {@code script} with a closed office. */
    private void simulate(String settings, Runnable script) {
        Consumer<EntityRun> closed = started -> {
            run = started;
            order("close");
            script.run();
        };
        Office.kit(settings).replay("1", closed);
    }

    private Records order(String text) {
        return run.await(run.entityRefFor(KEY, ID).<Records>ask(replyTo -> new Order(text, replyTo), TIMEOUT));
    }

    private CompletionStage<Records> task(String text) {
        return run.entityRefFor(KEY, ID).ask(replyTo -> new Task(text, replyTo), TIMEOUT);
    }

    private void runFor(int seconds) {
        run.runFor(Duration.ofSeconds(seconds));
    }

    private void restartAll() {
        runFor(1);
        run.cluster().nodes().forEach(run.cluster().faults()::crash);
        run.settle();
    }

    private List<String> recordsAfterOpening() {
        order("open");
        runFor(1);
        return order("get").sinceOpened();
    }

    private Throwable assertRejected(CompletionStage<?> reply, String reason) {
        Throwable failure = Objects.requireNonNull(
                assertThrows(CompletionException.class, () -> run.await(reply)).getCause());
        assertInstanceOf(ReplicationException.Rejected.class, failure);
        assertTrue(failure.toString().contains(reason), failure::toString);
        return failure;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAskThatFailsAfterTheStashGetsItsError(boolean restarts) {
        simulate("", () -> {
            var failing = Stream.of("throw", "unhandled", "too large", "bad reply")
                    .map(this::task)
                    .toList();
            task("last");
            if (restarts) {
                restartAll();
            }

            assertEquals(List.of("last"), recordsAfterOpening());

            assertRejected(failing.get(0), "Out of paper");
            assertRejected(failing.get(1), "unhandled");
            assertRejected(failing.get(2), "bytes");
            assertRejected(failing.get(3), "Out of ink");
        });
    }

    @Test
    void aStashedAskWithAReusedKeyGetsThatError() {
        simulate("", () -> {
            var keyed = run.entityRefFor(KEY, ID).withIdempotencyKey("key");
            keyed.<Records>ask(replyTo -> new Task("first", replyTo), TIMEOUT);
            var second = keyed.<Records>ask(replyTo -> new Task("second", replyTo), TIMEOUT);

            assertEquals(List.of("first"), recordsAfterOpening());

            assertInstanceOf(ReplicationException.IdempotencyKeyReused.class, assertRejected(second, "key"));
        });
    }

    @ParameterizedTest
    @CsvSource({"stop, stopped", "delete, deleted"})
    void theAsksOfAStashOfAnySizeFailWhenItIsDropped(String action, String reason) {
        simulate("", () -> {
            var replies = Stream.generate(() -> {
                        run.runFor(Duration.ofMillis(5));
                        return task("stashed");
                    })
                    .limit(360)
                    .toList();

            if (action.equals("stop")) {
                order("stop");
            } else {
                assertTrue(run.await(run.entityRefFor(KEY, ID).delete(TIMEOUT)));
            }

            replies.forEach(reply -> assertRejected(reply, reason));
            assertEquals(List.of(), recordsAfterOpening());
        });
    }

    @Test
    void theAskInADurableMessageDoesNotFailBecauseTheMessageIsRetried() {
        simulate("", () -> {
            var other = run.entityRefFor(KEY, "other");
            run.await(other.<Records>ask(replyTo -> new Order("close", replyTo), TIMEOUT));
            var reply = run.entityRefFor(KEY, ID).<Records>ask(replyTo -> new Order("forward", replyTo), TIMEOUT);
            runFor(1);

            run.await(other.delete(TIMEOUT));

            assertEquals(List.of("forwarded"), run.await(reply).all());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "look", "stop", "restart", "split"})
    void aStashedOneTimeTimerIsHandledOnceWhenTheStashIsReleased(String meanwhile) {
        simulate("", () -> {
            order("at");
            runFor(70);
            switch (meanwhile) {
                case "restart" -> restartAll();
                case "split" -> run.await(run.split(KEY, 1));
                default -> order(meanwhile);
            }
            runFor(5);

            assertEquals(List.of("at fired"), recordsAfterOpening());
            runFor(200);
            assertEquals(List.of("at fired"), order("get").sinceOpened());
        });
    }

    @Test
    void aRejectedDeletionLeavesTheActivationAndItsStash() {
        simulate("", () -> {
            order("schedule");
            runFor(2);

            assertThrows(CompletionException.class, () -> order("delete too large"));

            assertEquals(List.of("scheduled fired"), recordsAfterOpening());
        });
    }

    @Test
    void aStashedCommandThatTheLeaderCannotReadWaitsAndIsNotOvertaken() {
        simulate("", () -> {
            task("newer");
            task("second");
            runFor(1);
            Office.isOutdated = true;
            try {
                restartAll();
                assertEquals(List.of(), recordsAfterOpening());
                assertRejected(task("third"), "Update this node");
            } finally {
                Office.isOutdated = false;
            }

            restartAll();

            assertEquals(List.of("newer", "second"), order("get").sinceOpened());
        });
    }

    @Test
    void aStashedOneTimeTimerKeepsItsPlaceEvenInAFullStash() {
        simulate("pekko.persistence.typed.stash-capacity = 1", () -> {
            task("first");
            order("at");
            order("schedule");
            runFor(20);

            assertEquals(List.of("first", "at fired", "scheduled fired"), recordsAfterOpening());
        });
    }

    @Test
    void aStashedOneTimeTimerThatIsCancelledIsNotHandled() {
        simulate("", () -> {
            order("at");
            runFor(5);
            order("cancel");

            assertEquals(List.of(), recordsAfterOpening());
        });
    }

    @ParameterizedTest
    @CsvSource({
        "deleted, false, between",
        "deleted, true, between",
        "recreate, false, new between",
        "recreate longer, false, new new new between"
    })
    void theStashedFiringsOfARepeatingTimerEndWithTheEntity(String deletion, boolean restarts, String records) {
        simulate("", () -> {
            order("every");
            run.runFor(Office.INTERVAL.plusSeconds(1));
            task("between");
            run.runFor(Office.INTERVAL);
            if (restarts) {
                restartAll();
            }

            order(deletion);
            runFor(1);

            assertEquals(List.of(records.split(" ")), order("get").all());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStashIsOfferedFirstAfterItsEntityHasFailedToStart(boolean hasNextCommand) {
        simulate("", () -> {
            var first = task("first");
            order("open only");
            Office.isBroken = true;
            try {
                run.cluster().nodes().forEach(run.cluster().faults()::crash);
                run.settle();
                runFor(1);
            } finally {
                Office.isBroken = false;
            }

            if (hasNextCommand) {
                assertEquals(
                        List.of("first", "second"), run.await(task("second")).sinceOpened());
            }
            assertEquals(List.of("first"), run.await(first).sinceOpened());
        });
    }

    @Test
    void aFiringDoesNotReachANewLifeAfterAFailoverDuringTheRelease() {
        simulate("", () -> {
            order("every");
            var replies = Stream.generate(() -> task("task")).limit(20).toList();
            run.runFor(Office.INTERVAL.plusSeconds(1));
            order("deleted");
            run.await(replies.get(4));

            run.cluster().nodes().forEach(run.cluster().faults()::crash);
            run.settle();

            assertEquals(Collections.nCopies(20, "task"), order("get").all());
        });
    }

    @Test
    void aCommandThatStartsItsEntityAfterAFailedStartDoesNotOvertakeTheStash() {
        simulate("", () -> {
            var first = task("first");
            order("open only");
            try {
                Office.isBroken = true;
                restartAll();
                runFor(1);
                Office.isBroken = false;
                Office.FAILURES.set(3); // Two lookups of the recovery policy, and the start.

                assertRejected(task("second"), "stashed commands first");
            } finally {
                Office.isBroken = false;
                Office.FAILURES.set(0);
            }

            assertEquals(List.of("first"), run.await(first).sinceOpened());
            assertEquals(List.of("first", "second"), run.await(task("second")).sinceOpened());
        });
    }

    @Test
    void theCapacityCountsTheMessagesToSelfThatAreStashedNow() {
        simulate("pekko.persistence.typed.stash-capacity = 2", () -> {
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 3; i++) {
                    order("schedule");
                    runFor(2);
                    order("look");
                }

                assertEquals(List.of("scheduled fired", "scheduled fired"), recordsAfterOpening());
                order("close");
            }
        });
    }

    @Test
    void aCancelledTimerLeavesTheStashSoThatItsEntityIsPassivated() {
        simulate("", () -> {
            order("at");
            runFor(5);
            order("cancel");
            runFor(200);
            Office.CREATIONS.set(0);

            order("get");

            assertEquals(1, Office.CREATIONS.get());
        });
    }

    @Test
    void aStashedCommandThatIsUnhandledCanReleaseTheStash() {
        simulate("", () -> {
            task("after first");
            task("first");
            var unhandled = task("unhandled and unstash");
            task("last");

            assertEquals(List.of("first", "last", "after first"), recordsAfterOpening());

            assertRejected(unhandled, "unhandled");
        });
    }

    private void report(MemoryReport report) {
        var cluster = run.cluster();
        cluster.nodes().forEach(node -> cluster.tell(node, new GroupId(KEY.group()), report));
    }

    @ParameterizedTest
    @CsvSource({"false, false, 3", "true, false, 1", "false, true, 1"})
    void messagesToSelfUseTheMemoryReserveAndThenWaitInOrder(boolean isCritical, boolean isDisk, int countAtLimit) {
        simulate("pekko.cluster.sharding.passivate-idle-entity-after = 3 s", () -> {
            order("open");
            order("schedule two");
            report(new MemoryReport("other", Optional.of("1 MiB"), isCritical, isDisk));
            runFor(10);
            assertEquals(countAtLimit, order("get").sinceOpened().size());
            assertRejected(task("new work"), "would grow");

            report(new MemoryReport("other", Optional.empty(), false, false));
            runFor(2);
            assertEquals(
                    List.of("schedule two", "first fired", "second fired"),
                    order("get").sinceOpened());
        });
    }

    /** Returns the records after a period without a memory reserve, which follows {@code before} and ends with {@code meanwhile}. */
    private List<String> recordsAfterTheLimit(String before, String meanwhile) {
        order("open");
        order(before);
        report(new MemoryReport("other", Optional.of("1 MiB"), true, false));
        runFor(8);
        order(meanwhile);
        runFor(1);
        report(new MemoryReport("other", Optional.empty(), false, false));
        runFor(2);
        return order("get").sinceOpened();
    }

    @Test
    void theFiringsOfARepeatingTimerDoNotAccumulateAtTheMemoryLimit() {
        simulate(
                "",
                () -> assertEquals(
                        List.of("tick", "tick fired", "tick fired", "last fired"),
                        recordsAfterTheLimit("tick", "get").subList(0, 4)));
    }

    @Test
    void aTimerCanBeCancelledWhileItsMessageWaitsForMemory() {
        simulate(
                "",
                () -> assertEquals(
                        List.of("schedule two", "first fired"), recordsAfterTheLimit("schedule two", "cancel second")));
    }

    @Test
    void aPassivationDoesNotOvertakeMessagesThatWaitForMemory() {
        simulate(
                "",
                () -> assertEquals(
                        List.of("schedule two", "first fired", "second fired"),
                        recordsAfterTheLimit("schedule two", "passivate")));
    }

    @Test
    void aStashedMessageToSelfIsHandledWithoutAMemoryReserve() {
        simulate("", () -> {
            order("schedule");
            runFor(2);
            order("open only");
            report(new MemoryReport("other", Optional.of("1 MiB"), true, false));

            order("release");
            runFor(1);
            assertEquals(List.of("scheduled fired"), order("get").sinceOpened());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseDoesNotRetryATimerWhoseLastFiringWasHandled(boolean wasStashedBefore) {
        simulate("", () -> {
            order(wasStashedBefore ? "close" : "open");
            order("overdue");
            runFor(3);
            order("open only");
            runFor(70);
            if (!wasStashedBefore) {
                order("stop");
            }
            List<String> before = order("get").all();
            assertTrue(before.contains("overdue fired"));

            order("release");
            runFor(1);
            assertEquals(before, order("get").all());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 6, 8})
    void aFiringDoesNotReachALifeThatStartsWithinACommandBeforeAFailover(int millis) {
        simulate("", () -> {
            order("every");
            run.runFor(Office.INTERVAL.plusSeconds(1));
            var recreated =
                    run.entityRefFor(KEY, ID).<Records>ask(replyTo -> new Order("recreate longer", replyTo), TIMEOUT);
            run.runFor(Duration.ofMillis(millis));
            run.cluster().nodes().forEach(run.cluster().faults()::crash);
            run.settle();
            run.await(recreated);
            runFor(1);

            assertEquals(List.of("new", "new", "new"), order("get").all());
        });
    }

    @Test
    void aStashedCommandThatIsUnhandledCanStopItsEntity() {
        simulate("", () -> {
            var unhandled = task("unhandled and stop");
            var next = task("next");

            assertEquals(List.of(), recordsAfterOpening());

            assertRejected(unhandled, "stopped");
            assertRejected(next, "stopped");
        });
    }

    @Test
    void theMessagesOfAnEntityToItselfOverfillTheOutboxOnlyByItsReserve() {
        simulate("uitto { pieces.max-bytes = 4 MiB, messages.max-outbox-bytes = 1 MiB }", () -> {
            Office.BROADCASTS.set(0);

            order("broadcast");
            runFor(12);

            assertEquals(33, Office.BROADCASTS.get());
            // Only an erasure empties the outbox. The first attempt times out while it waits for the delivery.
            var erasure = run.cluster().typeOnRunningNode(KEY).erasure();
            run.await(erasure.erase(KEY, ID, TIMEOUT).exceptionallyCompose(_ -> erasure.erase(KEY, ID, TIMEOUT)));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachStashedFiringOfARepeatingTimerIsHandledOnce(boolean restarts) {
        simulate("", () -> {
            order("every");
            run.runFor(Office.INTERVAL.plusSeconds(1));
            task("between");
            run.runFor(Office.INTERVAL);
            if (restarts) {
                restartAll();
            }

            assertEquals(List.of("every fired", "between", "every fired"), recordsAfterOpening());
        });
    }
}
