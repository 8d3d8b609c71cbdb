package org.uitto.entity.transactions;

import java.time.Instant;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Tables;
import org.uitto.replicated.ReplicationException;

/**
 * Collects the writes of a transaction. The leader handles them in this order, after the function has returned. Valid only inside that function; not thread-safe.
 *
 * <p>Each write must <em>agree</em>: its handler persists, uses {@code thenSend}, or replies with {@code StatusReply.success}, and does not reply with {@code StatusReply.error}.
 * Otherwise the transaction fails with {@link ReplicationException.Refused}.
 *
 * <p>Timers, unique keys and {@code thenSend} messages are committed with the events. {@code thenRun} runs after the commit, but a reply
 * from it is dropped. Do not modify a command that you have passed.
 */
@DoNotInherit
public interface Writes {
    /** The maximum number of writes in a transaction, and also that of its reads. */
    int MAX_STEPS = 1_000;

    /**
     * Adds a command whose handler replies in its effect, with {@code reply} or {@code thenReply}. Java infers the reply's type only for
     * the write that you return; otherwise declare the parameter of the lambda.
     */
    <Command, Reply> Pending<Reply> write(EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command);

    /** Adds a command without a reply. */
    <Command> Pending<Done> tell(EntityRef<Command> entity, Command command);

    /** Stores a new record. If the id already has one, the transaction fails with {@link ReplicationException.Refused}. */
    <T> Pending<Done> create(EntityTypeKey<RecordCommand<T>> type, String id, T value);

    /**
     * Schedules a procedure, in place of any other call with this name in the transaction's log. If the transaction
     * commits, the procedure takes effect exactly once, not before {@code time}, and its result is dropped. Needs protocol version 9.
     *
     * <p>Its fields are stored, and follow the rules for stored classes. Pass only ids in them and in the name.
     * Erasing an entity that this transaction writes discards the call.
     *
     * <p>The call counts as a write. The calls of a transaction, times the entities that it writes, may be at most 10,000. If it uses no
     * entity type, the cluster must have one log, or {@link Transactions#in} must name it.
     *
     * <p>The leader's clock decides, in milliseconds. Calls start in the order of their times, but may overtake one that waits or has
     * failed. A past time is due at once, but a call that schedules its own name again follows those that are due already.
     *
     * @param name 1 to 1,000 characters
     */
    default void schedule(String name, Instant time, Procedure<?> procedure) {
        throw new UnsupportedOperationException("schedule");
    }

    /** Removes the scheduled call with this name, if there is one. */
    default void unschedule(String name) {
        throw new UnsupportedOperationException("unschedule");
    }

    /** Returns the time by which scheduled calls are due. Unlike {@link Instant#now}, it follows a simulation or a {@code TestClock}. */
    default Instant now() {
        throw new UnsupportedOperationException("now");
    }

    /** Like {@link #create(EntityTypeKey, String, Object)}, for a table. */
    default <T> Pending<Done> create(Class<T> table, String id, T value) {
        return create(Tables.keyOf(table), id, value);
    }
}
