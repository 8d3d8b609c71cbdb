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
import org.uitto.laboratory.queue.Connection.Refusal;

/** One run of the queue command: kills leaders under producers and workers. Used by one thread. */
final class QueueRun implements AutoCloseable {
    /** What is asked for. */
    record Plan(int kills, int producers, int workers) {}

    /**
     * What came of it.
     *
     * @param violations what should not be; none if all is well
     * @param failovers from each kill until something new was added, the shortest first
     */
    record Outcome(List<String> violations, QueueChecker witness, List<Duration> failovers) {
        boolean isOk() {
            return violations.isEmpty();
        }

        /** One line for people and scripts. */
        @Override
        public String toString() {
            int count = failovers.size();
            return "verdict: " + (isOk() ? "ok" : "VIOLATED") + " kills=" + count + " " + witness
                    + " failover-p50-ms="
                    + (count == 0 ? 0 : failovers.get(count / 2).toMillis())
                    + " failover-max-ms="
                    + (count == 0 ? 0 : failovers.get(count - 1).toMillis());
        }
    }

    private static final Duration BETWEEN_JOBS = Duration.ofMillis(2);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);
    private static final long LOOK_EVERY_MILLIS = 25;
    private static final int SAY_EVERY = 10;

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

    /** @throws TimeoutException if the queue stands still */
    Outcome run() throws InterruptedException, IOException, TimeoutException {
        cluster.startAll();
        await("the nodes did not find a leader", () -> leader().isPresent());
        List<Duration> failovers = new ArrayList<>();
        try (QueueClients clients =
                new QueueClients(cluster.nodes().stream().map(cluster::redis).toList())) {
            QueueChecker witness = clients.witness();
            clients.start(plan.producers(), BETWEEN_JOBS, plan.workers());
            for (int i = 1; i <= plan.kills() && witness.violations(false).isEmpty(); i++) {
                failovers.add(kill(witness));
                if (i % SAY_EVERY == 0) {
                    out.accept(i + " kills: " + witness);
                }
            }
            Collections.sort(failovers);
            return new Outcome(clients.finish(), witness, failovers);
        } catch (TimeoutException e) {
            out.accept(cluster.lastOutput());
            throw e;
        }
    }

    /** Kills the leader, and brings it back when the others go on. Gives how long that took. */
    private Duration kill(QueueChecker witness) throws InterruptedException, TimeoutException {
        await("the nodes did not find a leader", () -> leader().isPresent());
        String leader = leader().orElse(cluster.nodes().get(0));
        cluster.kill(leader);
        long killedAtNanos = System.nanoTime();
        QueueChecker.JobId last = witness.lastAdded();
        long done = witness.done();
        await("nothing was added after a kill", () -> witness.lastAdded().compareTo(last) > 0);
        Duration took = Duration.ofNanos(System.nanoTime() - killedAtNanos);
        cluster.start(leader);
        await("nothing was done after a kill", () -> witness.done() > done);
        return took;
    }

    /** Who leads, if all nodes are there and know it. */
    private Optional<String> leader() {
        Map<String, List<String>> roles = cluster.nodes().stream().collect(Collectors.groupingBy(this::roleOf));
        List<String> leaders = roles.getOrDefault("master", List.of());
        int others = roles.getOrDefault("slave", List.of()).size();
        return leaders.size() == 1 && others == cluster.nodes().size() - 1
                ? Optional.of(leaders.get(0))
                : Optional.empty();
    }

    /** What {@code node} says it is; nothing if it does not answer. */
    private String roleOf(String node) {
        try (Connection connection = new Connection(cluster.redis(node), ANSWER_WITHIN)) {
            Object role = connection.call(List.of("ROLE"));
            return role instanceof Refusal ? "" : ((List<?>) role).get(0).toString();
        } catch (IOException e) {
            return "";
        }
    }

    private static void await(String otherwise, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > PATIENCE.toNanos()) {
                throw new TimeoutException(otherwise + ", within " + PATIENCE.toMinutes() + " minutes");
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
