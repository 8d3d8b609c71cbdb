package org.uitto.entity.records;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Assertions;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.Entity;
import org.uitto.entity.internal.cascade.CascadeClient;
import org.uitto.entity.transactions.Transactions;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** A simulated cluster with tables, whose processes may run different releases. */
final class TableCluster {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The entity types of one release. */
    interface Release extends Function<ActorSystem<?>, List<? extends Entity<?, ?>>> {
        static Release of(Class<?>... tables) {
            return system -> Tables.entities(system, tables);
        }
    }

    final World world;
    final EntityTypesCluster nodes;
    private final SimulationConfig config;
    private final Map<Release, SimulatedSystem> systems = new HashMap<>();
    private final Map<ActorSystem<?>, Release> releases = new HashMap<>();
    private Transactions transactions;

    TableCluster(long seed, int nodeCount, String settings, Release first) {
        this.world = World.ofSeed(seed);
        this.config = SimulationConfig.of(ConfigFactory.parseString(settings));
        this.nodes = new EntityTypesCluster(
                world,
                systemOf(first),
                nodeCount,
                system -> Objects.requireNonNull(releases.get(system)).apply(system));
        this.transactions = newTransactions();
        world.runFor(Duration.ofSeconds(5));
    }

    static String store(boolean isOnDisk) {
        return "uitto.entities.store = " + (isOnDisk ? "disk" : "heap");
    }

    private SimulatedSystem systemOf(Release release) {
        return systems.computeIfAbsent(release, _ -> {
            SimulatedSystem booted = world.boot(config);
            releases.put(booted.system(), release);
            CascadeClient.of(booted.system()).sendWith(this::transactions);
            return booted;
        });
    }

    private Transactions newTransactions() {
        return Transactions.simulated(nodes.client(), (result, limit) -> world.runUntil(result::isDone, limit));
    }

    void deploy(NodeId machine, Release release) {
        world.node(machine).kill();
        nodes.update(machine, systemOf(release));
        nodes.restart(machine);
        if (machine.equals(EntityTypesCluster.CLIENT)) {
            transactions = newTransactions();
        }
    }

    void deployEverywhere(Release release) {
        nodes.nodes().forEach(node -> deploy(node, release));
        deploy(EntityTypesCluster.CLIENT, release);
        world.runFor(Duration.ofSeconds(5));
    }

    ActorSystem<?> client() {
        return nodes.systemOf(EntityTypesCluster.CLIENT).system();
    }

    Transactions transactions() {
        return transactions;
    }

    <T> Records<T> records(Class<T> table) {
        return Records.of(client(), table);
    }

    <T> T join(CompletionStage<T> stage) {
        return nodes.join(stage);
    }

    <E extends Throwable> E fails(Class<E> type, String text, CompletionStage<?> stage) {
        Throwable failure =
                StageFailures.causeOf(Assertions.assertThrows(CompletionException.class, () -> join(stage)));
        Assertions.assertTrue(type.isInstance(failure) && failure.toString().contains(text), failure::toString);
        return type.cast(failure);
    }
}
