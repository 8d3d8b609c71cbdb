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
 *
 * <p>What a repeat gets depends on the first command:
 *
 * <ul>
 *   <li>If it has replied, even with an error, the repeat gets that reply. If it is in progress, the repeat waits for it.
 *   <li>If it was rejected, or has timed out and not reached the leader, the repeat is handled as a new command. The first then has no
 *       effect, unless the repeat fails with {@code NotLeader} or {@code Overloaded}, or cannot be serialized.
 *   <li>If it is stashed, the repeat goes to the handler too. The one that is handled first takes effect, and both get its reply. A
 *       rejected repeat fails with {@code UnknownOutcome}.
 *   <li>If it has stored events or messages but no reply, the repeat fails with {@code AlreadyHandled}; if it has stored nothing and sent
 *       no reply, with {@code UnknownOutcome}. A reply from {@code thenRun} is lost if the leader fails before storing it, or if the
 *       {@code replyTo} was serialized meanwhile; repeats then time out for a minute.
 * </ul>
 *
 * <p>Commands are compared by their classes and values. An {@code ActorRef} does not count, but an {@code EntityRef} does. The order in a
 * set or a map counts only if the field has an ordered type, or is a {@code Collection} that holds an ordered set. A repeat is recognized
 * after fields are reordered, after a rename with {@code @Formerly} or an explicit Kryo id, and with an added field that has its default.
 * It is refused after a field with a value is removed, a constructor or a migration fills a field, a former name or an id is dropped or
 * reused, or null replaces an {@code Optional}.
 *
 * <p>The key stores only hashes of the command, salted with the key. With a random key, the files therefore allow no search for a password.
 * A stashed command is stored in full until it is handled.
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
     * If only one of two different commands has a fingerprint, the second fails with {@code UnknownOutcome}. In Scala, call
     * {@code withIdempotencyKeyAndFingerprint}.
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
