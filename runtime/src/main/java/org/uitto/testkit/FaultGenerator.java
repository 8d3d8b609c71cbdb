package org.uitto.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.uitto.log.NodeId;
import org.uitto.testkit.CrashableNode.Fate;

/**
 * Draws what goes wrong in one run of Raft's search: which faults, how often and when. Each run has its own mix, since all
 * faults at once hide what a few would show (Groce and others, "Swarm testing", 2012).
 */
final class FaultGenerator {
    private final World world;
    private final SimulatedCluster cluster;
    private final List<NodeId> nodes;
    private final FaultInjector faults;
    private final RandomPlan plan;
    private final SeededRandom random;
    private final FaultMix mix;
    private final double crashAtDecision;
    private final double crashOfYoungLeader;
    private final double crashAtEffect;
    private final SeededRandom news;
    private final double toldOfCrash;
    private final double toldWrongly;
    private final long maxPauseMillis;
    private final Temper temper;

    /** How hard it strikes. */
    enum Temper {
        /** As hard and as often as it shows the most, whatever the clients still get done. */
        FIERCE,
        /** Every few seconds, so that most of what clients ask for comes to a known end. */
        MILD
    }

    /** @param plan is told what is drawn, and may want only some of it */
    FaultGenerator(SimulatedCluster cluster, FaultInjector faults, RandomPlan plan, Temper temper) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.faults = faults;
        this.plan = plan;
        this.temper = temper;
        this.random = world.random("nemesis");
        this.news = world.random("news of crashes");
        this.toldOfCrash = news.chance(0.5) ? news.below(101) / 100.0 : 0;
        this.toldWrongly = news.chance(0.3) ? news.below(30) / 100.0 : 0;
        this.mix = new FaultMix(random, nodes.size());
        for (Fault fault : Fault.values()) {
            if (fault == Fault.SET_BACK_DISK) {
                mix.add(fault, faults.losses().weight());
            } else if (!Fault.OF_A_MOMENT.contains(fault) && !Fault.BY_ORDER.contains(fault)) {
                mix.add(fault, random.chance(0.5) ? random.below(100) : 0);
            }
        }
        mix.add(Fault.CRASH, 1); // So that something strikes in any run.
        double often = temper == Temper.MILD ? 0.05 : 1;
        this.crashAtDecision = random.chance(0.5) ? often * random.below(100) / 10_000.0 : 0;
        this.crashOfYoungLeader = random.chance(0.4) ? random.below(30) / 100.0 : 0;
        this.maxPauseMillis = temper == Temper.MILD ? random.between(2_000, 8_000) : random.between(20, 2_000);
        mix.aim();
        this.crashAtEffect = random.chance(0.3) ? often * random.below(100) / 10_000.0 : 0;
        plan.ofMoments().ifPresentOrElse(known -> known.forEach(faults::announce), () -> faults.leaveTo(this::fateOf));
    }

    void begin() {
        faults.begin(plan.isRough(), temper == Temper.MILD ? NetworkConditions::milder : UnaryOperator.identity());
        nodes.forEach(node -> world.node(node).onDeath(() -> spread(toldOfCrash, node)));
        faults.losses().beginTaking(faults::areAtWork);
        next();
    }

    private void next() {
        world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> {
            if (faults.areAtWork()) {
                PlannedFault fault = mix.drawn(world.nowNanos());
                if (plan.has(fault)) {
                    faults.strike(fault);
                }
                spread(toldWrongly, nodes.get(news.below(nodes.size())));
                next();
            }
        });
    }

    /** Each of the other nodes hears, with this probability and each in its own time, that {@code crashed} has crashed. */
    private void spread(double probability, NodeId crashed) {
        for (NodeId node : nodes) {
            if (plan.isRough() && !node.equals(crashed) && news.chance(probability)) {
                world.after(Duration.ofMillis(news.between(0, 30)), () -> cluster.tellCrashed(node, crashed));
            }
        }
    }

    /** Whether a node dies in the midst of what it does, in its next life. */
    private Fate fateOf(NodeId node) {
        SeededRandom deaths =
                world.random("deaths of " + node + " " + world.node(node).incarnationNumber());
        return (moment, isYoungLeader, chance) -> {
            boolean isAtEffect = moment == Fault.CRASH_AT_SEND || moment == Fault.CRASH_AT_WRITE;
            if (isAtEffect && crashAtEffect == 0) {
                return Optional.empty();
            }
            double probability = isAtEffect
                    ? crashAtEffect
                    : isYoungLeader ? Math.max(crashOfYoungLeader, crashAtDecision) : crashAtDecision;
            if (!deaths.chance(probability) || !world.node(node).isUp()) {
                return Optional.empty();
            }
            Duration downFor = Duration.ofMillis(deaths.between(1, 2_000));
            PlannedFault death =
                    new PlannedFault(0, moment, world.nowNanos(), nodes.indexOf(node), false, 0, downFor, chance);
            return Optional.of(death).filter(plan::has);
        };
    }
}
