package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.Tallies.Note;
import org.uitto.testkit.Tallies.Read;
import org.uitto.testkit.Tallies.Sum;

/** Runs the test kit on a correct behavior, and on behaviors with typical user mistakes. */
class ReplicatedTestKitTest {
    private static ReplicatedTestKit<Tallies.Command, Tallies.Noted, Tallies.Notes> kit(Supplier<Tallies> factory) {
        return ReplicatedTestKit.of("tally", factory)
                .config(Tallies.REGISTRATIONS)
                .clients(3)
                .commands(
                        12,
                        (random, replyTo) -> random.chance(0.7)
                                ? new Note(random.between(1, 1_000), replyTo.narrow())
                                : new Read(replyTo.narrow()))
                .faults(Faults.random());
    }

    private static TestKitFailure failureOf(Supplier<Tallies> factory) {
        return assertThrows(
                TestKitFailure.class, () -> kit(factory).seeds(1, 60).check(Models.sequential()));
    }

    private static void assertReports(TestKitFailure failure, String part) {
        assertTrue(failure.what().contains(part), failure::getMessage);
    }

    @Tag("thorough")
    @Test
    void passesACorrectBehavior() {
        TestKitReport report = kit(Tallies::new).seeds(1, 40).check(Models.sequential());

        assertEquals(40, report.seedCount());
        assertTrue(report.answeredCount() > 40 * 12, report::toString);
        assertTrue(report.undecidedCount() <= 10, report::toString);
        assertTrue(report.faults().keySet().size() >= 10, report::toString);
    }

    @Test
    void checksABehaviorAgainstAGivenModel() {
        kit(Tallies::new).seeds(1, 5).check(Models.of(new Tallies.Model()));
    }

    @Test
    void findsAnEventHandlerThatReadsTheClock() {
        TestKitFailure failure = failureOf(Tallies.LooksAtTheClock::new);

        assertReports(failure, "The event handler of LooksAtTheClock is not deterministic: Noted[number=");
    }

    @Tag("thorough")
    @Test
    void findsAnEventHandlerThatReadsACoarseClock() {
        assertReports(failureOf(Tallies.ReadsACoarseClock::new), "is not deterministic");
    }

    @Tag("thorough")
    @Test
    void findsAnEventHandlerThatUsesRandomNumbers() {
        assertReports(failureOf(Tallies.UsesRandomNumbers::new), "is not deterministic");
    }

