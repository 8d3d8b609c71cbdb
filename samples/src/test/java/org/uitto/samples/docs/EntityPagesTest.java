package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Deletable;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.state.CommandHandler;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.samples.docs.ReadmeTest.Wallet;
import org.uitto.tools.server.LoopbackPorts;

/** Runs examples of docs/guide/entities.md and docs/guide/events.md. */
@Tag("thorough")
class EntityPagesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ActorSystem<Void> system;
    private ClusterSharding sharding;

    static final class Note extends DurableStateBehavior<Note.Save, Note.State> implements Deletable<Note.State> {
        static final EntityTypeKey<Save> KEY = EntityTypeKey.create(Save.class, "Note");

        record Save(String text, ActorRef<Done> replyTo) implements KryoSerializable {}

        record State(String text) implements KryoSerializable {}

        Note(String id) {
            super(PersistenceId.of(KEY.name(), id));
        }

        @Override
        public State emptyState() {
            return new State("");
        }

        @Override
        public CommandHandler<Save, State> commandHandler() {
            return (_, save) -> Effect().persist(new State(save.text())).thenReply(save.replyTo(), _ -> Done.done());
        }

        @Override
        public boolean isDeleted(State state) {
            return state.text().isEmpty();
        }
    }

    @BeforeEach
    void startNode(@TempDir Path folder) throws IOException {
        system = ActorSystem.create(Behaviors.empty(), "pages", OneNode.patientSettings(folder, LoopbackPorts.one()));
        sharding = ClusterSharding.get(system);
    }

    @AfterEach
    void stopNode() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    @Test
    void aDurableStateIsDeletedByItselfOrByItsCaller() {
        sharding.init(Entity.of(Note.KEY, context -> new Note(context.getEntityId())));
        var note = sharding.entityRefFor(Note.KEY, "shopping");

        join(note.<Done>ask(replyTo -> new Note.Save("tea", replyTo), TIMEOUT));
        assertEquals(1, noteCount());
        join(note.<Done>ask(replyTo -> new Note.Save("", replyTo), TIMEOUT));
        assertEquals(0, noteCount());

        join(note.<Done>ask(replyTo -> new Note.Save("jam", replyTo), TIMEOUT));
        assertEquals(1, noteCount());
        join(note.delete(TIMEOUT));
        assertEquals(0, noteCount());
    }

    @Test
    void theStreamPrintsTheDepositsInOrder() {
        sharding.init(Entity.of(Wallet.KEY, _ -> new Wallet()));
        deposit("anna", 100);
        deposit("bert", 250);
        deposit("anna", 50);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);

        Source<EventEnvelope<EntityEvent>, NotUsed> events =
                Events.of(system).currentEventsBySlices(Wallet.KEY, 0, 1023, EventOffset.NONE);
        CompletionStage<Done> done = events.runForeach(
                envelope -> {
                    if (envelope.event() instanceof EntityEvent.Happened happened) {
                        out.println(happened.entityId() + " " + happened.sequenceNr() + " " + happened.event());
                    }
                },
                system);

        join(done);
        assertEquals(
                Block.with("docs/guide/events.md", "anna 1").text().lines().toList(),
                printed.toString().lines().toList());
    }

    @Test
    void aStreamThatStartsNowHasOnlyTheLaterDeposits() {
        sharding.init(Entity.of(Wallet.KEY, _ -> new Wallet()));
        deposit("anna", 100);

        Events events = Events.of(system);
        CompletionStage<EventOffset> now = events.endOffset(Wallet.KEY).runWith(Sink.head(), system);
        Source<EventEnvelope<EntityEvent>, NotUsed> later =
                Source.completionStage(now).flatMapConcat(end -> events.eventsBySlices(Wallet.KEY, 0, 1023, end));

        join(now);
        deposit("bert", 250);
        assertEquals("bert", join(later.runWith(Sink.head(), system)).event().entityId());
    }

    private long noteCount() {
        return join(sharding.count(Note.KEY, TIMEOUT));
    }

    private void deposit(String id, long cents) {
        join(sharding.entityRefFor(Wallet.KEY, id)
                .<Wallet.Balance>ask(replyTo -> new Wallet.Deposit(cents, replyTo), TIMEOUT));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
