package org.uitto.replicated;

import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyScope;
import org.uitto.replicated.internal.effect.KeyedCommand;

/**
 * A reference that sends commands with one idempotency key; see {@code EntityRef.withIdempotencyKey} and {@code Raft.withIdempotencyKey}. For
 * {@code uitto.idempotency.expire-after}, a repeat of the command from any process gets the first reply and has no effect. Another command fails with
 * {@link ReplicationException.IdempotencyKeyReused}. Each entity or single actor has its own keys. Immutable, and not serializable.
 */
public final class IdempotentRef<Command> implements AskableRef<Command>, InternalRecipientRef<Command> {
    private static final int MAX_KEY_LENGTH = 255;

    private final ActorSystem<?> system;
    private final RecipientRef<Object> target;
    private final String key;
    private final OptionalLong fingerprint;

    /**
     * Creates a reference to an entity or a proxy. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @SuppressWarnings("unchecked") // Both accept commands with keys.
    public IdempotentRef(ActorSystem<?> system, RecipientRef<Command> target, String key) {
        this(system, (RecipientRef<Object>) target, key, OptionalLong.empty());
    }

    private IdempotentRef(ActorSystem<?> system, RecipientRef<Object> target, String key, OptionalLong fingerprint) {
        if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
            throw new InvalidArgumentException(
                    "An idempotency key must have 1 to " + MAX_KEY_LENGTH + " characters, not " + key.length());
        }
        this.system = system;
        this.target = target;
        this.key = key;
        this.fingerprint = fingerprint;
    }

    /**
     * Returns a reference whose commands are compared by {@code fingerprint} alone, so that a repeat is recognized after any class change.
     *
     * @param fingerprint text of any length that is equal only for repeats, such as the method, path and body of an HTTP request, or their hash
     * @throws IllegalArgumentException if it is empty
     */
    public IdempotentRef<Command> withFingerprint(String fingerprint) {
        if (fingerprint.isEmpty()) {
            throw new IllegalArgumentException("The fingerprint of a command must not be empty");
        }
        return new IdempotentRef<>(system, target, key, OptionalLong.of(KeyedCommand.hashOfFingerprint(fingerprint)));
    }

    /** Returns the hash by which a key compares values, for a {@link KeyedAttempt} whose stand-in omits them. It is the same in every process. */
    public static long digestOf(ActorSystem<?> system, Object value) {
        return CommandDescription.of(KryoCodec.get(system), value, false).content();
    }

    /** Sends a command. */
    @Override
    public void tell(Command command) {
        Objects.requireNonNull(command, "command");
        Object compared = command instanceof KeyedAttempt attempt ? attempt.standIn() : command;
        target.tell(new KeyedCommand.Described(
                KeyScope.of(system).qualify(key),
                fingerprint.orElseGet(() -> StructuralChecksum.ofCommand(compared)),
                CommandDescription.of(KryoCodec.get(system), compared, fingerprint.isPresent()),
                command));
    }

    /** Sends a command and waits for the reply. After any failure, it is safe to send it again. */
    @Override
    public <Reply> CompletionStage<Reply> ask(Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return CompletionStageConverter.of(system, AskPattern.ask(this, command::apply, timeout, system.scheduler()));
    }

    /** Like {@link #ask}, but unwraps a {@link StatusReply}. An error reply is repeated like any other. */
    @Override
    public <Reply> CompletionStage<Reply> askWithStatus(
            Function<ActorRef<StatusReply<Reply>>, Command> command, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.askWithStatus(this, command::apply, timeout, system.scheduler()));
    }

    /**
     * Returns the provider of the references for asks. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public ActorRefProvider provider() {
        return ((ExtendedActorSystem) system.classicSystem()).provider();
    }

    /**
     * Returns false. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public boolean isTerminated() {
        return false;
    }

    /**
     * Returns the prefix of the names of the references for asks. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public String refPrefix() {
        return KeyedCommand.ASK_PREFIX;
    }

    @Override
    public String toString() {
        return target + " with an idempotency key";
    }
}
