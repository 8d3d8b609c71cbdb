package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Sandglass.Sand;
import org.uitto.log.NodeId;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;

/** Timers of entities after a leader whose clock was ahead. */
@Tag("thorough")
class WrongClockTest {
    private static final long FAR_MILLIS = Duration.ofDays(30).toMillis();

    private static void simulate(long seeds, Consumer<ScriptedRun<EntityCommand<Sandglass.Command>>> script) {
        ReplicatedTestKit.<EntityCommand<Sandglass.Command>, EntityEvent, Entities>in(
                        "glasses", system -> Sandglass.entity().hostBehavior(system))
                .config(Sandglass.REGISTRATIONS)
                .withoutExamination()
                .script(script)
                .seeds(1, seeds)
                .check(Models.none());
    }

    private static void turn(
            ScriptedRun<EntityCommand<Sandglass.Command>> run, String id, long untilMillis, long everyMillis) {
        run.<Sand>done(
                "alice", replyTo -> new ShardingEnvelope<>(id, new Sandglass.Turn(untilMillis, everyMillis, replyTo)));
    }

    private static Sand look(ScriptedRun<EntityCommand<Sandglass.Command>> run, String id) {
        return run.done("bob", replyTo -> new ShardingEnvelope<>(id, new Sandglass.Look(replyTo)));
    }

    private static void leadWithAWrongClockAndCrash(ScriptedRun<?> run, Duration ahead) {
        NodeId leader = run.leader();
        run.jumpClock(leader, ahead);
        run.runFor(Duration.ofSeconds(3));
        run.crash(leader);
        run.leader();
    }

    @Test
    void aPeriodicTimerFiresAtItsIntervalUnderTheNextLeader() {
        simulate(5, run -> {
            turn(run, "fast", FAR_MILLIS, 1_000);
            leadWithAWrongClockAndCrash(run, Duration.ofHours(1));

            int before = look(run, "fast").ticks();
            run.runFor(Duration.ofSeconds(20));

            int ticks = look(run, "fast").ticks() - before;
            assertTrue(ticks >= 17 && ticks <= 21, ticks + " ticks in 20 s");
        });
    }

    @Test
    void timersBehindManyOthersAreCorrectedAndDeadlinesAreKept() {
        simulate(1, run -> {
            for (int i = 0; i < 300; i++) {
                turn(run, "deadline-" + i, Duration.ofSeconds(90).toMillis(), 0);
            }
            turn(run, "slow", FAR_MILLIS, Duration.ofSeconds(40).toMillis());
            leadWithAWrongClockAndCrash(run, Duration.ofSeconds(60));

            int before = look(run, "slow").ticks();
            run.runFor(Duration.ofSeconds(41));

            assertEquals(before + 1, look(run, "slow").ticks());
            assertEquals(0, look(run, "deadline-0").ends());
        });
    }
}
