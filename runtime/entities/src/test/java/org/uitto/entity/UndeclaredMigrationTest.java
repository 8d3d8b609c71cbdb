package org.uitto.entity;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;

/** A constructor changes a value in place, and keeps its schema, its manifest and its length. */
@Tag("thorough")
class UndeclaredMigrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Deposit> KEY = EntityTypeKey.create(Deposit.class, "Wallet");

    private static final int BONUS = -1;

    /** Stands for the release. */
    private static volatile boolean isMigrating;

    private static volatile int bonusEuros;

    /** Only reads if {@code euros} is 0. */
    record Deposit(int euros, ActorRef<Integer> replyTo) implements KryoSerializable {}

    public record Wallet(int euros, List<Integer> amounts) implements KryoSerializable {
        public Wallet {
            if (isMigrating) {
                amounts.set(0, euros);
            }
        }

        static Wallet of(int euros) {
            return new Wallet(euros, new ArrayList<>(List.of(0)));
        }
    }

    /** An event that holds no wallet, and whose handler a release can change. */
    record Bonus() implements KryoSerializable {}

    private static final class WalletBehavior extends ReplicatedBehavior<Deposit, Object, Wallet> {
        @Override
        protected Wallet emptyState() {
            return Wallet.of(0);
        }

        @Override
        protected CommandHandler<Deposit, Object, Wallet> commandHandler() {
            return (state, deposit) -> deposit.euros() == 0
                    ? Effect().reply(deposit.replyTo(), state.amounts().getFirst())
                    : Effect()
                            .persist(deposit.euros() == BONUS ? new Bonus() : Wallet.of(deposit.euros()))
                            .thenReply(deposit.replyTo(), Wallet::euros);
        }

        @Override
        protected EventHandler<Wallet, Object> eventHandler() {
            return (_, event) -> event instanceof Wallet wallet ? wallet : Wallet.of(bonusEuros);
        }
    }

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("uitto.log.snapshot-store = uitto.snapshot-store"), "a");

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void theStatusNamesTheClassUntilItsStatesAreConverted(boolean usesJackson, boolean hasSnapshot) {
        deploy(usesJackson, false);
        deposit(5);
        if (hasSnapshot) {
            snapshot();
        }
        deploy(usesJackson, false);
        assertEquals(Set.of(), placesOfOldVersions());

        deploy(usesJackson, true);
        awaitSnapshot();
        assertEquals(Set.of(OldVersions.Place.EVENTS), placesOfOldVersions());

        deploy(usesJackson, false);
        assertEquals(5, deposit(0));
    }

    /** A new member would apply that entry, so the migration must stay. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void theStatusNamesARebuiltStateInTheLog(boolean rebuilds, boolean hasSnapshot) {
        bonusEuros = 5;
        deploy(false, false);
        deposit(BONUS);
        if (rebuilds) {
            bonusEuros = 7;
            EntityRebuild.of(cluster.system("a"), KEY)
                    .run()
                    .toCompletableFuture()
                    .join();
        }
        if (hasSnapshot || !rebuilds) {
            snapshot();
        }

        deploy(false, true);
        awaitSnapshot();

        assertEquals(rebuilds ? Set.of(OldVersions.Place.EVENTS) : Set.of(), placesOfOldVersions());
    }

    private void deploy(boolean usesJackson, boolean migrates) {
        cluster.stop("a");
        isMigrating = migrates;
        String binding = "pekko.actor.serialization-bindings.\"" + Wallet.class.getName() + "\" = jackson-cbor";
        String settings = """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve("journal"), folder.resolve("snapshots"));
        ClusterSharding.get(cluster.startNode("a", settings + (usesJackson ? binding : "")))
                .init(Entity.of(KEY, _ -> new WalletBehavior()));
        deposit(0);
    }

    private int deposit(int euros) {
        return ClusterSharding.get(cluster.system("a"))
                .entityRefFor(KEY, "anna")
                .<Integer>ask(replyTo -> new Deposit(euros, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private void snapshot() {
        operations()
                .takeSnapshot(KEY.group(), cluster.contact("a"), TIMEOUT)
                .toCompletableFuture()
                .join();
        awaitSnapshot();
    }

    private void awaitSnapshot() {
        waitAtMost(TIMEOUT)
                .until(
                        () -> status().group(),
                        group -> group.log().snapshot().isPresent()
                                && group.disk().writesUnderWay() == 0
                                && !placesOfOldVersions().contains(OldVersions.Place.SNAPSHOT));
    }

    private Set<OldVersions.Place> placesOfOldVersions() {
        return Set.copyOf(
                waitAtMost(TIMEOUT).until(() -> status().oldVersions(), OldVersions::isComplete).found().stream()
                        .map(OldVersions.Use::place)
                        .toList());
    }

    private ReplicaStatus status() {
        return operations()
                .status(KEY.group(), cluster.contact("a"), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }
}
