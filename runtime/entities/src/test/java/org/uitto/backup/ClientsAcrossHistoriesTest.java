package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.Backups.Wanted;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.HistoryDivergedException;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;

/**
 * Tests a client, its stream, its stored offset and its token across restores and a fresh start of their group, without
 * a protocol upgrade.
 */
@Tag("thorough")
@Timeout(240)
class ClientsAcrossHistoriesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NAME = "one";

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString("""
            uitto.log.snapshot-store = "uitto.snapshot-store"
            uitto.proxy.give-up-after = 60 s
            """), "a");

    private String dataIn(String name) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private void startWith(String data) {
        Raft.get(cluster.startNode("a", dataIn(data))).start(ReplicatedActor.of(NAME, Counter::new));
    }

    @BeforeEach
    void start() {
        startWith("original");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void restoreTo(String data) throws Exception {
        cluster.stop("a");
        Restore.to(cluster.settingsOf("a", dataIn(data)), BackupChain.endingWith(folder.resolve("backup")));
        startWith(data);
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static <T extends Exception> T failure(Class<T> type, CompletionStage<?> stage) {
        return assertInstanceOf(
                type,
                assertThrows(ExecutionException.class, () -> joined(stage)).getCause());
    }

    private static long add(ActorSystem<?> system, long amount) throws Exception {
        return joined(AskPattern.<Counter.Command, Long>ask(
                Raft.get(system).ref(Counter.Command.class, NAME),
                replyTo -> new Counter.Increment(amount, replyTo),
                TIMEOUT,
                system.scheduler()));
    }

    private static CompletionStage<Long> read(ActorSystem<?> system, String token) {
        return Raft.get(system).read(NAME, Consistency.after(ReadToken.parse(token)), Counter.GetValue::new, TIMEOUT);
    }

    private static CompletionStage<List<Long>> amountsAfter(ActorSystem<?> system, EventOffset offset) {
        return Events.of(system)
                .currentEvents(Counter.Incremented.class, NAME, EventOffset.parse(offset.toString()))
                .map(envelope -> envelope.event().by())
                .runWith(Sink.seq(), system);
    }

    private static SinkQueueWithCancel<EventEnvelope<Counter.Incremented>> stream(ActorSystem<?> system) {
        return Events.of(system)
                .events(Counter.Incremented.class, NAME, EventOffset.NONE)
                .runWith(Sink.queue(), system);
    }

    @Test
    void aSecondRestoreOfABackupIsDetectedByClients() throws Exception {
        ActorSystem<Void> client = cluster.startClient("client");
        SinkQueueWithCancel<EventEnvelope<Counter.Incremented>> stream = stream(client);
        add(cluster.system("a"), 5);
        joined(Raft.get(client).operations().takeSnapshot(NAME, cluster.contact("a"), TIMEOUT));
        EventOffset inBackup = joined(stream.pull()).orElseThrow().offset();
        joined(Raft.get(client)
                .operations()
                .backups()
                .make(new Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));

        restoreTo("first");
        assertEquals(6, add(client, 1));
        EventOffset lost = joined(stream.pull()).orElseThrow().offset();
        String lostToken = joined(Raft.get(client).token(NAME, TIMEOUT)).toString();
        assertEquals(6, joined(read(cluster.system("a"), lostToken)));

        restoreTo("second");
        assertEquals(15, add(cluster.system("a"), 10));
        assertEquals(25, add(cluster.system("a"), 10));

        assertEquals(1_025, add(client, 1_000));
        failure(ReplicationException.Rejected.class, read(cluster.system("a"), lostToken));
        assertEquals(
                1_025,
                joined(read(
                        client, joined(Raft.get(client).token(NAME, TIMEOUT)).toString())));
        failure(HistoryDivergedException.class, amountsAfter(client, lost));
        EventOffset shared = failure(HistoryDivergedException.class, stream.pull())
                .lastShared()
                .orElseThrow();
        assertEquals(List.of(10L, 10L, 1_000L), joined(amountsAfter(client, shared)));
        assertEquals(List.of(10L, 10L, 1_000L), joined(amountsAfter(client, inBackup)));
    }

    @Test
    void aStreamAndAStoredOffsetFailOnAFreshStartUnderTheSameName() throws Exception {
        ActorSystem<Void> client = cluster.startClient("client");
        SinkQueueWithCancel<EventEnvelope<Counter.Incremented>> stream = stream(client);
        add(client, 5);
        EventOffset stored = joined(stream.pull()).orElseThrow().offset();

        cluster.stop("a");
        startWith("fresh");
        for (int i = 0; i < 3; i++) {
            add(cluster.system("a"), 1);
        }

        assertEquals(
                Optional.empty(),
                failure(HistoryDivergedException.class, stream.pull()).lastShared());
        failure(HistoryDivergedException.class, amountsAfter(client, stored));
    }
}
