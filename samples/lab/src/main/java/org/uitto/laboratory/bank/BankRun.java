package org.uitto.laboratory.bank;

import static org.uitto.laboratory.internal.run.Run.TIMEOUT;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.balance.BalanceGoal;
import org.uitto.balance.BalancePlan;
import org.uitto.balance.Balancing;
import org.uitto.balance.MoveOutcome;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Preset;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.WebAddress;

/** The preset of the bank: transfers and audits while nodes are killed or moved. Used by one thread. */
final class BankRun implements Preset {
    /**
     * The parameters of a run.
     *
     * @param killInterval zero for no kills
     * @param moves whether nodes join and leave after the kills
     */
    record Plan(Duration lasting, Duration killInterval, boolean moves) {}

    private static final int GROUPS = 4;
    private static final List<String> JOINING = List.of("d", "e");
    private static final String LEAVING = "a";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    final WebAddress page = new WebAddress("127.0.0.1", LoopbackPorts.one());
    private final Plan plan;
    private final BankResults results;
    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final NodeStatuses statuses;
    private final BankWorkload workload;

    BankRun(Run run, Plan plan, BankResults results) {
        this.plan = plan;
        this.results = results;
        this.cluster = run.cluster();
        this.client = run.startClient("uitto.proxy.give-up-after = 120 s");
        this.statuses = run.statuses();
        this.workload = new BankWorkload(client, results);
    }

    static LocalCluster newCluster(Plan plan) {
        return LocalCluster.create(
                SampleActor.ACCOUNTS,
                new LocalCluster.Options("uitto.entities.groups = " + GROUPS, LocalCluster.Options.QUICK_START)
                        .withJoining(plan.moves() ? JOINING : List.of()));
    }

    @Override
    public void startWorkload() throws InterruptedException, ExecutionException, TimeoutException {
        Run.join(BankPage.serve(client, page, results, cluster.pages("b") + "/cluster/"));
        results.note("The accounts are on " + page.url() + "/bank/");
        for (String node : cluster.nodes()) {
            awaitUp(node);
        }
        workload.open();
        results.note(results.accounts() + " accounts in " + GROUPS + " groups on three nodes have "
                + BankResults.OPENING_BALANCE + " each");
    }

    @Override
    public void injectFaults() throws InterruptedException, ExecutionException, TimeoutException {
        Duration interval = plan.killInterval();
        long endNanos = System.nanoTime() + plan.lasting().toNanos();
        while (!interval.isZero() && endNanos - System.nanoTime() > interval.toNanos()) {
            TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            killLeader();
        }
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        if (plan.moves()) {
            moveNodes();
        }
    }

    /** Kills the node that leads the most groups, and returns once it has restarted. */
    void killLeader() throws InterruptedException, TimeoutException {
        String victim = cluster.nodes().getFirst();
        long maxLed = 0;
        for (String node : cluster.nodes()) {
            long led = statuses.of(node).stream()
                    .flatMap(status -> status.groups().stream())
                    .filter(replica -> replica.group().role() == GroupStatus.Role.LEADER)
                    .count();
            if (led > maxLed) {
                victim = node;
                maxLed = led;
            }
        }
        cluster.kill(victim);
        results.killed("kill -9 of node " + victim + ", which led " + maxLed + " of " + GROUPS + " groups");
        cluster.start(victim);
        awaitUp(victim);
        results.note("node " + victim + " is back");
    }

    private void awaitUp(String node) throws InterruptedException, TimeoutException {
        statuses.await(node, POLL_INTERVAL, TIMEOUT, BankRun::followsAll);
    }

    private static boolean followsAll(NodeStatus status) {
        return status.groups().size() == GROUPS
                && status.groups().stream()
                        .allMatch(replica -> replica.group().leader().isPresent());
    }

    /** Adds two nodes, one after the other, and then removes one. */
    void moveNodes() throws InterruptedException, ExecutionException, TimeoutException {
        results.enterPhase(BankResults.Phase.MOVES);
        for (String node : JOINING) {
            results.note("node " + node + " starts");
            cluster.start(node);
            statuses.await(
                    node, POLL_INTERVAL, TIMEOUT, status -> status.groups().size() == GROUPS);
            balance(BalanceGoal.ALL_GROUPS.with(new NodeId(node), cluster.contact(node)));
        }
        balance(BalanceGoal.ALL_GROUPS.without(new NodeId(LEAVING)));
        cluster.stopAndWait(LEAVING);
        results.note("node " + LEAVING + " has left");
    }

    /** Replans after each move until no moves are left. */
    private void balance(BalanceGoal goal) throws InterruptedException, ExecutionException, TimeoutException {
        Balancing balancing = Raft.get(client).operations().balancing();
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            BalancePlan plan = Run.join(balancing.plan(goal, REPLY_TIMEOUT));
            Optional<String> obstacle =
                    plan.obstacle().or(() -> plan.remarks().stream().findFirst());
            if (obstacle.isEmpty() && plan.moves().isEmpty()) {
                return;
            } else if (System.nanoTime() - endNanos > 0) {
                throw new TimeoutException("timed out balancing the nodes: "
                        + obstacle.orElse(plan.moves().toString()));
            } else if (obstacle.isPresent()) {
                TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            } else {
                execute(balancing, plan.moves().getFirst());
            }
        }
    }

    private void execute(Balancing balancing, BalancePlan.Move move)
            throws InterruptedException, ExecutionException, TimeoutException {
        MoveOutcome outcome = Run.join(balancing.carryOut(move, TIMEOUT));
        if (outcome.result() == MoveOutcome.Result.DONE) {
            results.moved(move.describe());
        } else {
            results.note(move.group() + ": " + outcome.reason());
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public Verdict check() throws InterruptedException, ExecutionException, TimeoutException {
        workload.close();
        return results.verdict();
    }
}
