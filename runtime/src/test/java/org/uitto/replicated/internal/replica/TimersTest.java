package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.Rehearsal;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.replica.Bells.CallOff;
import org.uitto.replicated.internal.replica.Bells.Command;
import org.uitto.replicated.internal.replica.Bells.Look;
import org.uitto.replicated.internal.replica.Bells.Order;
import org.uitto.replicated.internal.replica.Bells.State;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;

/** Timers of a replicated actor, on a simulated group whose clocks begin in 1970. */
class TimersTest {
    private static ReplicatedTestKit<Command, Bells.Event, State> bells(int failures) {
        return ReplicatedTestKit.of("bells", () -> new Bells(failures, isOrdered -> {}))
                .config(Bells.REGISTRATIONS);
    }

    private static void play(Consumer<ScriptedRun<Command>> script) {
        bells(0).script(script).seeds(1, 10).check(Models.none());
    }

    private static void order(ScriptedRun<Command> run, String bell, long atMillis) {
        run.<State>done("alice", replyTo -> new Order(bell, atMillis, replyTo));
    }

    private static State look(ScriptedRun<Command> run) {
        return run.done("alice", Look::new);
    }

    @Test
    void ringsOnceAtItsTime() {
        play(run -> {
            order(run, "noon", 30_000);
            run.runFor(Duration.ofSeconds(15));
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void theNextLeaderKeepsTheDeadline() {
        play(run -> {
            order(run, "noon", 30_000);
            run.crash(run.leader());
            run.leader();
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void aLeaderThatIsCutOffRingsNothingThatCounts() {
        play(run -> {
            order(run, "noon", 30_000);
            run.isolate(run.leader());
            run.runFor(Duration.ofSeconds(60));
            run.heal();

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void whatFellDueWhileAllWereDownComesAfterwards() {
        play(run -> {
            order(run, "noon", 30_000);
            run.nodes().forEach(run::crash);
            run.runFor(Duration.ofSeconds(60));
            run.nodes().forEach(run::restart);
            run.leader();
            run.runFor(Duration.ofSeconds(5));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void handingLeadershipOverLosesNoTimer() {
        play(run -> {
            for (int i = 0; i < 10; i++) {
                order(run, "bell " + i, 10_000 + i * 20);
            }
            while (look(run).rung().isEmpty()) {
                run.runFor(Duration.ofMillis(10));
            }
            run.handOver();
            run.runFor(Duration.ofSeconds(20));

            assertEquals(10, look(run).rung().size());
        });
    }

    @Test
    void anEventCancelsIt() {
        play(run -> {
            order(run, "noon", 30_000);
            order(run, "evening", 40_000);
            run.<State>done("alice", replyTo -> new CallOff("noon", replyTo));
            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("evening"), look(run).rung());
        });
    }

    @Test
    void anotherTimeUnderTheSameKeyTakesItsPlace() {
        play(run -> {
            order(run, "noon", 20_000);
            order(run, "noon", 60_000);
            run.runFor(Duration.ofSeconds(40));
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(40));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void repeatsAtItsPaceWhateverElseHappensAndOnTheNextLeader() {
        play(run -> {
            order(run, "tick", -10_000);
            for (int i = 0; i < 35; i++) {
                run.runFor(Duration.ofSeconds(1));
                order(run, "never", Long.MAX_VALUE - i);
            }
            assertEquals(List.of("tick", "tick", "tick"), look(run).rung());

            NodeId before = run.leader();
            run.crash(before);
            run.leader();
            run.runFor(Duration.ofSeconds(25));

            assertNotEquals(before, run.leader());
            assertTrue(look(run).rung().size() >= 5, () -> look(run).toString());
        });
    }

    @Test
    void comesAgainWhenItsHandlerFailed() {
        bells(3).script(run -> {
                    order(run, "noon", 10_000);
                    run.runFor(Duration.ofSeconds(60));

                    assertEquals(List.of("noon"), look(run).rung());
                })
                .seeds(1, 5)
                .check(Models.none());
    }

    @Test
    void noCommandComesThatTheStateHasDoneWithWhateverGoesWrong() {
        List<Boolean> rings = new ArrayList<>();
        ReplicatedTestKit.of("bells", () -> new Bells(0, rings::add))
                .config(Bells.REGISTRATIONS)
                .clients(3)
                .commands((random, replyTo) -> new Order("bell " + random.between(1, 5), 3_000, replyTo.narrow()))
                .faults(Faults.random())
                .seeds(1, 12)
                .check(Models.none());

        assertTrue(rings.size() > 100, () -> rings.size() + " rings");
        assertFalse(rings.contains(false), "a bell rang that nobody had ordered");
    }

    @Test
    void aRehearsalTellsTheTimersOfAState() {
        Rehearsal<Command, Bells.Event, State> rehearsal = Rehearsal.of(new Bells(0, isOrdered -> {}));
        State ordered = rehearsal.apply(rehearsal.emptyState(), new Bells.Ordered("noon", 30_000));

        assertEquals(Timers.none(), rehearsal.timers(rehearsal.emptyState()));
        assertEquals(
                Timers.none().at("noon", Instant.ofEpochMilli(30_000), new Bells.Ring("noon")),
                rehearsal.timers(ordered));
    }

    @Test
    void ofTwoUnderOneKeyTheLaterCounts() {
        Timers<String> once = Timers.<String>none().every("key", Duration.ofSeconds(1), "second");

        assertEquals(
                once,
                Timers.<String>none().at("key", Instant.EPOCH, "first").every("key", Duration.ofSeconds(1), "second"));
        assertNotEquals(once, Timers.none());
        assertThrows(IllegalArgumentException.class, () -> once.every("other", Duration.ZERO, "third"));
    }
}
