package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoggedLines;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;

/** Runs a type with events, a type of records and a type without retained events in one log, on real nodes. */
class SharedLogTest {
    private static final String LINE = "uitto.entities.shared-log = main\n";
    private static final GroupId LOG = new GroupId("shared-main");
    private static final List<String> NODES = List.of("a", "b", "c");

    private static final EntityTypeKey<Purse.Command> KEPT = EntityTypeKey.create(Purse.Command.class, "KeptPurse");
    private static final EntityTypeKey<RecordCommand<Member>> MEMBER = RecordBehavior.typeKey("Member");
    private static final Unique<Member> EMAIL =
            Unique.of(MEMBER, "email", 1, member -> Optional.of(Key.of(member.email())));
    private static final View<Member, Done> BY_CITY =
            View.of(MEMBER, "by-city", 1, (_, member) -> List.of(View.row(Key.of(member.city()))));

    record Member(String email, String city) implements KryoSerializable {}

    static final class MemberBehavior extends RecordBehavior<Member> {
        MemberBehavior(EntityContext<RecordCommand<Member>> context) {
            super(context);
        }
    }

    @KeepEvents
    static final class KeptPurse extends Purse {
        KeptPurse(String owner) {
            super(owner);
        }
    }

    @SuppressWarnings("NullAway.Init") // Each test creates it.
    private LoopbackCluster cluster;

