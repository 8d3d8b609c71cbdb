package org.uitto.entity.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.importing.Wallet.Content;
import org.uitto.replicated.ReplicationException.DuplicateKey;

/** Imports wallets whose sums must be unique. */
@Tag("thorough")
class UniqueImportTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Unique<Content> SUM =
            Unique.of(Wallet.KEY, "sum", 1, content -> Optional.of(Key.of(Math.toIntExact(content.sum()))));

    private final FakeReadJournal journal = new FakeReadJournal();
    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.log.journal = pekko.persistence.journal.inmem")
                    .withFallback(journal.settings())
                    .withFallback(Wallet.REGISTRATIONS),
            "a");
    private final ActorSystem<Void> system = cluster.startNode("a");
    private final ClusterSharding sharding = ClusterSharding.get(system);
    private final EntityImport wallets =
            EntityImport.of(system, Wallet.KEY, "old-book").withEntityIds(List.of());

    @BeforeEach
    void start() {
        sharding.init(Wallet.entity().withUnique(SUM));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private void write(String id, long... amounts) {
        journal.write(
                "Wallet|" + id,
                LongStream.of(amounts).mapToObj(Wallet.Paid::new).toArray());
    }

    private Content pay(String id, long amount) {
        return join(sharding.entityRefFor(Wallet.KEY, id)
                .<Content>ask(replyTo -> new Wallet.Pay(amount, replyTo), TIMEOUT));
    }

    private List<String> ownersOf(long... sums) {
        return LongStream.of(sums)
                .mapToObj(
                        sum -> join(sharding.lookup(SUM, Key.of(sum), TIMEOUT)).orElse(""))
                .toList();
    }

    @Test
    void importsAndCommandsCompeteForKeys() {
        pay("own", 5);
        write("same", 2, 3);
        write("passing", 5, 1);
        write("huge", Long.MAX_VALUE);

        ImportOutcome first = join(wallets.run());

        assertEquals(Set.of("Wallet|same", "Wallet|huge"), first.reasons().keySet());
        assertTrue(first.reasons().toString().contains("another entity has this key"), first::toString);
        assertEquals(List.of("", "own", "passing"), ownersOf(2, 5, 6));
        assertInstanceOf(
                DuplicateKey.class,
                assertThrows(CompletionException.class, () -> pay("own", 1)).getCause());
        pay("own", 2);
        assertEquals(Set.of("Wallet|huge"), join(wallets.run()).reasons().keySet());
        join(wallets.forget("passing"));
        assertEquals(List.of("same", "", "own"), ownersOf(5, 6, 7));
    }

    @Test
    void oneOfManyEntitiesGetsEachKey() {
        LongStream.range(0, 60).forEach(i -> write("id" + i, 1 + i % 3));

        assertEquals(57, join(wallets.withParallelism(30).run()).skipped());
        assertEquals(57, join(wallets.finish()).skipped());

        assertEquals(3, join(sharding.count(Wallet.KEY, TIMEOUT)));
        assertFalse(ownersOf(1, 2, 3).contains(""));
    }

    @Test
    void entitiesThatSwapKeysBetweenRunsAreImportedOnceOneIsForgotten() {
        write("a", 1);
        write("b", 2);
        join(wallets.run());
        write("a", 1);
        write("b", -1);

        assertEquals(2, join(wallets.run()).skipped());
        assertEquals(List.of("a", "b"), ownersOf(1, 2));
        join(wallets.forget("a"));
        join(wallets.run());

        assertEquals(0, join(wallets.finish()).skipped());
        assertEquals(List.of("b", "a"), ownersOf(1, 2));
    }

    @Test
    void anInterruptedImportLeavesNoFormerKey() {
        write("a", LongStream.generate(() -> -1).limit(20_000).toArray());
        journal.failAt(15_000);
        long sum = -join(wallets.run()).events();
        journal.failAt(Long.MAX_VALUE);

        assertEquals(0, join(wallets.finish()).skipped());

        assertEquals(List.of("", "a"), ownersOf(sum, -20_000));
    }
}