    @Tag("thorough")
    @Test
    void detectsDivergenceWithoutHandlerChecks() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.RemembersTheClock::new)
                        .withoutExamination()
                        .seeds(1, 10)
                        .check(Models.sequential()));

        assertReports(failure, "The replicas of tally differ after index");
    }

    @Tag("thorough")
    @Test
    void findsAnEventHandlerThatChangesTheState() {
        TestKitFailure failure = failureOf(Tallies.AddsInPlace::new);

        assertReports(
                failure, "The event handler of AddsInPlace changes the state in place while handling Noted[number=");
        assertReports(failure, "it was Notes[numbers=[]] when");
    }

    @Tag(Seeds.TAG)
    @Test
    void aStateThatIsChangedInPlaceIsLinearizable() {
        kit(Tallies.AddsInPlace::new)
                .allowingMutableState()
                .seeds(1, Seeds.count(2, 10))
                .check(Models.of(new Tallies.Model()));
        kit(Tallies.AddsInPlace::new).allowingMutableState().seeds(1, 2).check(Models.sequential());
    }

    @Tag("thorough")
    @Test
    void repliesByTellAreLinearizable() {
        kit(Tallies.RepliesByTell::new).seeds(1, 10).check(Models.of(new Tallies.Model()));
        kit(Tallies.RepliesByTell::new).seeds(1, 2).check(Models.sequential());
    }

    @Tag("thorough")
    @Test
    void doesNotPassWhenHardlyAnyCommandGetsAReply() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.RejectsAll::new).seeds(1, 2).check(Models.none()));

        assertReports(failure, "Only 0 of 72 commands for tally got a reply");
        assertReports(failure, "closed");
    }

    @Tag("thorough")
    @Test
    void findsACommandHandlerThatChangesTheState() {
        assertReports(
                failureOf(Tallies.AddsWhileItHandles::new),
                "The command handler of AddsWhileItHandles changes the state in place while handling Note[number=");
    }

    @Tag("thorough")
    @Test
    void findsAStateThatIsChangedAfterItWasHandedOut() {
        assertReports(
                failureOf(Tallies.KeepsTheStateToChangeIt::new),
                "A state of KeepsTheStateToChangeIt was changed after it had been passed to or returned by a handler");
    }

    @Tag("thorough")
    @Test
    void findsAReplySentBeforeTheCommit() {
        TestKitFailure failure = failureOf(Tallies.RepliesAtOnce::new);

        assertReports(failure, "The command handler of RepliesAtOnce replies too early: the reply to Note[number=");
    }

    @Tag("thorough")
    @Test
    void detectsALostWriteWithoutHandlerChecks() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.RepliesAtOnce::new)
                        .withoutExamination()
                        .seeds(1, 100)
                        .check(Models.of(new Tallies.Model())));

        assertReports(failure, "is not linearizable: no order of the commands");
    }

    @Tag("thorough")
    @Test
    void seesThatAFieldIsNotReplicated() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.CountsInAField::new).seeds(1, 100).check(Models.sequential()));

        assertReports(failure, "is not linearizable: no order of the commands");
    }

    @Tag("thorough")
    @Test
    void findsACommandThatGetsNoReply() {
        assertReports(failureOf(Tallies.ForgetsToReply::new), "forget to reply?");
    }

    @Test
    void shrinksAFailureToAShortReplayableSequence(@TempDir Path folder) throws Exception {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.RepliesAtOnce::new)
                        .diagramsIn(folder)
                        .seeds(1, 1)
                        .check(Models.sequential()));

        assertTrue(
                String.valueOf(failure.getMessage()).contains("shrunk to 1 client, 1 command, 0 faults"),
                failure::getMessage);
        assertTrue(failure.story().steps().size() < 20, failure::getMessage);
        TestKitFailure again = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies.RepliesAtOnce::new).replay(failure.token(), Models.sequential()));
        assertEquals(failure.story().text(), again.story().text());
        assertEquals(failure.story().text(), Files.readString(folder.resolve("tally-1.txt")));
        assertTrue(Files.readString(folder.resolve("tally-1.svg")).startsWith("<svg "));
    }

    @Tag("thorough")
    @Test
    void replayOfASeedIsDeterministic() {
        var kit = kit(Tallies::new);

        assertEquals(
                kit.replay("7", Models.sequential()).text(),
                kit.replay("7", Models.sequential()).text());
    }

    @Tag(Seeds.TAG)
    @Test
    void runsAScriptedScenario() {
        TestKitReport report = ReplicatedTestKit.of("tally", Tallies::new)
                .config(Tallies.REGISTRATIONS)
                .script(run -> {
                    assertEquals(new Sum(5), run.<Sum>done("alice", replyTo -> new Note(5, replyTo)));
                    NodeId first = run.leader();
                    run.crash(first);
                    assertFalse(run.isUp(first));
                    NodeId second = run.leader();
                    assertEquals(new Sum(8), run.<Sum>done("bob", replyTo -> new Note(3, replyTo)));
                    run.restart(first);
                    run.partition(second);
                    run.runFor(Duration.ofSeconds(3));
                    Sum seen = run.done(
                            "carol", replyTo -> new Read(replyTo)); // Alice still takes the first node for the leader.
                    assertEquals(new Sum(8), seen);
                })
                .seeds(1, Seeds.count(2, 10))
                .check(Models.sequential());

        assertEquals(3 * Seeds.count(2, 10), report.answeredCount());
    }

    @Tag("thorough")
    @Test
    void movesReplicasDuringCommandsAndFaults() {
        TestKitReport report = kit(Tallies::new)
                .faults(Faults.random().and(Faults.Kind.MOVE))
                .withoutExamination()
                .seeds(1, 20)
                .check(Models.of(new Tallies.Model()));

        assertTrue(report.faults().getOrDefault(Faults.Kind.MOVE, 0) > 10, report::toString);
    }

    @Test
    void rejectsMovesWithTooFewInitialNodes() {
        var kit = kit(Tallies::new).nodes(1).faults(Faults.of(Faults.Kind.MOVE));

        assertThrows(IllegalStateException.class, () -> kit.check(Models.sequential()));
    }

    @Tag("thorough")
    @Test
    void reportsAFailedFinalAssertion() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> kit(Tallies::new)
                        .afterwards(
                                run -> assertEquals(new Sum(-1), run.<Sum>done("reader", replyTo -> new Read(replyTo))))
                        .seeds(1, 1)
                        .check(Models.sequential()));

        assertReports(failure, "The script failed: expected: <Sum[value=-1]> but was: <Sum[value=0]>");
    }

    @Test
    void divergedReplicaIsRepairedBeforeTheRunEnds() {
        TestKitReport report = ReplicatedTestKit.of("tally", Tallies::new)
                .config(Tallies.REGISTRATIONS)
                .script(run -> {
                    run.<Sum>done("alice", replyTo -> new Note(5, replyTo));
                    run.spoilState(run.follower());
                    run.<Sum>done("alice", replyTo -> new Note(3, replyTo));
                    assertEquals(new Sum(8), run.<Sum>done("bob", replyTo -> new Read(replyTo)));
                })
                .seeds(1, 5)
                .check(Models.sequential());

        assertEquals(15, report.answeredCount());
    }

    @Test
    void reportsAFailedScriptAssertion() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> ReplicatedTestKit.of("tally", Tallies::new)
                        .config(Tallies.REGISTRATIONS)
                        .script(run ->
                                assertEquals(new Sum(6), run.<Sum>done("alice", replyTo -> new Note(5, replyTo))))
                        .seeds(1, 1)
                        .check(Models.sequential()));

        assertReports(failure, "The script failed: expected: <Sum[value=6]> but was: <Sum[value=5]>");
        assertTrue(String.valueOf(failure.getMessage()).contains("alice -> n"), failure::getMessage);
    }

    @Test
    void namesAnUndeclaredStateClass() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> ReplicatedTestKit.of("tally", Undeclared::new).seeds(1, 1).check(Models.sequential()));

        assertReports(failure, Undeclared.State.class.getName());
    }

    private static final class Undeclared extends ReplicatedBehavior<String, String, Undeclared.State> {
        record State() {}

        @Override
        protected State emptyState() {
            return new State();
        }

        @Override
        protected CommandHandler<String, String, State> commandHandler() {
            return (_, _) -> Effect().none();
        }

        @Override
        protected EventHandler<State, String> eventHandler() {
            return (state, _) -> state;
        }
    }

    @Test
    void rejectsAnInvalidReplayToken() {
        assertThrows(IllegalArgumentException.class, () -> kit(Tallies::new).replay("seven", Models.sequential()));
        assertThrows(IllegalArgumentException.class, () -> kit(Tallies::new).replay("7:x", Models.sequential()));
    }
}
