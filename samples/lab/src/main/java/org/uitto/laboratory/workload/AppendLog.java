package org.uitto.laboratory.workload;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;

/** A replicated actor that only counts opaque payloads, to measure the bare cost of a command of a given size. */
public final class AppendLog extends ReplicatedBehavior<AppendLog.Command, AppendLog.Appended, AppendLog.Total> {
    /** The name of the actor on every node. */
    public static final String NAME = "ledger";

    /** The commands of the actor. */
    public sealed interface Command extends KryoSerializable {}

    /** Appends {@code payload}; the reply is sent once it is committed. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Append(byte[] payload, ActorRef<Total> replyTo) implements Command {}

    /** Requests the totals, as a linearizable read. */
    public record Count(ActorRef<Total> replyTo) implements Command {}

    /** The replicated event. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    @Immutable
    public record Appended(byte[] payload) implements KryoSerializable {}

    /** The number and total size of the appended payloads. */
    public record Total(long appends, long bytes) implements KryoSerializable {}

    @Override
    protected Total emptyState() {
        return new Total(0, 0);
    }

    @Override
    protected CommandHandler<Command, Appended, Total> commandHandler() {
        return (state, command) -> switch (command) {
            case Append append ->
                Effect().persist(new Appended(append.payload())).thenReply(append.replyTo(), after -> after);
            case Count count -> Effect().reply(count.replyTo(), state);
        };
    }

    @Override
    protected EventHandler<Total, Appended> eventHandler() {
        return (state, appended) -> new Total(state.appends() + 1, state.bytes() + appended.payload().length);
    }
}
