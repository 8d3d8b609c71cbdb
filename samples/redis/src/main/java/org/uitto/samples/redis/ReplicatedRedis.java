package org.uitto.samples.redis;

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

/**
 * Keys and commands of Redis, as a replicated actor. It is told the requests of many clients at once. Those who wait for something to
 * come, as with {@code BLPOP}, are known to the leader only; what one of them gets is an event like any other.
 */
@SuppressWarnings("ReferenceEquality") // What has changed is another object.
final class ReplicatedRedis extends ReplicatedBehavior<ReplicatedRedis.Task, CommandsExecuted, Keyspace>
        implements LineageAware {
    /** The name of the actor on every node; of the first, if there are several. */
    static final String NAME = "redis";

    /** How exactly keys are removed that have expired; nobody sees them in the meantime. */
    private static final long EXPIRY_STEP_MILLIS = 100;

    /** Answers that are larger do not go with an event into the log. */
    private static final int SMALL_BYTES = 1024;

    /** What the store is told. */
    sealed interface Task extends KryoSerializable {}

    /**
     * Does what clients want, one after another.
     *
     * @param node the one that they talk to
     */
    record Execute(String node, List<Request> requests, ActorRef<Answers> replyTo) implements Task {}

    /** Keys have expired. Comes by itself. */
    record RemoveExpired() implements Task {}

    /** One for each request. */
    record Answers(List<RequestResult> answers) implements KryoSerializable {}

    /** Hears on each node what its replica does. Called by the replica: must be quick. */
    interface Listener {
        /** The state is that of the log when the replica was started: what it says is old. */
        void recovered(Keyspace state);

        /** The committed state has moved. */
        void moved(Keyspace state);

        /** Requests of clients of this node have their replies, ready to be sent. */
        void served(Map<Long, Bytes> replies);

        /**
         * This node leads no more.
         *
         * @param term the one that it has led in
         * @param waiting the requests that have waited, in order: nothing has come of them
         * @param unknown those of which nobody can tell
         */
        void leadershipLost(long term, List<Long> waiting, List<Long> unknown);
    }

    /** Who waits, and what he speaks. */
    private record Asker(long number, boolean isResp3) {}

    /** So many of those who have waited last are remembered. */
    private static final int MOST_SERVED = 10_000;

    private final CommandTable commands = CommandTable.ofKeyspace();
    private final Waiters<Asker> waiters = new Waiters<>();

    /** Those whose replies come with an event that is yet to be committed. */
    private final Set<Long> owed = new HashSet<>();

    /** Those who have waited and do no more, in order. */
    private final Set<Long> done = new LinkedHashSet<>();

    /** What the latest event was to change, and whom it was to serve. */
    private @Nullable Keyspace changed;

    private Set<Long> promised = Set.of();
    private boolean isRecovered;

    /** Mixed into the key versions that WATCH compares, which repeat after a restore or a recovery. 0 before the first of these. */
    private long versionSalt;

    private final String node;
    private final Predicate<Keyspace> isFull;
    private final LongUnaryOperator clock;
    private final Listener listener;

    /**
     * @param node this one
     * @param isFull whether nothing more may be stored in a state
     * @param clock gives the time in milliseconds since 1970, but none before its argument
     */
    ReplicatedRedis(String node, Predicate<Keyspace> isFull, LongUnaryOperator clock, Listener listener) {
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
                .onEvent(CommandsExecuted.class, (state, happened) -> happened.applyTo(state, commands))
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
                        listener.moved(state);
                    }
                })
                .onSignal(ReplicaSignal.LeadershipLost.class, (state, lost) -> endWaiting(lost.term()))
                .build();
    }

    private void endWaiting(long term) {
        List<Asker> waiting = waiters.all();
        waiting.forEach(waiters::remove);
        waiters.settle(true);
        changed = null;
        listener.leadershipLost(term, waiting.stream().map(Asker::number).toList(), List.copyOf(owed));
        owed.clear();
    }

    @Override
    protected Timers<Task> timers(Keyspace state) {
        long next = state.nextDeadlineMillis();
        if (next == Keyspace.NEVER) {
            return Timers.none();
        }
        long at = (next / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS;
        // If not all could be removed at once, the rest needs another time: the same would mean what has been done.
        long turn = next <= state.timeMillis() ? state.expiring() % EXPIRY_STEP_MILLIS : 0;
        return Timers.<Task>none().at("expiry", Instant.ofEpochMilli(at + turn), new RemoveExpired());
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
        if (execute.requests.isEmpty()) { // Somebody asks whether there is a leader.
            return Effect().reply(execute.replyTo, new Answers(List.of()));
        }
        long seed = ThreadLocalRandom.current().nextLong();
        Handling handling = new Handling(begin(state, seed), execute.node.equals(node));
        List<RequestResult> answers = new ArrayList<>(execute.requests.size());
        for (Request request : execute.requests) {
            answers.add(handling.answer(request));
        }
        if (handling.turn.changes().isEmpty()) {
            return Effect().reply(execute.replyTo, new Answers(answers));
        }
        for (int i = 0; i < answers.size(); i++) {
            answers.set(i, handling.forLog(execute.requests.get(i), answers.get(i)));
        }
        return handling.persist(state, seed).thenReply(execute.replyTo, after -> new Answers(answers));
    }

    private Effect<CommandsExecuted, Keyspace> removeExpired(Keyspace state) {
        long seed = 0;
        Handling handling = new Handling(begin(state, seed), true);
        handling.turn.run(StoreCommands.EXPIRE);
        handling.serve();
        return handling.turn.changes().isEmpty() ? Effect().none() : handling.persist(state, seed);
    }

    private ExecutionContext begin(Keyspace state, long seed) {
        boolean isRefused = state == changed; // The latest event was too large: nobody has got anything.
        waiters.settle(!isRefused);
        if (isRefused) {
            owed.removeAll(promised);
            done.removeAll(promised);
        }
        changed = null;
        return new ExecutionContext(commands, state, clock.applyAsLong(state.timeMillis()), seed);
    }

    /** One command of this actor that is being handled. */
    private final class Handling {
        private final ExecutionContext turn;
        private final boolean isLocal;
        private final Map<Long, Bytes> served = new LinkedHashMap<>();

        Handling(ExecutionContext turn, boolean isLocal) {
            this.turn = turn;
            this.isLocal = isLocal;
        }

        RequestResult answer(Request request) {
            if (isLocal
                    && request.kind() == Request.Kind.COMMAND
                    && (owed.contains(request.number()) || done.contains(request.number()))) {
                return RequestResult
                        .OUT_OF_BAND; // It comes again, since its first answer was late; what it has waited for was
                                      // sent.
            }
            Reply reply = switch (request.kind()) {
                case COMMAND -> run(request.commands().get(0));
                case TRANSACTION -> transact(request);
                case WATCH -> versions(request.commands().get(0));
                case GIVE_UP -> giveUp(request);
            };
            serve();
            if (reply instanceof Reply.Waiting question) {
                return await(request, question);
            }
            Bytes encoded = ReplyWriter.write(reply, request.isResp3());
            boolean isUnknown = encoded.isEmpty()
                    && !(isLocal && (owed.contains(request.number()) || served.containsKey(request.number())));
            return new RequestResult(encoded, isUnknown ? RequestResult.LEADER_ONLY : Keyspace.NEVER);
        }

        /** The same answer, unless it is too large for the log: then it goes to its client by another way. */
        RequestResult forLog(Request request, RequestResult answer) {
            if (!isLocal || answer.reply().length() <= SMALL_BYTES) {
                return answer;
            }
            served.put(request.number(), answer.reply());
            return RequestResult.OUT_OF_BAND;
        }

        private Reply run(List<Bytes> arguments) {
            Command command = commands.find(arguments.get(0));
            if (command != null && command.has(Command.Flag.DENYOOM) && isFull()) {
                return RedisError.outOfMemory().reply();
            }
            return turn.run(arguments);
        }

        private boolean isFull() {
            return isFull.test(turn.state());
        }

        private Reply transact(Request request) {
            boolean isPutting = request.commands().stream()
                    .map(arguments -> commands.find(arguments.get(0)))
                    .anyMatch(command -> command != null && command.has(Command.Flag.DENYOOM));
            if (isPutting && isFull()) {
                return new Reply.Error("EXECABORT Transaction discarded because of: "
                        + RedisError.outOfMemory().getMessage());
            }
            for (Request.Watched watched : request.watched()) {
                if (versionOf(watched.key()) != watched.version()) {
                    return Reply.NULL_ARRAY;
                }
            }
            return Reply.array(request.commands().stream().map(turn::run).toList());
        }

        private long versionOf(Bytes key) {
            Keyspace.Entry entry = turn.entry(key);
            return entry == null ? 0 : entry.version() ^ versionSalt;
        }

        private Reply versions(List<Bytes> keys) {
            ByteBuffer versions = ByteBuffer.allocate(keys.size() * Long.BYTES);
            keys.forEach(key -> versions.putLong(versionOf(key)));
            return new Reply.Encoded(Bytes.wrap(versions.array()));
        }

        private Reply giveUp(Request request) {
            // Only clients of this node wait here; those of others may have the same numbers.
            Reply.Waiting question = isLocal ? waiters.remove(new Asker(request.number(), request.isResp3())) : null;
            if (question != null) {
                remember(request.number());
                return question.otherwise();
            }
            return new Reply.Encoded(Bytes.EMPTY);
        }

        private RequestResult await(Request request, Reply.Waiting question) {
            if (!isLocal) {
                return new RequestResult(Bytes.EMPTY, RequestResult.LEADER_ONLY);
            }
            waiters.add(new Asker(request.number(), request.isResp3()), question);
            return new RequestResult(
                    Bytes.EMPTY,
                    question.untilMillis() == Keyspace.NEVER
                            ? Keyspace.NEVER
                            : Math.max(1, question.untilMillis() - turn.nowMillis()));
        }

        /** Serves those who wait for what has just changed. */
        void serve() {
            waiters.serve(turn, (asker, reply) -> {
                served.put(asker.number, ReplyWriter.write(reply, asker.isResp3));
                remember(asker.number);
            });
        }

        private void remember(long number) {
            done.add(number);
            if (done.size() > MOST_SERVED) {
                done.remove(done.iterator().next());
            }
        }

        Effect<CommandsExecuted, Keyspace> persist(Keyspace before, long seed) {
            changed = before;
            promised = served.keySet();
            Effect<CommandsExecuted, Keyspace> effect = Effect().persist(CommandsExecuted.of(turn, seed, before));
            if (served.isEmpty()) {
                return effect;
            }
            owed.addAll(served.keySet());
            return effect.thenRun(() -> {
                owed.removeAll(served.keySet());
                listener.served(served);
            });
        }
    }
}
