package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicatedFlow;
import org.uitto.replicated.SnapshotOutcome;

/** Tests an entity type in three groups, on nodes that are restarted with different group counts. */
@Tag("thorough")
@Timeout(300)
class SpreadEntitiesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final List<String> GROUPS = List.of("entities-Purse", "entities2-Purse", "entities3-Purse");
    private static final int OWNERS = 60;

    /** The errors of all nodes. */
    private final AppenderBase<ILoggingEvent> errors = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.ERROR) {
                messages.add(event.getFormattedMessage());
            }
        }
    };

    private final ConcurrentLinkedQueue<String> messages = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("""
                    uitto.log.snapshot-store = "uitto.snapshot-store"
                    uitto.leaders { check-interval = 200 ms, settle-after = 500 ms }
                    """).withFallback(Purse.REGISTRATIONS), NODES.toArray(String[]::new));

    @BeforeEach
    void listen() {
        errors.start();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(errors);
    }

    @AfterEach
    void end() {
        cluster.close();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).detachAppender(errors);
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private void start(String node, int groups) {
        ActorSystem<Void> system = cluster.startNode(
                node, """
                uitto.entities.groups = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(groups, folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots")));
        ClusterSharding.get(system).init(Purse.entity());
    }

    private List<String> hostedBy(String node) {
        return Raft.get(cluster.system(node)).groups().stream()
                .map(Object::toString)
                .toList();
    }

    private static String owner(int number) {
        return "owner-" + number;
    }

    private static long put(ActorSystem<?> system, String owner, long amount) throws Exception {
        return joined(ClusterSharding.get(system)
                .entityRefFor(Purse.KEY, owner)
                .<Long>ask(replyTo -> new Purse.Put(amount, replyTo), TIMEOUT));
    }

    /** Returns the known leader of each group. */
    private Map<String, NodeId> leaders() throws Exception {
        Map<String, NodeId> leaders = new HashMap<>();
        for (var replica : joined(Raft.get(cluster.system("a")).operations().statuses(TIMEOUT))
                .groups()) {
            replica.group()
                    .leader()
                    .ifPresent(leader -> leaders.put(replica.group().group().value(), leader));
        }
        return leaders;
    }

    @Test
    void entitiesStayInTheirGroupsWhenTheSettingChanges() throws Exception {
        NODES.forEach(node -> start(node, 3));
        ActorSystem<Void> client = cluster.startClient("client"); // Has no group count configured.
        List<CompletionStage<Long>> replies = new ArrayList<>();
        for (int i = 0; i < OWNERS; i++) { // Buffered, and then delivered in this order.
            EntityRef<Purse.Command> owner = ClusterSharding.get(client).entityRefFor(Purse.KEY, owner(i));
            owner.tell(new Purse.Put(1, client.ignoreRef()));
            replies.add(owner.ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT));
        }
        for (CompletionStage<Long> reply : replies) {
            assertEquals(2L, joined(reply));
        }
        assertEquals(GROUPS, namesOf(joined(ClusterSharding.get(client).groups(Purse.KEY, TIMEOUT))));
        NODES.forEach(node -> assertEquals(GROUPS, hostedBy(node)));
        assertAllReadable(client);
        assertAllStreamed(client);
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> Set.copyOf(leaders().values()).size() >= 3);
        for (String group : GROUPS) { // Some are read from snapshots, some from the log.
            SnapshotOutcome taken = joined(
                    Raft.get(cluster.system("a")).operations().takeSnapshot(group, cluster.contact("a"), TIMEOUT));
            assertEquals(SnapshotOutcome.Result.TAKEN, taken.result(), taken::toString);
        }
        assertEquals(List.of(), List.copyOf(messages));

        NODES.forEach(cluster::stop);
        start("a", 1);
        start("b", 8);
        start("c", 3);

        for (int i = 0; i < OWNERS; i++) {
            assertEquals(3L, put(cluster.system(NODES.get(i % 3)), owner(i), 1));
        }
        NODES.forEach(node -> await().until(() -> hostedBy(node).equals(GROUPS)));
        assertEquals(OWNERS, joined(ClusterSharding.get(client).count(Purse.KEY, TIMEOUT)));
        assertEquals(1, refusalsOf("entity type Purse cannot be changed to 1 group. It has 3 groups"));
        assertEquals(1, refusalsOf("entity type Purse cannot be changed to 8 groups. It has 3 groups"));
        assertEquals(2, refusalsOf("cannot be changed to"));
    }

    private long refusalsOf(String words) {
        return messages.stream().filter(message -> message.contains(words)).count();
    }

    private static List<String> namesOf(List<EntityGroup> groups) {
        return groups.stream().map(EntityGroup::name).toList();
    }

    private static void assertAllReadable(ActorSystem<?> system) throws Exception {
        ClusterSharding sharding = ClusterSharding.get(system);
        ReadToken token = joined(sharding.token(Purse.KEY, TIMEOUT));
        assertEquals(token, ReadToken.parse(token.toString()));
        for (Consistency consistency :
                List.of(Consistency.linearizable(), Consistency.lease(), Consistency.after(token))) {
            for (int i = 0; i < 10; i++) {
                EntityRef<Purse.Command> owner = sharding.entityRefFor(Purse.KEY, owner(i));
                assertEquals(2L, joined(owner.<Long>read(consistency, Purse.Look::new, TIMEOUT)));
            }
        }
        assertEquals(OWNERS, joined(sharding.count(Purse.KEY, TIMEOUT)));
        for (int limit : List.of(1, 7, OWNERS, 1_000)) {
            assertListed(sharding, limit);
        }
        EntityRef<Purse.Command> brief = sharding.entityRefFor(Purse.KEY, "brief");
        assertEquals(1L, joined(brief.<Long>ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT)));
        assertTrue(joined(brief.delete(TIMEOUT)));
        assertEquals(OWNERS, joined(sharding.count(Purse.KEY, TIMEOUT)));
    }

    private static void assertListed(ClusterSharding sharding, int limit) throws Exception {
        List<String> listed = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            EntityPage page = joined(sharding.entityIds(Purse.KEY, next, limit, TIMEOUT));
            assertTrue(page.entityIds().size() == limit || page.next().isEmpty());
            listed.addAll(page.entityIds());
            next = page.next();
        } while (next.isPresent());
        assertEquals(OWNERS, listed.size());
        assertEquals(
                IntStream.range(0, OWNERS).mapToObj(SpreadEntitiesTest::owner).collect(Collectors.toSet()),
                Set.copyOf(listed));
    }

    private static void assertAllStreamed(ActorSystem<Void> system) throws Exception {
        ActorRef<ShardingEnvelope<Purse.Command>> host =
                ClusterSharding.get(system).init(Purse.entity());
        List<Long> looks = joined(Source.range(0, OWNERS - 1)
                .via(ReplicatedFlow.<Integer, ShardingEnvelope<Purse.Command>, Long>ask(
                        host,
                        OWNERS,
                        TIMEOUT,
                        (number, replyTo) -> new ShardingEnvelope<>(owner(number), new Purse.Look(replyTo))))
                .runWith(Sink.seq(), system));
        assertEquals(OWNERS, looks.stream().filter(amount -> amount == 2).count());

        List<EventEnvelope<EntityEvent>> all = current(system, 0, 1023, EventOffset.NONE);
        assertEquals(2 * OWNERS + 2, all.size());
        assertEquals(
                all.size(),
                current(system, 0, 500, EventOffset.NONE).size()
                        + current(system, 501, 1023, EventOffset.NONE).size());
        EventOffset some = all.get(40).offset();
        assertEquals(
                all.size() - 41,
                current(system, 0, 1023, EventOffset.parse(some.toString())).size());
        EventOffset ofOneGroup =
                current(system, 0, 340, EventOffset.NONE).getFirst().offset();
        assertEquals(List.of(), ofOneGroup.groups());
        ExecutionException refusal = assertThrows(ExecutionException.class, () -> current(system, 0, 1023, ofOneGroup));
        assertInstanceOf(IllegalArgumentException.class, refusal.getCause());
        assertEquals(
                2,
                joined(Events.of(system)
                                .currentEventsByEntityId(Purse.KEY, owner(3), EventOffset.NONE)
                                .runWith(Sink.seq(), system))
                        .size());
    }

    private static List<EventEnvelope<EntityEvent>> current(
            ActorSystem<Void> system, int minSlice, int maxSlice, EventOffset after) throws Exception {
        return joined(Events.of(system)
                .currentEventsBySlices(Purse.KEY, minSlice, maxSlice, after)
                .runWith(Sink.seq(), system));
    }

    @Test
    void nodesWithDifferentGroupCountsAgreeOnOne() throws Exception {
        start("a", 1);
        start("b", 2);
        start("c", 3);
        for (int i = 0; i < OWNERS; i++) {
            assertEquals(1L, put(cluster.system(NODES.get(i % 3)), owner(i), 1));
        }

        int groups = joined(ClusterSharding.get(cluster.system("a")).groups(Purse.KEY, TIMEOUT))
                .size();
        NODES.forEach(node -> await().until(() -> hostedBy(node).equals(GROUPS.subList(0, groups))));
        await().until(() -> refusalsOf("It has " + groups + " group") == 2);
        assertEquals(OWNERS, joined(ClusterSharding.get(cluster.system("c")).count(Purse.KEY, TIMEOUT)));
    }
}
