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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.replica.AlarmClock.CallOff;
import org.uitto.replicated.internal.replica.AlarmClock.Command;
import org.uitto.replicated.internal.replica.AlarmClock.Look;
import org.uitto.replicated.internal.replica.AlarmClock.Order;
import org.uitto.replicated.internal.replica.AlarmClock.State;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;

/** Tests the timers of a replicated actor on a simulated group, whose clocks start in 1970. */
@Tag("thorough")
class TimersTest {
    private static ReplicatedTestKit<Command, AlarmClock.Event, State> bells(int failures) {
        return ReplicatedTestKit.of("bells", () -> new AlarmClock(failures, _ -> {}))
                .config(AlarmClock.REGISTRATIONS);
    }

    private static void simulate(Consumer<ScriptedRun<Command>> script) {
        bells(0).script(script).seeds(1, 10).check(Models.none());
    }

    private static void setAlarm(ScriptedRun<Command> run, String bell, long atMillis) {
        run.<State>done("alice", replyTo -> new Order(bell, atMillis, replyTo));
    }

    private static State look(ScriptedRun<Command> run) {
        return run.done("alice", Look::new);
    }

    @Test
    void firesOnceAtItsDeadline() {
        simulate(run -> {
            setAlarm(run, "noon", 30_000);
            run.runFor(Duration.ofSeconds(15));
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void theNextLeaderKeepsTheDeadline() {
        simulate(run -> {
            setAlarm(run, "noon", 30_000);
            run.crash(run.leader());
            run.leader();
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void anIsolatedLeadersTimerHasNoEffect() {
        simulate(run -> {
            setAlarm(run, "noon", 30_000);
            run.isolate(run.leader());
            run.runFor(Duration.ofSeconds(60));
            run.heal();

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void aTimerDueDuringAnOutageFiresAfterIt() {
        simulate(run -> {
            setAlarm(run, "noon", 30_000);
            run.nodes().forEach(run::crash);
            run.runFor(Duration.ofSeconds(60));
            run.nodes().forEach(run::restart);
            run.leader();
            run.runFor(Duration.ofSeconds(5));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void aLeadershipTransferLosesNoTimer() {
        simulate(run -> {
            for (int i = 0; i < 10; i++) {
                setAlarm(run, "bell " + i, 10_000 + i * 20);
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
    void anEventCancelsATimer() {
        simulate(run -> {
            setAlarm(run, "noon", 30_000);
            setAlarm(run, "evening", 40_000);
            run.<State>done("alice", replyTo -> new CallOff("noon", replyTo));
            run.runFor(Duration.ofSeconds(60));

            assertEquals(List.of("evening"), look(run).rung());
        });
    }

    @Test
    void aNewDeadlineUnderTheSameKeyReplacesTheOld() {
        simulate(run -> {
            setAlarm(run, "noon", 20_000);
            setAlarm(run, "noon", 60_000);
            run.runFor(Duration.ofSeconds(40));
            assertEquals(List.of(), look(run).rung());

            run.runFor(Duration.ofSeconds(40));

            assertEquals(List.of("noon"), look(run).rung());
        });
    }

    @Test
    void aPeriodicTimerKeepsItsIntervalAcrossEventsAndFailover() {
        simulate(run -> {
            setAlarm(run, "tick", -10_000);
            for (int i = 0; i < 35; i++) {
                run.runFor(Duration.ofSeconds(1));
                setAlarm(run, "never", Long.MAX_VALUE - i);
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
    void firesAgainIfItsHandlerFailed() {
        bells(3).script(run -> {
                    setAlarm(run, "noon", 10_000);
                    run.runFor(Duration.ofSeconds(60));

                    assertEquals(List.of("noon"), look(run).rung());
                })
                .seeds(1, 5)
                .check(Models.none());
    }

    @Test
    void noObsoleteTimerFiresUnderFaults() {
        List<Boolean> firings = new ArrayList<>();
        ReplicatedTestKit.of("bells", () -> new AlarmClock(0, firings::add))
                .config(AlarmClock.REGISTRATIONS)
                .clients(3)
                .commands((random, replyTo) -> new Order("bell " + random.between(1, 5), 3_000, replyTo.narrow()))
                .faults(Faults.random())
                .seeds(1, 12)
                .check(Models.none());

        assertTrue(firings.size() > 100, () -> firings.size() + " timers fired");
        assertFalse(firings.contains(false), "a timer fired that the state no longer declared");
    }

    @Test
    void aRehearsalReturnsTheTimersOfAState() {
        ReplicatedBehaviorTestKit<Command, AlarmClock.Event, State> rehearsal =
                ReplicatedBehaviorTestKit.of(new AlarmClock(0, _ -> {}));
        State ordered = rehearsal.apply(rehearsal.emptyState(), new AlarmClock.Ordered("noon", 30_000));

        assertEquals(Timers.none(), rehearsal.timers(rehearsal.emptyState()));
        assertEquals(
                Timers.none().at("noon", Instant.ofEpochMilli(30_000), new AlarmClock.Ring("noon")),
                rehearsal.timers(ordered));
    }

    @Test
    void theLaterOfTwoTimersWithOneKeyWins() {
        Timers<String> once = Timers.<String>none().every("key", Duration.ofSeconds(1), "second");

        assertEquals(
                once,
                Timers.<String>none().at("key", Instant.EPOCH, "first").every("key", Duration.ofSeconds(1), "second"));
        assertNotEquals(once, Timers.none());
        assertThrows(IllegalArgumentException.class, () -> once.every("other", Duration.ZERO, "third"));
    }
}
