package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Failures.assertFails;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.settings.NodeConfig;

/** The groups that a backup copies after a sequence may have the numbers that it has given out since. */
@Tag("thorough")
class SequenceRestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<SequenceBehavior.Reserve> PARSED =
            EntityTypeKey.create(SequenceBehavior.Reserve.class, "Parsed");

    @TempDir
    private Path folder = Path.of("");

    private Config node(String name) {
        return NodeConfig.complete(ConfigFactory.load(ConfigFactory.parseMap(Map.of(
                        "uitto.node",
                        "a",
                        "uitto.members.a",
                        "127.0.0.1:" + PortAllocator.next(),
                        "uitto.data-directory",
                        folder.resolve(name).toString(),
                        "uitto.proxy.give-up-after",
                        "60 s"))
                .withFallback(ConfigFactory.parseResources("uitto.conf"))));
    }

    private static void run(Config node, Consumer<ActorSystem<?>> script) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto", node);
        try {
            ClusterSharding.get(system).init(Sequence.entity());
            script.accept(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static long nextBlockOf(ActorSystem<?> system, String name) {
        return Sequence.of(system, name).nextBlocking();
    }

    private void backUp(ActorSystem<?> system, String name) {
        Raft.get(system)
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve(name + ".uitto"), Optional.empty(), TIMEOUT))
                .toCompletableFuture()
                .join();
    }

    private Config restore(String name, String nodeName) throws IOException {
        Config node = node(nodeName);
        Restore.to(node, BackupChain.endingWith(folder.resolve(name + ".uitto")));
        return node;
    }

    /** Sequences whose factory refuses the ids that {@code init} tries. */
    private static Entity<?, ?> parsingIds() {
        return Entity.of(PARSED, context -> {
            if (!context.getEntityId().startsWith("north:")) {
                throw new IllegalArgumentException("No region in " + context.getEntityId());
            }
            return new SequenceBehavior(System::currentTimeMillis);
        });
    }

    private static long reserveParsed(ActorSystem<?> system) {
        return ClusterSharding.get(system)
                .entityRefFor(PARSED, "north:1")
                .<Long>ask(replyTo -> new SequenceBehavior.Reserve(0, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aTypeThatReactsToRestoresIsNotSplitAfterOne() throws IOException {
        run(ConfigFactory.parseString("uitto.entities.shared-log = none").withFallback(node("original")), system -> {
            ClusterSharding.get(system).init(parsingIds().withExampleId("north:0"));
            assertEquals(Sequence.BLOCK_SIZE, reserveParsed(system));
            backUp(system, "first");
        });

        run(restore("first", "restored"), system -> {
            ClusterSharding.get(system).init(parsingIds().withExampleId("north:0"));
            assertFails(
                    "cannot be split after a restore",
                    () -> EntitySplitting.of(system)
                            .split(PARSED, 512, TIMEOUT)
                            .toCompletableFuture()
                            .join());
            assertIsPresentTime(() -> reserveParsed(system) - Sequence.BLOCK_SIZE);
        });
    }

    @Test
    void aTypeThatReactsToRestoresNeedsAnExample() {
        run(node("original"), system -> {
            ClusterSharding.get(system).init(parsingIds());
            assertFails("Entity.withExampleId", () -> reserveParsed(system));
        });
    }

    @Test
    void eachRestoreSkipsTheNumbersThatMayHaveBeenGivenOut() throws IOException {
        run(node("original"), system -> {
            assertEquals(1, nextBlockOf(system, "users"));
            backUp(system, "first");
            assertEquals(101, nextBlockOf(system, "users"));
            assertEquals(1, nextBlockOf(system, "orders"));
        });

        for (String node : List.of("restored", "restored-again")) {
            run(restore("first", node), system -> {
                assertIsPresentTime(() -> nextBlockOf(system, "orders"));
                backUp(system, node);
                long first = assertIsPresentTime(() -> nextBlockOf(system, "users"));
                assertEquals(first + Sequence.BLOCK_SIZE, nextBlockOf(system, "users"));
            });
        }
        Config last = restore("restored", "last");
        AtomicLong first = new AtomicLong();
        run(last, system -> first.set(assertIsPresentTime(() -> nextBlockOf(system, "users"))));
        run(last, system -> assertEquals(first.get() + Sequence.BLOCK_SIZE, nextBlockOf(system, "users")));
    }

    @Test
    void twoRestoresOfASequenceAboveTheTimeContinueAtDifferentNumbers() throws IOException {
        long high = 1L << 60;
        run(node("original"), system -> {
            assertEquals(high, Sequence.of(system, "users", high).nextBlocking());
            backUp(system, "first");
        });
        for (String node : List.of("restored", "restored-again")) {
            run(restore("first", node), system -> assertIsPresentTime(() -> nextBlockOf(system, "users") - high));
        }
    }

    private static long assertIsPresentTime(LongSupplier next) {
        long before = System.currentTimeMillis() * 1_000;
        long number = next.getAsLong();
        assertTrue(before <= number && number <= System.currentTimeMillis() * 1_000, number + " after " + before);
        return number;
    }
}
