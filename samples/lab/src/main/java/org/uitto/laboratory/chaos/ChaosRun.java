package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.nemesis.ActiveFault;
import org.uitto.laboratory.nemesis.Fault;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.laboratory.nemesis.NodeAdminRequests;
import org.uitto.laboratory.nemesis.Schedule;
import org.uitto.laboratory.nemesis.Testbed;
import org.uitto.tools.commandline.SettingsRefused;

/** One run of the chaos command. Used by one thread. */
final class ChaosRun {
    /**
     * The parameters of a run.
     *
     * @param lasting how long faults are injected
     * @param nemeses the kinds of faults
     * @param nodeCount the number of nodes
     * @param store the system under test: the keyed store, the etcd server or the Redis server
     * @param seed the seed of the schedule and of the clients' operations
     */
    record Plan(Duration lasting, List<Nemesis> nemeses, int nodeCount, SampleActor store, long seed) {
        Plan {
            nemeses = List.copyOf(nemeses);
        }
    }

    /**
     * Small segments and frequent snapshots, so that a full disk, log compaction and snapshot installation all occur
     * within seconds.
     */
    private static final String SETTINGS = """
            uitto.journal { segment-size = 128 KiB, reserve = 8 MiB }
            uitto.snapshot-store.reserve = 8 MiB
            uitto.snapshot { after-log-bytes = 512 KiB, retained-log-bytes = 64 KiB }
            """;

    private static final String FOR_REDIS = "include required(classpath(\"redis-node.conf\"))\n";
    private static final List<String> JAVA_OPTIONS = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
    private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Plan plan;
    private final Consumer<String> out;
    private final Map<Nemesis, String> skipped = new EnumMap<>(Nemesis.class);
    private final List<FaultRecord> faults = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private Optional<ClusterObserver> observer = Optional.empty();
    private Optional<NodeAdminRequests> operator = Optional.empty();
    private Optional<String> stall = Optional.empty();

    /** @param out receives progress lines */
    ChaosRun(Plan plan, Consumer<String> out) {
        this.plan = plan;
        this.out = out;
    }

    /**
     * Runs the plan.
     *
     * @throws SettingsRefused if this machine supports none of the nemeses
     */
    RunOutcome run() throws InterruptedException {
        LocalCluster.Options options = new LocalCluster.Options(
                plan.store() == SampleActor.REDIS ? FOR_REDIS + SETTINGS : SETTINGS, JAVA_OPTIONS);
        List<SampleActor> actors = List.of(plan.store(), SampleActor.COUNTER);
        try (Testbed testbed = Testbed.open(
                NODES.subList(0, plan.nodeCount()), EnumSet.copyOf(plan.nemeses()), actors, options, () -> operator)) {
            List<Nemesis> possible = possible(testbed);
            testbed.nodes().forEach(testbed::start);
            try (ServiceClients clients = ServiceClients.of(plan.store(), testbed.cluster());
                    WorkloadClientThreads load =
                            new WorkloadClientThreads(testbed.cluster().clientConfig(), startNanos, clients::access);
                    ClusterObserver monitor =
                            new ClusterObserver(actors, testbed.cluster(), load.system(), startNanos)) {
                observer = Optional.of(monitor);
                operator = Optional.of(new MembershipChanger(testbed.cluster(), load.system(), monitor));
                return run(testbed, clients, load, monitor, possible);
            }
        }
    }

    private List<Nemesis> possible(Testbed testbed) {
        List<Nemesis> possible = new ArrayList<>();
        for (Nemesis nemesis : plan.nemeses()) {
            testbed.missing(nemesis)
                    .ifPresentOrElse(reason -> skipped.put(nemesis, reason), () -> possible.add(nemesis));
        }
        skipped.forEach((nemesis, reason) -> out.accept("skipped: " + nemesis + ": " + reason));
        if (possible.isEmpty()) {
            throw new SettingsRefused("None of these nemeses is supported on this machine: " + plan.nemeses());
        }
        return possible;
    }

    private RunOutcome run(
            Testbed testbed,
            ServiceClients clients,
            WorkloadClientThreads load,
            ClusterObserver monitor,
            List<Nemesis> possible)
            throws InterruptedException {
        log("seed " + plan.seed() + ": " + testbed.nodes().size() + " nodes, " + possible);
        if (!await(testbed, HEALTH_TIMEOUT, monitor::isHealthy)) {
            stall = Optional.of("the nodes did not elect a leader at startup: " + monitor.describe());
        } else {
            clients.start();
        }
        load.start(plan.seed());
        OrderWorkload pipelined = new OrderWorkload(load.system());
        Schedule schedule = new Schedule(plan.seed(), possible);
        long endOfFaultsNanos = now() + plan.lasting().toNanos();
        while (stall.isEmpty() && now() < endOfFaultsNanos && !testbed.cluster().isClosed()) {
            round(testbed, monitor, schedule.next());
        }
        load.stop();
        long endNanos = now();
        log("stopping the clients");
        PropertyCheckResult order = pipelined.finish();
        List<PropertyCheckResult> checks = check(testbed, clients, load, monitor);
        checks.add(order);
        if (testbed.cluster().isClosed()) {
            throw new InterruptedException("the run was interrupted");
        } else if (!checks.stream().allMatch(PropertyCheckResult::isOk)) {
            out.accept(testbed.cluster().lastOutput());
        }
        return new RunOutcome(
                plan,
                testbed.nodes(),
                endNanos,
                load.storeOperations(),
                load.counterOperations(),
                faults,
                skipped,
                monitor.history(),
                checks);
    }

