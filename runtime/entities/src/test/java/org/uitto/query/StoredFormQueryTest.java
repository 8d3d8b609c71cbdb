package org.uitto.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.state.DurableStateBehavior;

/** Tests the read journal with Jackson events, an event adapter, durable state, and deleted and erased entities. */
@Tag("thorough")
@Timeout(180)
@SuppressWarnings("NullAway.Init")
class StoredFormQueryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Write> DIARY = EntityTypeKey.create(Write.class, "Diary");
    private static final EntityTypeKey<Write> STATUS = EntityTypeKey.create(Write.class, "Status");
    private static final Offset START = Offset.noOffset();

    public interface Cbor {}

    public record Write(String text, ActorRef<String> replyTo) implements Cbor {}

    public record Text(String value) implements Cbor {}

    /** Has no serializer, so only its adapted form can be stored. */
    private record Written(String text) {}

    @TempDir
    private Path folder = Path.of("");

    private ActorSystem<Void> system;
    private ClusterSharding sharding;
    private ReplicatedReadJournal journal;

    @BeforeEach
    void start() {
        system = ActorSystem.create(
                Behaviors.empty(),
                "query",
                ConfigFactory.parseString("""
                                uitto.raft.bootstrap-delay = off
                                uitto.proxy.give-up-after = 60 s
                                uitto.erasure.delay = 100 ms
                                pekko.actor.serialization-bindings { "%s" = jackson-cbor }
                                """.formatted(Cbor.class.getName()))
                        .withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort())));
        sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(DIARY, context -> new Diary(PersistenceId.of("Diary", context.getEntityId()))));
        journal = PersistenceQuery.get(system)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());
    }

    @AfterEach
    void stop() throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private <T> List<T> all(Source<T, ?> source) throws Exception {
        return get(source.runWith(Sink.seq(), system));
    }

    private List<String> texts(Source<EventEnvelope, ?> source) throws Exception {
        return all(source.map(
                next -> next.persistenceId() + " " + next.sequenceNr() + " " + ((Text) next.event()).value()));
    }

    private void write(EntityTypeKey<Write> type, String id, String text) throws Exception {
        get(sharding.entityRefFor(type, id).<String>ask(replyTo -> new Write(text, replyTo), TIMEOUT));
    }

    @Test
    void deliversAdaptedEventsAndDurableStates() throws Exception {
        sharding.init(Entity.of(STATUS, context -> new Status(PersistenceId.of("Status", context.getEntityId()))));
        write(DIARY, "anna", "rain");
        write(DIARY, "anna", "sun");
        write(STATUS, "anna", "away");
        write(STATUS, "anna", "back");

        assertEquals(List.of("Diary|anna 2 sun"), texts(journal.currentEventsByTag("sun", START)));
        assertEquals(
                List.of("Diary|anna 1 rain", "Diary|anna 2 sun", "Status|anna 1 away", "Status|anna 2 back"),
                texts(journal.eventsByTag("all", START).take(4)).stream()
                        .sorted()
                        .toList());
    }

    @Test
    void keepsTheEventsOfADeletedEntityAndOmitsThoseOfAnErasedOne() throws Exception {
        for (String id : List.of("erased", "deleted", "kept")) {
            write(DIARY, id, "old");
        }
        Offset ofErased =
                all(journal.currentEventsByTag("all", START)).getFirst().offset();

        get(sharding.entityRefFor(DIARY, "deleted").delete(TIMEOUT));
        EntityErasure erasure = EntityErasure.of(system);
        get(erasure.erase(DIARY, "erased", TIMEOUT));

        List<String> others = List.of("Diary|deleted 1 old", "Diary|kept 1 old");
        assertEquals(others, texts(journal.currentEventsByTag("all", START)));
        assertEquals(List.of("Diary|kept"), all(journal.currentPersistenceIds()));

        assertTrue(get(erasure.awaitCompletion(DIARY, "erased", TIMEOUT)).isComplete());

        assertEquals(others, texts(journal.currentEventsByTag("all", START)));
        assertEquals(others, texts(journal.currentEventsByTag("all", ofErased)));
        write(DIARY, "erased", "new");
        assertEquals(List.of("Diary|erased 1 new"), texts(journal.currentEventsByPersistenceId("Diary|erased", 0, 99)));
    }

    private static final class Diary extends EventSourcedBehavior<Write, Written, Text> {
        Diary(PersistenceId id) {
            super(id);
        }

        @Override
        public Text emptyState() {
            return new Text("");
        }

        @Override
        public CommandHandler<Write, Written, Text> commandHandler() {
            return (_, write) -> Effect().persist(new Written(write.text())).thenReply(write.replyTo(), Text::value);
        }

        @Override
        public EventHandler<Text, Written> eventHandler() {
            return (state, written) -> new Text(state.value() + written.text());
        }

        @Override
        public Set<String> tagsFor(Written written) {
            return Set.of("all", written.text());
        }

        @Override
        public EventAdapter<Written, Text> eventAdapter() {
            return new EventAdapter<>() {
                @Override
                public Text toJournal(Written written) {
                    return new Text(written.text());
                }

                @Override
                public String manifest(Written written) {
                    return "";
                }

                @Override
                public EventSeq<Written> fromJournal(Text stored, String manifest) {
                    return EventSeq.single(new Written(stored.value()));
                }
            };
        }
    }

    private static final class Status extends DurableStateBehavior<Write, Text> {
        Status(PersistenceId id) {
            super(id);
        }

        @Override
        public Text emptyState() {
            return new Text("");
        }

        @Override
        public org.uitto.replicated.state.CommandHandler<Write, Text> commandHandler() {
            return (_, write) -> Effect().persist(new Text(write.text())).thenReply(write.replyTo(), Text::value);
        }

        @Override
        public String tag() {
            return "all";
        }
    }
}
