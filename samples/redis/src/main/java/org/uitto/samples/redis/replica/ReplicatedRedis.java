package org.uitto.samples.redis.replica;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.MemoryLimitAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The Redis keyspace and commands as a replicated actor. Each command of the actor is a batch of requests from many
 * clients. The leader queues the blocked clients of its own node, as with {@code BLPOP}; serving one is an ordinary event.
 */
public final class ReplicatedRedis extends ReplicatedBehavior<ReplicatedRedis.Task, CommandsExecuted, Keyspace>
        implements LineageAware, MemoryLimitAware {
    /** The name of the actor on every node; with several groups, the name of the first. */
    public static final String NAME = "redis";

    /** The resolution of removing expired keys. They are invisible in the meantime. */
    private static final long EXPIRY_STEP_MILLIS = 100;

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

    /** The results of a batch, one per request. A batch with scripts may end early; its other requests must be sent again. */
    public record Answers(List<RequestResult> answers) implements KryoSerializable {}

    /** Receives the local replica's notifications. Called by the replica, so it must not block. */
    public interface Listener {
        /** Reports the state after recovery from the log; the messages in it are old. */
        void recovered(Keyspace state);

        /** Reports a new committed state. */
        void committed(Keyspace state);

        /** Keeps the results for this node's clients out of the log, and returns the reply that stands for them. */
        Answers hold(ActorRef<Answers> replyTo, Answers answers);

        /** Delivers replies for requests of this node's clients, by request number. */
        void served(Map<Long, Reply> replies);

        /**
         * Reports that this node is no longer the leader.
         *
         * @param term the term that it led
         * @param waiting the blocked requests, in order, which had no effect
         * @param unknown the requests whose outcome is unknown
         */
        void leadershipLost(long term, List<Long> waiting, List<Long> unknown);
    }

    private final ReplicaSetup setup;
    private final Listener listener;
    private final LeaderState leader;
    private boolean isRecovered;

    public ReplicatedRedis(ReplicaSetup setup, Listener listener) {
        this.setup = setup;
        this.listener = listener;
        this.leader = new LeaderState(setup);
    }

    @Override
    public void useMemoryLimit(BooleanSupplier isReached) {
        leader.isMemoryFull = isReached;
    }

    @Override
    public void onLineage(Lineage lineage) {
        leader.versionSalt = lineage.current().startedAtMillis() == 0 ? 0 : (long) lineage.currentId() << Integer.SIZE;
    }

    @Override
    protected Keyspace emptyState() {
        return Keyspace.EMPTY;
    }

    @Override
    protected EventHandler<Keyspace, CommandsExecuted> eventHandler() {
        return (state, event) -> event.applyTo(state, setup.commands());
    }

    @Override
    protected SignalHandler<Keyspace> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.RecoveryCompleted.class, (state, _) -> {
                    isRecovered = true;
                    listener.recovered(state);
                })
                .onSignal(ReplicaSignal.Applied.class, (state, _) -> {
                    if (isRecovered) {
                        listener.committed(state);
                    }
                    state.backlog().releaseUndelivered();
                })
                .onSignal(
                        ReplicaSignal.LeadershipLost.class, (_, lost) -> leader.onLeadershipLost(lost.term(), listener))
                .build();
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
        return (state, command) -> switch (command) {
            case Execute execute -> execute(state, execute);
            case RemoveExpired _ -> removeExpired(state);
        };
    }

    private Effect<CommandsExecuted, Keyspace> execute(Keyspace state, Execute execute) {
        if (execute.requests.isEmpty()) { // A probe for a leader.
            return Effect().reply(execute.replyTo, new Answers(List.of()));
        }
        long seed = ThreadLocalRandom.current().nextLong();
        boolean isLocal = execute.node.equals(setup.node());
        BatchExecution batch = begin(state, seed, isLocal);
        leader.subscriptions().onBatchFrom(execute.node, System.nanoTime());
        List<RequestResult> answers = new ArrayList<>(execute.requests.size());
        for (Request request : execute.requests) {
            answers.add(batch.handle(request));
            if (batch.isTooLarge() && execute.requests.size() > 1) { // Stop before the replies exhaust the heap.
                leader.onEvent(state, batch.served().keySet());
                throw new IllegalStateException("The results of a batch from node " + execute.node
                        + " are too large. That node retries its requests one by one.");
            } else if (batch.isFilledByScripts()) {
                break;
            }
        }
        Answers reply = isLocal ? listener.hold(execute.replyTo, new Answers(answers)) : new Answers(answers);
        return batch.context().changes().isEmpty()
                ? Effect().reply(execute.replyTo, reply)
                : persist(batch, state, seed).thenReply(execute.replyTo, _ -> reply);
    }

    private Effect<CommandsExecuted, Keyspace> removeExpired(Keyspace state) {
        long seed = 0;
        BatchExecution batch = begin(state, seed, true);
        batch.context().run(InternalCommands.EXPIRE);
        batch.serveBlocked();
        return batch.context().changes().isEmpty() ? Effect().none() : persist(batch, state, seed);
    }

    private BatchExecution begin(Keyspace state, long seed, boolean isLocal) {
        leader.onBatch(state);
        long nowMillis = setup.clock().applyAsLong(state.timeMillis());
        return new BatchExecution(
                new ExecutionContext(setup.commands(), state, nowMillis, seed, leader), leader, isLocal);
    }

    private Effect<CommandsExecuted, Keyspace> persist(BatchExecution batch, Keyspace before, long seed) {
        Map<Long, Reply> served = batch.served();
        leader.onEvent(before, served.keySet());
        Effect<CommandsExecuted, Keyspace> effect =
                Effect().persist(CommandsExecuted.of(batch.context(), seed, before));
        if (served.isEmpty()) {
            return effect;
        }
        return effect.thenRun(() -> {
            leader.uncommitted.removeAll(served.keySet());
            listener.served(served);
        });
    }
}
