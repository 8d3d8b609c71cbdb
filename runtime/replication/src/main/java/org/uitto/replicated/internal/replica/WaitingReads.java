package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.ReplicaSettings;

/**
 * Serves reads from this replica's committed state, on a leader or a follower. Each read waits until its index is
 * applied.
 */
final class WaitingReads<Command, Event, State> {
    /** Longer than any caller waits for a reply. */
    private static final long EXPIRY_MILLIS = 60_000;

    private record Waiting(ReadBatch batch, long sinceMillis) {}

    /** @param commands an unreadable one is its {@link CodecException} */
    private record Due(ReadBatch batch, List<?> commands) {}

    private final CommittedState<Event, State> applied;
    private final BiFunction<State, Command, Decision<Event, State>> commandHandler;
    private final ValueCodec codec;
    private final ReplicaSettings settings;
    private final EventAndReplySizeLimits limits;
    private final LongSupplier clock;
    private final Function<Object, Optional<String>> dispute;
    private final BooleanSupplier redirectsFailures;
    private final BooleanSupplier knowsLeader;
    private final ReplyBatcher replies;
    private final Executor replica;
    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(Comparator.comparingLong(read -> read.batch().minIndex()));
    /** The reads whose index is applied, in order. They stay here while the store loads their entities. */
    private final Queue<Due> due = new ArrayDeque<>();

    private boolean isLoading;
    private boolean isSendDue;
    private int waitingCount;

    /**
     * @param clock milliseconds since the epoch
     * @param overloaded runs for each read that is rejected as overload
     * @param replica runs a task on the replica's thread
     * @param dispute why a command must not read the state, if there is a reason
     * @param redirectsFailures whether a read that fails here goes to the leader, whose release may be able to serve it
     * @param knowsLeader false if a read that leaves out failed entities must be served here, such as an export without a quorum
     */
    WaitingReads(
            CommittedState<Event, State> applied,
            BiFunction<State, Command, Decision<Event, State>> commandHandler,
            ValueCodec codec,
            ReplicaSettings settings,
            EventAndReplySizeLimits limits,
            LongSupplier clock,
            Runnable overloaded,
            Executor replica,
            Function<Object, Optional<String>> dispute,
            BooleanSupplier redirectsFailures,
            BooleanSupplier knowsLeader) {
        this.knowsLeader = knowsLeader;
        this.redirectsFailures = redirectsFailures;
        this.applied = applied;
        this.commandHandler = commandHandler;
        this.codec = codec;
        this.settings = settings;
        this.limits = limits;
        this.clock = clock;
        this.dispute = dispute;
        this.replica = replica;
        this.replies = new ReplyBatcher(
                settings.maxReplyBytes(),
                results -> new ReadResults(results, applied.index(), applied.lineage()),
                overloaded,
                limits);
    }

    /**
     * Serves {@code batch} as soon as its index is applied.
     *
     * @param isHeld whether it must wait for the next {@link #onApplied} in any case
     */
    void add(ReadBatch batch, boolean isHeld) {
        boolean isFull = waitingCount >= settings.maxUncommittedCommands();
        if (!isHeld && batch.minIndex() <= applied.index() && !(isFull && isLoading)) {
            addDue(batch);
            serveDue();
        } else if (isFull) {
            refuse(
                    batch,
                    Failure.OVERLOADED,
                    "The replica is overloaded: " + waitingCount + " reads are waiting for "
                            + (waiting.isEmpty()
                                    ? "the disk store"
                                    : "index " + waiting.element().batch().minIndex() + " or later")
                            + " (uitto.replica.max-uncommitted-commands)");
        } else {
            waiting.add(new Waiting(batch, clock.getAsLong()));
            waitingCount += batch.payload().count();
        }
    }

    /** Refuses {@code batch}, because it needs the leader and this node is not the leader. */
    void refuse(ReadBatch batch) {
        refuse(batch, Failure.NOT_LEADER, "This node is not the leader");
    }

    /**
     * Makes the callers repeat a batch of queries. Their proxy would take a replica that holds them for one that is
     * down.
     */
    void postpone(ReadBatch batch) {
        Rejection reason = applied.parts() != null
                ? new Rejection(
                        ErrorCode.PART_STARTING,
                        "A replica that may run the entity type is restoring or verifying its state.")
                : new Rejection(
                        ErrorCode.READ_DELAYED,
                        "A replica that may have the view is restoring or verifying its state.");
        for (int i = 0; i < batch.payload().count(); i++) {
            replies.add(batch.proxy(), reason.toResult(batch.firstNumber() + i, batch.attempt()));
        }
        replies.send();
    }

    /** Refuses the chosen waiting reads, so that their proxies try another replica. */
    void refuseIf(Predicate<ReadBatch> chosen) {
        List<ReadBatch> refused = new ArrayList<>();
        waiting.removeIf(read -> chosen.test(read.batch()) && refused.add(read.batch()));
        due.removeIf(read -> chosen.test(read.batch()) && refused.add(read.batch()));
        for (ReadBatch batch : refused) {
            waitingCount -= batch.payload().count();
            refuse(batch);
        }
    }

    private void refuse(ReadBatch batch, Failure failure, String message) {
        for (int i = 0; i < batch.payload().count(); i++) {
            replies.add(batch.proxy(), new Failed(batch.firstNumber() + i, batch.attempt(), failure, message));
        }
        replies.send();
    }

    /** Serves the reads whose index is now applied, and drops those that have expired. */
    void onApplied() {
        while (!waiting.isEmpty() && isReadyOrExpired(waiting.element())) {
            ReadBatch batch = waiting.remove().batch();
            waitingCount -= batch.payload().count();
            if (batch.minIndex() <= applied.index()) {
                addDue(batch);
            }
        }
        serveDue();
    }

