package org.uitto.samples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.OneNode;
import org.uitto.tools.server.LoopbackPorts;

/** The store leaves the retention of its events to the operator's setting. */
@Tag("thorough")
class KeyedStoreEventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void keepsEventsBeyondSnapshotsIfTheSettingSaysAll(@TempDir Path folder) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "kv",
                ConfigFactory.parseString("uitto { events.keep = all, snapshot.retained-log-bytes = 1 B }")
                        .withFallback(OneNode.settings(folder, LoopbackPorts.one())));
        try {
            Raft raft = Raft.get(system);
            ActorRef<KeyedStore.Command> store = raft.start(ReplicatedActor.of(KeyedStore.NAME, KeyedStore::new));
            for (String value : List.of("1", "2", "3")) {
                join(AskPattern.<KeyedStore.Command, KeyedStore.Changed>ask(
                        store, replyTo -> new KeyedStore.Put("a", value, replyTo), TIMEOUT, system.scheduler()));
                join(raft.operations()
                        .takeSnapshot(
                                KeyedStore.NAME, raft.operations().contacts().getFirst(), TIMEOUT));
            }

            assertEquals(
                    List.of(
                            new KeyedStore.Stored("a", "1"),
                            new KeyedStore.Stored("a", "2"),
                            new KeyedStore.Stored("a", "3")),
                    join(Events.of(system)
                            .currentEvents(KeyedStore.Event.class, KeyedStore.NAME, EventOffset.NONE)
                            .map(EventEnvelope::event)
                            .runWith(Sink.seq(), system)));
        } finally {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }
}
