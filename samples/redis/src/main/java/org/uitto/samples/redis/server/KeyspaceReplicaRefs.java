package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.Consistency;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.EncodedReplies;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.ReplicaSetup;
import org.uitto.samples.redis.replica.ReplicatedRedis;
import org.uitto.samples.redis.replica.ReplicatedRedis.Answers;
import org.uitto.samples.redis.replica.ReplicatedRedis.Task;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.replica.RequestResult;
import org.uitto.samples.redis.scripting.ScriptCommands;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.PubSubBacklog;

/**
 * One node's access to the replicated actors that hold the keys: a local replica of each, and a reference that reaches
 * its leader.
 */
final class KeyspaceReplicaRefs {
    /** The time that a command waits for a leader. As in the etcd server, it covers two elections and a margin. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    private final ActorSystem<?> system;
    private final RedisServer server;
    private final RedisSettings settings;
    private final String node;
    private final List<Group> groups;
    private final List<ActorRef<Task>> actors = new ArrayList<>();

    /**
     * The results of each execution of this node's batches on this node, by the reply address. Only the complement of an index goes through
     * the log and the proxy, in place of a timeout. No other node needs the results, because the connections end with this one.
     */
    private final Map<ActorRef<Answers>, List<Answers>> heldResults = new ConcurrentHashMap<>();

    KeyspaceReplicaRefs(ActorSystem<?> system, RedisServer server, RedisSettings settings, String node) {
        this.system = system;
        this.server = server;
        this.settings = settings;
        this.node = node;
        this.groups = IntStream.range(0, slots().groups()).mapToObj(Group::new).toList();
    }

    /** Starts this node's replicas. With several groups, preferred leaders are assigned round-robin. */
    void start(ServerClock clock) {
        List<String> nodes = List.copyOf(settings.addresses().keySet());
        for (Group group : groups) {
            ReplicatedActor<Task> actor =
                    ReplicatedActor.of(Slots.nameOf(group.number), () -> newReplica(group, clock));
            boolean isSpread = groups.size() > 1 && nodes.size() > 1;
            actors.add(Raft.get(system)
                    .start(isSpread ? actor.withPreferredNode(nodes.get(group.number % nodes.size())) : actor));
        }
    }

    private ReplicatedRedis newReplica(Group group, ServerClock clock) {
        CommandTable commands = CommandTable.ofKeyspace();
        ScriptCommands.addTo(commands, new GroupScriptHost(server, settings, group.number));
        ReplicaSetup setup = new ReplicaSetup(
                node, commands, groups.size() > 1, state -> isFull(group, state), clock, server.statistics().keyspace);
        return new ReplicatedRedis(setup, group);
    }

    /**
     * Queries the number of groups over which the keys are spread. A new store adopts this node's number permanently.
     */
    CompletionStage<Long> countGroups() {
        return run(InternalCommands.groups(groups.size()))
                .thenApply(reply -> EncodedReplies.isError(reply)
                        ? 1
                        : EncodedReplies.number(reply)); // A leader of an older version has one group.
    }

    /** Runs an internal command on the first group, and returns its encoded reply. */
    CompletionStage<Bytes> run(List<Bytes> command) {
        return ask(0, "", List.of(Request.command(0, false, command)))
                .thenApply(all -> ReplyWriter.write(
                        Objects.requireNonNull(all.answers().getFirst().reply()), false));
    }

