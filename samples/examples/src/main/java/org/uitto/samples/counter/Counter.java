package org.uitto.samples.counter;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * A counter replicated on all nodes of a cluster: the introductory example of a replicated actor.
 *
 * <p>A node starts its replica, and gets a reference to the replicated actor, with
 * <pre>{@code
 * ActorRef<Counter.Command> counter = Raft.get(system).start(ReplicatedActor.of("counter", Counter::new));
 * }</pre>
 *
 * <p>and a system that runs no replica gets the same reference with
 * <pre>{@code
 * ActorRef<Counter.Command> counter = Raft.get(system).ref(Counter.Command.class, "counter");
 * }</pre>
 *
 * <p>Commands, events, state and replies are sent between processes, so they are {@link KryoSerializable}.
 */
public final class Counter extends ReplicatedBehavior<Counter.Command, Counter.Added, Counter.Value> {
    /** The name of the actor on every node. */
    public static final String NAME = "counter";

    /** The counter's commands. Only the leader handles commands; they are not replicated. */
    public sealed interface Command extends KryoSerializable {}

    /**
     * Adds {@code amount}, which may be negative.
     *
     * @param replyTo receives the new value once the addition is durable on a majority
     */
    public record Add(long amount, ActorRef<Value> replyTo) implements Command {}

    /** Requests the value. The reply includes every addition that was acknowledged before the request. */
    public record Get(ActorRef<Value> replyTo) implements Command {}

    /** The replicated event: a fact, named in the past tense, without the reply address. */
    public record Added(long amount) implements KryoSerializable {}

    /** The immutable state, which is also the reply. */
    public record Value(long value) implements KryoSerializable {
        private boolean canTake(long amount) {
            return amount >= 0 ? value <= Long.MAX_VALUE - amount : value >= Long.MIN_VALUE - amount;
        }
    }

    @Override
    protected Value emptyState() {
        return new Value(0);
    }

    /** Command handlers read the state and return an effect; they do not change anything themselves. */
    @Override
    protected CommandHandler<Command, Added, Value> commandHandler() {
        return (state, command) -> switch (command) {
            case Add add -> add(state, add);
            case Get get -> Effect().reply(get.replyTo(), state);
        };
    }

    /**
     * The event is replicated first, and the reply is sent only once it is committed. A handler that throws rejects the
     * command: the caller gets the reason, and nothing is persisted.
     */
    private Effect<Added, Value> add(Value state, Add add) {
        if (!state.canTake(add.amount())) {
            throw new IllegalArgumentException(
                    "Adding " + add.amount() + " to " + state.value() + " would overflow a long");
        }
        return Effect().persist(new Added(add.amount())).thenReply(add.replyTo(), after -> after);
    }

    /** The event handler runs on every node, so it must be deterministic. */
    @Override
    protected EventHandler<Value, Added> eventHandler() {
        return (state, added) -> new Value(state.value() + added.amount());
    }
}
