package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.NotMigrated;
import org.uitto.kryo.SchemaVersion;
import org.uitto.log.NodeId;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.state.CommandHandler;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.role.GroupStatus;
import org.uitto.settings.NodeConfig;

/** Rolls the manual's migration of a field out and back, for records and durable states. */
@Tag("thorough")
class MigrationRolloutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RECORDS = key().group();
    private static final EntityTypeKey<Command> DURABLE = EntityTypeKey.create(Command.class, "Durable");

    /** Its classes are releases of one class, and share an id. */
    interface Account {
        long cents();

        Account deposit();
    }

    record Adding(int euros, long cents) implements Account, KryoSerializable {
        @Override
        public Adding deposit() {
            return new Adding(euros + 5, cents);
        }
    }

    @SchemaVersion(2)
    record Filling(int euros, long cents) implements Account, KryoSerializable {
        Filling {
            cents = cents == 0 ? euros * 100L : cents;
        }

        @Override
        public Filling deposit() {
            return new Filling(euros + 5, cents + 500);
        }
    }

    @SchemaVersion(2)
    @NotMigrated("euros")
    record RolledBack(int euros, long cents) implements Account, KryoSerializable {
        @Override
        public RolledBack deposit() {
            return new RolledBack(euros + 5, 0);
        }
    }

    @SchemaVersion(3)
    record FillingAgain(int euros, long cents) implements Account, KryoSerializable {
        FillingAgain {
            cents = cents == 0 ? euros * 100L : cents;
        }

        @Override
        public FillingAgain deposit() {
            return new FillingAgain(euros + 5, cents + 500);
        }
    }

    record Stamping(int euros, long cents) implements Account, KryoSerializable {
        Stamping {
            cents = cents == 0 ? System.currentTimeMillis() : cents;
        }

        @Override
        public Stamping deposit() {
            return this;
        }
    }

    record Release<R extends Account & KryoSerializable>(
            R opened, Function<EntityContext<RecordCommand<R>>, RecordBehavior<R>> factory) {}

    private static final Release<Adding> ONE =
            new Release<>(new Adding(100, 0), context -> new RecordBehavior<Adding>(context) {});
    private static final Release<Filling> TWO =
            new Release<>(new Filling(100, 0), context -> new RecordBehavior<Filling>(context) {});
    private static final Release<RolledBack> ONE_AGAIN =
            new Release<>(new RolledBack(100, 0), context -> new RecordBehavior<RolledBack>(context) {});
    private static final Release<FillingAgain> TWO_AGAIN =
            new Release<>(new FillingAgain(100, 0), context -> new RecordBehavior<FillingAgain>(context) {});
    private static final Release<Stamping> STAMPING =
            new Release<>(new Stamping(100, 0), context -> new RecordBehavior<Stamping>(context) {});

    sealed interface Command extends KryoSerializable {}

    record Deposit(ActorRef<Long> replyTo) implements Command {}

    static final class Durable extends DurableStateBehavior<Command, Object> {
        private final Account opened;

        Durable(String id, Account opened) {
            super(PersistenceId.ofUniqueId(id));
            this.opened = opened;
        }

        @Override
        public Object emptyState() {
            return opened;
        }

        @Override
        public CommandHandler<Command, Object> commandHandler() {
            return (state, command) -> Effect()
                    .persist(((Account) state).deposit())
                    .thenReply(((Deposit) command).replyTo(), after -> ((Account) after).cents());
        }
    }

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, ActorSystem<Void>> nodes = new HashMap<>();
    private final Map<String, Release<?>> releases = new HashMap<>();
    private String store = "heap";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        nodes.values().forEach(ActorSystem::terminate);
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    @ParameterizedTest
    @CsvSource({"heap, a", "disk, b"})
    void onlyTheOlderReleaseWritesRecordsUntilItsLastVoterIsUpdated(String kind, String leader) {
        start(kind, "a", "b", "c");
        open("a", "anna");
        deploy("a", TWO);
        elect(RECORDS, leader);

        assertRejected("has version 2 of", () -> deposit("a", "anna"));
        deposit("b", "anna");

        deploy("b", TWO);
        deploy("c", TWO);
        assertEquals(11_000, deposit("c", "anna"));
    }

    @Test
    void aCanaryLeavesTheWritesOfADurableStateToTheOlderRelease() {
        start("heap", "a", "b", "c");
        deploy("a", TWO);
        elect(DURABLE.group(), "a");

        assertEquals(0, ask("a", Deposit::new));

        deploy("b", TWO);
        deploy("c", TWO);
        assertEquals(11_000, ask("c", Deposit::new));
    }

    @ParameterizedTest
    @CsvSource({"heap, false", "heap, true", "disk, true"})
    void aRollbackWritesOnlyOnceItDeclaresTheVersion(String kind, boolean takesSnapshots) {
        start(kind, "a");
        deploy("a", TWO);
        open("a", "anna");
        assertEquals(10_500, ask("a", Deposit::new));

        for (int i = 0; i < 2; i++) { // The second start reads what the older release has written.
            if (takesSnapshots) {
                List.of(RECORDS, DURABLE.group())
                        .forEach(group -> operations("a")
                                .takeSnapshot(group, addressOf("a"), TIMEOUT)
                                .toCompletableFuture()
                                .join());
            }
            deploy("a", ONE);
            assertRejected("@SchemaVersion(2)", () -> deposit("a", "anna"));
            assertRejected("@SchemaVersion(2)", () -> ask("a", Deposit::new));
            open("a", "new " + i);
        }

        deploy("a", ONE_AGAIN);
        deposit("a", "anna");
        ask("a", Deposit::new);
        deploy("a", TWO_AGAIN);
        assertEquals(11_000, deposit("a", "anna"));
        assertEquals(11_500, ask("a", Deposit::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aCanaryThatHasWrittenNothingIsRolledBackFreely(String kind) {
        start(kind, "a", "b", "c");
        open("a", "anna");
        elect(RECORDS, "b");
        deploy("a", TWO);
        assertEquals(10_000, records("a").get("anna").orElseThrow().cents());

        deploy("a", ONE);

        elect(RECORDS, "a");
        assertEquals(0, deposit("a", "anna"));
    }

    @ParameterizedTest
    @CsvSource({"heap, false", "heap, true", "disk, true"})
    void aConstructorThatFillsInTheTimeStopsAtTheCanary(String kind, boolean takesSnapshot) {
        start(kind, "a", "b", "c");
        open("a", "anna");
        assertTrue(records("a").get("anna").isPresent());
        if (takesSnapshot) {
            operations("a")
                    .takeSnapshot(RECORDS, addressOf("a"), TIMEOUT)
                    .toCompletableFuture()
                    .join();
        }

        restart("a", STAMPING);

        waitAtMost(TIMEOUT)
                .until(
                        () -> reasons("a").toString(),
                        text -> text.contains("two values for " + Stamping.class.getName() + ".cents"));
        deploy("a", ONE);
        assertEquals(Optional.of(new Adding(100, 0)), records("a").get("anna"));
    }

    private static void assertRejected(String text, Executable write) {
        Throwable failure = assertThrows(RuntimeException.class, write);
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        assertTrue(cause instanceof Rejected && cause.toString().contains(text), failure::toString);
    }

    private static <R extends KryoSerializable> EntityTypeKey<RecordCommand<R>> key() {
        return RecordBehavior.typeKey("Account");
    }

    private BlockingRecords<Account> records(String node) {
        return Records.of(system(node), new EntityTypeKey<RecordCommand<Account>>("Account"))
                .blocking()
                .withTimeout(TIMEOUT);
    }

    private void open(String node, String id) {
        assertTrue(records(node)
                .create(id, Objects.requireNonNull(releases.get(node)).opened()));
    }

    private long deposit(String node, String id) {
        return records(node).update(id, Account::deposit).orElseThrow().cents();
    }

    private long ask(String node, Function<ActorRef<Long>, Command> command) {
        return ClusterSharding.get(system(node))
                .entityRefFor(DURABLE, "anna")
                .<Long>ask(command, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    private String addressOf(String node) {
        return Objects.requireNonNull(addresses.get(node));
    }

    private Operations operations(String node) {
        return Raft.get(system(node)).operations();
    }

    private List<String> reasons(String node) {
        return operations(node)
                .readiness(Duration.ofSeconds(10))
                .toCompletableFuture()
                .join()
                .reasons();
    }

    private boolean leads(String group, String node) {
        return operations(node)
                        .status(group, addressOf(node), TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .group()
                        .role()
                == GroupStatus.Role.LEADER;
    }

    /** Its leadership may end at once, if it hands over to a newer release. */
    private void elect(String group, String node) {
        waitAtMost(TIMEOUT)
                .until(() -> leads(group, node)
                        || operations(node)
                                .transferLeadership(group, Optional.of(new NodeId(node)), TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .leader()
                                .equals(Optional.of(new NodeId(node))));
    }

    private void start(String kind, String... names) {
        store = kind;
        List.of(names).forEach(node -> addresses.put(node, "127.0.0.1:" + PortAllocator.next()));
        addresses.keySet().forEach(node -> restart(node, ONE));
        addresses.keySet().forEach(node -> waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty));
    }

    private void deploy(String node, Release<?> release) {
        restart(node, release);
        waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
    }

    private void stop(String node) {
        ActorSystem<Void> system = nodes.remove(node);
        if (system != null) {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private <R extends Account & KryoSerializable> void restart(String node, Release<R> release) {
        stop(node);
        Class<?> type = release.opened().getClass();
        Map<String, String> settings = new HashMap<>(Map.of(
                "uitto.node",
                node,
                "uitto.release",
                type.getSimpleName(),
                "uitto.entities.store",
                store,
                "uitto.data-directory",
                folder.resolve(node).toString()));
        addresses.forEach((member, address) -> settings.put("uitto.members." + member, address));
        Config config = ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                uitto.kryo.registrations { "%s" = 1900 }
                uitto { store.min-free-space = 64 MiB, proxy.give-up-after = 60 s }
                """.formatted(type.getName()));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "accounts",
                NodeConfig.complete(
                        ConfigFactory.load(ConfigFactory.parseMap(settings).withFallback(config))));
        nodes.put(node, system);
        releases.put(node, release);
        EntityTypeKey<RecordCommand<R>> key = key();
        ClusterSharding.get(system)
                .init(Entity.of(key, context -> release.factory().apply(context)));
        ClusterSharding.get(system)
                .init(Entity.of(DURABLE, context -> new Durable(context.getEntityId(), release.opened())));
    }
}
