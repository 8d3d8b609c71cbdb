package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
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
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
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
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.role.GroupStatus.Role;

/** Deploys releases on real nodes and rolls them back, as {@code docs/operate/releases.md} describes. */
class ReleaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Grant> KEY = EntityTypeKey.create(Grant.class, "Account");
    private static final long READ = -1;

    /** Sets the credit unless it is {@link #READ}, and replies with the state. */
    record Grant(long credit, ActorRef<String> replyTo) implements KryoSerializable {}

    /** The event and the state. Its classes share one id. */
    interface Account extends KryoSerializable {}

    record Plain(int level) implements Account {}

    record Credit(int level, long credit) implements Account {}

    @Removed("credit")
    record Dropped(int level) implements Account {}

    /** Keeps a copy of the level in a field that {@link Credit} has added. */
    record Filled(int level, long credit) implements Account {
        Filled {
            credit = credit == 0 ? level * 100L : credit;
        }
    }

    @Removed("credit")
    record Announced(int level, long credit) implements Account {}

    @Removed("credit")
    record Replaced(int level, String money) implements Account {}

    @Removed("level")
    record Migrated(long credit) implements Account {}

    record Retyped(String level, String credit) implements Account {}

    private record Release(LongFunction<Account> events, UnaryOperator<Account> handler) {
        static final Release PLAIN = new Release(_ -> new Plain(1), event -> event);
        static final Release CREDIT = new Release(credit -> new Credit(1, credit), event -> event);
        static final Release DROPPED = new Release(_ -> new Dropped(1), event -> event);
        static final Release ANNOUNCED = new Release(credit -> new Announced(1, credit), event -> event);
        static final Release REPLACED = new Release(_ -> new Replaced(1, ""), event -> event);
        static final Release UNFILLED = new Release(CREDIT.events, _ -> new Credit(2, 0));
        static final Release FILLED = new Release(credit -> new Filled(1, credit), _ -> new Filled(2, 0));
        static final Release RETYPED = new Release(_ -> new Retyped("", ""), event -> event);
        static final Release FAULTY = new Release(CREDIT.events, _ -> {
            throw new IllegalStateException("faulty handler");
        });
    }

    private static final class AccountBehavior extends ReplicatedBehavior<Grant, Account, Account> {
        private final Release release;

        AccountBehavior(Release release) {
            this.release = release;
        }

        @Override
        protected Account emptyState() {
            return release.events.apply(0);
        }

        @Override
        protected CommandHandler<Grant, Account, Account> commandHandler() {
            return (state, grant) -> grant.credit() == READ
                    ? Effect().reply(grant.replyTo(), state.toString())
                    : Effect()
                            .persist(release.events.apply(grant.credit()))
                            .thenReply(grant.replyTo(), Account::toString);
        }

        @Override
        protected EventHandler<Account, Account> eventHandler() {
            return (_, event) -> release.handler.apply(event);
        }
    }

    private static final class DurableAccount extends DurableStateBehavior<Grant, Account> {
        private final Release release;

        DurableAccount(Release release, String id) {
            super(PersistenceId.of(KEY.name(), id));
            this.release = release;
        }

        @Override
        protected Account emptyState() {
            return release.events.apply(0);
        }

        @Override
        protected org.uitto.replicated.state.CommandHandler<Grant, Account> commandHandler() {
            return (state, grant) -> grant.credit() == READ
                    ? Effect().reply(grant.replyTo(), state.toString())
                    : Effect()
                            .persist(release.events.apply(grant.credit()))
                            .thenReply(grant.replyTo(), Account::toString);
        }
    }

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, ActorSystem<Void>> running = new HashMap<>();
    private String store = "disk";
    private int protocolVersion = ProtocolVersion.EIGHTH;
    private boolean hasSingleActor;
    private boolean isDurableState;
    private int backupCount;

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        running.values()
                .forEach(system -> CoordinatedShutdown.get(system)
                        .run(
                                CoordinatedShutdown.unknownReason(),
                                Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate())));
        running.values().forEach(system -> await(system.getWhenTerminated()));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void dataIsConvertedOnlyWhenAllMembersRunTheRelease(String kind) {
        store = kind;
        startWithCredit(500, "a", "b", "c");
        addresses.keySet().forEach(this::snapshot);
        var before = status("c").group().log().snapshot();

        deploy("c", Release.DROPPED);
        lead("c");
        grant("ben", 0);
        assertEquals(before, status("c").group().log().snapshot());
        assertTrue(hasOldStates("c"));

        snapshot("c");
        deploy("c", Release.CREDIT);
        lead("c");
        assertCredit(500);

        addresses.keySet().forEach(node -> deploy(node, Release.DROPPED));
        waitAtMost(TIMEOUT).until(() -> {
            grant("ben", 0);
            return addresses.keySet().stream().noneMatch(this::hasOldStates);
        });
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anIncompatibleReleaseStopsAtItsFirstNode(String kind) {
        store = kind;
        startWithCredit(500, "a", "b", "c");
        addresses.keySet().forEach(this::snapshot);

        restart("c", Release.RETYPED);
        awaitRefusal("c", "String, not long. Restore its type");
        assertEquals(2, status("c").release().incompatibilities().size());
        long term = status("c").group().term();
        waitAtMost(TIMEOUT).until(() -> {
            requestLeadership("c");
            return status("c").group().term() > term;
        });
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertCredit(500));

        deploy("c", Release.CREDIT);
        lead("c");
        assertCredit(500);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void replicasAgreeAfterTheRollbackOfAFilledField(String kind) {
        store = kind;
        List.of("a", "b", "c").forEach(node -> addresses.put(node, "127.0.0.1:" + PortAllocator.next()));
        addresses.keySet().forEach(node -> restart(node, Release.FILLED));
        addresses.keySet().forEach(this::awaitReady);
        for (String node : addresses.keySet()) { // No two snapshots have the same entities.
            lead(node);
            grant("of-" + node, 1);
            snapshot(node);
        }

        addresses.keySet().forEach(node -> deploy(node, Release.UNFILLED));

        waitAtMost(TIMEOUT)
                .until(
                        () -> addresses.keySet().stream()
                                .map(node -> status(node).stateDigest())
                                .distinct()
                                .toList(),
                        digests -> digests.size() == 1 && !digests.contains(""));
        for (String node : addresses.keySet()) {
            lead(node);
            assertEquals(new Credit(2, 200).toString(), grant("of-a", READ));
            assertEquals(new Credit(2, 0).toString(), grant("of-b", READ));
            assertEquals(new Credit(2, 0).toString(), grant("of-c", READ));
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void theRollbackOfAFinishedRemovalIsRefused(String kind) {
        store = kind;
        startWithCredit(READ, "a");
        deploy("a", Release.DROPPED);
        grant("anna", 0);
        waitAtMost(TIMEOUT)
                .until(
                        () -> status("a").group(),
                        group -> group.log().snapshot().isPresent()
                                && group.disk().writesUnderWay() == 0);

        restart("a", Release.CREDIT);
        waitAtMost(TIMEOUT)
                .until(
                        () -> reasons("a").toString(),
                        text -> text.contains("lacks credit of") && text.contains("can no longer be rolled back"));

        deploy("a", Release.DROPPED);
        assertEquals(new Dropped(1).toString(), grant("anna", READ));

        deploy("a", Release.PLAIN); // Without the annotation, the name becomes free for a new field.
        snapshot("a");
        deploy("a", Release.ANNOUNCED);
        assertEquals(new Announced(1, 0).toString(), grant("anna", READ));
    }

    @Tag("thorough")
    @Test
    void aFaultThatAllNodesShareDoesNotBlockItsRepair() {
        store = "heap";
        startWithCredit(500, "a", "b", "c");

        restart("c", Release.FAULTY);
        awaitRefusal("c", "faulty handler");
        restart("b", Release.FAULTY);
        restart("a", Release.FAULTY);
        addresses.keySet().forEach(this::awaitReady);

        deploy("c", Release.CREDIT);
        addresses.keySet().forEach(this::awaitReady);
        lead("c");
        assertCredit(500);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseThatStopsAnActorOnAllNodesDoesNotBlockItsRepair(boolean hasSnapshot) {
        store = "heap";
        hasSingleActor = true;
        startWithCredit(READ, "a", "b", "c");
        askSingleActor(500);
        for (String node : addresses.keySet()) {
            await(Raft.get(system(node))
                    .<Grant, String>read(
                            "single", Consistency.linearizable(), replyTo -> new Grant(READ, replyTo), TIMEOUT));
            if (hasSnapshot) {
                await(operations(node).takeSnapshot("single", addressOf(node), TIMEOUT));
                waitAtMost(TIMEOUT)
                        .until(
                                () -> await(operations(node).status("single", addressOf(node), TIMEOUT))
                                        .group(),
                                group -> group.log().snapshot().isPresent()
                                        && group.disk().writesUnderWay() == 0);
            }
        }

        Release release = hasSnapshot ? Release.RETYPED : Release.FAULTY;
        restart("c", release);
        waitAtMost(TIMEOUT)
                .until(
                        () -> reasons("c").toString(),
                        text -> text.contains(hasSnapshot ? "cannot be read" : "faulty handler"));
        restart("b", release);
        awaitFailureOfSingleActor("b");
        restart("a", release);
        addresses.keySet().forEach(this::awaitReady);

        addresses.keySet().forEach(node -> deploy(node, Release.CREDIT));
        assertEquals(new Credit(1, 500).toString(), askSingleActor(READ));
    }

    private void awaitFailureOfSingleActor(String node) {
        waitAtMost(TIMEOUT)
                .until(() -> await(operations(node).status("single", addressOf(node), TIMEOUT))
                        .group()
                        .trouble()
                        .isPresent());
    }

    private String askSingleActor(long credit) {
        return await(AskPattern.<Grant, String>ask(
                Raft.get(system("a")).ref(Grant.class, "single"),
                replyTo -> new Grant(credit, replyTo),
                TIMEOUT,
                system("a").scheduler()));
    }

    @Test
    void anUnusedFieldCanBeRolledBackAndDeployedAgain() {
        startWithCredit(0, "a");
        grant("ben", 0);

        deploy("a", Release.PLAIN);
        EntityErasure erasure = EntityErasure.of(system("a"));
        await(erasure.erase(KEY, "ben", TIMEOUT));
        assertEquals(
                List.of(), await(erasure.awaitCompletion(KEY, "ben", TIMEOUT)).outstanding());
        split();

        deploy("a", Release.CREDIT);
        assertCredit(0);
    }

    @Tag("thorough")
    @Test
    void theValuesOfAFieldAreKeptThroughASplitAfterARollback() {
        startWithCredit(500, "a");
        snapshot("a");

        deploy("a", Release.PLAIN);
        split();
        assertRejected("a value in the field credit", () -> grant("anna", READ));

        deploy("a", Release.CREDIT);
        assertCredit(500);
        deploy("a", Release.DROPPED);
        assertEquals(new Dropped(1).toString(), grant("anna", READ));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aReleaseThatMayHaveSkippedAMigrationStopsAtItsFirstNode(String kind) {
        store = kind;
        startWithCredit(500, "a", "b", "c");
        snapshot("c");

        restart("c", Release.REPLACED);
        awaitRefusal("c", "@NotMigrated(\"credit\")");
        assertEquals(new Credit(1, 500).toString(), read("c", "anna"));

        deploy("c", Release.CREDIT);
        lead("c");
        assertCredit(500);
    }

    @Tag("thorough")
    @Test
    void aPossiblySkippedMigrationStopsARolloutBeforeAValueNeedsIt() {
        startWithCredit(0, "a", "b", "c");

        restart("c", Release.REPLACED);
        awaitRefusal("c", "@NotMigrated(\"credit\")");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCanaryThatHasRemovedAFieldLogsNothingWithoutIt(boolean logsStates) {
        protocolVersion = ProtocolVersion.PRESENT;
        isDurableState = logsStates;
        hasSingleActor = true;
        startWithCredit(500, "a", "b", "c");
        deploy("c", Release.DROPPED);
        lead("c");
        leadSingleActor("c");

        assertEquals(new Credit(1, 7).toString(), grant("ben", 7));
        assertEquals(new Credit(1, 7).toString(), askSingleActor(7));

        deploy("c", Release.CREDIT);
        lead("c");
        assertEquals(new Credit(1, 7).toString(), grant("ben", READ));
        assertCredit(500);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"disk", "heap"})
    void aCanaryGetsARemovedFieldBack(String kind) {
        store = kind;
        startWithCredit(500, "a", "b", "c");
        deploy("c", Release.DROPPED);
        snapshot("c");

        deploy("c", Release.CREDIT);

        lead("c");
        assertCredit(500);
    }

    @Tag("thorough")
    @Test
    void aRollbackServesNoDefaultUnlessItDeclaresThat() {
        startWithCredit(500, "a", "b", "c");
        List.of("a", "b").forEach(node -> deploy(node, Release.ANNOUNCED));
        deploy("c", Release.DROPPED);
        lead("c");
        grant("ben", 0);

        restart("c", Release.CREDIT);
        awaitRefusal("c", "@Removed(\"credit\")");

        deploy("c", Release.ANNOUNCED);
        lead("c");
        assertEquals(new Announced(1, 0).toString(), grant("ben", READ));
        assertEquals(new Announced(1, 500).toString(), grant("anna", READ));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aReleaseThatLacksAFieldWithValuesStopsAtItsFirstNode(String kind) {
        store = kind;
        isDurableState = true;
        startWithCredit(500, "a", "b", "c");
        snapshot("c");

        restart("c", Release.PLAIN);
        awaitRefusal("c", "To discard its values");

        deploy("c", Release.CREDIT);
        lead("c");
        assertCredit(500);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anOlderDurableStateOverwritesOnlyDefaultsAndRemovedFields(String kind) {
        store = kind;
        isDurableState = true;
        hasSingleActor = true;
        startWithCredit(0, "a");
        deploy("a", Release.PLAIN);
        assertEquals(new Plain(1).toString(), grant("anna", 0));
        deploy("a", Release.CREDIT);
        grant("anna", 500);
        askSingleActor(500);
        requestSnapshot("a");

        restart("a", Release.PLAIN);
        assertRejected("@Removed", () -> grant("anna", 0));
        awaitFailureOfSingleActor("a");

        deploy("a", Release.CREDIT);
        assertCredit(500);
        assertEquals(new Credit(1, 500).toString(), askSingleActor(READ));
        deploy("a", Release.DROPPED);
        assertEquals(new Dropped(1).toString(), grant("anna", 0));
    }

    @Tag("thorough")
    @Test
    void anOlderLeaderOfDurableStatesHandsOverToTheNewerRelease() {
        isDurableState = true;
        startWithCredit(0, "a", "b", "c");
        grant("anna", 500);
        restart("b", Release.PLAIN);
        awaitRefusal("b", "a value in the field credit");

        awaitHandoverBy("b");

        assertCredit(500);
        assertEquals(new Credit(1, 7).toString(), grant("anna", 7));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"heap", "disk"})
    void aBackupDuringARolloutHasTheFieldThatTheCanaryHasRemoved(String kind) throws IOException {
        store = kind;
        startWithCredit(500, "a", "b");
        deploy("b", Release.DROPPED);
        lead("a"); // A backup prefers the follower.
        awaitCurrentSnapshot("b");

        restore(backUp(Optional.empty()));

        assertCredit(500);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"heap", "disk"})
    void aBackupAfterARollbackDoesNotContinueASnapshotWithoutTheField(String kind) throws IOException {
        store = kind;
        startWithCredit(500, "a", "b", "c");
        for (int i = 0; i < 1_500; i++) { // On the heap, the snapshot then has several chunks.
            grant(i + "x".repeat(200), 1);
        }
        List<String> updated = List.of("a", "b");
        updated.forEach(node -> deploy(node, Release.DROPPED));
        lead("a");
        updated.forEach(this::awaitCurrentSnapshot);
        system("c").terminate();
        await(system("c").getWhenTerminated());
        BackupReport full = backUp(Optional.empty());
        grant("cleo", 0);
        BackupReport base = backUp(Optional.of(full.file()));
        assertEquals(List.of(), base.wholeAgain());

        deploy("c", Release.ANNOUNCED);
        lead("c");
        updated.forEach(node -> deploy(node, Release.ANNOUNCED));
        grant("ben", 7);
        restore(backUp(Optional.of(base.file())));

        assertCredit(500);
        assertEquals(new Credit(1, 7).toString(), grant("ben", READ));
    }

    @Tag("thorough")
    @Test
    void backupsStayIncrementalWhileAFieldStaysRemoved() {
        startWithCredit(500, "a");
        deploy("a", Release.DROPPED);
        awaitCurrentSnapshot("a");
        grant("ben", 0);
        BackupReport base = backUp(Optional.empty());
        grant("ben", 0);
        awaitCurrentSnapshot("a");

        assertEquals(List.of(), backUp(Optional.of(base.file())).wholeAgain());
    }

    private BackupReport backUp(Optional<Path> since) {
        Path file = folder.resolve(++backupCount + ".uitto");
        return await(operations("a")
                .backups()
                .make(new Backups.Wanted(List.of(KEY.group()), file, since, Duration.ofSeconds(5))));
    }

    /** Replaces the cluster by a single node with the data of {@code backup}. */
    private void restore(BackupReport backup) throws IOException {
        stop();
        running.clear();
        addresses.keySet().retainAll(List.of("a"));
        folder = folder.resolve("restored");
        Restore.to(configOf("a", Release.CREDIT), BackupChain.endingWith(backup.file()));
        deploy("a", Release.CREDIT);
    }

    private void startWithCredit(long credit, String... nodes) {
        List.of(nodes).forEach(node -> addresses.put(node, "127.0.0.1:" + PortAllocator.next()));
        List.of(nodes).forEach(node -> restart(node, Release.CREDIT));
        List.of(nodes).forEach(this::awaitReady);
        lead("a");
        grant("anna", credit);
        long index = status("a").appliedIndex();
        waitAtMost(TIMEOUT)
                .until(() -> Stream.of(nodes).allMatch(node -> status(node).appliedIndex() >= index));
    }

    private void deploy(String node, Release release) {
        restart(node, release);
        awaitReady(node);
    }

    /** The comparison of replicas is off, because it would repair a state of this size in any case. */
    private Config configOf(String node, Release release) {
        Config config = ConfigFactory.parseString(
                """
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                uitto.kryo.registrations."%s" = 3000
                uitto { comparison.interval = off, erasure.delay = 10 ms, journal.segment-size = 1 MiB, store.min-free-space = 1 MiB }
                """.formatted(release.events.apply(0).getClass().getName()));
        Map<String, Object> own = Map.of(
                "uitto.node",
                node,
                "uitto.members",
                addresses,
                "uitto.raft.initial-protocol-version",
                protocolVersion,
                "uitto.entities.store",
                store,
                "uitto.data-directory",
                folder.resolve(node).toString());
        return ConfigFactory.load(ConfigFactory.parseMap(own).withFallback(config));
    }

    private void restart(String node, Release release) {
        if (running.containsKey(node)) {
            system(node).terminate();
            await(system(node).getWhenTerminated());
        }
        running.put(node, ActorSystem.create(Behaviors.empty(), "accounts", configOf(node, release)));
        ClusterSharding.get(system(node)).init(Entity.of(KEY, context -> behavior(release, context.getEntityId())));
        if (hasSingleActor) {
            Raft.get(system(node)).start(ReplicatedActor.of("single", () -> behavior(release, "single")));
        }
    }

    private ReplicatedBehavior<Grant, Account, Account> behavior(Release release, String id) {
        return isDurableState ? new DurableAccount(release, id) : new AccountBehavior(release);
    }

    private static void assertRejected(String remedy, Executable command) {
        String error = assertThrows(CompletionException.class, command).toString();
        assertTrue(error.contains(remedy), error);
    }

    private List<String> reasons(String node) {
        return await(operations(node).readiness(Duration.ofSeconds(10))).reasons();
    }

    private void awaitReady(String node) {
        waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
    }

    private void awaitRefusal(String node, String cause) {
        waitAtMost(TIMEOUT)
                .until(
                        () -> reasons(node).toString(),
                        text -> text.contains("its release cannot read data that node") && text.contains(cause));
    }

    private boolean hasOldStates(String node) {
        OldVersions versions = status(node).oldVersions();
        return !versions.isComplete()
                || versions.found().stream().anyMatch(use -> use.place() != OldVersions.Place.EVENTS);
    }

    private void requestLeadership(String node) {
        await(operations(node).transferLeadership(KEY.group(), Optional.of(new NodeId(node)), TIMEOUT));
    }

    private void lead(String node) {
        waitAtMost(TIMEOUT).until(() -> {
            requestLeadership(node);
            return status(node).group().role() == Role.LEADER;
        });
    }

    /** Makes a node the leader, and waits until it has transferred that role by itself. */
    private void awaitHandoverBy(String node) {
        long term = status(node).group().term();
        waitAtMost(TIMEOUT).until(() -> {
            if (status(node).group().term() == term) {
                requestLeadership(node);
            }
            var group = status(node).group();
            return group.term() > term + 1 && group.role() == Role.FOLLOWER;
        });
    }

    private void leadSingleActor(String node) {
        waitAtMost(TIMEOUT).until(() -> {
            await(operations(node).transferLeadership("single", Optional.of(new NodeId(node)), TIMEOUT));
            return await(operations(node).status("single", addressOf(node), TIMEOUT))
                            .group()
                            .role()
                    == Role.LEADER;
        });
    }

    private String read(String node, String id) {
        return await(ClusterSharding.get(system(node))
                .entityRefFor(KEY, id)
                .<String>read(Consistency.linearizable(), replyTo -> new Grant(READ, replyTo), TIMEOUT));
    }

    private SnapshotOutcome.Result requestSnapshot(String node) {
        return await(operations(node).takeSnapshot(KEY.group(), addressOf(node), TIMEOUT))
                .result();
    }

    private void snapshot(String node) {
        assertEquals(SnapshotOutcome.Result.TAKEN, requestSnapshot(node));
        waitAtMost(TIMEOUT)
                .until(
                        () -> status(node).group(),
                        group -> group.log().snapshot().isPresent()
                                && group.disk().writesUnderWay() == 0);
    }

    private void awaitCurrentSnapshot(String node) {
        waitAtMost(TIMEOUT)
                .until(() -> requestSnapshot(node) == SnapshotOutcome.Result.NOTHING_NEW
                        && status(node).group().disk().writesUnderWay() == 0);
    }

    private void split() {
        await(EntitySplitting.of(system("a")).split(KEY, KEY.sliceOf("anna"), TIMEOUT));
    }

    private void assertCredit(long credit) {
        assertEquals(new Credit(1, credit).toString(), grant("anna", READ));
    }

    private String grant(String id, long credit) {
        return await(ClusterSharding.get(system("a"))
                .entityRefFor(KEY, id)
                .<String>ask(replyTo -> new Grant(credit, replyTo), TIMEOUT));
    }

    private ReplicaStatus status(String node) {
        return await(operations(node).status(KEY.group(), addressOf(node), TIMEOUT));
    }

    private String addressOf(String node) {
        return Objects.requireNonNull(addresses.get(node));
    }

    private Operations operations(String node) {
        return Raft.get(system(node)).operations();
    }

    private ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(running.get(node));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
