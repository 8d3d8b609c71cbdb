package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.backup.RestoreChoice;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** The total is exact after transfers with kills, splits and moves, and in each backup that was taken during one of them. */
@Tag("long")
@Timeout(3_600)
class TransfersUnderFaultsTest {
    private static final int TRANSFERS = Integer.getInteger("uitto-bank.transfers", 100_000);
    private static final int BACKUPS = Integer.getInteger("uitto-bank.backups", 20);
    private static final int ACCOUNTS = Integer.getInteger("uitto-bank.accounts", 10_000);
    private static final int LOAD_SECONDS = 240;
    private static final String SETTINGS =
            "uitto.entities { groups = 2, store = " + System.getProperty("uitto-bank.store", "heap") + " }";
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    /** The members of the first group, and then the node that is not one. */
    private final List<String> nodes = new ArrayList<>(List.of("a", "b", "c", "d"));

    @Test
    void theTotalIsExactAtTheEndAndInEveryBackup() throws Exception {
        List<Path> backups = new ArrayList<>();
        long expected;
        LocalCluster.Options options =
                new LocalCluster.Options(SETTINGS, LocalCluster.Options.QUICK_START).withJoining(List.of("d"));
        Consumer<String> out = System.out::println;
        try (Run run = new Run(LocalCluster.create(SampleActor.ACCOUNTS, options), out)) {
            run.cluster().startAll();
            AccountLoad accounts = new AccountLoad(run.startClient("uitto.proxy.give-up-after = 120 s"), ACCOUNTS);
            expected = accounts.open();
            run.cluster().start("d");
            // A backup includes all events. Without a limit, the transfers during each one would lengthen the next.
            AtomicLong quota = new AtomicLong(TRANSFERS / BACKUPS);
            int perSecond = Math.max(100, TRANSFERS / LOAD_SECONDS);
            AccountLoad.Running transfers =
                    accounts.transfers(() -> quota.decrementAndGet() >= 0 ? perSecond : perSecond / 10);
            for (int round = 1; round <= BACKUPS; round++) {
                long due = (long) TRANSFERS * round / BACKUPS;
                run.await("the transfers have stalled", () -> transfers.replies.sum() >= due);
                quota.set(TRANSFERS / BACKUPS);
                CompletionStage<BackupReport> backup = Raft.get(run.client())
                        .operations()
                        .backups()
                        .make(new Backups.Wanted(
                                List.of(), folder.resolve(round + ".uitto"), Optional.empty(), REPLY_TIMEOUT));
                injectFault(run, round);
                BackupReport report = Run.join(backup);
                assertEquals(Map.of(), report.failed());
                backups.add(report.file());
                run.log("backup " + round + " of " + report.contents().groups().size() + " groups after "
                        + transfers.replies + " transfers; " + transfers.failures + " failed");
            }
            transfers.finish();
            assertEquals(expected, accounts.total());
        }
        for (Path backup : backups) {
            assertEquals(expected, totalIn(backup), backup::toString);
        }
    }

    private void injectFault(Run run, int round) throws Exception {
        switch (round % 4) {
            case 1 -> {
                Run.join(EntitySplitting.of(run.client())
                        .split(Account.KEY, round * 211 % EntityTypeKey.SLICES, Run.TIMEOUT));
            }
            case 2 -> {
                MembershipChange move = MembershipChange.NONE
                        .removing(new NodeId(nodes.get(0)))
                        .adding(
                                new NodeId(nodes.get(3)),
                                Member.at(run.cluster().contact(nodes.get(3))));
                MembershipOutcome outcome = Run.join(
                        Raft.get(run.client()).operations().changeMembers(Account.KEY.group(), move, Run.TIMEOUT));
                assertEquals(MembershipOutcome.Result.DONE, outcome.result(), outcome::toString);
                Collections.rotate(nodes, -1);
            }
            case 3 -> {
                killLeader(run);
            }
            default -> {}
        }
    }

    private void killLeader(Run run) throws Exception {
        Predicate<ReplicaStatus> hasLeader = replica -> replica.group().leader().isPresent();
        List<NodeId> leaders = new ArrayList<>();
        run.statuses()
                .await(
                        nodes.getFirst(),
                        Account.KEY.group(),
                        Duration.ofMillis(250),
                        Run.TIMEOUT,
                        hasLeader.and(
                                replica -> leaders.add(replica.group().leader().orElseThrow())));
        String leader = leaders.getFirst().value();
        run.cluster().kill(leader);
        run.cluster().start(leader);
        run.statuses().await(leader, Account.KEY.group(), Duration.ofMillis(250), Run.TIMEOUT, hasLeader);
    }

    private long totalIn(Path backup) throws Exception {
        Path data = Files.createTempDirectory(folder, "restored");
        Config settings = ConfigFactory.parseString(SETTINGS + ", uitto.proxy.give-up-after = 120 s")
                .withFallback(OneNode.settings(data, LoopbackPorts.one()));
        Restore.to(
                settings,
                BackupChain.endingWith(backup),
                new RestoreChoice(Map.of(RestoreChoice.ALL, Set.of("a")), OptionalInt.empty(), false, false));
        ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "restored", settings);
        try {
            ClusterSharding.get(node).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
            AccountLoad accounts = new AccountLoad(node, ACCOUNTS);
            System.out.println(backup.getFileName() + " is restored, with a backlog of " + accounts.backlog());
            return accounts.total();
        } finally {
            ActorSystems.stop(node);
        }
    }
}
