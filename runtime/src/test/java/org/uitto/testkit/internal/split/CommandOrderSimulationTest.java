package org.uitto.testkit.internal.split;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.PromiseActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.log.NodeId;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulationSearch;
import org.uitto.testkit.TestKitReport;
import org.uitto.testkit.internal.invariants.CommandInvariants;
import org.uitto.testkit.internal.split.HashChain.Command;
import org.uitto.testkit.internal.split.HashChain.Response;

/** Runs commands whose effects depend on their order through the test kit, for a single actor and for entities. */
class CommandOrderSimulationTest {
    private static final int QUICK_SEEDS = 20;
    private static final int COMMANDS_EACH = 30;

    static ReplicatedTestKit<Command, ?, ?> actor() {
        return configured(ReplicatedTestKit.of("chain", HashChain::new))
                .commands(COMMANDS_EACH, CommandOrderSimulationTest::command);
    }

    static ReplicatedTestKit<EntityCommand<Command>, ?, ?> entities() {
        return configured(ReplicatedTestKit.in(
                        "chains",
                        system -> Entity.of(HashChain.KEY, context -> new HashChain())
                                .hostBehavior(system)))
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
        boolean isTell = !(Adapter.toClassic(replyTo) instanceof PromiseActorRef);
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
                progress -> {});

        result.violation().ifPresent(violation -> fail(violation.failure()));
        assertEquals(count, result.seedCount());
    }

    @Test
    void commandsOfAnActorKeepTheInvariants() throws InterruptedException {
        search(actor(), 1, QUICK_SEEDS);
    }

    @Test
    void commandsOfEntitiesKeepTheInvariants() throws InterruptedException {
        search(entities(), 1 + QUICK_SEEDS, QUICK_SEEDS);
    }

    @Test
    void noCommandFailsWhenTheLeaderChanges() {
        AtomicInteger sentCount = new AtomicInteger();

        TestKitReport report = actor().faults(Faults.none())
                .clients(1)
                .commands(COMMANDS_EACH, (random, replyTo) -> {
                    sentCount.incrementAndGet();
                    Response response = random.chance(0.3) ? Response.REPLY_THEN_RUN : Response.REPLY;
                    return new Command.Append(
                            random.below(1_000_000), 0, new HashChain.Rule(50, response, response), replyTo.narrow());
                })
                .script(run -> {
                    NodeId leader = run.leader();
                    int before = sentCount.get();
                    run.await(
                            "commands in flight",
                            () -> sentCount.get() >= before + 4
                                    || sentCount.get() % COMMANDS_EACH == COMMANDS_EACH - 2);
                    run.runFor(Duration.ofNanos(500_000L * (before % 7)));
                    List.<Consumer<NodeId>>of(run::crash, run::pause, run::isolate, node -> run.handOver())
                            .get(before / COMMANDS_EACH % 4)
                            .accept(leader);
                })
                .seeds(1, QUICK_SEEDS)
                .check(Models.sequential());

        assertEquals(QUICK_SEEDS * COMMANDS_EACH, report.answeredCount());
    }

    @Tag("long")
    @Test
    void tenThousandSeedsKeepTheInvariants() throws InterruptedException {
        search(actor(), 1, 5_000);
        search(entities(), 5_001, 5_000);
    }
}
