package org.uitto.testkit;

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

/**
 * The plan of a run that draws as it goes: written down as it is drawn; or, when the run is repeated, what of it is to happen
 * again. A repeated run draws the same once more and leaves out what its plan lacks.
 */
final class RandomPlan {
    /** The wait for what is left out. */
    static final long NEVER = -1;

    private static final Duration TIME_TO_SHOW = Duration.ofSeconds(3);

    private final long seed;
    private final Optional<RunPlan> repeated;
    private final Set<PlannedFault> keptFaults = new HashSet<>();
    /** When each client took each of the turns that it takes again. */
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

    /** All that {@code seed} will draw. */
    static RandomPlan of(long seed) {
        return new RandomPlan(seed, Optional.empty());
    }

    /** What {@code plan} has of it. */
    static RandomPlan again(RunPlan plan) {
        return new RandomPlan(plan.seed(), Optional.of(plan));
    }

    private NavigableMap<Integer, Long> turnsOf(int client) {
        return keptTurns.computeIfAbsent(client, first -> new TreeMap<>());
    }

    World world() {
        return World.ofSeed(seed, repeated.map(RunPlan::lot).orElse(0));
    }

    boolean isRough() {
        return repeated.map(RunPlan::isRough).orElse(true);
    }

    /** How long faults strike: {@code most}, or until what is repeated of it is over and had time to show. */
    Duration trouble(Duration most) {
        return repeated.map(plan -> Duration.ofNanos(plan.lastNanos()).plus(TIME_TO_SHOW))
                .filter(least -> least.compareTo(most) < 0)
                .orElse(most);
    }

    /** Whether {@code fault}, which was just drawn and has no number yet, is to strike. */
    boolean has(PlannedFault fault) {
        if (repeated.isEmpty()) {
            faults.add(fault.numbered(faults.size() + 1));
        }
        return repeated.isEmpty() || keptFaults.contains(fault);
    }

    /** The faults of a moment that are to strike again; empty if they are drawn. */
    Optional<List<PlannedFault>> ofMoments() {
        return repeated.map(plan -> plan.faults().stream()
                .filter(fault -> Fault.CRASH_POINTS.contains(fault.kind()))
                .toList());
    }

    /** How long a client whose turn it is waits until it asks: it does at once, or when it did before, or {@link #NEVER}. */
    long waitNanos(int client, int turn, long nowNanos) {
        if (repeated.isEmpty()) {
            commands.add(new PlannedCommand(commands.size() + 1, client, turn, nowNanos, false));
            return 0;
        }
        Long before = turnsOf(client).get(turn);
        return before == null ? NEVER : Math.max(0, before - nowNanos);
    }

    /** Whether {@code client} asks for nothing more after {@code turn}; 0 is before its first. */
    boolean isOver(int client, int turn) {
        return repeated.isPresent() && turnsOf(client).higherKey(turn) == null;
    }

    /** What was drawn, or is repeated. */
    RunPlan plan(int nodeCount) {
        return repeated.orElseGet(() -> new RunPlan(seed, 0, true, nodeCount, commands, faults));
    }
}
