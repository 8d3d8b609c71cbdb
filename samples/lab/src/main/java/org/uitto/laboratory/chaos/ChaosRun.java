package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Polling;
import org.uitto.laboratory.internal.run.Preset;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.laboratory.nemesis.ActiveFault;
import org.uitto.laboratory.nemesis.Fault;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.laboratory.nemesis.NodeAdminRequests;
import org.uitto.laboratory.nemesis.Schedule;
import org.uitto.laboratory.nemesis.Testbed;
import org.uitto.tools.commandline.SettingsRefused;

/** The preset of the chaos command: seeded rounds of faults, and checks of the recorded histories. */
final class ChaosRun implements Preset {
    /**
     * The parameters of a run.
     *
     * @param lasting how long faults are injected
     * @param nemeses the kinds of faults
     * @param nodeCount the number of nodes
     * @param store the system under test: the keyed store as an actor or as entities on disk, the etcd server or the Redis server
     * @param tls whether remoting uses TLS
     * @param seed the seed of the schedule and of the clients' operations
     */
    record Plan(Duration lasting, List<Nemesis> nemeses, int nodeCount, SampleActor store, boolean tls, long seed) {
        Plan {
            nemeses = List.copyOf(nemeses);
        }

        List<SampleActor> actors() {
            return List.of(store, SampleActor.COUNTER);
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

    /** Fewer active entities than keys, so that states are read from the disk. */
    private static final String FOR_DISK_STORE = """
            uitto.entities { store = disk, awake = 4 }
            uitto.store { memory = 32 MiB, min-free-space = 8 MiB }
            """;

    private static final String FOR_REDIS = "include required(classpath(\"redis-node.conf\"))\n";
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    /** Writes the output files of a run. */
    interface Reporter {
        void write(RunOutcome outcome) throws IOException;
    }

    private final Run run;
    private final Plan plan;
    private final Testbed testbed;
    private final Reporter reporter;
    private final ServiceClients clients;
    private final WorkloadClientThreads load;
    private final OrderWorkload pipelined;
    private final ClusterObserver monitor;
    private final List<Nemesis> possible;
    private final Map<Nemesis, String> skipped;
    private final List<FaultRecord> faults = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private int restarts;
    private Optional<String> stall = Optional.empty();
    private Optional<RunOutcome> outcome = Optional.empty();

    private ChaosRun(Run run, Plan plan, Testbed testbed, Map<Nemesis, String> skipped, Reporter reporter) {
        this.run = run;
        this.plan = plan;
        this.testbed = testbed;
        this.reporter = reporter;
        this.skipped = skipped;
        this.possible = plan.nemeses().stream()
                .filter(nemesis -> !skipped.containsKey(nemesis))
                .toList();
        this.clients = ServiceClients.of(plan.store(), run.cluster());
        this.load = new WorkloadClientThreads(run.cluster().clientConfig(), startNanos, clients::access);
        this.pipelined = new OrderWorkload(load.system());
        this.monitor = new ClusterObserver(plan.actors(), run.cluster(), load.system(), startNanos);
    }

    /**
     * Runs {@code plan} and returns the exit code.
     *
     * @throws SettingsRefused if this machine supports none of the nemeses
     */
    static int execute(Plan plan, Consumer<String> out, Reporter reporter) throws InterruptedException, IOException {
        AtomicReference<NodeAdminRequests> operator = new AtomicReference<>();
        String settings = switch (plan.store()) {
            case REDIS -> FOR_REDIS + SETTINGS;
            case KV_ENTITIES -> FOR_DISK_STORE + SETTINGS;
            default -> SETTINGS;
        };
        Map<Nemesis, String> skipped = new EnumMap<>(Nemesis.class);
        Set<Nemesis> prepared = EnumSet.copyOf(plan.nemeses());
        if ((plan.store() == SampleActor.ETCD || plan.store() == SampleActor.REDIS)
                && prepared.remove(Nemesis.NEW_ADDRESS)) {
            skipped.put(
                    Nemesis.NEW_ADDRESS, "the etcd and Redis clients of this command do not detect a vanished host");
        }
        Testbed testbed = Testbed.open(
                NODES.subList(0, plan.nodeCount()),
                prepared,
                plan.actors(),
                new LocalCluster.Options(settings, LocalCluster.Options.QUICK_START_SMALL_HEAP),
                () -> Optional.ofNullable(operator.get()));
        if (plan.tls()) {
            testbed.enableTls();
        }
        prepared.forEach(nemesis -> testbed.missing(nemesis).ifPresent(reason -> skipped.put(nemesis, reason)));
        skipped.forEach((nemesis, reason) -> out.accept("skipped: " + nemesis + ": " + reason));
        if (skipped.keySet().containsAll(plan.nemeses())) {
            testbed.close();
            throw new SettingsRefused("None of these nemeses is supported on this machine: " + plan.nemeses());
        }
        return Run.execute(testbed.cluster(), out, run -> {
            ChaosRun chaos = new ChaosRun(run, plan, testbed, skipped, reporter);
            operator.set(new MembershipChanger(run.cluster(), chaos.load.system(), chaos.monitor));
            return chaos;
        });
    }

    @Override
    public void startWorkload() throws InterruptedException {
        run.log("seed " + plan.seed() + ": " + testbed.nodes().size() + " nodes, " + possible);
        if (await(monitor::isHealthy)) {
            clients.start();
        } else {
            stall = Optional.of("the nodes did not elect a leader at startup: " + monitor.describe());
        }
        load.start(plan.seed());
        pipelined.start();
    }

    @Override
    public void injectFaults() throws InterruptedException {
        Schedule schedule = new Schedule(plan.seed(), possible);
        long endOfFaultsNanos = now() + plan.lasting().toNanos();
        while (stall.isEmpty() && now() < endOfFaultsNanos && !run.cluster().isClosed()) {
            round(schedule.next());
        }
    }

    @Override
    public Verdict check() throws InterruptedException {
        load.stop();
        long endNanos = now();
        run.log("stopping the clients");
        PropertyCheckResult order = pipelined.finish();
        List<PropertyCheckResult> checks = checkHistories();
        checks.add(order);
        RunOutcome result = new RunOutcome(
                plan,
                testbed.nodes(),
                endNanos,
                load.storeOperations(),
                load.counterOperations(),
                faults,
                skipped,
                monitor.history(),
                checks);
        outcome = Optional.of(result);
        if (!run.cluster().isClosed()) {
            run.print("faults: " + result.faultCounts());
            checks.forEach(
                    check -> run.print((check.isOk() ? "ok: " : "VIOLATED: ") + check.name() + ": " + check.detail()));
        }
        return result.verdict();
    }

    @Override
    public void report() throws IOException {
        reporter.write(outcome.orElseThrow());
    }

    private List<PropertyCheckResult> checkHistories() throws InterruptedException {
        stall = stall.or(() -> run.cluster().unexpectedExit());
        boolean healthy = await(monitor::isHealthy);
        List<PropertyCheckResult> ofService =
                healthy ? clients.checks() : List.of(); // No client writes after this point.
        boolean settled = healthy && await(() -> monitor.isHealthy() && monitor.haveAppliedTheSame());
        load.readAllKeys();
        OptionalLong counter = load.readCounter();
        boolean identical = settled && await(() -> monitor.haveAppliedTheSame() && monitor.haveTheSameState());
        List<PropertyCheckResult> checks = new ArrayList<>(List.of(
                HistoryPropertyChecks.linearizable(load.storeOperations()),
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(load.storeOperations()),
                HistoryPropertyChecks.counterIsExact(load.counterOperations(), counter),
                new PropertyCheckResult(
                        "replicas are alike",
                        identical,
                        identical ? "the same entries applied, equal checksums of both states" : monitor.describe()),
                HistoryPropertyChecks.recovers(faults, restarts, stall.or(() -> invariantViolation(testbed)))));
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

    private void round(Schedule.Round round) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(round.quiet().toNanos());
        stall = run.cluster().unexpectedExit();
        if (stall.isPresent()) {
            return;
        }
        List<Long> startTimes = new ArrayList<>();
        List<ActiveFault> active = new ArrayList<>();
        for (Fault fault : round.faults()) {
            startTimes.add(now());
            ActiveFault injected = fault.inject(testbed, monitor.leader());
            run.log(injected.nemesis() + ": " + injected.description());
            active.add(injected);
        }
        TimeUnit.NANOSECONDS.sleep(round.lasting().toNanos());
        for (int i = active.size() - 1; i >= 0; i--) {
            active.get(i).undo().run();
        }
        awaitRecovery(startTimes, active);
    }

    private void awaitRecovery(List<Long> startTimes, List<ActiveFault> undone) throws InterruptedException {
        long endNanos = now();
        boolean healthy =
                await(monitor::isHealthy, undone.stream().anyMatch(fault -> fault.nemesis() == Nemesis.FAILING_FSYNC));
        long healthyNanos = now();
        for (int i = 0; i < undone.size(); i++) {
            ActiveFault each = undone.get(i);
            faults.add(new FaultRecord(each.nemesis(), each.description(), startTimes.get(i), endNanos, healthyNanos));
        }
        if (healthy) {
            run.log(String.format(Locale.ROOT, "healthy again after %.1f s", (healthyNanos - endNanos) / 1e9));
        } else {
            stall = Optional.of("not healthy " + Run.TIMEOUT.toSeconds() + " s after the end of "
                    + undone.stream().map(ActiveFault::description).toList() + ": " + monitor.describe());
        }
    }

    private boolean await(BooleanSupplier condition) throws InterruptedException {
        return await(condition, false);
    }

    /**
     * Waits for {@code condition}, and meanwhile restarts processes that have exited, as a service manager would.
     *
     * @param restartsHalted whether to restart halted nodes too. Only a failed fsync requires that; after any other fault,
     *     a replica must recover inside its process
     */
    private boolean await(BooleanSupplier condition, boolean restartsHalted) throws InterruptedException {
        long deadlineNanos = now() + Run.TIMEOUT.toNanos();
        long minPollCount = monitor.pollCount() + 2;
        while (monitor.pollCount() < minPollCount || !condition.getAsBoolean()) {
            if (now() > deadlineNanos || testbed.cluster().isClosed()) {
                return false;
            }
            for (String node : testbed.nodes()) {
                if (!testbed.cluster().isRunning(node)) {
                    run.log("node " + node + " has exited; restarting it");
                    restarts++;
                    testbed.start(node);
                } else if (restartsHalted && monitor.pollCount() >= minPollCount && monitor.hasHalted(node)) {
                    run.log("node " + node + " has halted; restarting it");
                    restarts++;
                    testbed.restart(node);
                    minPollCount = monitor.pollCount() + 2;
                }
            }
            TimeUnit.NANOSECONDS.sleep(Polling.INTERVAL.toNanos());
        }
        return true;
    }

    private long now() {
        return System.nanoTime() - startNanos;
    }

    @Override
    public void close() {
        monitor.close();
        load.close();
        clients.close();
    }
}
