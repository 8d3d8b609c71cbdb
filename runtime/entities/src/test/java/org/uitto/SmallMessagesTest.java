package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups.Wanted;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.replicated.ReplicaStatus;

/** Tests a cluster with minimal frame and message size limits, under a backlog that far exceeds one message. */
@Tag("thorough")
@Timeout(180)
class SmallMessagesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int COMMANDS = 20_000;

    @TempDir
    private Path folder = Path.of("");

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    @Test
    void commandsEventsAndBackupsWorkUnderLoad() throws Exception {
        try (LoopbackCluster cluster =
                new LoopbackCluster(ConfigFactory.parseString("""
                        pekko.remote.artery.advanced.maximum-frame-size = 32 KiB
                        uitto.kryo.limits.max-message-bytes = 32 KiB
                        uitto.raft.max-append-bytes = 16 KiB
                        uitto.snapshot.chunk-bytes = 16 KiB
                        uitto.replica { max-event-bytes = 16 KiB, max-answer-bytes = 16 KiB }
                        uitto.proxy { max-batch-bytes = 16 KiB, max-command-bytes = 16 KiB }
                        uitto.events.keep = all
                        """), NODES.toArray(String[]::new))) {
            for (String node : NODES) {
                Raft.get(cluster.startNode(node, """
                                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                                """.formatted(folder.resolve(node))))
                        .start(ReplicatedActor.of("count", Counter::new));
            }
            ActorSystem<Void> client = cluster.startClient("client");
            ActorRef<Counter.Command> counter = Raft.get(client).ref(Counter.Command.class, "count");
            List<CompletionStage<Long>> replies = new ArrayList<>();
            for (int i = 0; i < COMMANDS; i++) {
                replies.add(AskPattern.<Counter.Command, Long>ask(
                        counter, replyTo -> new Counter.Increment(1, replyTo), TIMEOUT, client.scheduler()));
            }
            for (CompletionStage<Long> reply : replies) {
                joined(reply);
            }

            for (String node : NODES) {
                ReplicaStatus status =
                        joined(Raft.get(client).operations().status("count", cluster.contact(node), TIMEOUT));
                assertEquals(Optional.empty(), status.group().trouble());
            }
            List<Long> read = joined(Events.of(client)
                    .currentEvents(Counter.Incremented.class, "count", EventOffset.NONE)
                    .map(envelope -> envelope.event().by())
                    .runWith(Sink.seq(), client));
            assertEquals(LongStream.generate(() -> 1).limit(COMMANDS).boxed().toList(), read);
            BackupReport backup = joined(Raft.get(client)
                    .operations()
                    .backups()
                    .make(new Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));
            assertTrue(backup.failed().isEmpty(), backup::toString);
        }
    }
}
