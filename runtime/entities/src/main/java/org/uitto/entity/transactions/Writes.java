package org.uitto.entity.transactions;

import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordCommand;
import org.uitto.replicated.ReplicationException;

/**
 * Collects the writes of a transaction. The leader handles them in this order, after the function has returned. Valid only inside that function; not thread-safe.
 *
 * <p>Each write must <em>agree</em>: its handler persists, uses {@code thenSend}, or replies with {@code StatusReply.success}, and does not reply with {@code StatusReply.error}.
 * Otherwise the transaction fails with {@link ReplicationException.Refused}.
 */
@DoNotInherit
public interface Writes {
    /** The maximum number of writes in a transaction, and also that of its reads. */
    int MAX_STEPS = 1_000;

    /** Adds a command whose handler replies in its effect, with {@code reply} or {@code thenReply}. */
    <Command, Reply> Pending<Reply> write(EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command);

    /** Adds a command without a reply. */
    <Command> Pending<Done> tell(EntityRef<Command> entity, Command command);

    /** Stores a new record. If the id already has one, the transaction fails with {@link ReplicationException.Refused}. */
    <T> Pending<Done> create(EntityTypeKey<RecordCommand<T>> type, String id, T value);
}
