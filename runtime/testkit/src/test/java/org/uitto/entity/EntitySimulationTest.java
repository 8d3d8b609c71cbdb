package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun.Asked;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SequentialModel;
import org.uitto.testkit.TestKitReport;

/** Tests entities on simulated clusters, where they are almost always passivated between two commands. */
class EntitySimulationTest {
    private static ReplicatedTestKit<EntityCommand<Purse.Command>, EntityEvent, Entities> purses() {
        return ReplicatedTestKit.in("purses", system -> Purse.entity().hostBehavior(system))
                .config(ConfigFactory.parseString("uitto.entities.awake = 1").withFallback(Purse.REGISTRATIONS));
    }

    /** An independent model of one purse, which is all that a command may read or change. */
    private static final class PurseModel implements SequentialModel<Long, EntityCommand<Purse.Command>, Object> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long, Object> apply(Long amount, EntityCommand<Purse.Command> command) {
            Purse.Command told = ((ShardingEnvelope<Purse.Command>) command).message();
            if (told instanceof Purse.Put put) {
                return new Step<>(amount + put.amount(), amount + put.amount());
            }
            return new Step<>(told instanceof Purse.Burn ? 0L : amount, amount);
        }

        @Override
        public Object part(EntityCommand<Purse.Command> command) {
            return ((ShardingEnvelope<Purse.Command>) command).entityId();
        }

        @Override
        public boolean isRead(EntityCommand<Purse.Command> command) {
            return ((ShardingEnvelope<Purse.Command>) command).message() instanceof Purse.Look;
        }
    }

    private static EntityCommand<Purse.Command> randomCommand(SeededRandom random, ActorRef<Object> replyTo) {
        String owner = "owner-" + random.between(1, 4);
        Purse.Command command = random.chance(0.6)
                ? new Purse.Put(random.between(1, 99), replyTo.narrow())
                : random.chance(0.8) ? new Purse.Look(replyTo.narrow()) : new Purse.Burn(replyTo.narrow());
        return new ShardingEnvelope<>(owner, command);
    }

    private static TestKitReport search(long lastSeed) {
        return purses().clients(4)
                .commands(12, EntitySimulationTest::randomCommand)
                .faults(Faults.random())
                .withoutExamination() // The examination prints all slices for each call; the scripted test below
                // includes it.
                .seeds(1, lastSeed)
                .check(Models.of(new PurseModel()));
    }

    @Tag(Seeds.TAG)
    @Test
    void eachEntityIsLinearizableAndIsolated() {
        TestKitReport report = search(Seeds.count(2, 6));

        assertTrue(report.answeredCount() > Seeds.count(2, 6) * 20, report::toString);
    }

    @Tag("long")
    @Test
    void eachEntityIsLinearizableAndIsolatedInManyRuns() {
        TestKitReport report = search(200);

        assertTrue(report.answeredCount() > 200 * 20, report::toString);
    }

    @Tag("thorough")
    @Test
    void entitiesSurviveALeaderChange() {
        purses().script(run -> {
                    List<String> owners = new ArrayList<>();
                    for (int i = 0; i < 30; i++) {
                        String owner = "owner-" + i;
                        long amount = i;
                        owners.add(owner);
                        run.<Long>done(
                                "bank", replyTo -> new ShardingEnvelope<>(owner, new Purse.Put(amount, replyTo)));
                    }
                    NodeId leader = run.leader();
                    run.crash(leader);
                    run.leader();

                    assertEquals(30, run.<Integer>done("bank", EntityCommand.Count::new));
                    EntityPage page =
                            run.done("bank", replyTo -> new EntityCommand.ListIds<>(Optional.empty(), 100, replyTo));
                    assertEquals(
                            owners.stream().sorted().toList(),
                            page.entityIds().stream().sorted().toList());
                    assertEquals(
                            29L,
                            run.<Long>done(
                                    "bank", replyTo -> new ShardingEnvelope<>("owner-29", new Purse.Look(replyTo))));
                    assertTrue(run.<Boolean>done("bank", replyTo -> new EntityCommand.Delete<>("owner-7", replyTo)));
                    assertEquals(29, run.<Integer>done("bank", EntityCommand.Count::new));
                })
                .seeds(1, 3)
                .check(Models.sequential());
    }

    @Tag("thorough")
    @Test
    void reportsOneGroupCountDespiteDifferentSettings() {
        AtomicInteger made = new AtomicInteger();
        ReplicatedTestKit.in("purses", system -> {
                    int wanted = 1 + made.getAndIncrement() % 5;
                    return Purse.entity().host(system, new EntityHostParameters(null, wanted, _ -> {}));
                })
                .config(Purse.REGISTRATIONS)
                .script(run -> {
                    Set<Integer> told = new HashSet<>();
                    for (int i = 0; i < 4; i++) {
                        NodeId leader = run.leader();
                        Asked<Integer> lost = run.ask("a", replyTo -> new EntityCommand.GetGroups<>(true, replyTo));
                        run.crash(leader); // It may already have replied.
                        told.add(run.<Integer>done("b", replyTo -> new EntityCommand.GetGroups<>(true, replyTo)));
                        run.restart(leader);
                        told.add(lost.reply());
                    }
                    assertEquals(1, told.size(), told::toString);
                    assertFalse(told.contains(0));
                })
                .seeds(1, 10)
                .check(Models.none());
    }
}
