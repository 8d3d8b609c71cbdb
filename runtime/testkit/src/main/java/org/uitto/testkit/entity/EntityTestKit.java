package org.uitto.testkit.entity;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.Entity;
import org.uitto.entity.records.Tables;
import org.uitto.testkit.Faults;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.run.Shrinker;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/**
 * Tests entity types that work together, in a deterministic simulation of three nodes. Messages, timers, splits and serialization are real; time is
 * virtual, and the network, disks and clocks fail as the seed determines. Immutable.
 * <pre>{@code
 * EntityTestKit.of(orders, stock).faults(Faults.random()).check(run -> {
 *     run.ask(Order.KEY, "order-1", replyTo -> new Order.Place("tea", 2, replyTo));
 *     run.settle();
 *     assertEquals(2, run.ask(Stock.KEY, "tea", Stock.GetReserved::new));
 * });
 * }</pre>
 *
 * <p>It reads the same settings as {@link ReplicatedTestKit}, which examines the handlers of a single type more closely.
 */
public final class EntityTestKit {
    private static final int NODE_COUNT = 3;

    private final Function<ActorSystem<?>, List<? extends Entity<?, ?>>> entities;
    private final Faults faults;
    private final SimulationConfig config;
    private final long firstSeed;
    private final long lastSeed;

    private record Outcome(RunPlan plan, Optional<DetectedBug> finding, Story story) implements Shrinker.Run {}

    private EntityTestKit(
            Function<ActorSystem<?>, List<? extends Entity<?, ?>>> entities,
            Faults faults,
            SimulationConfig config,
            long firstSeed,
            long lastSeed) {
        this.entities = entities;
        this.faults = faults;
        this.config = config;
        this.firstSeed = firstSeed;
        this.lastSeed = lastSeed;
    }

    /** Creates a kit for these types, with no faults and the seeds 1 to 20. */
    public static EntityTestKit of(Entity<?, ?>... entities) {
        return in(_ -> List.of(entities));
    }

    /** Like {@link #of}, for tables. To add other types, pass them to {@link #in} with {@link Tables#entities}. */
    public static EntityTestKit ofTables(Class<?>... tables) {
        return in(system -> Tables.entities(system, tables));
    }

    /** Like {@link #of}, for behaviors that need their actor system. */
    public static EntityTestKit in(Function<ActorSystem<?>, List<? extends Entity<?, ?>>> entities) {
        return new EntityTestKit(
                entities, Faults.none(), SimulationConfig.of(ReplicatedTestKit.serialization()), 1, 20);
    }

    /** Sets the faults that are injected during the first minute of a run, or until {@link EntityRun#settle}. Replicas cannot move. */
    public EntityTestKit faults(Faults injected) {
        if (injected.spareNodes() > 0) {
            throw new IllegalArgumentException(
                    "EntityTestKit does not move replicas. Leave out Kind.MOVE, or use ReplicatedTestKit.");
        }
        return new EntityTestKit(entities, injected, config, firstSeed, lastSeed);
    }

    /** Sets the range of seeds, inclusive. */
    public EntityTestKit seeds(long first, long last) {
        if (last < first) {
            throw new IllegalArgumentException(
                    "The last seed, " + last + ", must not be less than the first, " + first);
        }
        return new EntityTestKit(entities, faults, config, first, last);
    }

    /** Adds configuration that overrides {@code application.conf}. */
    public EntityTestKit config(Config overrides) {
        return new EntityTestKit(
                entities,
                faults,
                SimulationConfig.of(overrides.withFallback(ReplicatedTestKit.serialization())),
                firstSeed,
                lastSeed);
    }

    /**
     * Runs {@code script} for each seed on the calling thread, followed by {@link EntityRun#settle}.
     *
     * @throws TestKitFailure for the first failing seed, after removing the faults that its failure does not need
     */
    public void check(Consumer<EntityRun> script) {
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            Outcome outcome = run(plan(seed), script);
            if (outcome.finding().isPresent()) {
                requirePassed(Shrinker.shortest(outcome, smaller -> run(smaller, script)));
            }
        }
    }

    /** Replays a seed or a {@link TestKitFailure#token} exactly, and returns its sequence diagram if it passes. */
    public Story replay(String token, Consumer<EntityRun> script) {
        return requirePassed(run(plan(RunPlan.seedOf(token)).select(token), script));
    }

    private RunPlan plan(long seed) {
        return RunPlan.generate(seed, NODE_COUNT, 0, 0, faults);
    }

    private Outcome run(RunPlan plan, Consumer<EntityRun> script) {
        World world = World.ofSeed(plan.seed(), plan.interleaving());
        EntityTypesCluster cluster = new EntityTypesCluster(world, world.boot(config), NODE_COUNT, entities);
        try {
            EntityRun run = new EntityRun(cluster, plan);
            script.accept(run);
            run.settle();
            return new Outcome(plan, Optional.empty(), cluster.story());
        } catch (RuntimeException | AssertionError e) {
            return new Outcome(plan, Optional.of(DetectedBug.in(e)), cluster.story());
        }
    }

    private Story requirePassed(Outcome outcome) {
        RunPlan plan = outcome.plan();
        outcome.finding().ifPresent(finding -> {
            throw finding.toFailure(
                    "the entities", plan(plan.seed()), plan, outcome.story(), "replay(\"" + plan.token() + "\", ...)");
        });
        return outcome.story();
    }
}