    private boolean isReadyOrExpired(Waiting read) {
        return read.batch().minIndex() <= applied.index() || clock.getAsLong() - read.sinceMillis() >= EXPIRY_MILLIS;
    }

    private void addDue(ReadBatch batch) {
        due.add(new Due(batch, commandsOf(batch)));
        waitingCount += batch.payload().count();
    }

    private List<?> commandsOf(ReadBatch batch) {
        if (batch.payload() instanceof LocalCommands local) {
            return local.commands();
        }
        SerializedCommands serialized = (SerializedCommands) batch.payload();
        Input input = new Input(serialized.bytes().toArrayUnsafe());
        try {
            ClassShapes schemas = codec.schemasAfter(input, serialized.count());
            return codec.readCommands(input, serialized.count(), schemas, AskHome.of(batch.proxy()));
        } catch (CodecException e) {
            return Collections.nCopies(serialized.count(), e);
        }
    }

    private void serveDue() {
        while (!due.isEmpty() && !isLoading && !startLoading()) {
            Due read = due.remove();
            ReadBatch batch = read.batch();
            waitingCount -= batch.payload().count();
            long number = batch.firstNumber();
            for (Object command : read.commands()) {
                CommandResult result = command instanceof CodecException unreadable
                        ? rejected(
                                batch,
                                number,
                                Rejection.ofUnreadableRequest(unreadable).message())
                        : serve(batch, number, command);
                if (result != null) {
                    replies.add(batch.proxy(), result);
                }
                number++;
            }
        }
        replies.send();
    }

    /** Loads for all due reads at once, unless the first can be served. */
    private boolean startLoading() {
        applied.diskStore()
                .filter(store -> !store.isLoaded(applied.state(), due.element().commands()))
                .ifPresent(store -> {
                    isLoading = true;
                    store.load(
                            applied.state(),
                            due.stream()
                                    .flatMap(read -> read.commands().stream())
                                    .toList(),
                            () -> isLoading = false);
                });
        return isLoading;
    }

    /** Returns null if the result follows later. */
    @SuppressWarnings("unchecked")
    private @Nullable CommandResult serve(ReadBatch batch, long number, Object command) {
        Optional<String> reason = dispute.apply(command);
        if (reason.isPresent()) {
            return rejected(batch, number, reason.get());
        }
        try {
            Decision<Event, State> decision = commandHandler.apply(applied.state(), (Command) command);
            if (!decision.events().isEmpty()) {
                return rejected(
                        batch,
                        number,
                        command.getClass().getName()
                                + " would change the state, so it cannot be used in a read. Send it with ask");
            }
            Step.Reply reply = decision.replyTo(ReplyTargets.of(command).orElse(null));
            if (reply != null && reply.message() instanceof DeferredReply deferred) {
                return deferred.omitsFailures() && knowsLeader.getAsBoolean() && redirectsFailures.getAsBoolean()
                        ? new Failed(
                                number,
                                batch.attempt(),
                                Failure.NOT_LEADER,
                                "The leader may have fewer failed entities")
                        : await(batch, number, deferred.result().toCompletableFuture());
            }
            return reply == null
                    ? rejected(
                            batch,
                            number,
                            command.getClass().getName() + " produces no reply, so it cannot be used in a read")
                    : reply(batch, number, reply.message(), false);
        } catch (RejectionException e) {
            return e.rejection().toResult(number, batch.attempt());
        } catch (SlicesMovedException e) {
            return e.rejection().toResult(number, batch.attempt());
        } catch (Throwable e) {
            if (e instanceof TemporaryRejectionException refused && !redirectsFailures.getAsBoolean()) {
                return refused.rejection().toResult(number, batch.attempt());
            }
            return new Failed(
                    number,
                    batch.attempt(),
                    redirectsFailures.getAsBoolean() ? Failure.NOT_LEADER : Failure.REJECTED,
                    "The read failed: " + ApplicationExceptionPolicy.describe(e));
        }
    }

    private @Nullable CommandResult await(ReadBatch batch, long number, CompletableFuture<?> result) {
        if (result.isDone()) {
            return resultOf(batch, number, result);
        }
        var _ = result.whenComplete((_, _) -> replica.execute(() -> {
            replies.add(batch.proxy(), resultOf(batch, number, result));
            sendSoon();
        }));
        return null;
    }

    /** Lets the deferred replies that are already in the mailbox share a message. */
    private void sendSoon() {
        if (!isSendDue) {
            isSendDue = true;
            replica.execute(() -> {
                isSendDue = false;
                replies.send();
            });
        }
    }

    private CommandResult resultOf(ReadBatch batch, long number, CompletableFuture<?> done) {
        if (done.isCompletedExceptionally()) {
            return new Failed(number, batch.attempt(), Failure.NOT_LEADER, "This replica cannot read its disk store");
        }
        try {
            return done.join() instanceof Rejection rejection
                    ? rejection.toResult(number, batch.attempt())
                    : reply(batch, number, done.join(), true);
        } catch (CodecException e) {
            return rejected(batch, number, "The read failed: " + e.getMessage());
        }
    }

    private CommandResult reply(ReadBatch batch, long number, Object message, boolean isQuery) throws CodecException {
        if (batch.payload() instanceof LocalCommands) {
            return new RepliedLocally(number, batch.attempt(), message);
        }
        return new Replied(
                number,
                batch.attempt(),
                isQuery
                        ? limits.queryReply(message, batch.acceptsChunks(), codec)
                        : limits.reply(message, batch.acceptsChunks(), codec));
    }

    private static Failed rejected(ReadBatch batch, long number, String message) {
        return new Failed(number, batch.attempt(), Failure.REJECTED, message);
    }
}
