package org.uitto.laboratory.simulate.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.internal.testing.Seeds;
import org.uitto.laboratory.simulate.SimulationSearch;
import org.uitto.laboratory.simulate.chain.HashChain.Command;
import org.uitto.laboratory.simulate.chain.HashChain.Response;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.TestKitReport;
import org.uitto.testkit.internal.invariants.CommandInvariants;

/** Runs commands whose effects depend on their order through the test kit, for a single actor and for entities. */
@Tag("thorough")
class CommandOrderSimulationTest {
    private static final int QUICK_SEEDS = Seeds.count(2, 20);
    private static final int COMMANDS_EACH = 30;
    private static final NodeId CLIENT = new NodeId("c1");

    static ReplicatedTestKit<Command, ?, ?> actor() {
        return configured(ReplicatedTestKit.of("chain", HashChain::new))
                .commands(COMMANDS_EACH, CommandOrderSimulationTest::command);
    }

    static ReplicatedTestKit<EntityCommand<Command>, ?, ?> entities() {
        return configured(ReplicatedTestKit.in(
                        "chains",
                        system -> Entity.of(HashChain.KEY, _ -> new HashChain()).hostBehavior(system)))
                .commands(
                        COMMANDS_EACH,
                        (random, replyTo) ->
                                new ShardingEnvelope<>(random.chance(0.7) ? "a" : "b", command(random, replyTo)));
    }

    private static <C, E, S> ReplicatedTestKit<C, E, S> configured(ReplicatedTestKit<C, E, S> kit) {
        return kit.config(ConfigFactory.parseString(HashChain.REGISTRATIONS))
                .clients(2)
                .faults(Faults.random().and(Faults.Kind.MOVE))
                .withoutExamination();
    }

    private static Command command(SeededRandom random, ActorRef<Object> replyTo) {
        boolean isTell = !ReplyTargets.isAsk(replyTo);
        return new Command.Append(random.below(1_000_000), 0, HashChain.Rule.drawn(random, isTell), replyTo.narrow());
    }

    private static <C> void search(ReplicatedTestKit<C, ?, ?> kit, long first, long count) throws InterruptedException {
        Duration unlimited = Duration.ofDays(1);
        SimulationSearch.Result result = SimulationSearch.run(
                new SimulationSearch.Plan(
                        first, count, unlimited, Runtime.getRuntime().availableProcessors()),
                kit,
                Models.sequential(CommandInvariants::entityOf),
                unlimited,
                _ -> {});

        result.violation().ifPresent(violation -> fail(violation.failure()));
        assertEquals(count, result.seedCount());
    }

    @Tag(Seeds.TAG)
    @Test
    void commandsOfAnActorKeepTheInvariants() throws InterruptedException {
        search(actor(), 1, QUICK_SEEDS);
    }

    @Tag(Seeds.TAG)
    @Test
    void commandsOfEntitiesKeepTheInvariants() throws InterruptedException {
        search(entities(), 1 + QUICK_SEEDS, QUICK_SEEDS);
    }

    private static TestKitReport afterLostReplies(BiConsumer<ScriptedRun<Command>, NodeId> next) {
        return afterLostReplies(20, Duration.ofMillis(30), next);
    }

    /**
     * Runs one client whose commands all have a reply. At one of its tells, it stops receiving from the leader, and
     * {@code next} runs after {@code pause}.
     */
    private static TestKitReport afterLostReplies(
            int acceptedPercent, Duration pause, BiConsumer<ScriptedRun<Command>, NodeId> next) {
        AtomicInteger tellCount = new AtomicInteger();
        return actor().faults(Faults.none())
                .clients(1)
                .commands(COMMANDS_EACH, (random, replyTo) -> {
                    tellCount.addAndGet(ReplyTargets.isAsk(replyTo) ? 0 : 1);
                    Response response = List.of(Response.REPLY, Response.RUN_THEN_REPLY, Response.REPLY_THEN_RUN)
                            .get(random.below(3));
                    return new Command.Append(
                            random.below(1_000_000),
                            0,
                            new HashChain.Rule(acceptedPercent, response, response),
                            replyTo.narrow());
                })
                .script(run -> {
                    NodeId leader = run.leader();
                    run.nodes().forEach(node -> run.slow(node, CLIENT, Duration.ofMillis(10)));
                    run.runFor(Duration.ofMillis(700));
                    int before = tellCount.get();
                    for (int steps = 0; steps < 10_000 && tellCount.get() == before; steps++) {
                        run.runFor(Duration.ofNanos(200_000));
                    }
                    run.cut(leader, CLIENT);
                    run.runFor(pause);
                    next.accept(run, leader);
                })
                .seeds(1, QUICK_SEEDS)
                .check(Models.sequential());
    }

    @Tag(Seeds.TAG)
    @Test
    void noCommandFailsWhenTheLeaderChanges() {
        AtomicInteger runCount = new AtomicInteger();

        TestKitReport report =
                afterLostReplies((run, leader) -> List.<Consumer<NodeId>>of(run::crash, run::pause, run::isolate, _ -> {
                            run.heal();
                            run.handOver();
                        })
                        .get(runCount.getAndIncrement() % 4)
                        .accept(leader));

        assertEquals(QUICK_SEEDS * COMMANDS_EACH, report.answeredCount());
    }

    /** The first leader commits the tell, but does not receive the commands after it. */
    @Tag(Seeds.TAG)
    @Test
    void aSideEffectWaitsForAReplyThatAnEarlierLeaderHasStored() {
        TestKitReport report = afterLostReplies(100, Duration.ofMillis(1), (run, leader) -> {
            run.cut(CLIENT, leader);
            run.runFor(Duration.ofMillis(30));
            run.crash(leader);
        });

        assertEquals(QUICK_SEEDS * COMMANDS_EACH, report.answeredCount());
    }

    @Test
    void repliesKeepTheirOrderWhenAClientBecomesReachableAgain() {
        TestKitReport report = afterLostReplies((run, _) -> {
            run.runFor(Duration.ofMillis(2_400));
            run.heal();
        });

        assertTrue(report.unknownCount() > 0, "No command was in flight during a cut");
    }

    @Tag("long")
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    @Test
    void manySeedsKeepTheInvariants() throws InterruptedException {
        long half = Long.getLong("uitto.simulation.order-seeds", 2_000) / 2;
        long first = Seeds.at(Seeds.FIXED + 1);
        search(actor(), first, half);
        search(entities(), first + half, half);
    }

    /** The only electable node has the address of a former incarnation of a voter whose configuration does not list it. */
    @Test
    void aCandidateReachesARestartedVoterThatDoesNotKnowIt() throws InterruptedException {
        search(actor(), 1_155, 1);
    }
}
