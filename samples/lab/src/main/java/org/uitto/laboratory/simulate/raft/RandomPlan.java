package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.testkit.internal.cluster.PlannedCommand;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.world.World;

/**
 * The plan of a run that generates its faults and commands as it goes. A first run records them. A repeated run
 * generates the same ones again, and skips those that its plan lacks.
 */
public final class RandomPlan {
    /** The delay of a skipped command. */
    public static final long NEVER = -1;

    private static final Duration SETTLE_TIME = Duration.ofSeconds(3);

    private final long seed;
    private final Optional<RunPlan> repeated;
    private final Set<PlannedFault> keptFaults = new HashSet<>();
    /** For each client, the time of each turn that is repeated. */
    private final Map<Integer, NavigableMap<Integer, Long>> keptTurns = new HashMap<>();

    private final List<PlannedFault> faults = new ArrayList<>();
    private final List<PlannedCommand> commands = new ArrayList<>();

    private RandomPlan(long seed, Optional<RunPlan> repeated) {
        this.seed = seed;
        this.repeated = repeated;
        repeated.ifPresent(plan -> {
            plan.faults().forEach(fault -> keptFaults.add(fault.numbered(0)));
            plan.commands().forEach(command -> turnsOf(command.client()).put(command.turn(), command.atNanos()));
        });
    }

    /** Returns a plan that records everything that {@code seed} generates. */
    public static RandomPlan of(long seed) {
        return new RandomPlan(seed, Optional.empty());
    }

    /** Returns a plan that repeats only what {@code plan} contains. */
    public static RandomPlan repeating(RunPlan plan) {
        return new RandomPlan(plan.seed(), Optional.of(plan));
    }

    private NavigableMap<Integer, Long> turnsOf(int client) {
        return keptTurns.computeIfAbsent(client, _ -> new TreeMap<>());
    }

    public World world() {
        return World.ofSeed(seed, repeated.map(RunPlan::interleaving).orElse(0));
    }

    boolean isRough() {
        return repeated.map(RunPlan::isRough).orElse(true);
    }

    /**
     * Returns the length of the fault period: {@code max}, or less if the repeated plan and the time for its effects
     * end earlier.
     */
    public Duration faultPeriod(Duration max) {
        return repeated.map(plan -> Duration.ofNanos(plan.lastNanos()).plus(SETTLE_TIME))
                .filter(needed -> needed.compareTo(max) < 0)
                .orElse(max);
    }

    /** Records a newly generated, unnumbered fault, and returns whether to inject it. */
    boolean admit(PlannedFault fault) {
        if (repeated.isEmpty()) {
            faults.add(fault.numbered(faults.size() + 1));
        }
        return repeated.isEmpty() || keptFaults.contains(fault);
    }

    /** Returns the crashes at crash points that are to be repeated; empty in a first run. */
    Optional<List<PlannedFault>> crashPointFaults() {
        return repeated.map(plan -> plan.faults().stream()
                .filter(fault -> Fault.CRASH_POINTS.contains(fault.kind()))
                .toList());
    }

    /**
     * Returns a client's delay before its next command: 0 in a first run; otherwise the delay until its recorded time,
     * or {@link #NEVER}.
     */
    public long waitNanos(int client, int turn, long nowNanos) {
        if (repeated.isEmpty()) {
            commands.add(new PlannedCommand(
                    commands.size() + 1, client, turn, nowNanos, false, PlannedCommand.Mode.ASK_AND_WAIT));
            return 0;
        }
        Long before = turnsOf(client).get(turn);
        return before == null ? NEVER : Math.max(0, before - nowNanos);
    }

    /** Returns whether {@code client} sends nothing after {@code turn}; 0 means before its first turn. */
    public boolean isFinished(int client, int turn) {
        return repeated.isPresent() && turnsOf(client).higherKey(turn) == null;
    }

    /** Returns the recorded or repeated plan. */
    public RunPlan plan(int nodeCount) {
        return repeated.orElseGet(() -> new RunPlan(seed, 0, true, nodeCount, commands, faults));
    }
}
