package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.Readiness;
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityMoves;
import org.uitto.entity.EntityRebuild;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.RebuildReport;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.MoveDetails;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.storage.MovePage;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.transactions.Transactions;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.FileSearch;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.NodeId;
import org.uitto.pieces.LargeMessages;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.release.ReleaseId;

/** Moves entity types on real nodes. A subclass selects the store. */
@Timeout(280)
@Tag("thorough")
abstract class MoveScenarios {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String LINE = "uitto.entities.shared-log = main\n";
    private static final List<String> NODES = List.of("a", "b", "c");

    private static final EntityTypeKey<Command> BOX = EntityTypeKey.create(Command.class, "Box");
    private static final EntityTypeKey<Command> SINK = EntityTypeKey.create(Command.class, "Sink");
    private static final EntityTypeKey<RecordCommand<Member>> MEMBER = RecordBehavior.typeKey("Member");
    private static final Unique<Member> EMAIL =
            Unique.of(MEMBER, "email", 1, member -> Optional.of(Key.of(member.email())));
    private static final View<Member, Done> BY_CITY =
            View.of(MEMBER, "by-city", 1, (_, member) -> List.of(View.row(Key.of(member.city()))));

    /** Lets the timers of all boxes take effect. */
    private static final AtomicBoolean IS_DUE = new AtomicBoolean();

    /** Runs whenever the state with the only item "gate" is created, as by the copy of a move. */
    private static final AtomicReference<Runnable> GATE = new AtomicReference<>(() -> {});

    /** Makes the event handler fail for the item "fragile". */
    private static final AtomicBoolean IS_BROKEN = new AtomicBoolean();

    record Member(String email, String city) implements KryoSerializable {}

    static final class MemberBehavior extends RecordBehavior<Member> {
        MemberBehavior(EntityContext<RecordCommand<Member>> context) {
            super(context);
        }
    }

    sealed interface Command extends KryoSerializable {}

    record Add(String item, ActorRef<Integer> replyTo) implements Command {}

    /** Is stashed while the last item is "closed". */
    record Note(String item) implements Command {}

    /** Adds the item here, and sends it to the entity with the same id in the other type. */
    record Forward(String item, ActorRef<Integer> replyTo) implements Command {}

    record Tick() implements Command {}

    record Get(ActorRef<Items> replyTo) implements Command {}

    record Added(String item) implements KryoSerializable {}

    record Items(List<String> all) implements KryoSerializable {
        Items {
            if (all.equals(List.of("gate"))) {
                Objects.requireNonNull(GATE.get()).run();
            }
        }

        boolean endsWith(String item) {
            return !all.isEmpty() && all.getLast().equals(item);
        }
    }

    @KeepEvents
    static final class Box extends ReplicatedBehavior<Command, Added, Items> {
        private final String id;
        private final EntityTypeKey<Command> other;

        Box(String id, EntityTypeKey<Command> other) {
            this.id = id;
            this.other = other;
        }

        @Override
        protected Items emptyState() {
            return new Items(List.of());
        }

        @Override
        protected CommandHandler<Command, Added, Items> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(
                            Add.class,
                            (_, add) -> Effect()
                                    .persist(new Added(add.item()))
                                    .thenReply(
                                            add.replyTo(), after -> after.all().size())
                                    .thenUnstashAll())
                    .onCommand(
                            Note.class,
                            (state, note) -> state.endsWith("closed")
                                    ? Effect().stash()
                                    : Effect().persist(new Added(note.item())))
                    .onCommand(
                            Forward.class,
                            (_, forward) -> Effect()
                                    .persist(new Added(forward.item()))
                                    .thenSend(other, id, new Note(forward.item()))
                                    .thenReply(
                                            forward.replyTo(),
                                            after -> after.all().size()))
                    .onCommand(
                            Tick.class,
                            (_, _) -> IS_DUE.get()
                                    ? Effect().persist(new Added("fired"))
                                    : Effect().none())
                    .onCommand(Get.class, (state, get) -> Effect().reply(get.replyTo(), state))
                    .build();
        }

        @Override
        protected EventHandler<Items, Added> eventHandler() {
            return (state, added) -> {
                if (IS_BROKEN.get() && added.item().equals("fragile")) {
                    throw new IllegalStateException("A faulty release");
                }
                return new Items(Stream.concat(state.all().stream(), Stream.of(added.item()))
                        .toList());
            };
        }

