package org.uitto.replicated;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.pattern.StatusReply;

/**
 * The common type of {@code EntityRef} and {@link IdempotentRef}, for code that sends a command with or without an idempotency key. Not
 * for users to implement.
 */
public interface AskableRef<Command> extends RecipientRef<Command> {
    /**
     * Sends a command and waits for the reply. A reply guarantees that everything it depends on is committed.
     *
     * @param command creates the command from the reply-to reference
     * @return the reply; fails with a {@link ReplicationException}, or with a {@link java.util.concurrent.TimeoutException} if the
     *     outcome is not known within {@code timeout}
     */
    <Reply> CompletionStage<Reply> ask(Function<ActorRef<Reply>, Command> command, Duration timeout);

    /**
     * Like {@link #ask}, but unwraps a {@link StatusReply}: an error reply fails the result with a {@link StatusReply.ErrorMessage}.
     *
     * <p>The error may instead be your own exception, which needs no serializer. A caller on another node gets its class, message, causes
     * and fields, but no stack trace. It gets Pekko's {@code ThrowableNotSerializableException} if it lacks the class; if a field is
     * neither transient, nor serializable, nor an enum or a record of such values; or if the reply is told after the handler has returned,
     * and the command has no idempotency key.
     */
    <Reply> CompletionStage<Reply> askWithStatus(
            Function<ActorRef<StatusReply<Reply>>, Command> command, Duration timeout);
}
