package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.queue.Connection.ErrorReply;

/** One run of the queue command: kills leaders under producers and workers. Used by one thread. */
final class QueueRun implements AutoCloseable {
    /** The parameters of a run. */
    record Plan(int kills, int producers, int workers) {}

    /**
     * The result of a run.
     *
     * @param violations the violated properties; empty on success
     * @param failovers the times from each kill to the next successful addition, shortest first
     */
    record Outcome(List<String> violations, QueueChecker checker, List<Duration> failovers) {
        boolean isOk() {
            return violations.isEmpty();
        }

        /** Returns the verdict line, for people and scripts. */
        @Override
        public String toString() {
            int count = failovers.size();
            return "verdict: " + (isOk() ? "ok" : "VIOLATED") + " kills=" + count + " " + checker
                    + " failover-p50-ms="
                    + (count == 0 ? 0 : failovers.get(count / 2).toMillis())
                    + " failover-max-ms="
                    + (count == 0 ? 0 : failovers.get(count - 1).toMillis());
        }
    }

    private static final Duration JOB_INTERVAL = Duration.ofMillis(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 25;
    private static final int KILLS_PER_REPORT = 10;

    private final Plan plan;
    private final Consumer<String> out;
    private final LocalCluster cluster = LocalCluster.create(
            SampleActor.REDIS,
            new LocalCluster.Options("""
                    include required(classpath("redis-node.conf"))
                    uitto.snapshot { after-log-bytes = 1 MiB, retained-log-bytes = 256 KiB }
                    # Without pages a node starts with much less work.
                    uitto-web.addresses = null
                    uitto-web.addresses {}
                    """, List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")));

    QueueRun(Plan plan, Consumer<String> out) {
        this.plan = plan;
        this.out = out;
    }

    /** @throws TimeoutException if the queue stalls */
    Outcome run() throws InterruptedException, IOException, TimeoutException {
        cluster.startAll();
        await("the nodes did not elect a leader", () -> leader().isPresent());
        List<Duration> failovers = new ArrayList<>();
        try (QueueClients clients =
                new QueueClients(cluster.nodes().stream().map(cluster::redis).toList())) {
            QueueChecker checker = clients.checker();
            clients.start(plan.producers(), JOB_INTERVAL, plan.workers());
            for (int i = 1; i <= plan.kills() && checker.violations(false).isEmpty(); i++) {
                failovers.add(kill(checker));
                if (i % KILLS_PER_REPORT == 0) {
                    out.accept(i + " kills: " + checker);
                }
            }
            Collections.sort(failovers);
            return new Outcome(clients.finish(), checker, failovers);
        } catch (TimeoutException e) {
            out.accept(cluster.lastOutput());
            throw e;
        }
    }

    /** Kills the leader, restarts it after the failover, and returns the failover time. */
    private Duration kill(QueueChecker checker) throws InterruptedException, TimeoutException {
        await("the nodes did not elect a leader", () -> leader().isPresent());
        String leader = leader().orElse(cluster.nodes().get(0));
        cluster.kill(leader);
        long killedAtNanos = System.nanoTime();
        QueueChecker.JobId last = checker.lastAdded();
        long done = checker.done();
        await(
                "no job was added after the leader was killed",
                () -> checker.lastAdded().compareTo(last) > 0);
        Duration took = Duration.ofNanos(System.nanoTime() - killedAtNanos);
        cluster.start(leader);
        await("no job was completed after the leader was killed", () -> checker.done() > done);
        return took;
    }

    /** Returns the leader, if all nodes are up and exactly one reports being the master. */
    private Optional<String> leader() {
        Map<String, List<String>> roles = cluster.nodes().stream().collect(Collectors.groupingBy(this::roleOf));
        List<String> leaders = roles.getOrDefault("master", List.of());
        int others = roles.getOrDefault("slave", List.of()).size();
        return leaders.size() == 1 && others == cluster.nodes().size() - 1
                ? Optional.of(leaders.get(0))
                : Optional.empty();
    }

    /** Returns the role that {@code node} reports; empty if it does not reply. */
    private String roleOf(String node) {
        try (Connection connection = new Connection(cluster.redis(node), REPLY_TIMEOUT)) {
            Object role = connection.call(List.of("ROLE"));
            return role instanceof ErrorReply ? "" : ((List<?>) role).get(0).toString();
        } catch (IOException e) {
            return "";
        }
    }

    private static void await(String failureMessage, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new TimeoutException(failureMessage + ", within " + TIMEOUT.toMinutes() + " minutes");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
