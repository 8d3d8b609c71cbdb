package org.uitto.replicated.internal.idempotency;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.internal.ValueBuilder;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.KeyedAttempt;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ErrorReplies;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.StandIns;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * Recognizes repeats, and records the outcomes of first commands, for one term of a leader. Not thread-safe.
 *
 * <p>The row of a key does not count towards {@code uitto.pieces.max-bytes}, so its entry can be twice that large, plus
 * the links of a transaction.
 */
final class KeyHandler {
    private static final int MAX_AWAITED_REPLIES = 10_000;

    /** The time after the first command during which a repeat waits for a reply that the effect has not sent. */
    private static final long LATE_REPLY_MILLIS = 60_000;

    final KeyRemover remover;
    private final StateMachineContext context;
    private final Mailboxes<Object> mailboxes;
    private final KeyLifetime lifetime;
    private final SizeLimit replyLimit;
    private final ValueCodec codec;
    private final KryoCodec kryo;
    private final ErrorReplies errors;

    /** The replies that are not stored yet, oldest first. */
    private final Map<RowKey, CompletableFuture<Object>> awaited = new LinkedHashMap<>();

    KeyHandler(StateMachineContext context, Mailboxes<Object> mailboxes) {
        this.context = context;
        this.mailboxes = mailboxes;
        this.lifetime = KeyLifetime.of(context);
        this.replyLimit = LargeMessages.get(context.system()).replyLimit();
        this.codec = new ValueCodec(context.system());
        this.kryo = KryoCodec.get(context.system());
        this.errors = new ErrorReplies(context.system());
        this.remover = new KeyRemover(context, mailboxes, lifetime.sweepIntervalMillis());
    }

    /** The handling of one command. */
    final class Call {
        final KeyedCall keyed;
        private final Rows rows;
        private final RowKey row;
        private final String entityId;
        private final @Nullable RecordingRef recorder;
        private final FirstCommand first;
        private final long nowMillis = context.clock().getAsLong();
        private final int version = context.protocolVersion().getAsInt();

        /** Looks up the key. Throws if the command cannot be answered, because the key has been used. */
        Call(Rows rows, int slice, String entityId, KeyedCommand command) {
            this.rows = rows;
            this.row = KeyRows.keyOf(slice, entityId, command.key());
            this.entityId = entityId;
            KeyOutcome outcome = KeyOutcome.validIn(rows.get(row), nowMillis);
            Object message = command.message();
            KeyedCommand compared = StandIns.of(command);
            this.recorder = ReplyTargets.of(command)
                    .map(ref -> new RecordingRef(ref, directFormFor(command, ref)))
                    .orElse(null);
            if (outcome == null) {
                this.first = FirstCommand.of(kryo, compared); // The handler may change the command.
                this.keyed = new KeyedCall(
                        command,
                        recorder == null ? message : ValueBuilder.replacePart(message, recorder.original, recorder),
                        null);
                return;
            }
            outcome.requireNotErased();
            this.first = outcome.command();
            requireSame(first.compare(kryo, compared, outcome.salt(command.key())));
            this.keyed = new KeyedCall(
                    command, message, recorder == null ? List.of() : List.of(repeatReply(outcome, recorder)));
        }

        private Step repeatReply(KeyOutcome outcome, RecordingRef replyTo) {
            CompletableFuture<Object> late = awaited.get(row);
            if (outcome.reply().length > replyLimit.maxBytes() && isRemote(replyTo.original)) {
                throw unanswerable(
                        outcome, "its reply has " + outcome.reply().length + " bytes; " + replyLimit.inWords() + ".");
            } else if (outcome.reply().length > 0) {
                try {
                    return new Step.Reply(
                            replyTo.original, codec.readReply(ByteString.fromArrayUnsafe(outcome.reply())));
                } catch (CodecException e) {
                    throw unanswerable(outcome, "its reply cannot be deserialized: " + e.getMessage());
                }
            } else if (late == null
                    || nowMillis - (outcome.expiresAtMillis() - lifetime.millis()) > LATE_REPLY_MILLIS) {
                throw unanswerable(
                        outcome, "no reply was stored. Only a reply from thenReply is committed with the events.");
            }
            return new Step.Callback(
                    () -> {
                        var _ = late.thenAccept(replyTo::tell);
                    },
                    false);
        }

