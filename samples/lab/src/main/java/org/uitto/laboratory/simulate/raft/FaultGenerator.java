package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.CrashableNode.CrashPolicy;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.FaultMix;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.World;

/**
 * Generates the random faults of one Raft simulation: their kinds, frequency and times. Each run has its own mix,
 * because all faults at once hide bugs that a few would expose (Groce and others, "Swarm testing", 2012).
 */
public final class FaultGenerator {
    private final World world;
    private final SingleGroupCluster cluster;
    private final List<NodeId> nodes;
    private final FaultInjector faults;
    private final RandomPlan plan;
    private final SeededRandom random;
    private final FaultMix mix;
    private final double crashAtDecision;
    private final double crashOfYoungLeader;
    private final double crashAtEffect;
    private final SeededRandom noticeRandom;
    private final double noticeProbability;
    private final double falseNoticeProbability;
    private final long maxPauseMillis;
    private final Intensity intensity;

    /** The intensity of the faults. */
    public enum Intensity {
        /** Frequent faults that expose the most bugs, even if clients make little progress. */
        FIERCE,
        /** A fault every few seconds, so that most client operations have a known outcome. */
        MILD
    }

    /**
     * Creates a generator.
     *
     * @param plan records each generated fault, and may veto it
     */
    public FaultGenerator(SingleGroupCluster cluster, FaultInjector faults, RandomPlan plan, Intensity intensity) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.faults = faults;
        this.plan = plan;
        this.intensity = intensity;
        this.random = world.random("nemesis");
        this.noticeRandom = world.random("news of crashes");
        this.noticeProbability = noticeRandom.chance(0.5) ? noticeRandom.below(101) / 100.0 : 0;
        this.falseNoticeProbability = noticeRandom.chance(0.3) ? noticeRandom.below(30) / 100.0 : 0;
        this.mix = new FaultMix(random, nodes.size());
        for (Fault fault : Fault.values()) {
            if (fault == Fault.SET_BACK_DISK) {
                mix.add(fault, faults.losses().weight());
            } else if (!Fault.CRASH_POINTS.contains(fault) && !Fault.ADMINISTRATIVE.contains(fault)) {
                mix.add(fault, random.chance(0.5) ? random.below(100) : 0);
            }
        }
        mix.add(Fault.CRASH, 1); // So that every run has some fault.
        double frequency = intensity == Intensity.MILD ? 0.05 : 1;
        this.crashAtDecision = random.chance(0.5) ? frequency * random.below(100) / 10_000.0 : 0;
        this.crashOfYoungLeader = random.chance(0.4) ? random.below(30) / 100.0 : 0;
        this.maxPauseMillis = intensity == Intensity.MILD ? random.between(2_000, 8_000) : random.between(20, 2_000);
        mix.chooseLeaderBias();
        this.crashAtEffect = random.chance(0.3) ? frequency * random.below(100) / 10_000.0 : 0;
        plan.crashPointFaults()
                .ifPresentOrElse(
                        known -> known.forEach(faults::schedule), () -> faults.useCrashPolicies(this::crashPolicyOf));
    }

    public void start() {
        faults.activate(
                plan.isRough(), intensity == Intensity.MILD ? NetworkConditions::milder : UnaryOperator.identity());
        nodes.forEach(node -> world.node(node).onDeath(() -> sendCrashNotices(noticeProbability, node)));
        faults.losses().startTakingCopies(faults::isActive);
        scheduleNext();
    }

    private void scheduleNext() {
        world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> {
            if (faults.isActive()) {
                PlannedFault fault = mix.nextFault(world.nowNanos());
                if (plan.admit(fault)) {
                    faults.inject(fault);
                }
                sendCrashNotices(falseNoticeProbability, nodes.get(noticeRandom.below(nodes.size())));
                scheduleNext();
            }
        });
    }

    /** Notifies each other node of the crash of {@code crashed}, with the given probability and a random delay. */
    private void sendCrashNotices(double probability, NodeId crashed) {
        for (NodeId node : nodes) {
            if (plan.isRough() && !node.equals(crashed) && noticeRandom.chance(probability)) {
                world.after(
                        Duration.ofMillis(noticeRandom.between(0, 30)),
                        () -> cluster.tellRaft(node, new RaftInput.PeerCrashed(crashed)));
            }
        }
    }

    /** Returns the crash policy for the node's next incarnation. */
    private CrashPolicy crashPolicyOf(NodeId node) {
        SeededRandom crashRandom =
                world.random("deaths of " + node + " " + world.node(node).incarnationNumber());
        return (point, isYoungLeader, crashPointNumber) -> {
            boolean isAtEffect = point == Fault.CRASH_AT_SEND || point == Fault.CRASH_AT_WRITE;
            if (isAtEffect && crashAtEffect == 0) {
                return Optional.empty();
            }
            double probability = isAtEffect
                    ? crashAtEffect
                    : isYoungLeader ? Math.max(crashOfYoungLeader, crashAtDecision) : crashAtDecision;
            if (!crashRandom.chance(probability) || !world.node(node).isUp()) {
                return Optional.empty();
            }
            Duration downFor = Duration.ofMillis(crashRandom.between(1, 2_000));
            PlannedFault crash = new PlannedFault(
                    0, point, world.nowNanos(), nodes.indexOf(node), false, 0, downFor, crashPointNumber);
            return Optional.of(crash).filter(plan::admit);
        };
    }
}
