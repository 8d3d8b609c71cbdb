package org.uitto.laboratory.bank;

import static org.uitto.laboratory.bank.BankWorkload.PATIENCE;
import static org.uitto.laboratory.bank.BankWorkload.joined;

import com.typesafe.config.ConfigFactory;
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
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.operations.BalanceCommand;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.WebAddress;

/** The nodes of the bank, and what is done to them while it is in business. Used by one thread. */
final class BankRun implements AutoCloseable {
    private static final int GROUPS = 4;
    private static final List<String> COMING = List.of("d", "e");
    private static final String LEAVING = "a";
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);

    /** These nodes share one machine and live for a minute: the optimizing compiler of each new one would only hold up the others. */
    private static final List<String> JAVA_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private final BankResults books;
    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final NodeStatuses statuses;
    private final BankWorkload business;

    /** @param mayMove whether {@link #moveNodes} will be called */
    BankRun(BankResults books, boolean mayMove) {
        this.books = books;
        this.cluster = LocalCluster.create(
                SampleActor.ACCOUNTS,
                new LocalCluster.Options("uitto.entities.groups = " + GROUPS, JAVA_OPTIONS)
                        .withJoining(mayMove ? COMING : List.of()));
        this.client = ActorSystems.startClient(ConfigFactory.parseString("uitto.proxy.give-up-after = 120 s")
                .withFallback(ActorSystems.load(cluster.clientConfig())));
        this.statuses = new NodeStatuses(client, cluster);
        this.business = new BankWorkload(client, books);
    }

    /** Starts the page, the nodes and the business, and returns where the page is. */
    WebAddress open() throws InterruptedException, ExecutionException, TimeoutException {
        WebAddress page = new WebAddress("127.0.0.1", LoopbackPorts.one());
        cluster.startAll();
        joined(BankPage.serve(client, page, books, cluster.pages("b") + "/cluster/"));
        books.note("The accounts are on " + page.url() + "/bank/");
        for (String node : cluster.nodes()) {
            awaitUp(node);
        }
        business.open();
        books.note(books.accounts() + " accounts in " + GROUPS + " groups on three nodes have "
                + BankResults.OPENING_BALANCE + " each");
        return page;
    }

    /** @param interval zero for no kill at all */
    void killLeaders(Duration lasting, Duration interval) throws InterruptedException, TimeoutException {
        long endNanos = System.nanoTime() + lasting.toNanos();
        while (!interval.isZero() && endNanos - System.nanoTime() > interval.toNanos()) {
            TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            killLeader();
        }
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
    }

    /** Kills the node that leads the most groups, and returns when it is back. */
    void killLeader() throws InterruptedException, TimeoutException {
        String victim = cluster.nodes().get(0);
        long most = 0;
        for (String node : cluster.nodes()) {
            long led = statuses.of(node).stream()
                    .flatMap(status -> status.groups().stream())
                    .filter(replica -> replica.group().role() == GroupStatus.Role.LEADER)
                    .count();
            if (led > most) {
                victim = node;
                most = led;
            }
        }
        cluster.kill(victim);
        books.killed("kill -9 of node " + victim + ", which led " + most + " of " + GROUPS + " groups");
        cluster.start(victim);
        awaitUp(victim);
        books.note("node " + victim + " is back");
    }

    private void awaitUp(String node) throws InterruptedException, TimeoutException {
        statuses.await(node, LOOK_EVERY, PATIENCE, BankRun::followsAll);
    }

    private static boolean followsAll(NodeStatus status) {
        return status.groups().size() == GROUPS
                && status.groups().stream()
                        .allMatch(replica -> replica.group().leader().isPresent());
    }

    /** Has two nodes come, one after the other, and one leave. */
    void moveNodes() throws InterruptedException, ExecutionException, TimeoutException {
        books.begin(BankResults.Phase.MOVES);
        for (String node : COMING) {
            books.note("node " + node + " starts");
            cluster.start(node);
            statuses.await(node, LOOK_EVERY, PATIENCE, status -> status.groups().size() == GROUPS);
            balance(BalanceGoal.ALL_GROUPS.with(new NodeId(node), cluster.contact(node)));
        }
        balance(BalanceGoal.ALL_GROUPS.without(new NodeId(LEAVING)));
        cluster.stopAndWait(LEAVING);
        books.note("node " + LEAVING + " has left");
    }

    /** Plans anew after each move, until none is left. */
    private void balance(BalanceGoal goal) throws InterruptedException, ExecutionException, TimeoutException {
        Balancing balancing = Raft.get(client).operations().balancing();
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            BalancePlan plan = joined(balancing.plan(goal, ANSWER_WITHIN));
            Optional<String> trouble =
                    plan.obstacle().or(() -> plan.remarks().stream().findFirst());
            if (trouble.isEmpty() && plan.moves().isEmpty()) {
                return;
            } else if (System.nanoTime() - endNanos > 0) {
                throw new TimeoutException("the nodes did not get into balance: "
                        + trouble.orElse(plan.moves().toString()));
            } else if (trouble.isPresent()) {
                TimeUnit.NANOSECONDS.sleep(LOOK_EVERY.toNanos());
            } else {
                carryOut(balancing, plan.moves().get(0));
            }
        }
    }

    private void carryOut(Balancing balancing, BalancePlan.Move move)
            throws InterruptedException, ExecutionException, TimeoutException {
        MoveOutcome outcome = joined(balancing.carryOut(move, PATIENCE));
        if (outcome.result() == MoveOutcome.Result.DONE) {
            books.moved(BalanceCommand.inWords(move));
        } else {
            books.note(move.group() + ": " + outcome.reason());
            TimeUnit.NANOSECONDS.sleep(LOOK_EVERY.toNanos());
        }
    }

    /** Ends the business, with a last count. */
    void finish() throws InterruptedException, ExecutionException, TimeoutException {
        business.close();
    }

    @Override
    public void close() {
        ActorSystems.stop(client);
        cluster.close();
    }
}
