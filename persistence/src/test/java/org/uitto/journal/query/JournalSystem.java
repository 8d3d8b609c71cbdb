package org.uitto.journal.query;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.uitto.journal.query.javadsl.SegmentDurableStateStore;
import org.uitto.journal.query.javadsl.SegmentReadJournal;

/** An actor system with an embedded journal of small segments, and persistent actors that write to it. */
final class JournalSystem implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final int SEGMENT_BYTES = 32 << 10;

    final ActorSystem system;
    private final Path folder;
    private final Map<String, ActorRef> writers = new HashMap<>();

    JournalSystem(Path folder, String settings) {
        this.folder = folder;
        this.system = ActorSystem.create(
                "queries",
                ConfigFactory.parseString(settings + """

                                pekko.persistence.journal.plugin = "uitto.journal"
                                pekko.persistence.snapshot-store.plugin = "pekko.persistence.no-snapshot-store"
                                pekko.loglevel = ERROR
                                uitto.journal { segment-size = %d, reserve = 0, directory = "%s" }
                                """.formatted(SEGMENT_BYTES, folder))
                        .withFallback(ConfigFactory.load())
                        .resolve());
    }

    static Tagged tagged(Object event, String... tags) {
        return new Tagged(event, Set.of(tags));
    }

    static <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> result = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    SegmentReadJournal queries() {
        return PersistenceQuery.get(system).getReadJournalFor(SegmentReadJournal.class, SegmentReadJournal.IDENTIFIER);
    }

    @SuppressWarnings("unchecked")
    SegmentDurableStateStore<Object> states() {
        return DurableStateStoreRegistry.get(system)
                .getDurableStateStoreFor(SegmentDurableStateStore.class, SegmentDurableStateStore.IDENTIFIER);
    }

    <T> List<T> all(Source<T, ?> source) {
        return await(source.runWith(Sink.seq(), system));
    }

    /** Runs a live query, whose elements the returned probe receives. */
    TestKit follow(Source<?, ?> source) {
        TestKit probe = new TestKit(system);
        source.runWith(Sink.actorRef(probe.getRef(), "completed"), system);
        return probe;
    }

    /** Persists the events atomically, and waits for that. */
    void persist(String persistenceId, Object... events) {
        await(persistAsync(persistenceId, events));
    }

    CompletableFuture<Boolean> persistAsync(String persistenceId, Object... events) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer(persistenceId).tell(new Persist(List.of(events), done), ActorRef.noSender());
        return done;
    }

    void delete(String persistenceId, long toSequenceNr) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer(persistenceId).tell(new Delete(toSequenceNr, done), ActorRef.noSender());
        await(done);
    }

    long sizeBytes() {
        return Arrays.stream(Objects.requireNonNull(folder.toFile().listFiles()))
                .mapToLong(File::length)
                .sum();
    }

    private ActorRef writer(String id) {
        return writers.computeIfAbsent(id, _ -> system.actorOf(Props.create(Writer.class, () -> new Writer(id))));
    }

    @Override
    public void close() {
        system.terminate();
        await(system.getWhenTerminated());
    }

    private record Persist(List<Object> events, CompletableFuture<Boolean> done) {}

    private record Delete(long toSequenceNr, CompletableFuture<Boolean> done) {}

    private static final class Writer extends AbstractPersistentActor {
        private final String persistenceId;
        private CompletableFuture<Boolean> pending = new CompletableFuture<>();

        Writer(String persistenceId) {
            this.persistenceId = persistenceId;
        }

        @Override
        public String persistenceId() {
            return persistenceId;
        }

        @Override
        public Recovery recovery() {
            return Recovery.none();
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Persist.class, command -> {
                        pending = command.done;
                        persistAllAsync(command.events, _ -> command.done.complete(true));
                    })
                    .match(Delete.class, command -> {
                        pending = command.done;
                        deleteMessages(command.toSequenceNr);
                    })
                    .match(DeleteMessagesSuccess.class, _ -> pending.complete(true))
                    .build();
        }

        @Override
        public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
            pending.completeExceptionally(cause);
        }
    }
}
