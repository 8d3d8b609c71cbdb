package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.testing.Waiting;
import org.uitto.replicated.SnapshotOutcome;

/** Resumes readers of a type that retains no events, after snapshots have replaced all entries of the log. */
@Tag("thorough")
@Tag("acceptance")
class CurrentOffsetTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String OWN_GROUP = "uitto.entities.shared-log = none";

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("""
                    uitto.log.snapshot-store = "uitto.snapshot-store"
                    uitto { events.keep = log, snapshot.retained-log-bytes = 1 B, erasure.delay = 1 h }
                    uitto.proxy.give-up-after = 60 s
                    """).withFallback(Purse.REGISTRATIONS), "a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private ActorSystem<Void> node() {
        return cluster.system("a");
    }

    private void start(String settings) {
        ClusterSharding.get(cluster.startNode("a", settings)).init(Purse.entity());
    }

    private void restart(String settings) {
        cluster.stop("a");
        start(settings);
    }

    private void put(long amount) throws Exception {
        joined(ClusterSharding.get(node())
                .entityRefFor(Purse.KEY, "anna")
                .<Long>ask(replyTo -> new Purse.Put(amount, replyTo), TIMEOUT));
    }

    private List<EventEnvelope<EntityEvent>> after(ActorSystem<?> reader, EventOffset offset) throws Exception {
        return joined(Events.of(reader)
                .currentEventsBySlices(Purse.KEY, 0, 1023, offset)
                .runWith(Sink.seq(), reader));
    }

    private List<Object> eventsAfter(EventOffset offset) throws Exception {
        return after(node(), offset).stream()
                .map(envelope -> ((EntityEvent.Happened) envelope.event()).event())
                .toList();
    }

    private void snapshot(String group) {
        Waiting.await()
                .until(() -> List.of(SnapshotOutcome.Result.TAKEN, SnapshotOutcome.Result.NOTHING_NEW)
                        .contains(
                                joined(Raft.get(node()).operations().takeSnapshot(group, cluster.contact("a"), TIMEOUT))
                                        .result()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"election", "move", "splits"})
    void aReaderThatHasMissedNothingContinuesInAGroupOfItsOwn(String change) throws Exception {
        start(OWN_GROUP);
        put(1);
        put(2);
        List<EventEnvelope<EntityEvent>> seen = after(node(), EventOffset.NONE);
        switch (change) {
            case "move" -> joined(EntityMoves.of(node()).toSharedLog(Purse.KEY, "main", TIMEOUT));
            case "splits" -> {
                joined(EntitySplitting.of(node()).split(Purse.KEY, 512, TIMEOUT));
                joined(EntitySplitting.of(node()).split(Purse.KEY, 256, TIMEOUT));
            }
            default -> restart(OWN_GROUP);
        }
        joined(Events.of(node()).endOffset(Purse.KEY).runWith(Sink.head(), node()));
        snapshot(Purse.KEY.group());
        restart(OWN_GROUP);
        put(3);

        EventOffset current = seen.getLast().offset();
        assertEquals(List.of(new Purse.Changed(3)), eventsAfter(current));
        assertEquals(
                1,
                joined(Events.of(node())
                                .currentEventsByEntityId(Purse.KEY, "anna", current)
                                .runWith(Sink.seq(), node()))
                        .size());
        assertInstanceOf(
                EventsGoneException.class,
                assertThrows(
                                ExecutionException.class,
                                () -> eventsAfter(seen.getFirst().offset()))
                        .getCause());
    }

    @Test
    void aReaderPassesTheCutOfAPartWhileAnErasureIsNotPurged() throws Exception {
        ActorSystem<Void> node = cluster.startNode("a", "uitto.entities.shared-log = main");
        EntityTypeKey<Purse.Command> other = EntityTypeKey.create(Purse.Command.class, "Other");
        ClusterSharding.get(node).init(Purse.entity());
        ClusterSharding.get(node).init(Entity.of(other, context -> new Purse(context.getEntityId())));
        joined(ClusterSharding.get(node)
                .entityRefFor(other, "bert")
                .<Long>ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT));
        put(1);
        EventOffset stored = after(node, EventOffset.NONE).getLast().offset();
        joined(EntityMoves.of(node).toOwnGroup(Purse.KEY, TIMEOUT));
        put(2);

        joined(EntityErasure.of(node).erase(other, "bert", TIMEOUT));

        assertEquals(List.of(new Purse.Changed(2)), eventsAfter(stored));
    }

    @Test
    void aRemoteReaderLearnsWhyAReplicaCannotServeIt() throws Exception {
        start(OWN_GROUP);
        put(1);
        ActorSystem<Void> client = cluster.startClient("client");

        Throwable failure = assertThrows(
                        ExecutionException.class,
                        () -> joined(
                                Raft.get(client).eventPages(Purse.KEY.group()).from(0)))
                .getCause();

        assertInstanceOf(IllegalStateException.class, failure);
        assertTrue(
                failure.toString().contains(cluster.contact("a") + ": java.lang.IllegalArgumentException"),
                failure::toString);
        assertEquals(1, after(client, EventOffset.NONE).size());
    }
}
