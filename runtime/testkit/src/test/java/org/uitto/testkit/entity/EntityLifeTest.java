package org.uitto.testkit.entity;

import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Tally.CLEAR;
import static org.uitto.testkit.entity.Tally.CLOSE;
import static org.uitto.testkit.entity.Tally.DUE;
import static org.uitto.testkit.entity.Tally.KEY;
import static org.uitto.testkit.entity.Tally.OVERSIZED;
import static org.uitto.testkit.entity.Tally.RESERVE;
import static org.uitto.testkit.entity.Tally.START;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityRebuild;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;
import org.uitto.entity.RebuildReport;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.entity.Tally.Add;
import org.uitto.testkit.entity.Tally.Added;
import org.uitto.testkit.entity.Tally.Kind;
import org.uitto.testkit.entity.Tally.Seen;
import org.uitto.testkit.entity.Tally.State;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

/** Deletes entities and creates them again on simulated nodes and in the unit test kits, which must all agree with one model. */
@Tag("thorough")
class EntityLifeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMER_DELAY = Duration.ofSeconds(70);
    private static final List<String> IDS = List.of("anna", "bert", "cleo", "dora");
    private static final ActorTestKit ACTORS = ActorTestKit.create(Tally.CONFIG.withFallback(ConfigFactory.load()));
    private static final Seen ABSENT = new Seen(0, 0);

    /** The replies that the manual specifies for one entity. */
    private static final class Model {
        private Seen current = ABSENT;

        Seen add(List<Integer> amounts) {
            Seen reply = current;
            for (int amount : amounts) {
                reply = new Seen(Tally.next(current.equals(ABSENT), current.value(), amount), current.sequenceNr() + 1);
                current = amount == CLOSE ? ABSENT : reply;
            }
            return reply;
        }
    }

    @AfterAll
    static void stop() {
        ACTORS.shutdownTestKit();
    }

    private static void simulate(Tally tally, String settings, Consumer<EntityRun> script) {
        EntityTestKit.of(Entity.of(KEY, context -> tally.behavior(context.getEntityId())))
                .config(ConfigFactory.parseString("uitto.entities.shared-log = none\n" + settings)
                        .withFallback(Tally.CONFIG))
                .replay("1", script);
    }

    private static CompletionStage<Seen> send(EntityRun run, String id, List<Integer> amounts) {
        return run.entityRefFor(KEY, id).ask(replyTo -> new Add(List.copyOf(amounts), false, replyTo), TIMEOUT);
    }

    private static Seen add(EntityRun run, String id, Integer... amounts) {
        return run.await(send(run, id, List.of(amounts)));
    }

    private static EntityRebuild rebuild(EntityRun run) {
        return run.cluster().typeOnRunningNode(KEY).rebuild();
    }

    private static List<Integer> randomAmounts(SeededRandom random, Kind kind) {
        return IntStream.range(0, random.below(kind == Kind.DURABLE ? 2 : 4))
                .mapToObj(_ -> random.below(5))
                .toList();
    }

    private static void restartAll(EntityRun run) {
        run.cluster().nodes().forEach(run.cluster().faults()::crash);
        run.settle();
    }

    /** Imports one old event per amount, or finishes the import. */
    private static void importEvents(EntityRun run, String id, long after, boolean isLast, Integer... amounts) {
        List<OldEvent> events = new ArrayList<>();
        for (int amount : amounts) {
            events.add(new OldEvent(after + events.size() + 1, List.of(new Added(amount, ""))));
        }
        importEvents(run, id, after, isLast, events);
    }

    private static void importEvents(EntityRun run, String id, long after, boolean isLast, List<OldEvent> events) {
        ImportAnswer reply = run.await(AskPattern.<Object, ImportAnswer>ask(
                run.cluster().client().ref(Object.class, KEY.group()),
                replyTo -> new EntityCommand.Import<>(id, "Old|", after, events, isLast, replyTo),
                TIMEOUT,
                run.cluster().system().system().scheduler()));
        assertEquals(new ImportAnswer(after + events.size(), Optional.empty()), reply);
    }

    private static void assertUnchanged(RebuildReport report) {
        assertEquals(Map.of(), report.refusals());
        assertEquals(0, report.changedCount(), report::toString);
    }

    @ParameterizedTest
    @CsvSource({"CONSTANT, heap", "NULL, disk", "MUTABLE, disk", "DURABLE, heap", "RECOVERED, disk"})
    void aRebuildWithTheSameHandlerChangesNothingWhileLivesEndAndStart(Kind kind, String store) {
        Tally tally = new Tally(kind);
        tally.hasTimers = false;
        simulate(tally, "uitto.entities.store = " + store, run -> {
            Map<String, Model> models = new HashMap<>();
            IDS.forEach(id -> models.put(id, new Model()));
            for (int round = 0; round < 24; round++) {
                String id = IDS.get(round % IDS.size());
                Model model = models.computeIfAbsent(id, _ -> new Model());
                CompletableFuture<RebuildReport> report = (round % 3 == 0
                                ? rebuild(run)
                                : rebuild(run).only(id))
                        .run()
                        .toCompletableFuture();
                if (round == 8) {
                    run.cluster().faults().handOver();
                } else if (round == 12) {
                    run.await(run.split(KEY, KEY.sliceOf(id)));
                } else if (round % 7 == 6) {
                    run.await(run.cluster().typeOnRunningNode(KEY).erasure().erase(KEY, id, TIMEOUT));
                    model.current = ABSENT;
                }
                List<Seen> expected = new ArrayList<>();
                List<CompletionStage<Seen>> replies = new ArrayList<>();
                while (!report.isDone()) {
                    assertTrue(replies.size() < 2_000, "The rebuild must finish although lives keep changing");
                    if (run.random().chance(0.03)) {
                        run.await(run.entityRefFor(KEY, id).delete(TIMEOUT));
                        model.current = ABSENT;
                    }
                    List<Integer> amounts = randomAmounts(run.random(), kind);
                    expected.add(model.add(amounts));
                    replies.add(send(run, id, amounts));
                    run.runFor(Duration.ofMillis(1 + run.random().below(3)));
                }
                assertEquals(expected, replies.stream().map(run::await).toList());
                assertUnchanged(run.await(report));
                assertEquals(model.current, add(run, id));
            }
            restartAll(run);
            models.forEach((id, model) -> assertEquals(model.current, add(run, id)));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "delete", "erase", "split", "hand over"})
    void aRebuildNeverStoresAnEarlierLifeWithTheSameSequenceNumber(String change) {
        simulate(new Tally(Kind.CONSTANT), "", run -> {
            for (int delayMillis = 0; delayMillis < 12; delayMillis += 3) {
                String id = IDS.get(delayMillis / 3);
                add(run, id, 1, 1);
                if (change.equals("split")) {
                    run.await(run.split(KEY, KEY.sliceOf(id))); // The first life stays in the parent's log.
                }
                CompletionStage<RebuildReport> report = rebuild(run).only(id).run();
                run.runFor(Duration.ofMillis(delayMillis));
                switch (change) {
                    case "delete" -> run.await(run.entityRefFor(KEY, id).delete(TIMEOUT));
                    case "erase" ->
                        run.await(run.cluster().typeOnRunningNode(KEY).erasure().erase(KEY, id, TIMEOUT));
                    default -> send(run, id, List.of(CLOSE));
                }
                if (change.equals("hand over")) {
                    run.cluster().faults().handOver();
                }
                Seen expected = new Model().add(List.of(2, 2));

                assertEquals(expected, add(run, id, 2, 2));
                assertUnchanged(run.await(report));
                assertUnchanged(run.await(rebuild(run).only(id).run()));
                assertEquals(expected, add(run, id));
            }
        });
    }

    @Test
    void aRebuildIgnoresADeletionThatWasRejected() {
        Tally tally = new Tally(Kind.CONSTANT);
        simulate(tally, "", run -> {
            Model model = new Model();
            for (int delayMillis = 0; delayMillis < 8; delayMillis += 2) {
                assertEquals(model.add(List.of(1)), add(run, "anna", 1));
                CompletionStage<RebuildReport> report =
                        rebuild(run).only("anna").run();
                run.runFor(Duration.ofMillis(delayMillis));
                CompletionStage<Seen> rejected = send(run, "anna", List.of(CLOSE, OVERSIZED));

                assertEquals(model.add(List.of(2)), add(run, "anna", 2));
                assertThrows(CompletionException.class, () -> run.await(rejected));
                assertUnchanged(run.await(report));
                assertEquals(model.current, add(run, "anna"));
            }
        });
    }

    @Test
    void aLargeStateIsReplayedInPlaceWithoutReachingTheNextLife() {
        simulate(new Tally(Kind.MUTABLE), "", run -> {
            Model model = new Model();
            for (List<Integer> amounts : List.of(nCopies(300, 1), List.of(CLOSE), nCopies(300, 2))) {
                assertEquals(model.add(amounts), run.await(send(run, "anna", amounts)));
            }

            assertUnchanged(run.await(rebuild(run).run()));
            assertEquals(model.add(List.of(3)), add(run, "anna", 3));
            assertEquals(new Seen(START + 3, 1), add(run, "bert", 3));
        });
    }

    @Test
    void aChangedHandlerDoesNotJoinLives() {
        Tally tally = new Tally(Kind.CONSTANT);
        simulate(tally, "", run -> {
            add(run, "at once", CLOSE, 5);
            add(run, "later", 1, CLOSE);
            add(run, "later", 5);
            tally.closingAmount = 9;

            assertUnchanged(run.await(rebuild(run).run()));
            assertEquals(new Seen(START + 5, 1), add(run, "at once"));
            assertEquals(new Seen(START + 5, 1), add(run, "later"));
        });
    }

    @Test
    void importedEventsKeepTheirNumbersInARebuild() {
        simulate(new Tally(Kind.CONSTANT), "", run -> {
            importEvents(
                    run, "translated", 0, true, List.of(new OldEvent(1, List.of(new Added(1, ""), new Added(2, "")))));
            importEvents(run, "reopened", 0, true, 1, CLOSE, 5);
            importEvents(run, "closed", 0, true, 1, CLOSE);
            add(run, "closed", 5);

            assertUnchanged(run.await(rebuild(run).run()));
            assertEquals(new Seen(Tally.next(false, START + 1, 2), 1), add(run, "translated"));
            assertEquals(new Seen(START + 5, 3), add(run, "reopened"));
            assertEquals(new Seen(START + 5, 1), add(run, "closed"));
        });
    }

    @ParameterizedTest
    @CsvSource({"heap", "disk"})
    void aRebuildStartsTheTimersOfAFinishedImportOnly(String store) {
        Tally tally = new Tally(Kind.CONSTANT);
        tally.hasTimers = false;
        simulate(tally, "uitto.entities.store = " + store, run -> {
            add(run, "native", 77);
            importEvents(run, "finished at once", 0, true, 77);
            importEvents(run, "finished later", 0, false, 77);
            importEvents(run, "finished later", 1, true);
            importEvents(run, "running", 0, false, 77);
            run.await(run.split(KEY, 1));
            restartAll(run);
            tally.hasTimers = true;

            assertUnchanged(run.await(rebuild(run).run()));
            run.runFor(TIMER_DELAY);

            for (String id : List.of("native", "finished at once", "finished later")) {
                assertEquals(2, add(run, id).sequenceNr(), id);
            }
            assertEquals(new Seen(DUE, 1), add(run, "running"));
        });
    }

    @Test
    void aRebuildResumesTheTimersOfAFailedEntity() {
        Tally tally = new Tally(Kind.CONSTANT);
        simulate(tally, "", run -> {
            add(run, "native", 1, CLOSE, 77);
            importEvents(run, "running", 0, false, 77);
            run.runFor(Duration.ofSeconds(40));
            tally.isFailing = true;
            run.cluster().nodes().forEach(run.cluster().faults()::crash);
            run.cluster().faults().healAll();
            run.runFor(Duration.ofSeconds(5));
            tally.isFailing = false;

            assertEquals(2, run.await(rebuild(run).run()).changedCount());
            run.runFor(Duration.ofSeconds(25));
            assertEquals(2, add(run, "native").sequenceNr());
            run.runFor(TIMER_DELAY);
            assertEquals(new Seen(DUE, 1), add(run, "running"));
        });
    }

    @Test
    void theNextLifeGetsTheStashOnANodeAndInTheKit() {
        Seen expected = new Seen(START + RESERVE, 1);
        simulate(new Tally(Kind.CONSTANT), "", run -> {
            add(run, "anna", 1);
            CompletionStage<Seen> stashed = send(run, "anna", List.of(RESERVE));
            add(run, "anna", CLOSE);
            assertEquals(expected, run.await(stashed));
        });

        var kit = EventSourcedBehaviorTestKit.<Add, Added, State>create(
                ACTORS.system(), new Tally(Kind.CONSTANT).behavior("a"));
        TestProbe<Seen> replies = ACTORS.createTestProbe();
        kit.initialize(new Added(1, ""));
        kit.runCommand(new Add(List.of(RESERVE), false, replies.ref()));
        kit.runCommand(new Add(List.of(CLOSE), false, ACTORS.system().ignoreRef()));
        replies.expectMessage(expected);
    }

    @Test
    void timersEndWithTheirLifeOrANullState() {
        simulate(new Tally(Kind.NULL), "", run -> {
            List.of("reopened", "cleared").forEach(id -> add(run, id, 77));
            importEvents(run, "imported", 0, true, 77);
            run.runFor(Duration.ofSeconds(40));
            add(run, "reopened", CLOSE, 77);
            add(run, "cleared", CLEAR);
            add(run, "cleared", 77);
            importEvents(run, "imported", 1, true, CLOSE, 77);

            run.runFor(Duration.ofSeconds(40));
            assertEquals(new Seen(DUE, 1), add(run, "reopened"));
            assertEquals(new Seen(DUE, 3), add(run, "imported"));
            assertEquals(new Seen(DUE, 3), add(run, "cleared"));

            run.runFor(Duration.ofSeconds(30));
            assertEquals(2, add(run, "reopened").sequenceNr());
            assertEquals(4, add(run, "imported").sequenceNr());
            assertEquals(4, add(run, "cleared").sequenceNr());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aDeletedEntityIsNotRemembered(String store) {
        Tally tally = new Tally(Kind.CONSTANT);
        simulate(tally, "pekko.cluster.sharding.remember-entities = on, uitto.entities.store = " + store, run -> {
            List.of("alive", "reopened", "closed", "stopped", "deleted", "erased", "failed over")
                    .forEach(id -> add(run, id, 1));
            add(run, "removed", 9);
            add(run, "imported");
            add(run, "reopened", CLOSE, 1);
            add(run, "closed", CLOSE);
            add(run, "closed at once", CLOSE);
            run.await(run.entityRefFor(KEY, "stopped")
                    .<Seen>ask(replyTo -> new Add(List.of(CLOSE), true, replyTo), TIMEOUT));
            run.await(run.entityRefFor(KEY, "deleted").delete(TIMEOUT));
            run.await(run.cluster().typeOnRunningNode(KEY).erasure().erase(KEY, "erased", TIMEOUT));
            importEvents(run, "imported", 0, true, 1, CLOSE);
            run.await(run.split(KEY, 1));
            add(run, "failed over", CLOSE);
            restartAll(run);
            tally.closingAmount = 9;
            assertEquals(1, run.await(rebuild(run).only("removed").run()).removedCount());
            tally.closingAmount = CLOSE;
            run.runFor(Duration.ofSeconds(15));

            tally.started.clear();
            restartAll(run);
            run.runFor(Duration.ofSeconds(1));

            assertEquals(Set.of("alive", "reopened"), Set.copyOf(tally.started));
        });
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void theEventSourcedKitAgreesWithTheModel(Kind kind) {
        var kit =
                EventSourcedBehaviorTestKit.<Add, Object, State>create(ACTORS.system(), new Tally(kind).behavior("a"));
        SeededRandom random = SeededRandom.named(1, "amounts");
        Model model = new Model();
        for (int i = 0; i < 200; i++) {
            List<Integer> amounts = randomAmounts(random, kind);
            assertEquals(
                    model.add(amounts),
                    kit.<Seen>runCommand(replyTo -> new Add(amounts, false, replyTo))
                            .reply());
            if (random.chance(0.1)) {
                kit.restart();
            }
        }
    }

    @Test
    void theEventSourcedKitNumbersInitialEventsByTheirLives() {
        var kit = EventSourcedBehaviorTestKit.<Add, Added, State>create(
                ACTORS.system(), new Tally(Kind.CONSTANT).behavior("a"));

        kit.initialize(new Added(1, ""), new Added(CLOSE, ""), new Added(5, ""));

        assertEquals(
                new Seen(START + 5, 1),
                kit.<Seen>runCommand(replyTo -> new Add(List.of(), false, replyTo))
                        .reply());
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void theHandlerKitAgreesWithTheModel(Kind kind) {
        var kit = ReplicatedBehaviorTestKit.of(new Tally(kind).behavior("a"));
        SeededRandom random = SeededRandom.named(1, "amounts");
        Model model = new Model();
        State state = kit.emptyState();
        for (int i = 0; i < 200; i++) {
            List<Integer> amounts = randomAmounts(random, kind);
            var outcome = kit.handle(state, new Add(amounts, false, ReplicatedBehaviorTestKit.replyTo()));
            assertEquals(model.add(amounts).value(), ((Seen) outcome.reply()).value());
            state = outcome.state();
        }
    }
}
