package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Wallet.KEY;
import static org.uitto.testkit.entity.Wallet.SAVINGS;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.Wallet.Command;
import org.uitto.testkit.entity.Wallet.Get;
import org.uitto.testkit.entity.Wallet.Pay;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Backups of two types that pay each other, on simulated nodes. The balances of a restored cluster must add up to 0. */
class ConsistentBackupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final List<String> IDS = List.of("anna", "bert", "cleo", "dora");
    private static final List<EntityTypeKey<Command>> TYPES = List.of(KEY, SAVINGS);

    @TempDir
    private Path folder = Path.of("");

    private int fileCount;

    private static EntityRef<Command> anyWallet(EntityRun run) {
        return run.entityRefFor(
                TYPES.get(run.random().below(2)), IDS.get(run.random().below(IDS.size())));
    }

    /** Sends payments in the background, also while a backup blocks its simulated thread. */
    private static void pay(EntityRun run, int count, AtomicBoolean isRunning) {
        if (count > 0 && isRunning.get()) {
            anyWallet(run)
                    .<Long>ask(
                            replyTo -> new Pay(anyWallet(run), run.random().between(1, 1_000_000), replyTo), TIMEOUT);
            run.cluster().world().after(Duration.ofMillis(30), () -> pay(run, count - 1, isRunning));
        }
    }

    private CompletionStage<BackupReport> backUp(Raft through, Optional<Path> since) {
        return through.operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve(++fileCount + ".uitto"), since, TIMEOUT));
    }

    /** Restores into a new simulation, before its nodes have started. */
    private static void assertBalanced(Path file) {
        World world = World.ofSeed(1);
        SimulatedSystem booted = world.boot(SimulationConfig.of(Wallet.CONFIG));
        ActorSystem<?> system = booted.system();
        Map<String, String> settings = Map.of("uitto.node", "n1", "uitto.members.n1", "n1:1");
        assertDoesNotThrow(() -> Restore.through(
                system,
                ConfigFactory.parseMap(settings).withFallback(system.settings().config()),
                BackupChain.endingWith(file)));
        EntityTypesCluster cluster = new EntityTypesCluster(world, booted, 1, _ -> Wallet.TYPES) {
            @Override
            protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
                return observe(
                        process, group, Optional.empty(), List.of()); // The invariants need the log from its start.
            }
        };
        EntityRun run = new EntityRun(cluster, RunPlan.generate(1, 1, 0, 0, Faults.none()));
        run.settle();
        List<Long> balances = TYPES.stream()
                .flatMap(type -> IDS.stream().map(id -> run.ask(type, id, Get::new)))
                .toList();
        assertEquals(0, balances.stream().mapToLong(Long::longValue).sum(), file + ": " + balances);
        assertTrue(balances.stream().anyMatch(balance -> balance != 0));
    }

    /** Takes a backup over slow links, and runs {@code meanwhile} when its first pause has begun. */
    private Path backUpUnderLoad(EntityRun run, Optional<Path> since, Runnable meanwhile) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        pay(run, 600, isRunning);
        run.runFor(Duration.ofMillis(300));
        NodeId machine = new NodeId("backup" + fileCount);
        run.cluster().settings().configure(machine, run.cluster().nodes());
        Raft operator =
                run.cluster().startProcess(machine, SimulatedProcess::raft).raft();
        // The backup reaches the two leaders at different times, between which messages would pass.
        List<NodeId> nodes = run.cluster().nodes();
        for (int i = 0; i < TYPES.size(); i++) {
            run.await(run.cluster()
                    .client()
                    .operations()
                    .transferLeadership(TYPES.get(i).group(), Optional.of(nodes.get(i)), TIMEOUT));
        }
        run.cluster().faults().slowLink(machine, nodes.get(1), Duration.ofMillis(150));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        run.cluster().dropIf((from, message) -> {
            if (from.equals(machine) && message instanceof ReplicaInput.CommandBatch && isFirst.getAndSet(false)) {
                run.cluster().world().after(Duration.ofMillis(160), meanwhile);
            }
            return false;
        });
        try {
            BackupReport report = run.await(backUp(operator, since));
            assertEquals(Map.of(), report.failed());
            assertFalse(isFirst.get(), "The relays were paused");
            return report.file();
        } finally {
            isRunning.set(false);
        }
    }

    @Tag("thorough")
    @Test
    void aFullAndAnIncrementalBackupAreBalanced() {
        List<Path> files = new ArrayList<>();
        Wallet.kit("").replay("1", run -> {
            files.add(backUpUnderLoad(run, Optional.empty(), () -> {}));
            files.add(backUpUnderLoad(run, Optional.of(files.getFirst()), () -> {}));
        });

        files.forEach(ConsistentBackupTest::assertBalanced);
    }

    @Tag("thorough")
    @Test
    void aBackupIsBalancedIfLeadersChangeOrAGroupSplitsDuringThePause() {
        List<Path> files = new ArrayList<>();
        for (int seed = 1; seed <= Integer.getInteger("seeds", 2); seed++) {
            Wallet.kit("").replay("" + seed, run -> {
                FaultInjector faults = run.cluster().faults();
                files.add(backUpUnderLoad(run, Optional.empty(), faults::handOver));
                files.add(backUpUnderLoad(run, Optional.empty(), () -> run.split(SAVINGS, SAVINGS.sliceOf("bert"))));
                files.add(backUpUnderLoad(
                        run,
                        Optional.empty(),
                        () -> faults.crash(
                                run.cluster().leaderOf(new GroupId(KEY.group())).orElseThrow())));
            });
        }

        files.forEach(ConsistentBackupTest::assertBalanced);
    }

    @Tag("thorough")
    @Test
    void messagesFlowAgainIfTheBackupIsCutOffDuringThePause() {
        Wallet.kit("").replay("1", run -> {
            List<CompletionStage<Long>> balances = new ArrayList<>();
            backUpUnderLoad(run, Optional.empty(), () -> {
                run.cluster().faults().isolate(new NodeId("backup0"));
                run.<Command, Long>submit(
                        KEY, "payer", replyTo -> new Pay(run.entityRefFor(SAVINGS, "payee"), 5, replyTo));
                for (int millis : List.of(400, 1_500)) {
                    run.cluster()
                            .world()
                            .after(
                                    Duration.ofMillis(millis),
                                    () -> balances.add(run.submit(SAVINGS, "payee", Get::new)));
                }
                run.cluster().world().after(Duration.ofSeconds(2), run.cluster().faults()::heal);
            });

            assertEquals(List.of(0L, 5L), balances.stream().map(run::await).toList());
        });
    }
}
