package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.replicated.internal.state.ValueLimits;

/**
 * Reads that this replica answers from its committed state, whether or not it leads: each waits until the state has an index.
 */
final class WaitingReads<Command, Event, State> {
    /** Nobody waits for an answer for so long. */
    private static final long FORGET_AFTER_MILLIS = 60_000;

    private record Waiting(ReadBatch batch, long sinceMillis) {}

    private final CommittedState<Event, State> applied;
    private final CommandHandler<Command, Event, State> commandHandler;
    private final ValueCodec codec;
    private final ReplicaSettings settings;
    private final ValueLimits limits;
    private final LongSupplier clock;
    private final ReplyBatcher answers;
    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(Comparator.comparingLong(read -> read.batch().minIndex()));
    private int waitingCount;

    /**
     * @param clock milliseconds since 1970
     * @param overloaded is run for each read that is refused for overload
     */
    WaitingReads(
            CommittedState<Event, State> applied,
            CommandHandler<Command, Event, State> commandHandler,
            ValueCodec codec,
            ReplicaSettings settings,
            ValueLimits limits,
            LongSupplier clock,
            Runnable overloaded) {
        this.applied = applied;
        this.commandHandler = commandHandler;
        this.codec = codec;
        this.settings = settings;
        this.limits = limits;
        this.clock = clock;
        this.answers = new ReplyBatcher(
                settings.maxReplyBytes(),
                gathered -> new ReadResults(gathered, applied.index()),
                overloaded,
                this::tell);
    }

    private void tell(ActorRef<ProxyInput> proxy, ProxyInput message, int lengthBytes) {
        if (message instanceof ReadResults read && ProxyAddress.readsLineage(proxy)) {
            limits.tell(proxy, new ReadResults(read.results(), read.appliedIndex(), applied.lineage()), lengthBytes);
        } else {
            limits.tell(proxy, message, lengthBytes);
        }
    }

    /**
     * Answers {@code batch} as soon as the state is fresh enough.
     *
     * @param isHeld whether it waits for the next {@link #onApplied} in any case
     */
    void add(ReadBatch batch, boolean isHeld) {
        if (!isHeld && batch.minIndex() <= applied.index()) {
            run(batch);
            answers.send();
        } else if (waitingCount >= settings.maxUncommittedCommands()) {
            refuse(
                    batch,
                    Failure.OVERLOADED,
                    "The replica has " + waitingCount + " reads that wait for index "
                            + waiting.element().batch().minIndex()
                            + " and later (uitto.replica.max-uncommitted-commands)");
        } else {
            waiting.add(new Waiting(batch, clock.getAsLong()));
            waitingCount += batch.payload().count();
        }
    }

    /** Refuses {@code batch}, which is for the leader only: this node does not lead. */
    void refuse(ReadBatch batch) {
        refuse(batch, Failure.NOT_LEADER, "This node does not lead");
    }

    /** Refuses all that wait: others know better what has happened. */
    void refuseAll() {
        waiting.forEach(read -> refuse(read.batch()));
        waiting.clear();
        waitingCount = 0;
    }

    private void refuse(ReadBatch batch, Failure failure, String message) {
        for (int i = 0; i < batch.payload().count(); i++) {
            answers.add(batch.proxy(), new Failed(batch.firstNumber() + i, batch.attempt(), failure, message));
        }
        answers.send();
    }

    /** More is applied: answers what has waited for it, and forgets what has waited for too long. */
    void onApplied() {
        while (!waiting.isEmpty() && isOver(waiting.element())) {
            ReadBatch batch = waiting.remove().batch();
            waitingCount -= batch.payload().count();
            if (batch.minIndex() <= applied.index()) {
                run(batch);
            }
        }
        answers.send();
    }

    private boolean isOver(Waiting read) {
        return read.batch().minIndex() <= applied.index()
                || clock.getAsLong() - read.sinceMillis() >= FORGET_AFTER_MILLIS;
    }

    private void run(ReadBatch batch) {
        long number = batch.firstNumber();
        if (batch.payload() instanceof LocalCommands local) {
            for (Object command : local.commands()) {
                answers.add(batch.proxy(), answer(batch, number++, command));
            }
            return;
        }
        SerializedCommands serialized = (SerializedCommands) batch.payload();
        Input input = new Input(serialized.bytes().toArrayUnsafe());
        AskHome home = AskHome.of(batch.proxy());
        ClassShapes shapes;
        try {
            shapes = codec.shapesBehind(input, serialized.count());
        } catch (CodecException e) {
            for (int i = 0; i < serialized.count(); i++) {
                answers.add(batch.proxy(), rejected(batch, number + i, String.valueOf(e.getMessage())));
            }
            return;
        }
        for (Object command : codec.readCommands(input, serialized.count(), shapes, home)) {
            answers.add(
                    batch.proxy(),
                    command instanceof CodecException unreadable
                            ? rejected(batch, number, String.valueOf(unreadable.getMessage()))
                            : answer(batch, number, command));
            number++;
        }
    }

    @SuppressWarnings("unchecked")
    private CommandResult answer(ReadBatch batch, long number, Object command) {
        try {
            Effect<Event, State> effect = commandHandler.apply(applied.state(), (Command) command);
            if (!Inside.events(effect).isEmpty()) {
                return rejected(
                        batch,
                        number,
                        command.getClass().getName() + " would change the state: ask for it, instead of reading by it");
            }
            return answer(batch, number, command, Inside.steps(effect));
        } catch (Throwable e) {
            return rejected(batch, number, "The read failed: " + UserFailures.describe(e));
        }
    }

    private CommandResult answer(ReadBatch batch, long number, Object command, List<Step<State>> steps)
            throws CodecException {
        Optional<ActorRef<Object>> replyTo = ReplyTargets.of(command);
        for (Step<State> step : steps) {
            if (step instanceof Step.Reply<State> reply
                    && replyTo.filter(reply.replyTo()::equals).isPresent()) {
                return reply(batch, number, reply.messageFor(applied.state()));
            }
        }
        return rejected(batch, number, command.getClass().getName() + " gets no reply, so there is nothing to read");
    }

    private CommandResult reply(ReadBatch batch, long number, Object message) throws CodecException {
        if (batch.payload() instanceof LocalCommands) {
            return new RepliedLocally(number, batch.attempt(), message);
        }
        return new Replied(number, batch.attempt(), limits.reply(message, batch.acceptsChunks(), codec));
    }

    private static Failed rejected(ReadBatch batch, long number, String message) {
        return new Failed(number, batch.attempt(), Failure.REJECTED, message);
    }
}
