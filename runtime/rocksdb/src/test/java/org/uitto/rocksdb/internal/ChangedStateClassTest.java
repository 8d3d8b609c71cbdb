package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;

/** Runs three releases of a state class on one node: the second fills a new field from the old one, and the third removes that. */
@Tag("thorough")
@Timeout(300)
class ChangedStateClassTest {

    private static final EntityTypeKey<Deposit> KEY = EntityTypeKey.create(Deposit.class, "Account");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** More than are rewritten before a replica serves. */
    private static final int COUNT = 22_000;

    /** Sets the balance unless that is 0, and replies with it. */
    record Deposit(long cents, ActorRef<String> replyTo) implements KryoSerializable {}

    interface Balance extends KryoSerializable {
        String money();
    }

    record First(long cents) implements Balance {
        @Override
        public String money() {
            return cents + " ct";
        }
    }

    record Second(long cents, String money) implements Balance {
        Second {
            money = money == null ? cents + " ct" : money;
        }
    }

    @Removed("cents")
    record Third(String money) implements Balance {}

    private static final class Account extends ReplicatedBehavior<Deposit, Long, Balance> {
        private final LongFunction<Balance> balance;

        Account(LongFunction<Balance> balance) {
            this.balance = balance;
        }

        @Override
        protected Balance emptyState() {
            return balance.apply(0);
        }

        @Override
        protected CommandHandler<Deposit, Long, Balance> commandHandler() {
            return (state, deposit) -> deposit.cents() == 0
                    ? Effect().reply(deposit.replyTo(), state.money())
                    : Effect().persist(deposit.cents()).thenReply(deposit.replyTo(), Balance::money);
        }

        @Override
        protected EventHandler<Balance, Long> eventHandler() {
            return (_, cents) -> balance.apply(cents);
        }
    }

    private static Balance second(long cents) {
        return new Second(cents, cents + " ct");
    }

    @TempDir
    private Path folder = Path.of("");

    private @Nullable ActorSystem<Void> system;
    private final int port = PortAllocator.next();

    @AfterEach
    void stop() {
        if (system != null) {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    @Test
    void rewritesIdleEntitiesSoThatTheMigrationCanBeRemoved() throws IOException {
        start(First::new);
        for (int first = 0; first < COUNT; first += 500) {
            IntStream.range(first, first + 500)
                    .mapToObj(id -> deposit("e" + id, id + 1))
                    .toList()
                    .forEach(ChangedStateClassTest::join);
        }
        snapshot();

        start(ChangedStateClassTest::second);
        waitAtMost(TIMEOUT).until(() -> {
            join(deposit("busy", 1));
            return status().oldVersions().equals(OldVersions.NONE);
        });

        start(cents -> new Third(cents + " ct"));
        for (int first = 0; first < COUNT; first += 500) {
            assertEquals(
                    IntStream.range(first, first + 500)
                            .mapToObj(id -> (id + 1) + " ct")
                            .toList(),
                    IntStream.range(first, first + 500).mapToObj(id -> deposit("e" + id, 0)).toList().stream()
                            .map(ChangedStateClassTest::join)
                            .toList());
        }
    }

    private void snapshot() {
        assertEquals(SnapshotOutcome.Result.TAKEN, takeSnapshot());
        waitAtMost(TIMEOUT).until(() -> status().group().log().snapshot().isPresent());
    }

    private SnapshotOutcome.Result takeSnapshot() {
        return join(Raft.get(system()).operations().takeSnapshot(KEY.group(), "127.0.0.1:" + port, TIMEOUT))
                .result();
    }

    private ReplicaStatus status() {
        return join(Raft.get(system()).operations().status(KEY.group(), "127.0.0.1:" + port, TIMEOUT));
    }

    private CompletionStage<String> deposit(String id, long cents) {
        return ClusterSharding.get(system()).entityRefFor(KEY, id).ask(replyTo -> new Deposit(cents, replyTo), TIMEOUT);
    }

    private ActorSystem<Void> system() {
        return Objects.requireNonNull(system);
    }

    private void start(LongFunction<Balance> release) throws IOException {
        stop();
        system = ActorSystem.create(
                Behaviors.empty(), "accounts", ConfigFactory.load(ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %1$s }
                uitto { node = a, members.a = "127.0.0.1:%1$s" }
                uitto { journal.directory = "%2$s/journal", snapshot-store.directory = "%2$s/snapshots" }
                uitto.kryo.registrations { "%3$s" = 1000, "%4$s" = 1001 }
                uitto.entities.store = disk
                uitto.store.min-free-space = 64 MiB
                uitto.proxy.give-up-after = 90 s
                """.formatted(
                                port,
                                folder,
                                Deposit.class.getName(),
                                release.apply(0).getClass().getName()))));
        ClusterSharding.get(system).init(Entity.of(KEY, _ -> new Account(release)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
