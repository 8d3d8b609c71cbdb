package org.uitto.rocksdb.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.FileSearch;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;

/** Real nodes on loopback with three types of notebooks, two of which keep their events. */
final class NotebookCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String LINE = "uitto.entities.shared-log = main\n";
    static final String LOG = "shared-main";
    static final String KEPT = "Kept";
    static final String OTHER = "Other";
    static final String PLAIN = "Plain";
    static final List<String> ALL = List.of(KEPT, OTHER, PLAIN);

    sealed interface Command extends KryoSerializable {}

    record Add(String text, ActorRef<Integer> replyTo) implements Command {}

    record Read(ActorRef<Notes> replyTo) implements Command {}

    /** Adds a note, and sends it to the notebook with the same id of another type. */
    record Share(String text, String type, ActorRef<Integer> replyTo) implements Command {}

    record Copy(String text) implements Command {}

    record Added(String text) implements KryoSerializable {}

    record Notes(List<String> texts) implements KryoSerializable {}

    @KeepEvents(false)
    static class Notebook extends ReplicatedBehavior<Command, Added, Notes> {
        private final String id;

        Notebook(String id) {
            this.id = id;
        }

        @Override
        protected Notes emptyState() {
            return new Notes(List.of());
        }

        @Override
        protected CommandHandler<Command, Added, Notes> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(
                            Add.class,
                            (_, add) -> Effect()
                                    .persist(new Added(add.text()))
                                    .thenReply(
                                            add.replyTo(),
                                            after -> after.texts().size()))
                    .onCommand(
                            Share.class,
                            (_, share) -> Effect()
                                    .persist(new Added(share.text()))
                                    .thenSend(key(share.type()), id, new Copy(share.text()))
                                    .thenReply(
                                            share.replyTo(),
                                            after -> after.texts().size()))
                    .onCommand(Copy.class, (_, copy) -> Effect().persist(new Added(copy.text())))
                    .onCommand(Read.class, (state, read) -> Effect().reply(read.replyTo(), state))
                    .build();
        }

        @Override
        protected EventHandler<Notes, Added> eventHandler() {
            return (state, added) -> new Notes(Stream.concat(state.texts().stream(), Stream.of(added.text()))
                    .toList());
        }
    }

    @KeepEvents
    static final class KeptNotebook extends Notebook {
        KeptNotebook(String id) {
            super(id);
        }
    }

    final Path folder;
    private final String settings;
    private final List<String> members;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, ActorSystem<Void>> systems = new TreeMap<>();

    NotebookCluster(Path folder, String settings, String... members) {
        this.folder = folder;
        this.settings = settings;
        this.members = List.of(members);
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    static EntityTypeKey<Command> key(String type) {
        return EntityTypeKey.create(Command.class, type);
    }

    String address(String node) {
        return "127.0.0.1:" + ports.computeIfAbsent(node, _ -> PortAllocator.next());
    }

    /** A node that is no initial member joins through these. */
    Config config(String node, String own) {
        String others = members.contains(node)
                ? members.stream()
                        .map(each -> each + " = \"" + address(each) + "\"")
                        .collect(Collectors.joining(", ", "members { ", " }"))
                : members.stream()
                        .map(each -> "\"" + address(each) + "\"")
                        .collect(Collectors.joining(", ", "contact-points = [", "]"));
        return ConfigFactory.load(ConfigFactory.parseString("""
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
            uitto {
              node = %s
              %s
              data-directory = %s
              journal { segment-size = 1 MiB, reserve = 1 MiB }
              store.min-free-space = 1 MiB
              snapshot.retained-log-bytes = 1 B
              entities.shared-log = none
              erasure.delay = 500 ms
              proxy.give-up-after = 60 s
              raft.bootstrap-delay = off
            }
            %s
            %s
            """.formatted(
                                address(node).split(":", -1)[1],
                                node,
                                others,
                                ConfigUtil.quoteString(folder.resolve(node).toString()),
                                settings,
                                own))
                .withFallback(ConfigFactory.parseResources("uitto.conf")));
    }

    ActorSystem<Void> start(String node, String own, List<String> types) {
        stop(node);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "notebooks", config(node, own));
        systems.put(node, system);
        types.forEach(type -> init(system, type));
        return system;
    }

    /** Starts or restarts all initial members, and returns the first. */
    ActorSystem<Void> startAll(List<String> types) {
        stopAll();
        members.forEach(node -> start(node, "", types));
        return system(members.getFirst());
    }

    static void init(ActorSystem<?> system, String type) {
        ClusterSharding.get(system)
                .init(Entity.of(
                        key(type),
                        context -> type.equals(PLAIN)
                                ? new Notebook(context.getEntityId())
                                : new KeptNotebook(context.getEntityId())));
    }

    ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(systems.get(node));
    }

    Operations operations(String node) {
        return Raft.get(system(node)).operations();
    }

    static int add(ActorSystem<?> system, String type, String id, String text) {
        return join(ClusterSharding.get(system)
                .entityRefFor(key(type), id)
                .<Integer>ask(replyTo -> new Add(text, replyTo), TIMEOUT));
    }

    static CompletionStage<Integer> share(ActorSystem<?> system, String from, String to, String text) {
        return ClusterSharding.get(system)
                .entityRefFor(key(from), "anna")
                .ask(replyTo -> new Share(text, to, replyTo), TIMEOUT);
    }

    static List<String> read(ActorSystem<?> system, String type, String id) {
        return join(ClusterSharding.get(system).entityRefFor(key(type), id).<Notes>ask(Read::new, TIMEOUT))
                .texts();
    }

    /** Returns the texts in the events of a type. */
    static List<String> events(ActorSystem<?> system, String type) {
        return join(Events.of(system)
                        .currentEventsBySlices(key(type), 0, 1023, EventOffset.NONE)
                        .runWith(Sink.seq(), system))
                .stream()
                .flatMap(envelope -> envelope.event() instanceof EntityEvent.Happened happened
                        ? Stream.of(((Added) happened.event()).text())
                        : Stream.empty())
                .toList();
    }

    void snapshot(String node) {
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> Set.of(SnapshotOutcome.Result.TAKEN, SnapshotOutcome.Result.NOTHING_NEW)
                        .contains(join(operations(node).takeSnapshot(LOG, address(node), TIMEOUT))
                                .result()));
    }

    ReplicaStatus status(String node) {
        return join(operations(node).status(LOG, address(node), TIMEOUT));
    }

    /** Waits until {@code node} has applied the entries that {@code other} has now. */
    void awaitApplied(String node, String other) {
        long last = status(other).group().lastLog().index();
        Waiting.waitAtMost(TIMEOUT).ignoreExceptions().until(() -> status(node).appliedIndex() >= last);
    }

    /** Waits until a node votes in the log, and runs this many of its types. */
    void awaitRunning(String node, int count) {
        Waiting.waitAtMost(TIMEOUT).until(() -> Raft.get(system(node)).groups().contains(new GroupId(LOG)));
        Waiting.waitAtMost(TIMEOUT)
                .until(
                        () -> status(node),
                        status -> status.group().configuration().voters().contains(new NodeId(node))
                                && status.parts().stream()
                                                .filter(part -> part.state() == PartStatus.State.RUNNING)
                                                .count()
                                        == count);
    }

    /** Returns the files below {@code root} that contain {@code text}, of which Kryo changes the last character. */
    static List<Path> filesWith(Path root, String text) {
        return FileSearch.filesWith(root, text.substring(0, text.length() - 1));
    }

    void stop(String node) {
        ActorSystem<Void> system = systems.remove(node);
        if (system != null) {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    @Override
    public void close() {
        stopAll();
    }

    void stopAll() {
        systems.values()
                .forEach(system -> CoordinatedShutdown.get(system)
                        .run(
                                CoordinatedShutdown.unknownReason(),
                                Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate())));
        List.copyOf(systems.keySet()).forEach(this::stop);
    }
}