        @Override
        protected Timers<Command> timers(Items state) {
            Timers<Command> none = Timers.none();
            return state.endsWith("armed") ? none.every("tick", Duration.ofMillis(200), new Tick()) : none;
        }
    }

    private final Map<String, ActorSystem<Void>> systems = new HashMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();
    private String common = "";

    @TempDir
    private Path folder = Path.of("");

    /** Returns the store of a node. */
    abstract String storeOf(String node);

    private void create(String settings, List<String> nodes) {
        IS_DUE.set(false);
        IS_BROKEN.set(false);
        common = settings;
        nodes.forEach(node -> ports.put(node, PortAllocator.next()));
    }

    @AfterEach
    void stopAll() {
        systems.values().forEach(ActorSystem::terminate);
        List.copyOf(systems.keySet()).forEach(this::stop);
    }

    private void stop(String node) {
        ActorSystem<Void> system = Objects.requireNonNull(systems.remove(node));
        system.terminate();
        join(system.getWhenTerminated());
    }

    private ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(systems.get(node));
    }

    private String address(String node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private Config settingsOf(String node, String own) {
        String role = ports.containsKey(node)
                ? "uitto { node = %s, entities.store = %s, data-directory = %s }"
                        .formatted(
                                node,
                                storeOf(node),
                                ConfigUtil.quoteString(folder.resolve(node).toString()))
                : "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }";
        Stream<String> members =
                ports.keySet().stream().map(each -> "uitto.members." + each + " = \"" + address(each) + "\"");
        String all = Stream.concat(
                        members,
                        Stream.of(
                                "uitto.proxy.give-up-after = 80 s",
                                "uitto.entities.shared-log = none",
                                role,
                                common,
                                own))
                .collect(Collectors.joining("\n"));
        return ConfigFactory.load(
                ConfigFactory.parseString(all).withFallback(ConfigFactory.parseResources("uitto.conf")));
    }

    private ActorSystem<Void> startSystem(String name, String settings) {
        systems.put(name, ActorSystem.create(Behaviors.empty(), "moves", settingsOf(name, settings)));
        return system(name);
    }

    private ActorSystem<Void> start(String node, String settings) {
        ActorSystem<Void> system = startSystem(node, settings);
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(BOX, context -> new Box(context.getEntityId(), SINK)));
        sharding.init(Entity.of(MEMBER, MemberBehavior::new).withUnique(EMAIL).withViews(BY_CITY));
        return system;
    }

    private static void initSink(ActorSystem<?> system) {
        ClusterSharding.get(system).init(Entity.of(SINK, context -> new Box(context.getEntityId(), BOX)));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(120, TimeUnit.SECONDS).join();
    }

    private static Throwable failureOf(CompletionStage<?> stage) {
        return StageFailures.causeOf(assertThrows(CompletionException.class, () -> join(stage)));
    }

    private static void assertRefused(String reason, CompletionStage<?> stage) {
        Throwable failure = assertInstanceOf(IllegalStateException.class, failureOf(stage));
        assertTrue(failure.toString().contains(reason), failure.toString());
    }

    private static EntityRef<Command> box(ActorSystem<?> system, String id) {
        return ClusterSharding.get(system).entityRefFor(BOX, id);
    }

    private static CompletionStage<Integer> add(ActorSystem<?> system, String id, String item) {
        return box(system, id).ask(replyTo -> new Add(item, replyTo), TIMEOUT);
    }

    private static List<String> items(ActorSystem<?> system, EntityTypeKey<Command> key, String id) {
        return join(ClusterSharding.get(system)
                        .entityRefFor(key, id)
                        .read(Consistency.linearizable(), Get::new, TIMEOUT))
                .all();
    }

    private static void awaitItems(
            ActorSystem<?> system, EntityTypeKey<Command> key, String id, List<String> expected) {
        Waiting.waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(expected, items(system, key, id)));
    }

    private static void fill(ActorSystem<?> system, int count) {
        IntStream.range(0, count)
                .mapToObj(id -> add(system, "n" + id, "item" + id))
                .toList()
                .forEach(MoveScenarios::join);
    }

    private static Records<Member> members(ActorSystem<?> system) {
        return Records.of(system, MEMBER).withTimeout(TIMEOUT);
    }

    /** @param place the name of a log, or "own" */
    private static CompletionStage<Done> move(ActorSystem<?> system, EntityTypeKey<?> key, String place) {
        return place.equals("own")
                ? EntityMoves.of(system).toOwnGroup(key, TIMEOUT)
                : EntityMoves.of(system).toSharedLog(key, place, TIMEOUT);
    }

    private static GroupLayout layout(ActorSystem<?> system) {
        return join(EntitySplitting.of(system).confirmedLayout(BOX, TIMEOUT));
    }

    private static List<EventEnvelope<EntityEvent>> events(ActorSystem<?> system, EventOffset after) {
        return join(Events.of(system).currentEventsBySlices(BOX, 0, 1023, after).runWith(Sink.seq(), system));
    }

    private static List<String> itemsIn(List<EventEnvelope<EntityEvent>> events, String id) {
        return events.stream()
                .map(EventEnvelope::event)
                .filter(event -> event.entityId().equals(id) && event instanceof EntityEvent.Happened)
                .map(event -> ((EntityEvent.Happened) event).event(Added.class).item())
                .toList();
    }

    private void snapshotAll(String node) {
        Raft raft = Raft.get(system(node));
        raft.groups()
                .forEach(group -> Waiting.waitAtMost(TIMEOUT)
                        .until(() -> Set.of(SnapshotOutcome.Result.TAKEN, SnapshotOutcome.Result.NOTHING_NEW)
                                .contains(join(raft.operations().takeSnapshot(group.value(), address(node), TIMEOUT))
                                        .result())));
    }

    @Test
    void everythingMovesInAndOut() {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        fill(system, 2_100);
        join(add(system, "timer", "armed"));
        join(add(system, "stash", "closed"));
        box(system, "stash").tell(new Note("stashed"));
        join(box(system, "sender").<Integer>ask(replyTo -> new Forward("pending", replyTo), TIMEOUT));
        assertEquals(
                1,
                join(box(system, "keyed")
                        .withIdempotencyKey("k")
                        .<Integer>ask(replyTo -> new Add("once", replyTo), TIMEOUT)));
        join(members(system).create("1", new Member("anna@example.org", "Oulu")));
        EventOffset offset = join(Events.of(system).endOffset(BOX).runWith(Sink.head(), system));
        ReadToken token = join(ClusterSharding.get(system).token(BOX, TIMEOUT));

        List<String> places = List.of("main", "own", "main", "other");
        for (String place : places) {
            join(move(system, BOX, place));
            join(move(system, MEMBER, place));
            join(add(system, "n7", place));

            assertEquals(2_104, join(ClusterSharding.get(system).count(BOX, TIMEOUT)));
            assertEquals(
                    1,
                    join(box(system, "keyed")
                            .withIdempotencyKey("k")
                            .<Integer>ask(replyTo -> new Add("once", replyTo), TIMEOUT)));
            assertEquals(
                    List.of("item8"),
                    join(box(system, "n8").read(Consistency.after(token), Get::new, TIMEOUT))
                            .all());
            assertEquals(
                    Set.of("1"),
                    join(members(system).list(members(system).query(BY_CITY).prefix("Oulu")))
                            .keySet());
            assertEquals(
                    Optional.of("1"),
                    join(ClusterSharding.get(system).lookup(EMAIL, Key.of("anna@example.org"), TIMEOUT)));
            assertInstanceOf(
                    ReplicationException.DuplicateKey.class,
                    failureOf(members(system).create("2", new Member("anna@example.org", "Turku"))));
            CompletionStage<?> transaction = Transactions.of(system)
                    .withTimeout(TIMEOUT)
                    .runAsync(task -> new Thread(task).start(), tx -> {
                        tx.update(MEMBER, "1", old -> new Member(old.email(), "Oulu"));
                        tx.<Command, Integer>write(box(system, "n0"), replyTo -> new Add(place, replyTo));
                        return true;
                    });
            if (place.equals("own")) {
                assertTrue(failureOf(transaction).toString().contains("move"));
            } else {
                join(transaction);
            }
        }
        assertEquals(List.of("item0", "main", "main", "other"), items(system, BOX, "n0"));
        IS_DUE.set(true);
        initSink(system);
        join(add(system, "stash", "open"));

        awaitItems(system, BOX, "timer", List.of("armed", "fired"));
        awaitItems(system, BOX, "stash", List.of("closed", "open", "stashed"));
        awaitItems(system, SINK, "sender", List.of("pending"));
        assertEquals(places, itemsIn(events(system, offset), "n7"));
        assertEquals(List.of("item7", "main", "own", "main", "other"), itemsIn(events(system, EventOffset.NONE), "n7"));
        RebuildReport rebuilt = join(EntityRebuild.of(system, BOX).only("n7").run());
        assertEquals(List.of("item7", "main", "own", "main", "other"), items(system, BOX, "n7"), rebuilt.toString());

        for (boolean fromSnapshots : List.of(false, true)) {
            stop("a");
            ActorSystem<Void> again = start("a", "");
            for (int id = 8; id < 2_100; id += 19) {
                assertEquals(List.of("item" + id), items(again, BOX, "n" + id), "From snapshots: " + fromSnapshots);
            }
            assertInstanceOf(
                    ReplicationException.DuplicateKey.class,
                    failureOf(members(again).create("2", new Member("anna@example.org", "Turku"))));
            Waiting.waitAtMost(TIMEOUT).untilAsserted(() -> {
                Readiness readiness = join(Raft.get(again).operations().readiness(TIMEOUT));
                assertTrue(readiness.isReady(), readiness.toString());
            });
            snapshotAll("a");
        }
    }

    @Test
    void commandsAndMessagesKeepTheirOrderThroughMovesAndRestarts() {
        create(LINE, NODES);
        NODES.forEach(node -> initSink(start(node, "")));
        ActorSystem<Void> client = startSystem("client", "");
        fill(client, 3_000);
        List<EventEnvelope<EntityEvent>> streamed = Collections.synchronizedList(new ArrayList<>());
        Events.of(client).eventsBySlices(BOX, 0, 1023, EventOffset.NONE).runForeach(streamed::add, client);
        List<String> sent = new ArrayList<>();
        List<CompletionStage<Integer>> replies = new ArrayList<>();
        Runnable send = () -> {
            String item = String.valueOf(sent.size());
            sent.add(item);
            replies.add(box(client, "out").ask(replyTo -> new Forward(item, replyTo), TIMEOUT));
            replies.add(ClusterSharding.get(client)
                    .entityRefFor(SINK, "in")
                    .ask(replyTo -> new Forward(item, replyTo), TIMEOUT));
        };

        for (String place : List.of("own", "main", "own")) {
            int number = layout(client).nextNumber();
            CompletableFuture<Done> moved = move(client, BOX, place).toCompletableFuture();
            Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
                send.run();
                return moved.isDone() || layout(client).everOwned(0, 0).contains(number);
            });
            if (number < 3) {
                String leader = join(Raft.get(client).operations().status("shared-main", address("a"), TIMEOUT))
                        .group()
                        .leader()
                        .map(NodeId::value)
                        .orElse("a");
                stop(leader);
                send.run();
                initSink(start(leader, ""));
            }
            Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(() -> {
                send.run();
                return moved.isDone();
            });
            moved.join();
        }
        join(EntitySplitting.of(client).split(BOX, 512, TIMEOUT));
        replies.forEach(MoveScenarios::join);

        for (String id : List.of("out", "in")) {
            awaitItems(client, BOX, id, sent);
            awaitItems(client, SINK, id, sent);
            Waiting.waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(sent, itemsIn(List.copyOf(streamed), id)));
        }
        assertEquals(3_002, join(ClusterSharding.get(client).count(BOX, TIMEOUT)));
        assertRefused("it has 2 groups", move(client, BOX, "main"));
    }

    @Test
    void aFailedEntityAndOneThatExceedsALogEntryMove() {
        create(LargeMessages.MAX_BYTES + " = 512 KiB", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        List<String> items =
                IntStream.range(0, 30).mapToObj(i -> i + "x".repeat(50_000)).toList();
        items.forEach(item -> join(add(system, "large", item)));

        join(add(system, "failed", "fragile"));
        stop("a");
        IS_BROKEN.set(true);
        ActorSystem<Void> faulty = start("a", "");

        join(move(faulty, BOX, "main"));

        assertEquals(31, join(add(faulty, "large", "last")));
        assertEquals(items, items(faulty, BOX, "large").subList(0, 30));
        assertTrue(failureOf(add(faulty, "failed", "later")).toString().contains("A faulty release"));
        IS_BROKEN.set(false);
        assertEquals(2, join(add(faulty, "failed", "later")));
    }

    @Test
    void requestsWaitForACopyThatContinuesAfterARestart() {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        ActorSystem<Void> patient = startSystem("patient", "");
        ActorSystem<Void> hasty = startSystem("hasty", "uitto.proxy.give-up-after = 2 s");
        fill(patient, 2_100);
        String late = IntStream.range(0, 1_000)
                .mapToObj(i -> "late" + i)
                .filter(id -> BOX.sliceOf(id) > 900)
                .findFirst()
                .orElseThrow();
        join(add(patient, late, "gate"));
        Waiting.waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !items(hasty, BOX, "n1").isEmpty());
        CompletableFuture<Boolean> isReached = new CompletableFuture<>();
        CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
        GATE.set(() -> {
            if (StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(MovePage.class.getName())))) {
                isReached.complete(true);
                join(isOpen);
            }
        });
        CompletionStage<Done> moved = move(patient, BOX, "main");
        CompletionStage<Integer> waiting;
        CompletionStage<Items> read;
        try {
            join(isReached);
            waiting = add(patient, "n1", "waited");
            read = box(patient, "n2").read(Consistency.linearizable(), Get::new, TIMEOUT);
            assertInstanceOf(ReplicationException.NotLeader.class, failureOf(add(hasty, "n1", "given up")));
            assertInstanceOf(
                    ReplicationException.NotLeader.class,
                    failureOf(
                            box(hasty, "n1").<Items>read(Consistency.linearizable(), Get::new, Duration.ofSeconds(3))));
            assertRefused("is being moved", EntityErasure.of(patient).erase(BOX, "n3", TIMEOUT));
            Throwable unlisted =
                    failureOf(Raft.get(patient).operations().messages().list(BOX.group(), 1, TIMEOUT));
            assertTrue(unlisted.toString().contains("are being moved"), unlisted::toString);
            assertTrue(join(members(patient).create("1", new Member("anna@example.org", "Oulu"))));
            system.terminate();
        } finally {
            GATE.set(() -> {});
            isOpen.complete(true);
        }
        stop("a");
        start("a", "");

        join(moved);
        assertEquals(2, join(waiting));
        assertEquals(List.of("item2"), join(read).all());
        assertEquals(List.of("item1", "waited"), items(patient, BOX, "n1"));
        assertEquals(2_101, join(ClusterSharding.get(patient).count(BOX, TIMEOUT)));
    }

    @Test
    void anErasureReachesTheFormerGroupAndTheCopy() {
        Path disk = folder.resolve("a");
        create("uitto.erasure.delay = 50 ms", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        initSink(system);
        join(add(system, "anna", "Qz7Xw9Kv3Jp"));
        join(add(system, "bert", "kept"));
        join(ClusterSharding.get(system)
                .entityRefFor(SINK, "carl")
                .<Integer>ask(replyTo -> new Forward("Hy5Gt8Wm2Bn", replyTo), TIMEOUT));
        awaitItems(system, BOX, "carl", List.of("Hy5Gt8Wm2Bn"));
        join(move(system, BOX, "main"));
        assertTrue(FileSearch.isInAnyFile(disk, "Qz7Xw9Kv3J"));
        EntityErasure erasure = EntityErasure.of(system);

        for (var entity : List.of(Map.entry(BOX, "anna"), Map.entry(BOX, "carl"), Map.entry(SINK, "carl"))) {
            join(erasure.erase(entity.getKey(), entity.getValue(), TIMEOUT));
            assertTrue(join(erasure.awaitCompletion(entity.getKey(), entity.getValue(), TIMEOUT))
                    .isComplete());
        }

        assertEquals(List.of(), itemsIn(events(system, EventOffset.NONE), "anna"));
        assertEquals(List.of("kept"), itemsIn(events(system, EventOffset.NONE), "bert"));
        stop("a");
        assertFalse(FileSearch.isInAnyFile(disk, "Qz7Xw9Kv3J") || FileSearch.isInAnyFile(disk, "Hy5Gt8Wm2B"));
    }

    @Test
    void aMoveThatCouldNotFinishIsRefused() {
        create("uitto.release = first", NODES);
        List.of("a", "b").forEach(node -> start(node, ""));
        start("c", "uitto.release = second");
        ActorSystem<Void> system = system("a");
        join(add(system, "anna", "1"));

        assertRefused("runs another release", move(system, BOX, "main"));
        stop("c");
        assertRefused("member c of entities-Box does not reply", move(system, BOX, "main"));
        assertThrows(IllegalArgumentException.class, () -> move(system, BOX, "none"));
        assertEquals(2, join(add(system, "anna", "2")));

        start("c", "");
        Waiting.waitAtMost(TIMEOUT)
                .untilAsserted(() -> assertEquals(
                        List.of(),
                        join(Raft.get(system("c")).operations().readiness(TIMEOUT))
                                .reasons()));
        join(move(system, BOX, "main"));
        assertEquals(List.of("1", "2"), items(system, BOX, "anna"));
        assertRefused("uitto move Box --to own", EntitySplitting.of(system).split(BOX, 512, TIMEOUT));
    }

    @Test
    void aMoveIsRefusedIfASecondCopyWouldNotFit() {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        join(add(system, "anna", "1"));
        EntityNode node = new EntityNode(system);
        MoveDetails petabyte = new MoveDetails(1, "shared-main", 1L << 50, ReleaseId.of(system), "");
        Split move = new Split(1, 0, 0, EntityTypeKey.SLICES, Split.Phase.PLANNED, Map.of("a", address("a")), petabyte);

        join(node.<GroupLayout>ask(BOX.group(), replyTo -> new SplitCommand.UpdateSplit<>(move, replyTo), TIMEOUT));

        Waiting.waitAtMost(TIMEOUT).until(() -> layout(system).pending().isEmpty());
        Split ended = layout(system).splits().getFirst();
        assertEquals(Split.Phase.CANCELLED, ended.phase());
        String refusal = Objects.requireNonNull(ended.move()).refusal();
        assertTrue(
                refusal.matches(
                        storeOf("a").equals("disk")
                                ? "node a needs about 3221225472 MiB of free space in .* beyond uitto.store.min-free-space, and has \\d+ MiB. Enlarge the disk"
                                : "node a would reach its memory limit .* 1073741824 MiB. Raise -Xmx, or use the disk store"),
                refusal);
        assertEquals(2, join(add(system, "anna", "2")));
        join(move(system, BOX, "main"));
        assertEquals(List.of("1", "2"), items(system, BOX, "anna"));
    }

    @Test
    void theSizeOfAMoveCountsAllEntitiesKeysAndViews() {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        fill(system, 3_000);
        List<String> late = IntStream.range(0, 100)
                .mapToObj(i -> "large" + i)
                .filter(id -> BOX.sliceOf(id) >= 512)
                .limit(10)
                .toList();
        late.forEach(id -> join(add(system, id, "x".repeat(100_000))));
        IntStream.range(0, 100)
                .forEach(i -> join(members(system).create("m" + i, new Member(i + "e".repeat(500), "c".repeat(500)))));

        long ofBoxes = sizeOf(system, BOX);
        assertTrue(ofBoxes > 1_300_000 && ofBoxes < 1_500_000, "" + ofBoxes);
        // The e-mail address is also in the unique index, and the city in the view.
        assertTrue(sizeOf(system, MEMBER) > 100 * 2_000, "" + sizeOf(system, MEMBER));
        join(move(system, BOX, "main"));
        Waiting.waitAtMost(TIMEOUT).until(() -> HeapMonitor.get(system).reservedBytes() == 0);
    }

    private static long sizeOf(ActorSystem<?> system, EntityTypeKey<?> key) {
        Split move = join(EntityMoves.of(system)
                        .request(key, Optional.of("main"), TIMEOUT)
                        .plan())
                .move()
                .orElseThrow();
        return Objects.requireNonNull(move.move()).sizeBytes();
    }

    @Test
    void aNewClientLearnsOfARefusalAndCanRepeatTheMove() {
        create("uitto.release = first", List.of("a", "b"));
        start("a", "");
        start("b", "uitto.release = second");
        join(add(system("a"), "anna", "1"));

        assertRefused("runs another release", move(startSystem("client", ""), BOX, "main"));
        stop("b");
        start("b", "");
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> join(Raft.get(system("b")).operations().readiness(TIMEOUT))
                        .isReady());

        join(move(startSystem("next-client", ""), BOX, "main"));
        assertEquals(List.of("1"), items(system("a"), BOX, "anna"));
    }

    @Test
    void aMoveWorksRightAfterTheOnlyNodeHasChangedItsPort() {
        create(LINE, List.of("a"));
        join(add(start("a", ""), "anna", "1"));
        for (String place : List.of("own", "other")) {
            stop("a");
            ports.put("a", PortAllocator.next());
            join(move(start("a", ""), BOX, place));
        }
        assertEquals(List.of("1"), items(system("a"), BOX, "anna"));
    }

    @Test
    void aMoveIsRefusedWhileANodeIsAtItsLimit() {
        create("", List.of("a"));
        join(add(start("a", ""), "anna", "1"));
        stop("a");
        // The node measures its heap once that exceeds the limit by 2 %.
        byte[] ballast = new byte[(int) (Runtime.getRuntime().maxMemory() / 30)];
        try {
            ActorSystem<Void> full = start(
                    "a",
                    storeOf("a").equals("disk") ? "uitto.store.min-free-space = 1 PiB" : "uitto.memory.limit = \"1%\"");

            Waiting.waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> join(Raft.get(full).operations().status(BOX.group(), address("a"), TIMEOUT))
                            .memoryLimit()
                            .isPresent());

            assertRefused("entities-Box is short of memory or disk space", move(full, BOX, "main"));
            assertEquals(List.of(), layout(full).splits());
        } finally {
            Reference.reachabilityFence(ballast);
        }
    }

    @Test
    void retiringAMovedTypeDeletesAllItsParts() {
        create(LINE + "uitto.erasure.delay = 50 ms", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        join(add(system, "anna", "Qz7Xw9Kv3Jp"));
        join(move(system, BOX, "own"));
        join(move(system, BOX, "main"));
        stop("a");
        ActorSystem<Void> without = startSystem("a", "uitto.entities.absent-types = [Box, Member]");
        initSink(without);
        awaitItems(without, SINK, "carl", List.of());

        join(Raft.get(without).operations().retire(BOX.group(), TIMEOUT));

        stop("a");
        assertFalse(FileSearch.isInAnyFile(folder, "Qz7Xw9Kv3J"));

        ActorSystem<Void> again = start("a", "uitto.entities { shared-log = none, absent-types = [Sink] }");
        join(add(again, "anna", "new"));
        for (String place : List.of("other", "main")) { // The log has retired the next name.
            join(move(again, BOX, place));
        }
        assertEquals(List.of("new"), items(again, BOX, "anna"));
    }

    @Test
    void aSequenceSkipsForARestoreThatPrecedesItsMoves() throws IOException {
        create("", List.of("a"));
        ActorSystem<Void> system = startSystem("a", "");
        ClusterSharding.get(system).init(Sequence.entity());
        assertEquals(1, join(Sequence.of(system, "ids").next()));
        Path file = folder.resolve("backup");
        join(Raft.get(system)
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)));
        stop("a");
        String empty = "uitto.data-directory = " + ConfigUtil.quoteString(file + "-restored");
        Restore.to(settingsOf("a", empty), BackupChain.endingWith(file));
        ClusterSharding.get(startSystem("a", empty)).init(Sequence.entity());
        EntityTypeKey<?> key = new EntityTypeKey<>(Sequence.TYPE_NAME);

        join(move(system("a"), key, "main"));
        snapshotAll("a");
        stop("a");
        ClusterSharding.get(startSystem("a", empty)).init(Sequence.entity());
        join(move(system("a"), key, "own"));
        assertTrue(failureOf(EntitySplitting.of(system("a")).split(key, 512, TIMEOUT))
                .toString()
                .contains("could repeat numbers"));

        long beforeMicros = System.currentTimeMillis() * 1_000;
        long first = join(Sequence.of(system("a"), "ids").next());
        assertTrue(first >= beforeMicros, first + " is before " + beforeMicros);
        join(move(system("a"), key, "main"));
        assertEquals(
                first + Sequence.BLOCK_SIZE,
                join(Sequence.of(system("a"), "ids").next()));
    }

    private static CompletionStage<Integer> submit(
            Transactions transactions, ActorSystem<?> system, String id, String item) {
        return transactions
                .withTimeout(TIMEOUT)
                .submit(tx -> tx.<Command, Integer>write(box(system, id), replyTo -> new Add(item, replyTo)));
    }

    @Test
    void anErasureDropsTheResultsInAFormerLog() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        Transactions once = Transactions.of(system).withIdempotencyKey("anna", "k", "add");
        join(submit(once, system, "anna", "once"));
        join(move(system, BOX, "other"));

        join(EntityErasure.of(system).erase(BOX, "anna", TIMEOUT));

        assertInstanceOf(
                ReplicationException.IdempotencyKeyReused.class, failureOf(submit(once, system, "anna", "once")));
        assertEquals(List.of(), items(system, BOX, "anna"));
    }

    @Test
    void aTransactionFindsAKeyThatWasCommittedBetweenItsLookupAndAMove() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        join(add(system, "anna", "first"));
        Transactions once = Transactions.of(system).withIdempotencyKey("anna", "k", "add");

        int size = join(once.withTimeout(TIMEOUT).submit(tx -> {
            join(CompletableFuture.runAsync(
                    () -> {
                        join(submit(once, system, "anna", "once"));
                        join(move(system, BOX, "other"));
                    },
                    task -> new Thread(task).start()));
            return tx.<Command, Integer>write(box(system, "anna"), replyTo -> new Add("once", replyTo));
        }));

        assertEquals(2, size);
        assertEquals(List.of("first", "once"), items(system, BOX, "anna"));
    }

    @Test
    void transactionsWaitForAMoveAndKeepTheirOrder() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        fill(system, 2_100);
        List<String> sent = new ArrayList<>();
        List<CompletionStage<Integer>> replies = new ArrayList<>();

        for (String place : List.of("other", "main")) {
            CompletableFuture<Done> moved = move(system, BOX, place).toCompletableFuture();
            Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
                sent.add(String.valueOf(sent.size()));
                replies.add(submit(Transactions.of(system), system, "anna", sent.getLast()));
                return moved.isDone();
            });
            moved.join();
        }

        replies.forEach(MoveScenarios::join);
        assertEquals(sent, items(system, BOX, "anna"));
    }

    @Test
    void theFirstGroupDoesNotPassForAnIdleType() {
        create(LINE, List.of("a"));
        ActorSystem<Void> system = start("a", "");
        join(box(system, "anna").<Integer>ask(replyTo -> new Forward("pending", replyTo), TIMEOUT));

        join(move(system, BOX, "own"));

        DurableMessages messages = Raft.get(system).operations().messages();
        assertEquals(1, join(messages.status(BOX.group(), TIMEOUT)).outboxCount());
        assertEquals(0, join(messages.status("shared-main", TIMEOUT)).outboxCount());
        assertRefused(
                "eventsBySlices",
                Events.of(system)
                        .events(EntityEvent.class, BOX.group(), EventOffset.NONE)
                        .runWith(Sink.ignore(), system));
    }

    @Test
    void aWrongNameOfALogIsRefused() {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        Raft.get(system).start(ReplicatedActor.of("shared-actor", () -> new Box("anna", SINK)));
        join(Raft.get(system).<Command, Items>read("shared-actor", Consistency.linearizable(), Get::new, TIMEOUT));

        assertRefused("shared-actor is a single actor", move(system, BOX, "actor"));
        assertThrows(IllegalArgumentException.class, () -> move(system, BOX, "shared-main"));
    }

    @Test
    void aBackupDuringAMoveRestoresEveryEntityOnce() throws IOException {
        create("", List.of("a"));
        ActorSystem<Void> system = start("a", "");
        fill(system, 2_100);
        List<Path> files = new ArrayList<>();
        for (String place : List.of("main", "own")) {
            CompletionStage<Done> moved = move(system, BOX, place);
            Waiting.waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> moved.toCompletableFuture().isDone()
                            || layout(system).pendingMove().isPresent());
            files.add(folder.resolve(place));
            List<String> named = place.equals("main") ? List.of() : List.of("entities-Box");
            assertEquals(
                    Map.of(),
                    join(Raft.get(system)
                                    .operations()
                                    .backups()
                                    .make(new Backups.Wanted(named, folder.resolve(place), Optional.empty(), TIMEOUT)))
                            .failed());
            join(moved);
        }

        for (Path file : files) {
            stop("a");
            String empty = "uitto.data-directory = " + ConfigUtil.quoteString(file + "-restored");
            Restore.to(settingsOf("a", empty), BackupChain.endingWith(file));
            ActorSystem<Void> restored = start("a", empty);
            assertEquals(2_100, join(ClusterSharding.get(restored).count(BOX, TIMEOUT)));
            assertEquals(2_100, events(restored, EventOffset.NONE).size());
            assertEquals(2, join(add(restored, "n7", "later")));
            Waiting.waitAtMost(TIMEOUT).until(() -> layout(restored).pending().isEmpty());
        }
    }
}
