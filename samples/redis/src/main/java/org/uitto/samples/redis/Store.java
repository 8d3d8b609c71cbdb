package org.uitto.samples.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.Stages;
import org.uitto.samples.redis.ReplicatedRedis.Answers;
import org.uitto.samples.redis.ReplicatedRedis.Task;

/** The replicated actors that have the keys, as one node sees them: it has a replica of each, and a way to its leader. */
final class Store {
    /** How long a command waits for a leader, as in etcd's sample: two elections, and some time more. */
    private static final Duration PATIENCE = Duration.ofSeconds(7);

    private final ActorSystem<?> system;
    private final RedisServer server;
    private final RedisSettings settings;
    private final String node;
    private final List<Group> groups;
    private final List<ActorRef<Task>> actors = new ArrayList<>();

    Store(ActorSystem<?> system, RedisServer server, RedisSettings settings, String node) {
        this.system = system;
        this.server = server;
        this.settings = settings;
        this.node = node;
        this.groups = IntStream.range(0, slots().groups()).mapToObj(Group::new).toList();
    }

    /** Starts this node's replicas. Several are led by the nodes in turn. */
    void start(ServerClock clock) {
        List<String> nodes = List.copyOf(settings.addresses().keySet());
        for (Group group : groups) {
            ReplicatedActor<Task> actor = ReplicatedActor.of(
                    Slots.nameOf(group.number),
                    () -> new ReplicatedRedis(node, state -> isFull(group, state), clock, group));
            boolean isSpread = groups.size() > 1 && nodes.size() > 1;
            actors.add(Raft.get(system)
                    .start(isSpread ? actor.withPreferredNode(nodes.get(group.number % nodes.size())) : actor));
        }
    }

    /** Asks in how many groups the keys are. In a new store they are in as many as this node has, from then on. */
    CompletionStage<Long> countGroups() {
        return ask(0, "", List.of(Request.command(0, false, StoreCommands.groups(groups.size()))))
                .thenApply(all -> all.answers().get(0).reply())
                .thenApply(reply -> EncodedReplies.isError(reply)
                        ? 1
                        : EncodedReplies.number(reply)); // A leader that knows of no groups has one.
    }

    /** Done if each group has a leader that answers. */
    CompletionStage<?> answers() {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> ask(group.number, "", List.of()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Answers> ask(int group, String from, List<Request> requests) {
        return Stages.direct(AskPattern.ask(
                actors.get(group),
                replyTo -> new ReplicatedRedis.Execute(from, requests, replyTo),
                PATIENCE,
                system.scheduler()));
    }

    /** Lets clients' requests through: the keys are where this node looks for them. */
    void open() {
        groups.forEach(group -> group.dispatch.open(requests -> ask(group.number, node, requests)));
    }

    /** Gives up the requests that wait for that. */
    void refuse(Throwable reason) {
        groups.forEach(group -> group.dispatch.failUnsent(reason));
    }

    Slots slots() {
        return settings.slots();
    }

    RequestBatcher dispatch(int group) {
        return groups.get(group).dispatch;
    }

    /** The state of a group as this node has it. */
    Keyspace latest(int group) {
        return groups.get(group).latest;
    }

    /** That of all. */
    List<Keyspace> latest() {
        return groups.stream().map(group -> group.latest).toList();
    }

    /** How much all groups hold together. */
    long bytes() {
        long bytes = 0;
        for (Group group : groups) {
            bytes += group.latest.bytes();
        }
        return bytes;
    }

    /** How many keys have been changed in all. */
    long changes() {
        return latest().stream().mapToLong(Keyspace::changes).sum();
    }

    /** What is under {@code key} as this node has it, expired or not. */
    Keyspace.@Nullable Entry entry(Bytes key) {
        return latest(slots().groupOf(Slots.of(key))).entries().get(key);
    }

    long maxBytes() {
        return latest(0).maxBytes(settings.storeBytes());
    }

    /** Whether nothing more can be stored in {@code group}, which has come to {@code state}: all share the node's memory. */
    private boolean isFull(Group group, Keyspace state) {
        long bytes = 0;
        for (Group each : groups) {
            bytes += (each == group ? state : each.latest).bytes();
        }
        return bytes > state.maxBytes(settings.storeBytes());
    }

    /** One of them. Hands on what its replica says. */
    private final class Group implements ReplicatedRedis.Listener {
        private final int number;
        private final RequestBatcher dispatch;
        private volatile Keyspace latest = Keyspace.EMPTY;

        Group(int number) {
            this.number = number;
            this.dispatch = new RequestBatcher(
                    server::execute,
                    answered -> server.requests().onBatchOutcome(number, answered),
                    () -> server.cluster().of(number).isRemote());
        }

        @Override
        public void recovered(Keyspace state) {
            latest = state;
        }

        @Override
        public void committed(Keyspace state) {
            long seen = latest.backlog().count();
            latest = state;
            if (state.backlog().count() != seen) {
                server.execute(() -> server.deliver(state.backlog().after(seen)));
            }
        }

        @Override
        public void served(Map<Long, Bytes> replies) {
            server.execute(() -> server.requests().onServed(replies));
        }

        @Override
        public void leadershipLost(long term, List<Long> waiting, List<Long> unknown) {
            server.execute(() -> server.requests().onLeadershipLost(number, term, waiting, unknown));
        }
    }
}
