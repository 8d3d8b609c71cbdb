package org.uitto.laboratory.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Preset;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;

/** The preset of the queue: kills leaders under producers and workers. */
final class QueueRun implements Preset {
    /** The parameters of a run. */
    record Plan(int kills, int producers, int workers) {}

    private static final Duration JOB_INTERVAL = Duration.ofMillis(2);
    private static final int KILLS_PER_REPORT = 10;
    private static final int VIOLATIONS_SHOWN = 20;

    private final Run run;
    private final Plan plan;
    private final QueueClients clients;

    /** The times from each kill to the next successful addition. */
    private final List<Duration> failovers = new ArrayList<>();

    QueueRun(Run run, Plan plan) {
        this.run = run;
        this.plan = plan;
        this.clients = new QueueClients(
                run.cluster().nodes().stream().map(run.cluster()::redis).toList());
    }

    static LocalCluster newCluster() {
        return LocalCluster.create(
                SampleActor.REDIS, new LocalCluster.Options("""
                    include required(classpath("redis-node.conf"))
                    uitto.snapshot { after-log-bytes = 1 MiB, retained-log-bytes = 256 KiB }
                    # Without pages a node starts with much less work.
                    uitto-web.addresses = null
                    uitto-web.addresses {}
                    """, LocalCluster.Options.QUICK_START_SMALL_HEAP));
    }

    @Override
    public void startWorkload() throws InterruptedException, TimeoutException {
        run.awaitLeader(SampleActor.REDIS);
        clients.start(plan.producers(), JOB_INTERVAL, plan.workers());
    }

    @Override
    public void injectFaults() throws InterruptedException, TimeoutException {
        QueueChecker checker = clients.checker();
        for (int i = 1; i <= plan.kills() && checker.violations(false).isEmpty(); i++) {
            String leader = run.awaitLeader(SampleActor.REDIS);
            run.cluster().kill(leader);
            long killedAtNanos = System.nanoTime();
            QueueChecker.JobId last = checker.lastAdded();
            long done = checker.done();
            run.await(
                    "no job was added after the leader was killed",
                    () -> checker.lastAdded().compareTo(last) > 0);
            failovers.add(Duration.ofNanos(System.nanoTime() - killedAtNanos));
            run.cluster().start(leader);
            run.await("no job was completed after the leader was killed", () -> checker.done() > done);
            if (i % KILLS_PER_REPORT == 0) {
                run.print(i + " kills: " + checker);
            }
        }
    }

    @Override
    public Verdict check() throws InterruptedException {
        List<String> violations = clients.finish();
        violations.stream().limit(VIOLATIONS_SHOWN).forEach(run::print);
        String figures =
                "kills=" + failovers.size() + " " + clients.counts() + " " + Verdict.failoverFigures(failovers);
        return new Verdict("VIOLATED", figures, violations);
    }

    @Override
    public void close() {
        clients.close();
    }
}
