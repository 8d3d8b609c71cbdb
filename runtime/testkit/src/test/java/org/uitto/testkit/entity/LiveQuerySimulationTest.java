package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Boards.CARD;
import static org.uitto.testkit.entity.Boards.COUNTER;
import static org.uitto.testkit.entity.Boards.LABEL;
import static org.uitto.testkit.entity.Boards.SIZE;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.internal.live.WatchMessage;
import org.uitto.entity.transactions.Procedure;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.Boards.Card;
import org.uitto.testkit.entity.Boards.Kind;
import org.uitto.testkit.entity.Boards.Label;
import org.uitto.testkit.entity.Boards.Query;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;

/** Every live query ends at the result of a read, whatever has changed the data. */
class LiveQuerySimulationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final GroupId LOG = new GroupId("shared-main");

    /** The streams of one run. */
    private static final class Streams {
        final EntityRun run;
        final Map<Procedure<String>, List<String>> results = new LinkedHashMap<>();
        final List<List<Integer>> versions;

        Streams(EntityRun run, List<? extends Procedure<String>> queries) {
            this.run = run;
            queries.forEach(query -> results.put(query, run.watch(query)));
            versions = run.watch(new Boards.Versions());
        }

        void assertCurrent() {
            results.forEach((query, own) -> assertEquals(
                    run.await(run.retry(() -> run.transactions().read(query))), own.getLast(), query::toString));
            assertEquals(run.call(new Boards.Versions()), versions.getLast());
            for (int i = 0; i < versions.size(); i++) {
                assertEquals(versions.get(i).get(0), versions.get(i).get(1), "One moment");
                assertTrue(
                        i == 0 || versions.get(i).get(0) > versions.get(i - 1).get(0), versions::toString);
            }
        }

        /** Requires that an action changes a result, and that all streams follow. */
        void assertFollows(Kind kind, Runnable action) {
            List<String> own = Objects.requireNonNull(results.get(new Query(kind, 0)));
            String before = own.getLast();
            action.run();
            run.runFor(Duration.ofSeconds(3));
            assertCurrent();
            assertNotEquals(before, own.getLast());
        }
    }

    private static EntityTestKit kit(String settings) {
        return EntityTestKit.in(_ -> Boards.entities())
                .config(ConfigFactory.parseString(settings))
                .seeds(1, 1);
    }

    private static void check(String settings, List<Kind> kinds, Consumer<Streams> script) {
        kit(settings)
                .check(run -> script.accept(new Streams(
                        run, kinds.stream().map(kind -> new Query(kind, 0)).toList())));
    }

    private static SimulatedEntityType<?> type(EntityRun run, EntityTypeKey<?> key) {
        return run.cluster().typeOnRunningNode(key);
    }

    private static void writeAtRandom(EntityRun run) {
        IntUnaryOperator below = end -> (int) run.random().between(0, end - 1);
        String id = "id" + below.applyAsInt(SIZE);
        switch (below.applyAsInt(12)) {
            case 0 -> run.call(new Boards.DeleteBoard(below.applyAsInt(SIZE)));
            case 1, 2 -> run.call(new Boards.PutLabel(id, new Label(below.applyAsInt(3), "")));
            case 3 -> run.call(new Boards.Tell(id, new Boards.Arm()));
            case 4 -> run.call(new Boards.Tell(id, new Boards.Forward("id" + below.applyAsInt(2))));
            case 5, 6 -> run.call(new Boards.Bump());
            default ->
                run.call(new Boards.PutCard(
                        "id" + below.applyAsInt(2 * SIZE),
                        new Card(below.applyAsInt(SIZE - 1), below.applyAsInt(SIZE), "slug" + below.applyAsInt(12))));
        }
    }

    /** Without faults no session is lost, so a missing notice is not hidden by reading all queries again. */
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag("thorough")
    @Tag(Seeds.TAG)
    void eachWriteReachesTheStreamsThatItChanges(String store) {
        kit("uitto.entities.store = " + store).seeds(1, Seeds.count(1, 3)).check(run -> {
            Streams streams = new Streams(run, Boards.procedures(run.random()));
            for (int round = 0; round < 30; round++) {
                for (long count = run.random().between(1, 3); count > 0; count--) {
                    writeAtRandom(run);
                }
                run.runFor(Duration.ofSeconds(1));
                streams.assertCurrent();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"entities.store = heap", "entities.store = disk", "raft.initial-protocol-version = 8"})
    @Tag("thorough")
    @Tag(Seeds.TAG)
    void streamsEndAtTheResultOfAReadUnderFaults(String setting) {
        kit("uitto." + setting)
                .faults(Faults.random())
                .seeds(1, Seeds.count(1, 8))
                .check(run -> {
                    Streams streams = new Streams(run, Boards.procedures(run.random()));
                    for (int i = 0; i < 80; i++) {
                        writeAtRandom(run);
                        run.runFor(Duration.ofMillis(run.random().between(0, 400)));
                    }
                    run.settle();
                    streams.assertCurrent();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void followsChangesThatNoTransactionHasMade(String store) {
        check("uitto.entities.store = " + store, List.of(Kind.READ, Kind.LIST, Kind.GET_WITHOUT_VIEWS), streams -> {
            EntityRun run = streams.run;
            streams.assertFollows(Kind.READ, () -> importEvent(run));
            streams.assertFollows(Kind.READ, () -> run.call(new Boards.Tell("id0", new Boards.Arm())));
            streams.assertFollows(Kind.READ, () -> run.call(new Boards.Tell("id1", new Boards.Forward("id0"))));
            streams.assertFollows(Kind.READ, () -> repair(run, COUNTER, "{\"value\":7,\"isArmed\":false}"));
            streams.assertFollows(
                    Kind.READ, () -> run.await(type(run, COUNTER).erasure().erase(COUNTER, "id0", TIMEOUT)));

            run.call(new Boards.PutLabel("id0", new Label(1, "")));
            run.call(new Boards.PutCard("id0", new Card(1, 0, "slug")));
            streams.assertFollows(Kind.LIST, () -> repair(run, CARD, "{\"board\":0,\"rank\":0,\"slug\":\"slug\"}"));
            streams.assertFollows(Kind.LIST, () -> run.call(new Boards.DeleteBoard(0)));
        });
    }

    private static void importEvent(EntityRun run) {
        List<OldEvent> events = List.of(new OldEvent(1, List.of(new Boards.Added(5, false))));
        var _ = run.await(AskPattern.<Object, ImportAnswer>ask(
                run.cluster().client().ref(Object.class, COUNTER.group()),
                replyTo -> new EntityCommand.Import<>("id0", "Old|", 0, events, true, replyTo),
                TIMEOUT,
                run.cluster().system().system().scheduler()));
    }

    private static void repair(EntityRun run, EntityTypeKey<?> key, String state) {
        var client = type(run, key).repairs();
        var _ = run.await(client.repair("id0", Optional.of(state), Optional.empty())
                .thenCompose(preview -> client.repair("id0", Optional.of(state), Optional.of(preview.code()))));
    }

    @Test
    @Tag("thorough")
    void followsARebuild() {
        check("", List.of(Kind.READ), streams -> {
            EntityRun run = streams.run;
            streams.assertFollows(Kind.READ, () -> run.call(new Boards.Tell("id0", new Boards.Add(3))));
            streams.assertFollows(Kind.READ, () -> repair(run, COUNTER, "{\"value\":7,\"isArmed\":false}"));
            streams.assertFollows(
                    Kind.READ, () -> run.await(type(run, COUNTER).rebuild().run()));
        });
    }

    /** The replica stays reachable, and catches up between two checks, so its session survives. */
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag("thorough")
    @Tag("acceptance")
    void followsAnInstalledSnapshot(String store) {
        String settings = "uitto { snapshot.retained-log-bytes = 0, entities.store = " + store + " }";
        check(settings, List.of(Kind.GET_WITHOUT_VIEWS), streams -> {
            EntityRun run = streams.run;
            EntityTypesCluster cluster = run.cluster();
            run.runFor(Duration.ofSeconds(5));
            NodeId replica = watchedReplica(streams);
            while (cluster.leaderOf(LOG).equals(Optional.of(replica))) {
                cluster.faults().handOver();
                run.runFor(Duration.ofSeconds(2));
            }
            long installed = snapshotCount(run);
            for (int version = 1; version <= 4; version++) {
                int next = version;
                streams.assertFollows(Kind.GET_WITHOUT_VIEWS, () -> {
                    cluster.nodes().stream()
                            .filter(node -> !node.equals(replica))
                            .forEach(node -> cluster.faults().cut(node, replica));
                    run.call(new Boards.PutLabel("id0", new Label(next, "")));
                    for (int i = 0; i < 6; i++) {
                        run.call(new Boards.PutLabel("large", new Label(i, "x".repeat(10_000))));
                    }
                    run.runFor(Duration.ofMillis(150));
                    cluster.faults().heal();
                });
            }
            assertTrue(snapshotCount(run) > installed);
        });
    }

    private static long snapshotCount(EntityRun run) {
        return Objects.requireNonNull(run.cluster().checkedGroups().get(LOG)).installationCount();
    }

    /** Returns the node that sends the notice of a change. */
    private static NodeId watchedReplica(Streams streams) {
        List<NodeId> senders = new ArrayList<>();
        streams.run.cluster().dropIf((sender, message) -> isNotice(message) && !senders.add(sender));
        streams.run.call(new Boards.Bump());
        streams.run.runFor(Duration.ofMillis(100));
        return senders.getLast();
    }

    private static boolean isNotice(Object message) {
        return message instanceof WatchMessage.Notice;
    }

    @Test
    @Tag("thorough")
    void leavesAReplicaThatIsCutOffFromTheLeaderOrHasRestarted() {
        check("", List.of(Kind.GET), streams -> {
            EntityRun run = streams.run;
            EntityTypesCluster cluster = run.cluster();
            NodeId replica = watchedReplica(streams);
            streams.assertFollows(Kind.GET, () -> {
                cluster.faults()
                        .partition(
                                List.of(replica),
                                cluster.nodes().stream()
                                        .filter(node -> !node.equals(replica))
                                        .toList());
                run.call(new Boards.PutCard("id0", new Card(0, 0, "first")));
            });
            run.settle();
            streams.assertFollows(Kind.GET, () -> {
                cluster.restart(watchedReplica(streams));
                run.call(new Boards.PutCard("id0", new Card(0, 0, "second")));
            });
        });
    }

    /** The notice arrives, but the read that follows it has to go to another replica. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("thorough")
    void takesNoResultFromAReplicaThatIsBehind(int number) {
        check("", List.of(), streams -> {
            EntityRun run = streams.run;
            EntityTypesCluster cluster = run.cluster();
            run.runFor(Duration.ofSeconds(3));
            NodeId replica = watchedReplica(streams);
            NodeId behind = cluster.nodes().stream()
                    .filter(node -> !node.equals(replica))
                    .toList()
                    .get(number);
            cluster.nodes().forEach(node -> cluster.faults().cut(node, behind));
            run.call(new Boards.Bump());
            run.transact(tx -> {
                tx.schedule("bump", tx.now().plusMillis(100), new Boards.Bump());
                return true;
            });
            run.runFor(Duration.ofMillis(50));

            cluster.faults().cut(EntityTypesCluster.CLIENT, replica);
            run.runFor(Duration.ofSeconds(2));
            run.settle();

            streams.assertCurrent();
        });
    }

    @Test
    @Tag("thorough")
    void sendsOnlyOrdinaryReadsUntilTheUpgrade() {
        check("uitto.raft.initial-protocol-version = 8", List.of(Kind.GET), streams -> {
            EntityRun run = streams.run;
            List<Object> notices = new ArrayList<>();
            run.cluster().dropIf((_, message) -> isNotice(message) && !notices.add(message));
            streams.assertFollows(Kind.GET, () -> run.call(new Boards.PutCard("id0", new Card(0, 0, "first"))));
            assertEquals(List.of(), notices);

            var _ = run.await(run.cluster()
                    .startOperator(run.cluster().nodes())
                    .raft()
                    .operations()
                    .changeMembers(LOG.value(), MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH), TIMEOUT));
            run.runFor(Duration.ofSeconds(3));

            streams.assertFollows(Kind.GET, () -> run.call(new Boards.PutCard("id0", new Card(0, 0, "second"))));
            assertEquals(1, notices.size());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("thorough")
    void findsALostNotice(boolean isLast) {
        check("", List.of(Kind.GET), streams -> {
            EntityRun run = streams.run;
            int[] lostCount = {0};
            run.cluster().dropIf((_, message) -> isNotice(message) && lostCount[0]++ == 0);
            streams.assertFollows(Kind.GET, () -> {
                run.call(new Boards.PutCard("id0", new Card(0, 0, "slug")));
                run.runFor(Duration.ofMillis(50));
                if (!isLast) {
                    run.call(new Boards.Bump());
                }
            });
            assertTrue(lostCount[0] > 0);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag("thorough")
    void followsATypeIntoAnotherLog(String store) {
        kit("uitto.entities { shared-log-by-type.Counter = other, store = " + store + " }")
                .check(run -> {
                    List<String> results = run.watch(new Query(Kind.GET_WITHOUT_VIEWS, 0));
                    run.call(new Boards.PutLabel("id0", new Label(1, "")));
                    run.runFor(Duration.ofSeconds(2));

                    var _ = run.await(type(run, LABEL).move(Optional.of("other"), TIMEOUT));
                    run.call(new Boards.PutLabel("id0", new Label(2, "")));
                    run.settle();

                    assertEquals(
                            List.of(Optional.empty(), Optional.of(new Label(1, "")), Optional.of(new Label(2, "")))
                                    .toString(),
                            results.toString());
                });
    }
}
