package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.NodeId;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.SnapshotOutcome.Result;
import org.uitto.role.GroupStatus.Role;

/** Rolls releases out and back on real nodes. The versions of a class share an id, and the settings are otherwise the defaults. */
@SuppressWarnings("NullAway") // Null is what old data has.
class FirstUseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Withdrawal> WALLET = EntityTypeKey.create(Withdrawal.class, "Wallet");
    private static final EntityTypeKey<RecordCommand<KryoSerializable>> USER = RecordBehavior.typeKey("User");

    interface Withdrawal extends KryoSerializable {
        long cents();

        ActorRef<Long> replyTo();

        default boolean isPreview() {
            return false;
        }
    }

    record Withdraw(long cents, ActorRef<Long> replyTo) implements Withdrawal {}

    record WithdrawOrPreview(long cents, boolean isPreview, ActorRef<Long> replyTo) implements Withdrawal {}

    interface Event extends KryoSerializable {
        long total();
    }

    record Withdrawn(long total) implements Event {}

    record Charged(long cents, long fee) implements Event {
        @Override
        public long total() {
            return cents + fee;
        }
    }

    record Plain(long cents) implements Event {
        @Override
        public long total() {
            return cents;
        }
    }

    interface State extends KryoSerializable {
        long cents();
    }

    record Balance(long cents) implements State {}

    record Audited(long cents, String last) implements State {}

    record User(String name) implements KryoSerializable {}

    record TaggedUser(String name, List<String> tags) implements KryoSerializable {
        TaggedUser {
            tags = tags == null ? List.of() : List.copyOf(tags);
        }
    }

    record Rename(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.create(USER, "new-" + id, tx.get(USER, id).orElseThrow());
            tx.delete(USER, id);
            return true;
        }
    }

    private record Release(
            BiFunction<Long, ActorRef<Long>, Withdrawal> commands,
            LongFunction<Event> events,
            LongFunction<State> states,
            Class<?> user) {
        static final Release FIRST = new Release(Withdraw::new, Plain::new, Balance::new, User.class);
        static final Release TAGS = new Release(Withdraw::new, Plain::new, Balance::new, TaggedUser.class);
        static final Release FEES =
                new Release(Withdraw::new, cents -> new Charged(cents, 10), Balance::new, User.class);
        static final Release OTHER_EVENT = new Release(Withdraw::new, Withdrawn::new, Balance::new, User.class);
        static final Release AUDITS =
                new Release(Withdraw::new, Plain::new, cents -> new Audited(cents, "paid"), User.class);
        static final Release PREVIEWS = new Release(
                (cents, replyTo) -> new WithdrawOrPreview(cents, true, replyTo), Plain::new, Balance::new, User.class);
    }

    private static final class Wallet extends ReplicatedBehavior<Withdrawal, Event, State> {
        private final Release release;

        Wallet(Release release) {
            this.release = release;
        }

        @Override
        protected State emptyState() {
            return release.states.apply(1_000);
        }

        @Override
        protected CommandHandler<Withdrawal, Event, State> commandHandler() {
            return (state, command) -> command.isPreview() || command.cents() == 0
                    ? Effect().reply(command.replyTo(), state.cents() - command.cents())
                    : Effect()
                            .persist(release.events.apply(command.cents()))
                            .thenReply(command.replyTo(), State::cents);
        }

        @Override
        protected EventHandler<State, Event> eventHandler() {
            return (state, event) -> release.states.apply(state.cents() - event.total());
        }
    }

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, ActorSystem<Void>> nodes = new HashMap<>();
    private final Map<String, Release> releases = new HashMap<>();
    private String settings = "";
    private String group = "shared-main";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        nodes.values().forEach(ActorSystem::terminate);
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    @Tag("thorough")
    @Test
    void aConstantDefaultNeedsNoUpgrade() {
        settings = "uitto.raft.initial-protocol-version = 8";
        writeBesideACanaryWithTags();
        rollBackTags();
    }

    @Test
    void aFieldWithAConstantDefaultIsRolledOutAndBackWithoutAFailedWrite() {
        writeBesideACanaryWithTags();
        assertRefused(
                "a value in the field tags", () -> users("c").create("bert", new TaggedUser("Bert", List.of("new"))));
        rollBackTags();
    }

    private void writeBesideACanaryWithTags() {
        start(Release.FIRST, "a", "b", "c");
        deploy("c", Release.TAGS);

        for (String leader : List.of("a", "c")) {
            elect(leader);
            assertTrue(users("c").create("by-" + leader, new TaggedUser("Anna", null)));
            users("a").update("by-" + leader, user -> new User(((User) user).name() + "!"));
            assertEquals(
                    Optional.of(new TaggedUser("Anna!", List.of())), users("c").get("by-" + leader));
            assertEquals(Role.LEADER, status(leader).group().role());
        }
    }

    private void rollBackTags() {
        deploy("c", Release.FIRST);
        assertEquals(Optional.of(new User("Anna!")), users("c").get("by-c"));
    }

    @Tag("thorough")
    @Tag("acceptance")
    @Test
    void aReleaseThatUsesItsNewFieldLeadsOnlyAfterTheLastOlderVoterHasStopped() {
        start(Release.FIRST, "a", "b", "c");

        long balance = 1_000;
        for (String node : List.of("c", "b")) {
            deploy(node, Release.FEES);
            elect(node);
            balance -= 100;
            assertEquals(balance, withdraw(node, "anna", 100));
        }

        stop("a");
        assertEquals(690, withdraw("b", "anna", 100));

        restart("a", Release.FIRST);
        waitAtMost(TIMEOUT).until(() -> reasons("a").toString(), text -> text.contains("a value in the field fee"));
        elect("a");
        assertEquals(580, withdraw("b", "anna", 100));

        deploy("a", Release.FEES);
        elect("a");
        assertEquals(580, withdraw("a", "anna", 0));
    }

    @Tag("thorough")
    @Test
    void anOlderLeaderRejectsACommandWithAValueInAnUnknownField() {
        start(Release.FIRST, "a", "b", "c");
        deploy("c", Release.PREVIEWS);
        elect("a");

        assertRefused("a value in the field isPreview", () -> withdraw("c", "anna", 300));

        assertEquals(1_000, withdraw("a", "anna", 0));
    }

    @Tag("thorough")
    @Test
    void theMajorityPrevailsIfTwoReleasesObjectToEachOther() {
        start(Release.FIRST, "a", "b", "c");
        deploy("c", Release.OTHER_EVENT);
        elect("a");

        assertEquals(900, withdraw("a", "anna", 100));

        waitAtMost(TIMEOUT).until(() -> status("c").failedEntities().count() == 1);
        assertEquals(0, status("b").failedEntities().count());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aCanaryWithANewFieldInItsSnapshotCopiesAPeerAfterItsRollback(String store) {
        settings = "uitto.entities.store = " + store;
        start(Release.FIRST, "a", "b", "c");
        withdraw("a", "anna", 100);
        deploy("c", Release.AUDITS);
        elect("c");
        assertEquals(800, withdraw("c", "anna", 100));
        snapshot("c");

        deploy("c", Release.FIRST);

        elect("c");
        assertEquals(800, withdraw("c", "anna", 0));
        assertEquals(0, status("c").release().unreadableCount());
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"heap, main, false", "disk, main, true", "heap, none, true", "disk, none, false"})
    void aForcedRollbackRefusesOnlyTheEntitiesWithNewValuesAndKeepsThem(
            String store, String log, boolean isInSnapshot) {
        settings = "uitto.entities { store = %s, shared-log = %s }".formatted(store, log);
        group = log.equals("main") ? group : USER.group();
        TaggedUser anna = new TaggedUser("Anna", List.of("vip"));
        start(Release.TAGS, "a");
        users("a").create("anna", anna);
        users("a").create("bert", new TaggedUser("Bert", null));
        if (isInSnapshot) {
            snapshot("a");
        }

        for (String name : List.of("Bert 1", "Bert 2")) { // The second start reads what the first has kept.
            deploy("a", Release.FIRST);
            assertRefused("a value in the field tags", () -> users("a").get("anna"));
            assertRefused("a value in the field tags", () -> users("a").put("anna", new User("Eve")));
            if (log.equals("main")) {
                assertRefused(
                        "a value in the field tags",
                        () -> Transactions.of(system("a")).blocking().call(new Rename("anna")));
            }
            users("a").put("bert", new User(name));
            snapshot("a");
        }

        deploy("a", Release.TAGS);
        assertEquals(
                Map.of("anna", anna, "bert", new TaggedUser("Bert 2", null)),
                users("a").all());
    }

    private static void assertRefused(String reason, Executable request) {
        Throwable thrown = assertThrows(RuntimeException.class, request);
        Throwable refusal = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        assertInstanceOf(Rejected.class, refusal);
        assertTrue(refusal.toString().contains(reason), refusal::toString);
    }

    private BlockingRecords<KryoSerializable> users(String node) {
        return Records.of(system(node), USER).blocking().withTimeout(TIMEOUT);
    }

    private long withdraw(String node, String id, long cents) {
        Function<ActorRef<Long>, Withdrawal> command =
                replyTo -> releases.get(node).commands.apply(cents, replyTo);
        return join(ClusterSharding.get(system(node)).entityRefFor(WALLET, id).ask(command, TIMEOUT));
    }

    private void start(Release release, String... names) {
        List.of(names).forEach(node -> addresses.put(node, "127.0.0.1:" + PortAllocator.next()));
        addresses.keySet().forEach(node -> restart(node, release));
        addresses.keySet().forEach(node -> waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty));
    }

    private void deploy(String node, Release release) {
        restart(node, release);
        waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
    }

    private void restart(String node, Release release) {
        stop(node);
        String own = """
                include required(classpath("uitto.conf"))
                uitto.kryo.registrations { "%s" = 3000, "%s" = 3001, "%s" = 3002, "%s" = 3003 }
                uitto { store.min-free-space = 64 MiB, journal.segment-size = 1 MiB, proxy.give-up-after = 60 s }
                """.formatted(
                        release.commands.apply(0L, null).getClass().getName(),
                        release.events.apply(0).getClass().getName(),
                        release.states.apply(0).getClass().getName(),
                        release.user.getName());
        Map<String, Object> place = Map.of(
                "uitto.node",
                node,
                "uitto.members",
                addresses,
                "uitto.data-directory",
                folder.resolve(node).toString());
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "bank",
                ConfigFactory.load(
                        ConfigFactory.parseMap(place).withFallback(ConfigFactory.parseString(own + settings))));
        nodes.put(node, system);
        releases.put(node, release);
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(WALLET, _ -> new Wallet(release)));
        if (release.user == User.class) {
            sharding.init(
                    Entity.of(RecordBehavior.<User>typeKey("User"), context -> new RecordBehavior<User>(context) {}));
        } else {
            sharding.init(Entity.of(
                    RecordBehavior.<TaggedUser>typeKey("User"), context -> new RecordBehavior<TaggedUser>(context) {}));
        }
    }

    private void stop(String node) {
        ActorSystem<Void> system = nodes.remove(node);
        if (system != null) {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    /** Its leadership may end at once, if it hands over. */
    private void elect(String node) {
        Optional<NodeId> target = Optional.of(new NodeId(node));
        waitAtMost(TIMEOUT)
                .until(() -> status(node).group().role() == Role.LEADER
                        || join(operations(node).transferLeadership(group, target, TIMEOUT))
                                .leader()
                                .equals(target));
    }

    private void snapshot(String node) {
        waitAtMost(TIMEOUT)
                .until(() -> List.of(Result.TAKEN, Result.NOTHING_NEW)
                        .contains(join(operations(node).takeSnapshot(group, addresses.get(node), TIMEOUT))
                                .result()));
    }

    private List<String> reasons(String node) {
        return join(operations(node).readiness(Duration.ofSeconds(10))).reasons();
    }

    private ReplicaStatus status(String node) {
        return join(operations(node).status(group, addresses.get(node), TIMEOUT));
    }

    private Operations operations(String node) {
        return Raft.get(system(node)).operations();
    }

    private ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