    private void create(String settings, List<String> nodes) {
        cluster = new LoopbackCluster(
                ConfigFactory.parseString(settings + "\nuitto.log.snapshot-store = \"uitto.snapshot-store\"")
                        .withFallback(Purse.REGISTRATIONS),
                nodes.toArray(String[]::new));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ActorSystem<Void> start(String node, String settings) {
        ActorSystem<Void> system = startWithoutMembers(node, settings);
        initMembers(system);
        return system;
    }

    private ActorSystem<Void> startWithoutMembers(String node, String settings) {
        ActorSystem<Void> system = cluster.startNode(node, settings);
        ClusterSharding.get(system).init(Purse.entity());
        ClusterSharding.get(system).init(Entity.of(KEPT, context -> new KeptPurse(context.getEntityId())));
        return system;
    }

    @Test
    @Tag("thorough")
    void aPlaceForAnUnknownTypeCausesAWarning() {
        create("uitto.entities.shared-log-by-type { KeptPurse = none, Membr = main }", List.of("a"));
        try (LoggedLines lines = new LoggedLines(ClusterSharding.class)) {
            start("a", "");

            Waiting.await().until(() -> lines.all().toString().contains("no entity type named Membr. Did you mean"));
            assertEquals(
                    1,
                    lines.all().stream()
                            .filter(line -> line.contains("shared-log-by-type"))
                            .count());
        }
    }

    private static void initMembers(ActorSystem<?> system) {
        ClusterSharding.get(system)
                .init(Entity.of(MEMBER, MemberBehavior::new).withUnique(EMAIL).withViews(BY_CITY));
    }

    private static long put(ActorSystem<?> system, EntityTypeKey<Purse.Command> key, String id, long amount) {
        return joined(ClusterSharding.get(system)
                .entityRefFor(key, id)
                .<Long>ask(replyTo -> new Purse.Put(amount, replyTo), TIMEOUT));
    }

    private static long look(ActorSystem<?> system, EntityTypeKey<Purse.Command> key, String id) {
        return joined(ClusterSharding.get(system)
                .entityRefFor(key, id)
                .read(Consistency.linearizable(), Purse.Look::new, TIMEOUT));
    }

    private static Records<Member> members(ActorSystem<?> system) {
        return Records.of(system, MEMBER).withTimeout(TIMEOUT);
    }

    private void snapshot(String node) {
        Waiting.await()
                .until(() -> Set.of(SnapshotOutcome.Result.TAKEN, SnapshotOutcome.Result.NOTHING_NEW)
                        .contains(joined(Raft.get(cluster.system(node))
                                        .operations()
                                        .takeSnapshot(LOG.value(), cluster.contact(node), TIMEOUT))
                                .result()));
    }

    private Map<String, PartStatus.State> partsOn(String node) {
        return joined(Raft.get(cluster.system(node)).operations().status(LOG.value(), cluster.contact(node), TIMEOUT))
                .parts()
                .stream()
                .collect(Collectors.toMap(PartStatus::group, PartStatus::state));
    }

    private static List<Object> eventsOf(ActorSystem<?> system, EntityTypeKey<?> key, EventOffset after) {
        return joined(Events.of(system)
                        .currentEventsBySlices(key, 0, 1023, after)
                        .runWith(Sink.seq(), system))
                .stream()
                .<Object>map(envelope ->
                        envelope.event() instanceof EntityEvent.Happened happened ? happened.event() : envelope.event())
                .toList();
    }

    private static Throwable failureOf(Executable call) {
        return StageFailures.causeOf(assertThrows(CompletionException.class, call));
    }

    @Test
    void typesShareOneGroupAndKeepTheirFeatures() {
        create(LINE, NODES);
        NODES.forEach(node -> start(node, ""));
        ActorSystem<Void> client = cluster.startClient("client");

        assertEquals(5, put(client, Purse.KEY, "anna", 5));
        assertEquals(7, put(client, KEPT, "anna", 7));
        assertTrue(joined(members(client).create("1", new Member("anna@example.org", "Oulu"))));
        assertInstanceOf(
                ReplicationException.DuplicateKey.class,
                failureOf(() -> joined(members(client).create("2", new Member("anna@example.org", "Turku")))));

        assertEquals(5, look(cluster.system("b"), Purse.KEY, "anna"));
        assertEquals(
                Set.of("1"),
                joined(members(client).list(members(client).query(BY_CITY).prefix("Oulu")))
                        .keySet());
        assertEquals(1, joined(ClusterSharding.get(client).count(KEPT, TIMEOUT)));
        assertEquals(List.of(new Purse.Changed(7)), eventsOf(client, KEPT, EventOffset.NONE));
        NODES.forEach(node ->
                assertEquals(List.of(LOG), Raft.get(cluster.system(node)).groups()));
        assertTrue(failureOf(() -> joined(EntitySplitting.of(client).split(Purse.KEY, 512, TIMEOUT)))
                .toString()
                .contains("uitto move Purse --to own"));
    }

    @Test
    @Tag("thorough")
    void aTypeStaysWhereItIsWhenTheSettingChanges() {
        create("", List.of("a"));
        ActorSystem<Void> first = cluster.startNode("a", "");
        ClusterSharding.get(first).init(Purse.entity());
        put(first, Purse.KEY, "anna", 5);
        cluster.stop("a");
        put(start("a", LINE), KEPT, "anna", 7);

        for (String settings : List.of("", "uitto.entities.shared-log = other", LINE)) {
            cluster.stop("a");
            ActorSystem<Void> system = start("a", settings);

            assertEquals(5, look(system, Purse.KEY, "anna"));
            assertEquals(7, look(system, KEPT, "anna"));
            Waiting.await()
                    .untilAsserted(() -> assertEquals(
                            List.of(new GroupId("entities-Purse"), LOG),
                            Raft.get(system).groups()));
        }
    }

    @Test
    @Tag("thorough")
    void aSuspendedTypeKeepsItsDataThroughSnapshots() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        joined(members(system).create("1", new Member("anna@example.org", "Oulu")));
        snapshot("a");
        joined(members(system).create("2", new Member("bert@example.org", "Oulu")));

        for (int amount = 1; amount <= 2; amount++) {
            cluster.stop("a");
            system = startWithoutMembers("a", "uitto.proxy.give-up-after = 3 s");
            for (int i = 0; i < 3; i++) {
                put(system, Purse.KEY, "anna", amount);
                snapshot("a");
            }
            assertEquals(PartStatus.State.SUSPENDED, partsOn("a").get("entities-Member"));
        }
        Records<Member> records = members(system);
        Throwable refusal = failureOf(() -> joined(records.create("3", new Member("carl@example.org", "Oulu"))));
        assertInstanceOf(ReplicationException.NotLeader.class, refusal);
        assertTrue(refusal.toString().contains("has not initialized entities-Member"), refusal.toString());
        initMembers(system);

        assertInstanceOf(
                ReplicationException.DuplicateKey.class,
                failureOf(() -> joined(records.create("3", new Member("bert@example.org", "Turku")))));
        assertEquals(
                Set.of("1", "2"),
                joined(records.list(records.query(BY_CITY).prefix("Oulu"))).keySet());
        assertEquals(9, look(system, Purse.KEY, "anna"));
    }