    private List<PropertyCheckResult> check(
            Testbed testbed, ServiceClients clients, WorkloadClientThreads load, ClusterObserver monitor)
            throws InterruptedException {
        stall = stall.or(() -> unexpectedExit(testbed));
        boolean healthy = await(testbed, HEALTH_TIMEOUT, monitor::isHealthy);
        List<PropertyCheckResult> ofService =
                healthy ? clients.checks() : List.of(); // No client writes after this point.
        boolean settled =
                healthy && await(testbed, HEALTH_TIMEOUT, () -> monitor.isHealthy() && monitor.haveAppliedTheSame());
        load.readAllKeys();
        OptionalLong counter = load.readCounter();
        boolean identical = settled
                && await(testbed, HEALTH_TIMEOUT, () -> monitor.haveAppliedTheSame() && monitor.haveTheSameState());
        List<PropertyCheckResult> checks = new ArrayList<>(List.of(
                HistoryPropertyChecks.linearizable(load.storeOperations()),
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(load.storeOperations()),
                HistoryPropertyChecks.counterIsExact(load.counterOperations(), counter),
                new PropertyCheckResult(
                        "replicas are alike",
                        identical,
                        identical ? "the same entries applied, equal checksums of both states" : monitor.describe()),
                HistoryPropertyChecks.recovers(faults.size(), stall.or(() -> invariantViolation(testbed)))));
        checks.addAll(ofService);
        return checks;
    }

    /**
     * Searches the nodes' output, because a node may have halted on an invariant violation and be healthy after a
     * restart.
     */
    private static Optional<String> invariantViolation(Testbed testbed) {
        return testbed.nodes().stream()
                .flatMap(node ->
                        InvariantViolations.loggedBy(node, testbed.cluster().outputOf(node)).stream())
                .findFirst();
    }

    private static Optional<String> unexpectedExit(Testbed testbed) {
        return testbed.nodes().stream()
                .filter(node -> !testbed.cluster().isRunning(node))
                .findFirst()
                .map(node -> "the process of node " + node + " exited unexpectedly");
    }

    private void round(Testbed testbed, ClusterObserver monitor, Schedule.Round round) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(round.quiet().toNanos());
        stall = unexpectedExit(testbed);
        if (stall.isPresent()) {
            return;
        }
        List<Long> startTimes = new ArrayList<>();
        List<ActiveFault> active = new ArrayList<>();
        for (Fault fault : round.faults()) {
            startTimes.add(now());
            ActiveFault injected = fault.inject(testbed, monitor.leader());
            log(injected.nemesis() + ": " + injected.description());
            active.add(injected);
        }
        TimeUnit.NANOSECONDS.sleep(round.lasting().toNanos());
        for (int i = active.size() - 1; i >= 0; i--) {
            active.get(i).undo().run();
        }
        awaitRecovery(testbed, monitor, startTimes, active);
    }

    private void awaitRecovery(
            Testbed testbed, ClusterObserver monitor, List<Long> startTimes, List<ActiveFault> undone)
            throws InterruptedException {
        long endNanos = now();
        boolean healthy = await(testbed, HEALTH_TIMEOUT, monitor::isHealthy);
        long healthyNanos = now();
        for (int i = 0; i < undone.size(); i++) {
            ActiveFault each = undone.get(i);
            faults.add(new FaultRecord(
                    each.nemesis(), each.description(), each.nodes(), startTimes.get(i), endNanos, healthyNanos));
        }
        if (healthy) {
            log("healthy again after %.1f s".formatted((healthyNanos - endNanos) / 1e9));
        } else {
            stall = Optional.of("not healthy " + HEALTH_TIMEOUT.toSeconds() + " s after the end of "
                    + undone.stream().map(ActiveFault::description).toList() + ": " + monitor.describe());
        }
    }

    /** Waits for {@code condition}, and meanwhile restarts nodes that have exited or halted, as an operator would. */
    private boolean await(Testbed testbed, Duration timeout, BooleanSupplier condition) throws InterruptedException {
        ClusterObserver monitor = observer.orElseThrow();
        long deadlineNanos = now() + timeout.toNanos();
        long minPollCount = monitor.pollCount() + 2;
        while (monitor.pollCount() < minPollCount || !condition.getAsBoolean()) {
            if (now() > deadlineNanos || testbed.cluster().isClosed()) {
                return false;
            }
            for (String node : testbed.nodes()) {
                if (!testbed.cluster().isRunning(node)) {
                    testbed.start(node);
                } else if (monitor.pollCount() >= minPollCount && monitor.hasHalted(node)) {
                    log("node " + node + " has halted; restarting it");
                    testbed.restart(node);
                    minPollCount = monitor.pollCount() + 2;
                }
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    private long now() {
        return System.nanoTime() - startNanos;
    }

    private void log(String line) {
        out.accept("[%6.1f s] %s".formatted(now() / 1e9, line));
    }
}
