package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.OldVersions.Use;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;

/** Restarts one node with other versions of a class, which is how a leader with other classes sees stored data. */
@Tag("thorough")
@Timeout(300)
class StoredVersionsClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Printer");

    interface Command extends KryoSerializable {}

    /** A command, an event and a reply. Its classes share one id. */
    interface Job extends Command {
        String name();
    }

    record FirstJob(String name) implements Job {}

    record SecondJob(String name, String title) implements Job {
        SecondJob {
            title = title == null ? name : title;
        }
    }

    @Removed("name")
    record ThirdJob(String title) implements Job {
        @Override
        public String name() {
            return title;
        }
    }

    record Urgent(String name) implements Job {}

    record Open(ActorRef<String> replyTo) implements Command {}

    record Forward(Job job, ActorRef<Job> replyTo) implements Command {}

    record Show(ActorRef<String> replyTo) implements Command {}

    /** Stashes jobs until it is opened. Its state is the text that it has printed. */
    private static final class Printer extends EventSourcedBehavior<Command, Object, String> {
        Printer(String id) {
            super(PersistenceId.of(KEY.name(), id));
        }

        @Override
        public String emptyState() {
            return "";
        }

        @Override
        public CommandHandler<Command, Object, String> commandHandler() {
            return (state, command) -> switch (command) {
                case Open open -> Effect().persist("open").thenUnstashAll().thenReply(open.replyTo(), after -> after);
                case Forward forward ->
                    Effect()
                            .persist(forward.job())
                            .thenSend(KEY, "hall", forward.job())
                            .thenSend(Job.class, "absent", forward.job())
                            .thenReply(forward.replyTo(), _ -> forward.job());
                case Show show -> Effect().reply(show.replyTo(), state);
                default -> state.isEmpty() ? Effect().stash() : Effect().persist(((Job) command).name());
            };
        }

        @Override
        public EventHandler<String, Object> eventHandler() {
            return (state, event) -> event instanceof String line ? (state + " " + line).strip() : state;
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("uitto.log.snapshot-store = \"uitto.snapshot-store\""), "a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void stashedCommandsAndMessagesWithANewFieldWaitForALeaderThatHasIt() {
        start(SecondJob.class);
        stash(new SecondJob("invoice", "Invoice"));
        forward(new SecondJob("letter", "Letter"));

        start(FirstJob.class);
        open();

        assertEquals("open", printed());

        start(SecondJob.class);
        awaitPrinted("open invoice letter");
    }

    @Test
    void aStashedCommandOfAnUnknownClassWaitsForALeaderThatKnowsIt() {
        start(FirstJob.class, Urgent.class);
        stash(new Urgent("summons"));
        stash(new FirstJob("invoice"));

        start(FirstJob.class);
        open();
        assertEquals("open", printed());
        waitAtMost(TIMEOUT).until(() -> status().oldVersions().found().contains(new Use("class id 2001", Place.STASH)));

        start(FirstJob.class, Urgent.class);
        awaitPrinted("open summons invoice");
    }

    @Test
    void statusNamesEachPlaceAndARemovedMigrationLosesNothing() {
        start(FirstJob.class);
        forward(new FirstJob("letter"));
        assertEquals(
                SnapshotOutcome.Result.TAKEN,
                join(Raft.get(cluster.system("a"))
                                .operations()
                                .takeSnapshot(KEY.group(), cluster.contact("a"), TIMEOUT))
                        .result());
        awaitOldVersions();
        long snapshotIndex = snapshotIndex();

        start(SecondJob.class);
        awaitOldVersions(Place.EVENTS, Place.STASH, Place.MESSAGES, Place.REPLIES);
        waitAtMost(TIMEOUT).until(() -> snapshotIndex() > snapshotIndex);

        start(ThirdJob.class);
        open();
        assertEquals("open", printed());
        Throwable repeat = assertThrows(
                CompletionException.class,
                () -> join(printer("office")
                        .withIdempotencyKey("key")
                        .<Job>ask(replyTo -> new Forward(new ThirdJob("letter"), replyTo), TIMEOUT)));
        assertTrue(repeat.getCause() instanceof ReplicationException, repeat::toString);

        start(SecondJob.class);
        awaitPrinted("open letter");
        awaitOldVersions(Place.EVENTS, Place.MESSAGES, Place.REPLIES);
    }

    private void start(Class<?>... jobs) {
        List<String> ids = new ArrayList<>();
        List<Class<?>> others = List.of(Open.class, Forward.class, Show.class);
        others.forEach(type -> ids.add("\"" + type.getName() + "\" = " + (1900 + others.indexOf(type))));
        IntStream.range(0, jobs.length).forEach(i -> ids.add("\"" + jobs[i].getName() + "\" = " + (2000 + i)));
        cluster.stop("a");
        ActorSystem<Void> system = cluster.startNode("a", """
                uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%1$s/snapshots"
                uitto.kryo.registrations { %2$s }
                """.formatted(folder, String.join(", ", ids)));
        ClusterSharding.get(system).init(Entity.of(KEY, context -> new Printer(context.getEntityId())));
        assertEquals("", join(printer("other").<String>ask(Show::new, TIMEOUT)));
    }

    private EntityRef<Command> printer(String id) {
        return ClusterSharding.get(cluster.system("a")).entityRefFor(KEY, id);
    }

    private void stash(Job job) {
        printer("hall").tell(job);
        assertEquals("", printed());
    }

    /** Returns once the printer has stashed the job as a durable message. Its copy for an absent actor stays in the outbox. */
    private void forward(Job job) {
        join(printer("office").withIdempotencyKey("key").<Job>ask(replyTo -> new Forward(job, replyTo), TIMEOUT));
        waitAtMost(TIMEOUT).until(() -> {
            var messages =
                    join(Raft.get(cluster.system("a")).operations().messages().status(KEY.group(), TIMEOUT));
            return messages.outboxCount() == 1 && messages.inboxCount() == 0;
        });
    }

    private void open() {
        join(printer("hall").<String>ask(Open::new, TIMEOUT));
    }

    private String printed() {
        return join(printer("hall").<String>ask(Show::new, TIMEOUT));
    }

    private void awaitPrinted(String text) {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(text, printed()));
    }

    private void awaitOldVersions(Place... places) {
        List<Use> uses = List.of(places).stream()
                .map(place -> new Use(SecondJob.class.getName(), place))
                .toList();
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(new OldVersions(true, uses), status().oldVersions()));
    }

    private long snapshotIndex() {
        return status().group().log().snapshot().orElseThrow().index();
    }

    private ReplicaStatus status() {
        return join(Raft.get(cluster.system("a")).operations().status(KEY.group(), cluster.contact("a"), TIMEOUT));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