    @Test
    @Tag("thorough")
    void aSuspendedTypeKeepsItsEventsBeyondTheLog() {
        create(LINE + "uitto.snapshot.retained-log-bytes = 1 B", List.of("a"));
        put(start("a", ""), KEPT, "anna", 1);
        cluster.stop("a");
        ActorSystem<Void> lacking = cluster.startNode("a");
        ClusterSharding.get(lacking).init(Purse.entity());
        for (int i = 0; i < 3; i++) {
            put(lacking, Purse.KEY, "anna", 2);
            snapshot("a");
        }
        cluster.stop("a");

        assertEquals(List.of(new Purse.Changed(1)), eventsOf(start("a", ""), KEPT, EventOffset.NONE));
    }

    /** The delay lets the leader of an existing log reach the replica, so it must not pass before that has started. */
    @Test
    @Tag("thorough")
    void aNewLogGetsItsBootstrapDelayAfterALongSearch() {
        Duration delay = Duration.ofSeconds(10);
        create("uitto.entities.shared-log-by-type.Purse = first", List.of("a", "b"));
        List.of("a", "b")
                .forEach(node -> ClusterSharding.get(cluster.startNode(node)).init(Purse.entity()));
        put(cluster.system("a"), Purse.KEY, "anna", 1);
        List.of("a", "b").forEach(cluster::stop);
        ActorSystem<Void> system =
                startWithoutMembers("a", LINE + "uitto.raft.bootstrap-delay = " + delay.toSeconds() + " s");
        // The search waits for a leader of the first log.
        Waiting.await().during(delay).until(() -> !Raft.get(system).groups().contains(LOG));
        AtomicLong searchEndNanos = new AtomicLong(System.nanoTime());

        startWithoutMembers("b", LINE);
        // The start of the other node must not count, because it may take as long as the delay.
        Waiting.await().until(() -> {
            long nowNanos = System.nanoTime();
            boolean hasStarted = Raft.get(system).groups().contains(LOG);
            if (!hasStarted) {
                searchEndNanos.set(nowNanos);
            }
            return hasStarted;
        });
        put(system, KEPT, "anna", 1);

        Duration waited = Duration.ofNanos(System.nanoTime() - searchEndNanos.get());
        assertTrue(waited.compareTo(delay.minusSeconds(1)) >= 0, waited::toString);
    }

    @Test
    @Tag("thorough")
    void aLeaderThatLacksATypeHandsOverToOneThatHasIt() {
        create(LINE, NODES);
        NODES.forEach(node -> start(node, ""));
        ActorSystem<Void> client = cluster.startClient("client");
        joined(members(client).create("1", new Member("anna@example.org", "Oulu")));
        cluster.stop("a");
        ActorSystem<Void> lacking = startWithoutMembers("a", "");
        Waiting.await()
                .until(() -> joined(Raft.get(lacking).operations().readiness(TIMEOUT))
                        .isReady());

        joined(Raft.get(client).operations().transferLeadership(LOG.value(), Optional.of(new NodeId("a")), TIMEOUT));
        assertTrue(joined(members(lacking).create("2", new Member("bert@example.org", "Oulu"))));
        assertEquals(2, joined(members(lacking).all()).size());

        initMembers(lacking);
        Waiting.await().until(() -> partsOn("a").get("entities-Member") == PartStatus.State.RUNNING);
        assertEquals(2, joined(members(lacking).query(BY_CITY).count(TIMEOUT)));
    }

