package org.uitto.samples.releases;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.samples.releases.ValueApplication.HOLDER;
import static org.uitto.samples.releases.ValueApplication.RECORD;
import static org.uitto.samples.releases.ValueApplication.ROWS;
import static org.uitto.samples.releases.ValueApplication.SEEN;
import static org.uitto.samples.releases.ValueApplication.see;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Transactions;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.SnapshotOutcome.Result;
import org.uitto.samples.releases.ValueApplication.Get;
import org.uitto.samples.releases.ValueApplication.JacksonValue;
import org.uitto.samples.releases.ValueApplication.Open;
import org.uitto.samples.releases.ValueApplication.Pass;
import org.uitto.samples.releases.ValueApplication.Read;
import org.uitto.samples.releases.ValueApplication.Seen;
import org.uitto.samples.releases.ValueApplication.Touch;
import org.uitto.samples.releases.ValueApplication.Value;

/** Sends the value of each {@link ClassChange} through each channel, on real nodes. The reader's code must get exactly those that it can read whole. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Before all tests.
class WholeValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** For the requests that get no reply if their value is refused. */
    private static final Duration SHORT = Duration.ofSeconds(8);

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private CompiledRelease writer;
    private CompiledRelease reader;
    private List<ClassChange> changes = List.of();
    private String address = "";
    private String settings = "";

    @BeforeAll
    void compile(@TempDir Path folder) throws IOException {
        writer = CompiledRelease.of(folder.resolve("writer"), ClassChange.ALL, true);
        reader = CompiledRelease.of(folder.resolve("reader"), ClassChange.ALL, false);
    }

    @AfterEach
    void stopAll() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> join(system.getWhenTerminated()));
        systems.clear();
    }

    @Test
    void aClientGetsOnlyWholeValues(@TempDir Path folder) {
        prepare(folder, "");
        ActorSystem<Void> node = startNode(writer, false);
        store(node);
        ActorSystem<Void> client = startClient(reader);
        Records<Value> records = Records.of(client, RECORD);
        Transactions transactions = Transactions.of(client);

        receive("reply to a read", id -> ask(client, "store " + id, replyTo -> new Get(false, replyTo)));
        receive("reply to a write", id -> ask(client, "store " + id, Touch::new));
        receive("direct reply", id -> ask(client, "store " + id, replyTo -> new Get(true, replyTo), SHORT));
        receive("record", id -> records.get(id).thenApply(Optional::orElseThrow));
        receive(
                "listed record",
                id -> records.list(records.query(ROWS).prefix(id)).thenApply(found -> found.get(id)));
        receive(
                "row",
                id -> records.query(ROWS)
                        .prefix(id)
                        .page(1, TIMEOUT)
                        .thenApply(page -> page.rows().getFirst().value()));
        receive(
                "transaction's read",
                id -> transactions.runAsync(
                        Thread::startVirtualThread, tx -> tx.get(RECORD, id).orElseThrow()));
        receive("procedure's result", id -> transactions.call(new Read(id)));
        receive(
                "live query",
                id -> transactions.watch(new Read(id)).initialTimeout(SHORT).runWith(Sink.head(), client));
        for (ClassChange change : changes) {
            EventOffset before = join(Events.of(node).endOffset(HOLDER).runWith(Sink.head(), node));
            join(tell(node, "stream", change.id()));
            join(Events.of(client)
                    .currentEventsBySlices(HOLDER, 0, 1023, before)
                    .runWith(Sink.head(), client)
                    .thenAccept(
                            envelope -> see("event stream", (Value) ((EntityEvent.Happened) envelope.event()).event()))
                    .exceptionally(_ -> null));
        }

        assertSeen(
                reader,
                "reply to a read",
                "reply to a write",
                "direct reply",
                "record",
                "listed record",
                "row",
                "transaction's read",
                "procedure's result",
                "live query",
                "event stream");
    }

    @Test
    void aNodeHandlesOnlyWholeCommands(@TempDir Path folder) {
        prepare(folder, "");
        ActorSystem<Void> node = startNode(reader, false);
        ActorSystem<Void> client = startClient(writer);

        forAll(id -> tell(client, "command", id));
        forAll(id -> Records.of(client, RECORD).put(id, writer.sample(id)));
        receive("put", id -> Records.of(node, RECORD).get(id).thenApply(Optional::orElseThrow));
        forAll(id -> Transactions.of(client).runAsync(Thread::startVirtualThread, tx -> {
            tx.put(RECORD, "tx" + id, writer.sample(id));
            return true;
        }));
        receive(
                "transaction's put",
                id -> Records.of(node, RECORD).get("tx" + id).thenApply(Optional::orElseThrow));
        forAll(id -> Transactions.of(client).call(new Pass(writer.sample(id))));

        assertSeen(reader, "command", "put", "transaction's put", "argument");
    }

    @ParameterizedTest
    @CsvSource({"heap, false", "disk, true"})
    void aNodeReadsOnlyWholeStoredValuesAndKeepsTheOthers(String store, boolean isInSnapshot, @TempDir Path folder) {
        prepare(folder, "uitto.entities.store = " + store);
        ActorSystem<Void> first = startNode(writer, false);
        store(first);
        forAll(id -> tell(first, "stash", id));
        forAll(id -> tell(first, "send", id));
        if (isInSnapshot) {
            snapshot(first);
        }
        stopAll();

        ActorSystem<Void> second = startNode(reader, true);
        readStored(second);
        snapshot(second);
        assertSeen(reader, "state of store", "record", "procedure's read", "stash", "message");
        stopAll();
        SEEN.clear();

        readStored(startNode(writer, true));
        assertSeen(writer, "state of store", "record", "stash", "message");
    }

    private void store(ActorSystem<Void> node) {
        forAll(id -> tell(node, "store", id));
        forAll(id -> Records.of(node, RECORD).put(id, writer.sample(id)));
    }

    private void readStored(ActorSystem<Void> node) {
        forAll(id -> ask(node, "store " + id, replyTo -> new Get(false, replyTo)));
        receive("record", id -> Records.of(node, RECORD).get(id).thenApply(Optional::orElseThrow));
        forAll(id -> Transactions.of(node).call(new Read(id)));
        forAll(id -> ask(node, "stash " + id, Open::new));
        forAll(id -> ask(node, "stash " + id, replyTo -> new Get(false, replyTo), SHORT));
    }

    /** Messages and stashed commands may still be on their way. */
    private void assertSeen(CompiledRelease release, String... channels) {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(Map.of(), deviations(release, channels)));
    }

    private Map<String, List<String>> deviations(CompiledRelease release, String... channels) {
        Map<String, List<String>> wrong = new TreeMap<>();
        for (String channel : channels) {
            for (ClassChange change : changes) {
                if (!isSpecified(channel, change)) {
                    continue;
                }
                boolean isSeen =
                        SEEN.stream().anyMatch(seen -> seen.channel().equals(channel) && isOf(seen, change, release));
                if (release.equals(writer) ? change.isRefused() && !isSeen : isSeen == change.isRefused()) {
                    wrong.computeIfAbsent(channel + (isSeen ? " gets" : " lacks"), _ -> new ArrayList<>())
                            .add(change.id());
                }
            }
        }
        return wrong;
    }

    /** Returns false for Jackson in a record, which Kryo writes, and for a stored Jackson value whose removed property no release has had. */
    private static boolean isSpecified(String channel, ClassChange change) {
        if (change.codec() == ClassChange.Codec.KRYO) {
            return change.isRefused() || !channel.equals("argument"); // The caller may run a procedure itself.
        }
        return switch (channel) {
            case "record", "put", "transaction's put", "transaction's read", "procedure's read", "argument" -> false;
            case "state of store", "event stream" -> !change.name().equals("removed");
            default -> true;
        };
    }

    private static boolean isOf(Seen seen, ClassChange change, CompiledRelease release) {
        return seen.type().getClassLoader().equals(release.loader())
                && seen.type().getName().equals("App$" + change.id() + "$X");
    }

    private void receive(String channel, Function<String, CompletionStage<Value>> request) {
        forAll(id -> request.apply(id).thenApply(value -> see(channel, value)));
    }

    /** Makes a request for each change. Only what the application gets counts, so a failure is ignored. */
    private void forAll(Function<String, CompletionStage<?>> request) {
        changes.stream()
                .map(change -> CompletableFuture.completedFuture(change.id())
                        .thenCompose(request::apply)
                        .handle((_, _) -> change))
                .toList()
                .forEach(WholeValuesTest::join);
    }

    private CompletionStage<Value> tell(ActorSystem<Void> system, String channel, String id) {
        ClusterSharding.get(system).entityRefFor(HOLDER, channel + " " + id).tell(writer.sample(id));
        return ask(system, channel + " " + id, replyTo -> new Get(false, replyTo));
    }

    private static CompletionStage<Value> ask(
            ActorSystem<Void> system, String id, Function<ActorRef<Value>, Value> command) {
        return ask(system, id, command, TIMEOUT);
    }

    private static CompletionStage<Value> ask(
            ActorSystem<Void> system, String id, Function<ActorRef<Value>, Value> command, Duration timeout) {
        return ClusterSharding.get(system).entityRefFor(HOLDER, id).ask(command, timeout);
    }

    private void snapshot(ActorSystem<Void> node) {
        waitAtMost(TIMEOUT)
                .until(() -> List.of(Result.TAKEN, Result.NOTHING_NEW)
                        .contains(join(Raft.get(node).operations().takeSnapshot("shared-main", address, TIMEOUT))
                                .result()));
    }

    private void prepare(Path folder, String more) {
        SEEN.clear();
        changes = ClassChange.ALL;
        address = "127.0.0.1:" + PortAllocator.next();
        settings = """
                uitto { node = a, members.a = "%s", data-directory = %s }
                uitto { store.min-free-space = 64 MiB, journal.segment-size = 1 MiB }
                """.formatted(address, ConfigUtil.quoteString(folder.toString())) + more;
    }

    private ActorSystem<Void> startNode(CompiledRelease release, boolean hasInbox) {
        ActorSystem<Void> node = start(release, settings);
        ValueApplication.init(node, hasInbox);
        waitAtMost(TIMEOUT)
                .until(
                        () -> join(Raft.get(node).operations().readiness(TIMEOUT))
                                .reasons(),
                        List::isEmpty);
        return node;
    }

    private ActorSystem<Void> startClient(CompiledRelease release) {
        return start(release, """
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                uitto.contact-points = ["%s"]
                """.formatted(address));
    }

    private ActorSystem<Void> start(CompiledRelease release, String own) {
        String all = """
                include required(classpath("uitto.conf"))
                pekko.actor.serialization-bindings."%s" = jackson-json
                """.formatted(JacksonValue.class.getName()) + release.settings() + own;
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "values",
                BootstrapSetup.create(ConfigFactory.load(ConfigFactory.parseString(all)))
                        .withClassloader(release.loader()));
        systems.add(system);
        return system;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
