package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Sandglass.Command;
import org.uitto.entity.Sandglass.Look;
import org.uitto.entity.Sandglass.Sand;
import org.uitto.entity.Sandglass.Turn;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.TestKitReport;

/** Tests entity timers on simulated groups, whose clocks start in 1970. */
@Tag("thorough")
class EntityTimersTest {
    private static ReplicatedTestKit<EntityCommand<Command>, EntityEvent, Entities> glasses() {
        return ReplicatedTestKit.in("glasses", system -> Sandglass.entity().hostBehavior(system))
                .config(ConfigFactory.parseString("uitto.entities.awake = 2, uitto.pieces.max-bytes = 128 KiB")
                        .withFallback(Sandglass.REGISTRATIONS));
    }

    private static void simulate(Consumer<ScriptedRun<EntityCommand<Command>>> script) {
        glasses().script(script).seeds(1, 5).withoutExamination().check(Models.none());
    }

    private static void turn(ScriptedRun<EntityCommand<Command>> run, String id, long untilMillis, long everyMillis) {
        run.<Sand>done("alice", replyTo -> new ShardingEnvelope<>(id, new Turn(untilMillis, everyMillis, replyTo)));
    }

    private static Sand look(ScriptedRun<EntityCommand<Command>> run, String id) {
        return run.done("alice", replyTo -> new ShardingEnvelope<>(id, new Look(replyTo)));
    }

    @Test
    void timersFireOnceAtTheirDeadlines() {
        simulate(run -> {
            turn(run, "early", 20_000, 0);
            turn(run, "late", 40_000, 0);
            turn(run, "never", Long.MAX_VALUE, 0);
            run.runFor(Duration.ofSeconds(15));
            assertEquals(0, look(run, "early").ends());

            run.runFor(Duration.ofSeconds(10));
            assertEquals(1, look(run, "early").ends());
            assertEquals(0, look(run, "late").ends());

            run.runFor(Duration.ofSeconds(60));
            assertEquals(1, look(run, "early").ends());
            assertEquals(1, look(run, "late").ends());
            assertEquals(0, look(run, "never").ends());
        });
    }

    @Test
    void aRecreatedEntityGetsItsOwnTimers() {
        simulate(run -> {
            turn(run, "anna", 20_000, 0);
            run.<Sand>done("alice", replyTo -> new ShardingEnvelope<>("anna", new Sandglass.Replace(20_000, replyTo)));
            run.runFor(Duration.ofSeconds(30));

            assertEquals(1, look(run, "anna").ends());
        });
    }

    @Test
    void manyTimersWithOneDeadlineFirePromptly() {
        simulate(run -> {
            for (int i = 0; i < 150; i++) {
                turn(run, "glass " + i, 100_000, 0);
            }
            while (look(run, "glass 0").ends() == 0) {
                run.runFor(Duration.ofSeconds(1));
            }
            run.runFor(Duration.ofSeconds(2));

            for (int i = 0; i < 150; i++) {
                assertEquals(1, look(run, "glass " + i).ends());
            }
        });
    }

    @Test
    void theNextLeaderKeepsDeadlinesAndIntervals() {
        simulate(run -> {
            turn(run, "anna", 60_000, 10_000);
            run.runFor(Duration.ofSeconds(25));
            assertEquals(2, look(run, "anna").ticks());
            run.crash(run.leader());
            run.leader();

            run.runFor(Duration.ofSeconds(90));

            assertEquals(1, look(run, "anna").ends());
            assertTrue(look(run, "anna").ticks() >= 4, () -> look(run, "anna").toString());
        });
    }

    @Test
    void timersDueDuringAnOutageFireAfterIt() {
        simulate(run -> {
            for (int i = 0; i < 30; i++) {
                turn(run, "glass " + i, 100_000, 0);
            }
            run.nodes().forEach(run::crash);
            run.runFor(Duration.ofMinutes(2));
            run.nodes().forEach(run::restart);
            run.leader();
            run.runFor(Duration.ofSeconds(5));

            for (int i = 0; i < 30; i++) {
                assertEquals(1, look(run, "glass " + i).ends());
            }
        });
    }

    @Test
    void aFailingTimerDelaysNoOther() {
        simulate(run -> {
            turn(run, "stuck", 10_000, 4_000);
            turn(run, "anna", 11_000, 0);
            run.runFor(Duration.ofSeconds(40));

            assertEquals(0, look(run, "stuck").ends());
            assertTrue(look(run, "stuck").ticks() >= 7, () -> look(run, "stuck").toString());
            assertEquals(1, look(run, "anna").ends());
        });
    }

    @Test
    void timersWithRejectedEventsDelayNoOther() {
        simulate(run -> {
            for (int i = 0; i < 33; i++) {
                turn(run, "heavy " + i, 10_000, 0);
            }
            turn(run, "anna", 11_000, 0);
            run.runFor(Duration.ofSeconds(60));

            assertEquals(0, look(run, "heavy 0").ends());
            assertEquals(1, look(run, "anna").ends());
        });
    }

    @Test
    void anEntityActivatedOnTheLeaderGetsRecoveryCompletedOnce() {
        simulate(run -> {
            turn(run, "anna", Long.MAX_VALUE, 0);
            assertEquals(1, look(run, "anna").greetings());
            assertEquals(1, look(run, "anna").greetings());
        });
    }

    private static EntityCommand<Command> randomCommand(SeededRandom random, ActorRef<Object> replyTo) {
        long untilMillis = random.between(1, 6_000);
        Command command = random.chance(0.2)
                ? new Sandglass.Replace(untilMillis, replyTo.narrow())
                : new Turn(untilMillis, random.between(0, 900), replyTo.narrow());
        return new ShardingEnvelope<>("glass " + random.between(1, 4), command);
    }

    /** If an undeclared timer fires, the event handler throws and the run fails. */
    private static TestKitReport search(long lastSeed) {
        return glasses()
                .clients(3)
                .commands(10, EntityTimersTest::randomCommand)
                .faults(Faults.random())
                .withoutExamination()
                .seeds(1, lastSeed)
                .check(Models.none());
    }

    @Test
    void noUndeclaredTimerFiresUnderFaults() {
        TestKitReport report = search(6);

        assertTrue(report.answeredCount() > 6 * 15, report::toString);
    }

    @Tag("long")
    @Test
    void noUndeclaredTimerFiresInManyRuns() {
        TestKitReport report = search(200);

        assertTrue(report.answeredCount() > 200 * 15, report::toString);
    }
}