    @Test
    @Tag("thorough")
    void aNodeWithoutDataOrTheSettingFindsTheLog(@TempDir Path emptyDisk) {
        create("", NODES);
        NODES.forEach(node -> start(node, LINE));
        put(cluster.system("a"), KEPT, "anna", 7);
        cluster.stop("c");

        ActorSystem<Void> replaced =
                start("c", "uitto.data-directory = " + ConfigUtil.quoteString(emptyDisk.toString()));

        assertEquals(7, look(replaced, KEPT, "anna"));
        Waiting.await()
                .untilAsserted(
                        () -> assertEquals(List.of(LOG), Raft.get(replaced).groups()));
        Waiting.await()
                .until(() -> partsOn("c").values().stream()
                                .filter(PartStatus.State.RUNNING::equals)
                                .count()
                        == 3);
    }

    @Test
    @Tag("thorough")
    void aLogThatWasStartedForAnExistingTypeStopsAgain(@TempDir Path emptyDisk) {
        create("", NODES);
        NODES.forEach(node -> start(node, ""));
        put(cluster.system("a"), KEPT, "anna", 7);
        put(cluster.system("a"), Purse.KEY, "anna", 7);
        joined(members(cluster.system("a")).all());
        NODES.forEach(cluster::stop);
        ActorSystem<Void> first =
                start("c", LINE + "uitto.data-directory = " + ConfigUtil.quoteString(emptyDisk.toString()));
        Waiting.await().until(() -> Raft.get(first).groups().contains(LOG));

        start("a", LINE);
        start("b", LINE);

        assertEquals(7, look(first, KEPT, "anna"));
        Waiting.await()
                .untilAsserted(() -> assertEquals(
                        List.of("entities-KeptPurse", "entities-Member", "entities-Purse"),
                        Raft.get(first).groups().stream().map(GroupId::value).toList()));
    }

    @Test
    @Tag("thorough")
    void anUnreadableOrForeignCommandIsRejectedAndStopsNoType() {
        create(LINE, List.of("a", "newer"));
        cluster.withJoining("newer");
        ActorSystem<Void> system = start("a", "");
        put(system, Purse.KEY, "anna", 5);
        ActorSystem<Void> newer =
                cluster.startNode("newer", "uitto.kryo.registrations.\"org.uitto.entity.Purse$Command\".Put = 1300");

        Throwable unreadable = failureOf(() -> put(newer, Purse.KEY, "anna", 1));
        Throwable withoutEntity = failureOf(() -> joined(AskPattern.ask(
                Raft.get(system).ref(Purse.Command.class, "entities-Purse"),
                Purse.Look::new,
                TIMEOUT,
                system.scheduler())));

        assertInstanceOf(ReplicationException.Rejected.class, unreadable);
        assertTrue(unreadable.toString().contains("1300"), unreadable::toString);
        assertInstanceOf(ReplicationException.Rejected.class, withoutEntity);
        assertEquals(7, put(system, KEPT, "anna", 7));
        assertEquals(5, look(system, Purse.KEY, "anna"));
    }

    @Test
    @Tag("thorough")
    void aLogTakesHundredsOfTypes() {
        create(LINE, List.of("a"));
        List<EntityTypeKey<Purse.Command>> keys = IntStream.range(0, 640)
                .mapToObj(number -> EntityTypeKey.create(Purse.Command.class, "Purse" + number))
                .toList();
        for (int round = 1; round <= 2; round++) {
            cluster.stop("a");
            ActorSystem<Void> system = cluster.startNode("a");
            keys.forEach(key ->
                    ClusterSharding.get(system).init(Entity.of(key, context -> new KeptPurse(context.getEntityId()))));

            for (EntityTypeKey<Purse.Command> key : keys) {
                assertEquals(round, put(system, key, "anna", 1));
            }
            assertEquals(keys.size(), partsOn("a").size());
            snapshot("a");
        }
    }