    /** Completes when the leader of every group has replied. */
    CompletionStage<?> pingLeaders() {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> ask(group.number, "", List.of()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Runs a task on the server's thread once the local replica of the first group is up to date, or that has timed out. */
    void whenCaughtUp(Runnable task) {
        CompletionStage<Answers> read = Raft.get(system)
                .<Task, Answers>read(
                        Slots.nameOf(0),
                        Consistency.linearizable(),
                        replyTo -> new ReplicatedRedis.Execute("", List.of(), replyTo),
                        REQUEST_TIMEOUT);
        var _ = CompletionStageConverter.direct(read).whenComplete((_, _) -> server.execute(task));
    }

    @SuppressWarnings("ReferenceEquality") // Each ask has its own list.
    private CompletionStage<Answers> ask(int group, String from, List<Request> requests) {
        List<Answers> held = new CopyOnWriteArrayList<>();
        Function<ActorRef<Answers>, Task> execute = replyTo -> {
            heldResults.put(replyTo, held);
            return new ReplicatedRedis.Execute(from, requests, replyTo);
        };
        Duration timeout = REQUEST_TIMEOUT.plusMinutes(1); // The proxy gives up first, but later for a large request.
        return CompletionStageConverter.direct(AskPattern.ask(actors.get(group), execute, timeout, system.scheduler()))
                .whenComplete((_, _) -> heldResults.values().removeIf(each -> each == held))
                .thenApply(reply -> {
                    long marker =
                            requests.isEmpty() ? 0 : reply.answers().getFirst().waitMillis();
                    return marker < 0 ? held.get((int) ~marker) : reply;
                });
    }

    /** Starts sending client requests, once the number of groups is confirmed. */
    void open() {
        groups.forEach(group -> group.batcher.open(requests -> ask(group.number, node, requests)));
    }

    /** Fails the requests that are waiting for {@link #open}. */
    void failUnsent(Throwable reason) {
        groups.forEach(group -> group.batcher.failUnsent(reason));
    }

    Slots slots() {
        return settings.slots();
    }

    RequestBatcher batcher(int group) {
        return groups.get(group).batcher;
    }

    LocalWaiters waiters(int group) {
        return groups.get(group).waiters;
    }

    /** Returns the local replica's state of a group. */
    Keyspace latest(int group) {
        return groups.get(group).latest;
    }

    /** Returns the local states of all groups. */
    List<Keyspace> latest() {
        return groups.stream().map(group -> group.latest).toList();
    }

    /** Returns the total size of all groups. */
    long bytes() {
        long bytes = 0;
        for (Group group : groups) {
            bytes += group.latest.bytes();
        }
        return bytes;
    }

    /** Returns the total number of key changes in all groups. */
    long changes() {
        return latest().stream().mapToLong(Keyspace::changes).sum();
    }

    /** Returns the local entry of {@code key}, even if it has expired. */
    Keyspace.@Nullable Entry entry(int database, Bytes key) {
        return latest(slots().groupOf(Slots.of(key)))
                .database(database)
                .entries()
                .get(key);
    }

    long maxBytes() {
        return latest(0).maxBytes(settings.storeBytes());
    }

    /** Returns whether the memory limit, which all groups share, is exceeded if {@code group} has {@code state}. */
    private boolean isFull(Group group, Keyspace state) {
        long bytes = 0;
        for (Group each : groups) {
            bytes += (each == group ? state : each.latest).bytes();
        }
        return bytes > state.maxBytes(settings.storeBytes());
    }

    /** One group; forwards its replica's notifications to the server. */
    private final class Group implements ReplicatedRedis.Listener {
        private final int number;
        private final RequestBatcher batcher;
        private final LocalWaiters waiters;
        private volatile Keyspace latest = Keyspace.EMPTY;
        private volatile boolean hasRecovered;

        Group(int number) {
            this.number = number;
            this.waiters = new LocalWaiters(server, number);
            this.batcher = new RequestBatcher(
                    server::execute,
                    outcome -> server.requests().onBatchOutcome(number, outcome),
                    () -> !server.cluster().of(number).isOwn());
        }

        /** This node may become the leader, which runs the scripts. */
        private void prepareForScripts(Keyspace state) {
            if (state.scripts().size() > 0 && latest.scripts().size() == 0) {
                server.execute(server::loadInterpreter);
            }
        }

        @Override
        public void recovered(Keyspace state) {
            if (!hasRecovered) { // After a restart of only the replica, subscribers are still connected.
                prepareForScripts(state);
                latest = state;
            }
            hasRecovered = true;
            committed(state);
        }

        @Override
        public void committed(Keyspace state) {
            prepareForScripts(state);
            long seen = latest.backlog().count();
            latest = state;
            waiters.onCommitted();
            if (state.backlog().count() != seen) {
                Optional<List<PubSubBacklog.Message>> messages = state.backlog().after(seen);
                server.execute(() -> messages.ifPresentOrElse(server::deliver, server::closeSubscribers));
            }
        }

        @Override
        public Answers hold(ActorRef<Answers> replyTo, Answers answers) {
            List<Answers> held = heldResults.getOrDefault(replyTo, new ArrayList<>()); // The ask may have timed out.
            held.add(answers);
            return new Answers(List.of(new RequestResult(null, ~(held.size() - 1L), null, 0)));
        }

        @Override
        public void served(Map<Long, Reply> replies) {
            server.execute(() -> server.requests().onServed(replies));
        }

        @Override
        public void leadershipLost(long term, List<Long> waiting, List<Long> unknown) {
            server.execute(() -> server.requests().onLeadershipLost(number, term, waiting, unknown));
        }
    }
}