        /**
         * Adds the row of the key to the decision of a first command, unless its reply is provisional.
         *
         * @param hasEffect whether the handler has persisted events or sent durable messages
         */
        Decision<Object, Object> record(Decision<Object, Object> decision, boolean hasEffect) {
            List<Step> steps = new ArrayList<>(decision.steps());
            byte[] reply = KeyOutcome.NO_REPLY;
            for (int i = 0; recorder != null && reply.length == 0 && i < steps.size(); i++) {
                if (steps.get(i) instanceof Step.Reply step && recorder.isTargetOf(step)) {
                    if (!hasEffect && step.value() instanceof KeyedAttempt.Provisional) {
                        steps.set(i, new Step.Reply(recorder.original, step.message()));
                        return decision.withSteps(steps);
                    }
                    reply = KeyOutcome.serialize(codec, step.message());
                    steps.set(
                            i, new Step.Reply(recorder.original, asRepeated(step.message(), reply, recorder.original)));
                }
            }
            KeyOutcome outcome = KeyOutcome.first(
                    version,
                    keyed.command().key(),
                    nowMillis + lifetime.millis(),
                    first,
                    hasEffect,
                    KeyOwner.ANY,
                    reply);
            List<Change> changes = new ArrayList<>(2);
            changes.add(new Change(row, outcome.toBytes()));
            lifetime.scheduleFor(rows, row.slice(), outcome.expiresAtMillis()).ifPresent(changes::add);
            remover.onAdded(entityId);
            if (recorder != null && reply.length == 0) {
                storeLater(entityId, row, outcome, recorder.firstMessage);
            }
            return new RowsChanged(changes).appendTo(decision.withSteps(steps));
        }

        /** Prepares the reply of an unstashed command, which does not pass through a proxy. */
        Decision<Object, Object> withDirectReply(Decision<Object, Object> decision) {
            RecordingRef replyTo = recorder;
            return replyTo == null
                    ? decision
                    : decision.withSteps(decision.steps().stream()
                            .map(step -> step instanceof Step.Reply reply
                                            && reply.value() != null
                                            && replyTo.isTargetOf(reply)
                                    ? new Step.Reply(reply.replyTo(), replyTo.directForm.apply(reply.value()))
                                    : step)
                            .toList());
        }
    }

    private static void requireSame(FirstCommand.Match match) {
        switch (match) {
            case SAME -> {}
            case DIFFERENT ->
                throw new ReplicationException.IdempotencyKeyReused(
                        "This idempotency key was already used with a different command, which may have taken effect. This one had no effect."
                                + " If it was meant as a repeat, send it unchanged or read the state: under another key, it could take effect twice."
                                + " See docs/guide/idempotency.md.");
            case UNRECOGNIZED ->
                throw new ReplicationException.IdempotencyKeyReused(
                        "This idempotency key was already used with a different command, or with another version of its classes. That one may have taken effect,"
                                + " and this one had none. If it is a repeat, read the state: under another key, it could take effect twice."
                                + " With a fingerprint, a repeat is recognized after any class change; see docs/guide/idempotency.md.");
            case INCOMPARABLE ->
                throw new GroupKeys.OutcomeUnknownException(
                        "A command with this idempotency key was handled before, and the leader cannot tell whether this one repeats it, because only one has a fingerprint."
                                + " This one had no effect. Read the state before you send it with a new key; see docs/guide/idempotency.md.");
        }
    }

    private static RuntimeException unanswerable(KeyOutcome outcome, String problem) {
        return outcome.hasEffect()
                ? new ReplicationException.AlreadyHandled(
                        "The command with this idempotency key has taken effect before, but " + problem
                                + " See docs/guide/idempotency.md.")
                : new GroupKeys.OutcomeUnknownException(
                        "The command with this idempotency key has reached its handler before, but " + problem
                                + " It may or may not have taken effect. Read the state before you send it with a new key; see docs/guide/idempotency.md.");
    }

    /** Returns how a reply to {@code replyTo} is sent without a proxy. Only the ask of a caller that describes its commands reads an {@code ErrorReply}. */
    private UnaryOperator<Object> directFormFor(KeyedCommand command, ActorRef<Object> replyTo) {
        return command instanceof KeyedCommand.Described
                        && isRemote(replyTo)
                        && ReplyTargets.isAsk(replyTo)
                        && replyTo.path().name().startsWith(KeyedCommand.ASK_PREFIX)
                ? errors::forDirectSend
                : UnaryOperator.identity();
    }

    private static boolean isRemote(ActorRef<?> ref) {
        return !ReplyTargets.isLocalAsk(ref) && ref.path().address().hasGlobalScope();
    }

    /** Returns a local caller's reply as its repeats will get it, because a serializer other than Kryo may change it. */
    private Object asRepeated(Object reply, byte[] stored, ActorRef<Object> replyTo) {
        try {
            return isRemote(replyTo) || new Input(stored).readInt() == codec.kryoIdentifier()
                    ? reply
                    : codec.readSingle(ByteString.fromArrayUnsafe(stored));
        } catch (CodecException _) {
            return reply;
        }
    }

    /** Stores a reply in an entry of its own once it is sent, unless the key has gone or was erased by then. */
    private void storeLater(String entityId, RowKey row, KeyOutcome first, CompletableFuture<Object> reply) {
        awaited.put(row, reply);
        if (awaited.size() > MAX_AWAITED_REPLIES) {
            awaited.remove(awaited.keySet().iterator().next());
        }
        var _ = reply.thenAccept(message ->
                mailboxes.execute(() -> mailboxes.addFirst(new KeyTask(entityId, List.of(row), rows -> {
                    awaited.remove(row, reply);
                    return Schedule.in(rows, row.slice()) != null && Arrays.equals(rows.get(row), first.toBytes())
                            ? List.of(new Change(
                                    row,
                                    first.withReply(KeyOutcome.serialize(codec, message))
                                            .toBytes()))
                            : List.of();
                }))));
    }
}