    @Test
    @Tag("thorough")
    void initStartsAStoppedLogAgain() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        put(system, Purse.KEY, "anna", 5);
        Throwable refusal = failureOf(() -> joined(Raft.get(system).stop("entities-Purse")));
        assertTrue(refusal.toString().contains("stop shared-main"), refusal::toString);
        joined(Raft.get(system).stop(LOG.value()));

        ClusterSharding.get(system).init(Purse.entity());

        assertEquals(6, put(system, Purse.KEY, "anna", 1));
    }

    @Test
    void initRefusesAnInvalidCacheSize() {
        create(LINE + "uitto.entities.awake = 0", List.of("a"));

        assertTrue(assertThrows(ConfigurationException.class, () -> start("a", ""))
                .toString()
                .contains("uitto.entities.awake"));
    }

    @Test
    @Tag("thorough")
    void anEntityKeepsItsEventsByDefault() {
        create(LINE + "uitto.snapshot.retained-log-bytes = 1 B", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        put(system, Purse.KEY, "anna", 2);

        for (int i = 0; i < 3; i++) {
            put(system, KEPT, "anna", 3);
            snapshot("a");
        }

        assertEquals(List.of(new Purse.Changed(2)), eventsOf(system, Purse.KEY, EventOffset.NONE));
    }

    @Test
    @Tag("thorough")
    void aStreamHasEveryEventOrFails() {
        create(LINE + "uitto.snapshot.retained-log-bytes = 1 B", List.of("a"));
        ActorSystem<Void> system = start("a", "uitto.events.keep = log");
        put(system, KEPT, "anna", 1);
        put(system, Purse.KEY, "anna", 2);
        EventOffset afterFirst = joined(Events.of(system).endOffset(Purse.KEY).runWith(Sink.head(), system));
        for (int i = 0; i < 3; i++) {
            put(system, KEPT, "anna", 3);
            snapshot("a");
        }
        put(system, Purse.KEY, "anna", 4);

        assertEquals(Stream.of(1, 3, 3, 3).map(Purse.Changed::new).toList(), eventsOf(system, KEPT, EventOffset.NONE));
        assertInstanceOf(EventsGoneException.class, failureOf(() -> eventsOf(system, Purse.KEY, EventOffset.NONE)));
        assertEquals(List.of(new Purse.Changed(4)), eventsOf(system, Purse.KEY, afterFirst));
        put(system, Purse.KEY, "bert", 5);
        Function<EventOffset, List<Object>> ofAnna = after -> joined(Events.of(system)
                .currentEventsByEntityId(Purse.KEY, "anna", after)
                .<Object>map(envelope -> ((EntityEvent.Happened) envelope.event()).event())
                .runWith(Sink.seq(), system));
        assertEquals(List.of(new Purse.Changed(4)), ofAnna.apply(afterFirst));
        assertInstanceOf(EventsGoneException.class, failureOf(() -> ofAnna.apply(EventOffset.NONE)));

        cluster.stop("a");
        ActorSystem<Void> keeping = start("a", "uitto.events.keep = all");
        assertInstanceOf(EventsGoneException.class, failureOf(() -> eventsOf(keeping, Purse.KEY, EventOffset.NONE)));
    }

    @Test
    @Tag("long") // The shortest period is one minute.
    void theOffsetOfAnIdleTypeOutlivesTheRetentionPeriod() {
        create(LINE + "uitto { events.keep = 60 s, snapshot.retained-log-bytes = 1 B }", List.of("a"));
        ActorSystem<Void> first = start("a", "");
        put(first, KEPT, "anna", 1);
        EventOffset stored = joined(Events.of(first).endOffset(KEPT).runWith(Sink.head(), first));
        put(first, Purse.KEY, "anna", 2);
        EventOffset ofBusyType = joined(Events.of(first).endOffset(Purse.KEY).runWith(Sink.head(), first));
        Waiting.waitAtMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    put(first, Purse.KEY, "anna", 2);
                    snapshot("a");
                    assertInstanceOf(
                            EventsGoneException.class, failureOf(() -> eventsOf(first, Purse.KEY, ofBusyType)));
                });
        cluster.stop("a");
        ActorSystem<Void> system = start("a", "");

        assertEquals(List.of(), eventsOf(system, KEPT, stored));
        put(system, KEPT, "anna", 3);
        assertEquals(List.of(new Purse.Changed(3)), eventsOf(system, KEPT, stored));
        assertInstanceOf(EventsGoneException.class, failureOf(() -> eventsOf(system, KEPT, EventOffset.NONE)));
    }

    @Test
    @Tag("thorough")
    void anErasureConcernsOnlyTheEntityOfItsType() {
        create(LINE + "uitto.erasure.delay = 50 ms", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        put(system, KEPT, "anna", 1);
        put(system, KEPT, "bert", 2);
        put(system, Purse.KEY, "anna", 3);
        EntityErasure erasure = EntityErasure.of(system);

        joined(erasure.erase(KEPT, "anna", TIMEOUT));

        assertTrue(joined(erasure.awaitCompletion(KEPT, "anna", TIMEOUT)).isComplete());
        assertFalse(joined(erasure.status(Purse.KEY, "anna", TIMEOUT)).isErased());
        assertEquals(
                List.of(new Purse.Changed(2), new EntityEvent.Deleted("anna")),
                eventsOf(system, KEPT, EventOffset.NONE));
        assertEquals(3, look(system, Purse.KEY, "anna"));
    }

    @Test
    @Tag("thorough")
    void aNewClientOperatesOnATypeByTheNameOfItsGroup() {
        create(LINE, NODES);
        NODES.forEach(node -> start(node, ""));
        put(cluster.system("a"), KEPT, "anna", 7);
        String part = KEPT.group();
        AtomicInteger count = new AtomicInteger();
        Supplier<ActorSystem<Void>> client = () -> cluster.startClient("client" + count.incrementAndGet());
        Supplier<Operations> fresh = () -> Raft.get(client.get()).operations();

        assertEquals(
                LOG,
                joined(fresh.get().status(part, cluster.contact("a"), TIMEOUT))
                        .group()
                        .group());
        assertEquals(
                Optional.of(new NodeId("b")),
                joined(fresh.get().transferLeadership(part, Optional.of(new NodeId("b")), TIMEOUT))
                        .leader());
        assertEquals(
                SnapshotOutcome.Result.TAKEN,
                joined(fresh.get().takeSnapshot(part, cluster.contact("b"), TIMEOUT))
                        .result());
        assertFalse(joined(fresh.get().erasureStatus(part, Optional.of("anna"), TIMEOUT))
                .isErased());
        assertEquals(MessageStatus.NONE, joined(fresh.get().messages().status(LOG.value(), TIMEOUT)));
        ActorSystem<Void> reader = client.get();
        assertEquals(
                1,
                joined(Events.of(reader)
                                .currentEvents(Object.class, part, EventOffset.NONE)
                                .filter(envelope -> envelope.event() instanceof EntityEvent.Happened)
                                .runWith(Sink.seq(), reader))
                        .size());
        assertEquals(
                MembershipOutcome.Result.DONE,
                joined(fresh.get().changeMembers(part, MembershipChange.NONE.removing(new NodeId("c")), TIMEOUT))
                        .result());
    }

    @Test
    @Tag("thorough")
    void theCallerLearnsWhyANewTypeWaits() {
        create(LINE + "uitto.proxy.give-up-after = 4 s", List.of("a", "b"));
        ActorSystem<Void> node = start("a", "");
        ActorSystem<Void> lacking = startWithoutMembers("b", "");
        String reason = "entities-Member is not added to shared-main yet, so its commands wait: the node at "
                + cluster.contact("b") + " has not initialized it";

        for (ActorSystem<Void> caller : List.of(node, cluster.startClient("client"))) {
            Waiting.await().untilAsserted(() -> {
                Throwable failure =
                        failureOf(() -> joined(members(caller).create("1", new Member("anna@example.org", "Oulu"))));
                assertTrue(failure.toString().contains(reason), failure::toString);
            });
        }

        initMembers(lacking);
        Waiting.await()
                .until(() -> Raft.get(node).operations().types().waitingHere().isEmpty());
    }
}
