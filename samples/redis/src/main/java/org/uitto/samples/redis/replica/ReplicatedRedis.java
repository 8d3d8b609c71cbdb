package org.uitto.samples.redis.replica;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The Redis keyspace and commands as a replicated actor. Each command of the actor is a batch of requests from many
 * clients. Blocked clients, as with {@code BLPOP}, are known only to the leader; serving one is an ordinary event.
 */
@SuppressWarnings("ReferenceEquality")
public // A changed value is a different instance.
final class ReplicatedRedis extends ReplicatedBehavior<ReplicatedRedis.Task, CommandsExecuted, Keyspace>
        implements LineageAware {
    /** The name of the actor on every node; with several groups, the name of the first. */
    public static final String NAME = "redis";

    /** The resolution of removing expired keys. They are invisible in the meantime. */
    private static final long EXPIRY_STEP_MILLIS = 100;

    /** Larger replies are not written to the log with an event. */
    private static final int MAX_LOGGED_REPLY_BYTES = 1024;

    /** The commands of this actor. */
    public sealed interface Task extends KryoSerializable {}

    /**
     * Executes a batch of client requests in order.
     *
     * @param node the node that the clients are connected to
     */
    public record Execute(String node, List<Request> requests, ActorRef<Answers> replyTo) implements Task {}

    /** Removes expired keys. Sent by a timer. */
    record RemoveExpired() implements Task {}

    /** The results of a batch, one per request. */
    public record Answers(List<RequestResult> answers) implements KryoSerializable {}

    /** Receives the local replica's notifications. Called by the replica, so it must not block. */
    public interface Listener {
        /** Reports the state after recovery from the log; the messages in it are old. */
        void recovered(Keyspace state);

        /** Reports a new committed state. */
        void committed(Keyspace state);

        /** Delivers encoded replies for requests of this node's clients, by request number. */
        void served(Map<Long, Bytes> replies);

        /**
         * Reports that this node is no longer the leader.
         *
         * @param term the term that it led
         * @param waiting the blocked requests, in order, which had no effect
         * @param unknown the requests whose outcome is unknown
         */
        void leadershipLost(long term, List<Long> waiting, List<Long> unknown);
    }

    /** A blocked request and its protocol version. */
    private record BlockedRequest(long number, boolean isResp3) {}

    /** The number of recently unblocked requests that are remembered for deduplication. */
    private static final int MAX_REMEMBERED = 10_000;

    private final CommandTable commands = CommandTable.ofKeyspace();
    private final BlockedRequestQueue<BlockedRequest> waiters = new BlockedRequestQueue<>();

    /** The requests whose replies wait for an event to be committed. */
    private final Set<Long> uncommitted = new HashSet<>();

    /** The recently unblocked requests, oldest first. */
    private final Set<Long> unblocked = new LinkedHashSet<>();

    /** The state that the latest event was based on, and the requests that it would serve. */
    private @Nullable Keyspace lastEventBase;

    private Set<Long> servedByLastEvent = Set.of();
    private boolean isRecovered;

    /** Mixed into the key versions that WATCH compares, which repeat after a restore or a recovery. 0 before the first of these. */
    private long versionSalt;

    private final String node;
    private final Predicate<Keyspace> isFull;
    private final LongUnaryOperator clock;
    private final Listener listener;

    /**
     * @param node this node
     * @param isFull whether a state has reached the memory limit
     * @param clock returns the time in epoch milliseconds, but never less than its argument
     */
    public ReplicatedRedis(String node, Predicate<Keyspace> isFull, LongUnaryOperator clock, Listener listener) {
        this.node = node;
        this.isFull = isFull;
        this.clock = clock;
        this.listener = listener;
    }

    @Override
    public void onLineage(Lineage lineage) {
        versionSalt = lineage.current().startedAtMillis() == 0 ? 0 : (long) lineage.currentId() << Integer.SIZE;
    }

    @Override
    protected Keyspace emptyState() {
        return Keyspace.EMPTY;
    }

    @Override
    protected EventHandler<Keyspace, CommandsExecuted> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(CommandsExecuted.class, (state, event) -> event.applyTo(state, commands))
                .build();
    }

    @Override
    protected SignalHandler<Keyspace> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.RecoveryCompleted.class, (state, completed) -> {
                    isRecovered = true;
                    listener.recovered(state);
                })
                .onSignal(ReplicaSignal.Applied.class, (state, applied) -> {
                    if (isRecovered) {
                        listener.committed(state);
                    }
                })
                .onSignal(ReplicaSignal.LeadershipLost.class, (state, lost) -> dropBlocked(lost.term()))
                .build();
    }

    private void dropBlocked(long term) {
        List<BlockedRequest> waiting = waiters.all();
        waiting.forEach(waiters::remove);
        waiters.settle(true);
        lastEventBase = null;
        listener.leadershipLost(
                term, waiting.stream().map(BlockedRequest::number).toList(), List.copyOf(uncommitted));
        uncommitted.clear();
    }

    @Override
    protected Timers<Task> timers(Keyspace state) {
        long next = state.nextDeadlineMillis();
        if (next == Keyspace.NEVER) {
            return Timers.none();
        }
        long at = (next / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS;
        // If the last run left expired keys, the timer needs a new instant, or it would count as already fired.
        long offset = next <= state.timeMillis() ? state.expiring() % EXPIRY_STEP_MILLIS : 0;
        return Timers.<Task>none().at("expiry", Instant.ofEpochMilli(at + offset), new RemoveExpired());
    }

    @Override
    protected CommandHandler<Task, CommandsExecuted, Keyspace> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Execute.class, this::execute)
                .onCommand(RemoveExpired.class, (state, expired) -> removeExpired(state))
                .build();
    }

    private Effect<CommandsExecuted, Keyspace> execute(Keyspace state, Execute execute) {
        if (execute.requests.isEmpty()) { // A probe for a leader.
            return Effect().reply(execute.replyTo, new Answers(List.of()));
        }
        long seed = ThreadLocalRandom.current().nextLong();
        BatchExecution batch = new BatchExecution(begin(state, seed), execute.node.equals(node));
        List<RequestResult> answers = new ArrayList<>(execute.requests.size());
        for (Request request : execute.requests) {
            answers.add(batch.handle(request));
        }
        if (batch.context.changes().isEmpty()) {
            return Effect().reply(execute.replyTo, new Answers(answers));
        }
        for (int i = 0; i < answers.size(); i++) {
            answers.set(i, batch.forLog(execute.requests.get(i), answers.get(i)));
        }
        return batch.persist(state, seed).thenReply(execute.replyTo, after -> new Answers(answers));
    }

    private Effect<CommandsExecuted, Keyspace> removeExpired(Keyspace state) {
        long seed = 0;
        BatchExecution batch = new BatchExecution(begin(state, seed), true);
        batch.context.run(InternalCommands.EXPIRE);
        batch.serve();
        return batch.context.changes().isEmpty() ? Effect().none() : batch.persist(state, seed);
    }

    private ExecutionContext begin(Keyspace state, long seed) {
        boolean wasRejected =
                state == lastEventBase; // The latest event was rejected as too large, so it served no request.
        waiters.settle(!wasRejected);
        if (wasRejected) {
            uncommitted.removeAll(servedByLastEvent);
            unblocked.removeAll(servedByLastEvent);
        }
        lastEventBase = null;
        return new ExecutionContext(commands, state, clock.applyAsLong(state.timeMillis()), seed);
    }

    /** The execution of one batch. */
    private final class BatchExecution {
        private final ExecutionContext context;
        private final boolean isLocal;
        private final Map<Long, Bytes> served = new LinkedHashMap<>();

        BatchExecution(ExecutionContext context, boolean isLocal) {
            this.context = context;
            this.isLocal = isLocal;
        }

        RequestResult handle(Request request) {
            if (isLocal
                    && request.kind() == Request.Kind.COMMAND
                    && (uncommitted.contains(request.number()) || unblocked.contains(request.number()))) {
                // A retry after a slow reply; the result is delivered separately.
                return RequestResult.OUT_OF_BAND;
            }
            Reply reply = switch (request.kind()) {
                case COMMAND -> run(request.commands().get(0));
                case TRANSACTION -> transact(request);
                case WATCH -> versions(request.commands().get(0));
                case GIVE_UP -> cancel(request);
            };
            serve();
            if (reply instanceof Reply.Waiting waiting) {
                return await(request, waiting);
            }
            Bytes encoded = ReplyWriter.write(reply, request.isResp3());
            boolean isUnknown = encoded.isEmpty()
                    && !(isLocal && (uncommitted.contains(request.number()) || served.containsKey(request.number())));
            return new RequestResult(encoded, isUnknown ? RequestResult.LEADER_ONLY : Keyspace.NEVER);
        }

        /** Returns the result to store in the log. A large reply is delivered out of band instead. */
        RequestResult forLog(Request request, RequestResult result) {
            if (!isLocal || result.reply().length() <= MAX_LOGGED_REPLY_BYTES) {
                return result;
            }
            served.put(request.number(), result.reply());
            return RequestResult.OUT_OF_BAND;
        }

        private Reply run(List<Bytes> arguments) {
            Command command = commands.find(arguments.get(0));
            if (command != null && command.has(Command.Flag.DENYOOM) && isFull()) {
                return RedisError.outOfMemory().reply();
            }
            return context.run(arguments);
        }

        private boolean isFull() {
            return isFull.test(context.state());
        }

        private Reply transact(Request request) {
            boolean needsMemory = request.commands().stream()
                    .map(arguments -> commands.find(arguments.get(0)))
                    .anyMatch(command -> command != null && command.has(Command.Flag.DENYOOM));
            if (needsMemory && isFull()) {
                return new Reply.Error("EXECABORT Transaction discarded because of: "
                        + RedisError.outOfMemory().getMessage());
            }
            for (Request.Watched watched : request.watched()) {
                if (versionOf(watched.key()) != watched.version()) {
                    return Reply.NULL_ARRAY;
                }
            }
            return Reply.array(request.commands().stream().map(context::run).toList());
        }

        private long versionOf(Bytes key) {
            Keyspace.Entry entry = context.entry(key);
            return entry == null ? 0 : entry.version() ^ versionSalt;
        }

        private Reply versions(List<Bytes> keys) {
            ByteBuffer versions = ByteBuffer.allocate(keys.size() * Long.BYTES);
            keys.forEach(key -> versions.putLong(versionOf(key)));
            return new Reply.Encoded(Bytes.wrap(versions.array()));
        }

        private Reply cancel(Request request) {
            // Only this node's clients block here; other nodes may use the same request numbers.
            Reply.Waiting waiting =
                    isLocal ? waiters.remove(new BlockedRequest(request.number(), request.isResp3())) : null;
            if (waiting != null) {
                remember(request.number());
                return waiting.otherwise();
            }
            return new Reply.Encoded(Bytes.EMPTY);
        }

        private RequestResult await(Request request, Reply.Waiting waiting) {
            if (!isLocal) {
                return new RequestResult(Bytes.EMPTY, RequestResult.LEADER_ONLY);
            }
            waiters.add(new BlockedRequest(request.number(), request.isResp3()), waiting);
            return new RequestResult(
                    Bytes.EMPTY,
                    waiting.untilMillis() == Keyspace.NEVER
                            ? Keyspace.NEVER
                            : Math.max(1, waiting.untilMillis() - context.nowMillis()));
        }

        /** Serves the blocked requests whose keys have just changed. */
        void serve() {
            waiters.serve(context, (blocked, reply) -> {
                served.put(blocked.number, ReplyWriter.write(reply, blocked.isResp3));
                remember(blocked.number);
            });
        }

        private void remember(long number) {
            unblocked.add(number);
            if (unblocked.size() > MAX_REMEMBERED) {
                unblocked.remove(unblocked.iterator().next());
            }
        }

        Effect<CommandsExecuted, Keyspace> persist(Keyspace before, long seed) {
            lastEventBase = before;
            servedByLastEvent = served.keySet();
            Effect<CommandsExecuted, Keyspace> effect = Effect().persist(CommandsExecuted.of(context, seed, before));
            if (served.isEmpty()) {
                return effect;
            }
            uncommitted.addAll(served.keySet());
            return effect.thenRun(() -> {
                uncommitted.removeAll(served.keySet());
                listener.served(served);
            });
        }
    }
}
