package org.uitto.replicated.internal.idempotency;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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
import org.uitto.replicated.internal.idempotency.KeyRows.Outcome;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.StandIns;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Recognizes repeats, and records the outcomes of first commands, for one term of a leader. Not thread-safe. */
final class KeyHandler {
    private static final int SWEEPS_PER_LIFETIME = 4;
    private static final int MAX_AWAITED_REPLIES = 10_000;

    /** The time after the first command during which a repeat waits for a reply that the effect has not sent. */
    private static final long LATE_REPLY_MILLIS = 60_000;

    /** The total size of the latest commands that are kept although they exceed {@link GroupKeys#COMMAND_SIZE_SETTING}. */
    private static final int MAX_LARGE_BYTES = 16 << 20;

    private static final byte[] NO_REPLY = {};

    private record LargeCommand(String entityId, RowKey row, long expiresAtMillis, int lengthBytes) {}

    final KeyRemover remover;
    private final StateMachineContext context;
    private final Mailboxes<Object> mailboxes;
    private final long lifetimeMillis;
    private final int maxCommandBytes;
    private final int maxKeptBytes;
    private final SizeLimit replyLimit;
    private final ValueCodec codec;
    private final KryoCodec kryo;
    private final ErrorReplies errors;

    /** The replies that are not stored yet, oldest first. */
    private final Map<RowKey, CompletableFuture<Object>> awaited = new LinkedHashMap<>();

    /** The large commands that this leader has kept, oldest first. */
    private final Queue<LargeCommand> largeCommands = new ArrayDeque<>();

    private long largeBytes;

    KeyHandler(StateMachineContext context, Mailboxes<Object> mailboxes) {
        this.context = context;
        this.mailboxes = mailboxes;
        this.lifetimeMillis = context.system()
                .settings()
                .config()
                .getDuration(GroupKeys.EXPIRY_SETTING)
                .toMillis();
        this.maxCommandBytes = context.system()
                .settings()
                .config()
                .getBytes(GroupKeys.COMMAND_SIZE_SETTING)
                .intValue();
        this.replyLimit = LargeMessages.get(context.system()).replyLimit();
        this.maxKeptBytes =
                maxCommandBytes == 0 ? 0 : Math.max(maxCommandBytes, Math.min(replyLimit.maxBytes(), MAX_LARGE_BYTES));
        this.codec = new ValueCodec(context.system());
        this.kryo = KryoCodec.get(context.system());
        this.errors = new ErrorReplies(context.system());
        this.remover = new KeyRemover(context, mailboxes, Math.max(1, lifetimeMillis / SWEEPS_PER_LIFETIME));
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
        private final boolean hasFifthVersion = context.hasFifthVersion();

        /** Looks up the key. Throws if the command cannot be answered, because the key has been used. */
        Call(Rows rows, int slice, String entityId, KeyedCommand command) {
            this.rows = rows;
            this.row = KeyRows.keyOf(slice, entityId, command.key());
            this.entityId = entityId;
            byte[] stored = rows.get(row);
            Object message = command.message();
            KeyedCommand compared = StandIns.of(command);
            this.recorder = ReplyTargets.of(command)
                    .map(ref -> new RecordingRef(ref, directFormFor(command, ref)))
                    .orElse(null);
            if (stored == null || KeyRemover.hasExpired(stored, nowMillis)) {
                // The handler may change the command, so it is serialized now.
                this.first = hasFifthVersion
                        ? FirstCommand.of(
                                kryo,
                                compared,
                                withReplyTo(compared.message(), context.system().ignoreRef()),
                                maxKeptBytes)
                        : FirstCommand.ofFingerprint(command.fingerprint());
                this.keyed = new KeyedCall(command, recorder == null ? message : withReplyTo(message, recorder), null);
                return;
            }
            Outcome outcome = Outcome.of(stored);
            this.first = outcome.command();
            requireSame(first.compare(kryo, compared));
            this.keyed = new KeyedCall(
                    command, message, recorder == null ? List.of() : List.of(repeatReply(outcome, recorder)));
        }

        private Object withReplyTo(Object message, ActorRef<Object> other) {
            return recorder == null ? message : ValueBuilder.replacePart(message, recorder.original, other);
        }

        private Step repeatReply(Outcome outcome, RecordingRef replyTo) {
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
            } else if (late == null || nowMillis - (outcome.expiresAtMillis() - lifetimeMillis) > LATE_REPLY_MILLIS) {
                throw unanswerable(
                        outcome, "no reply was stored. Only a reply from thenReply is committed with the events.");
            }
            return new Step.Callback(
                    () -> {
                        var unused = late.thenAccept(replyTo::tell);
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
            byte[] reply = NO_REPLY;
            for (int i = 0; recorder != null && reply.length == 0 && i < steps.size(); i++) {
                if (steps.get(i) instanceof Step.Reply step && recorder.isTargetOf(step)) {
                    if (!hasEffect && step.value() instanceof KeyedAttempt.Provisional) {
                        steps.set(i, new Step.Reply(recorder.original, step.message()));
                        return decision.withSteps(steps);
                    }
                    reply = serialize(step.message());
                    steps.set(
                            i, new Step.Reply(recorder.original, asRepeated(step.message(), reply, recorder.original)));
                }
            }
            Outcome outcome = new Outcome(nowMillis + lifetimeMillis, first, hasEffect, reply);
            List<Change> changes = new ArrayList<>(2);
            changes.add(new Change(row, outcome.toBytes(hasFifthVersion)));
            remover.onAdded(rows, row.slice(), entityId, outcome.expiresAtMillis())
                    .ifPresent(changes::add);
            if (recorder != null && reply.length == 0) {
                storeLater(entityId, row, outcome, hasFifthVersion, recorder.firstMessage);
            }
            if (first.bytes().length > maxCommandBytes) {
                onLargeCommand(new LargeCommand(entityId, row, outcome.expiresAtMillis(), first.bytes().length));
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
            case DIFFERENT_CHECKSUM ->
                throw new ReplicationException.IdempotencyKeyReused(
                        "This idempotency key was already used with a command that has a different checksum, and may have taken effect. This one had no effect."
                                + " If it is a repeat whose classes have changed, read the state: under another key, it could take effect twice.");
            case UNKNOWN ->
                throw new GroupKeys.OutcomeUnknownException(
                        "A command with this idempotency key was handled before, and the leader cannot tell whether this one repeats it:"
                                + " their classes differ and the first is not stored or not readable here, or only one has a fingerprint."
                                + " This one had no effect. Read the state before you send it with a new key; see docs/guide/idempotency.md.");
        }
    }

    private static RuntimeException unanswerable(Outcome outcome, String problem) {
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

    /** Stores a reply in an entry of its own once it is sent, unless the key has gone by then. */
    private void storeLater(
            String entityId, RowKey row, Outcome first, boolean hasFifthVersion, CompletableFuture<Object> reply) {
        long expiresAtMillis = first.expiresAtMillis(); // The callback must not retain the command.
        long fingerprint = first.command().fingerprint();
        awaited.put(row, reply);
        if (awaited.size() > MAX_AWAITED_REPLIES) {
            awaited.remove(awaited.keySet().iterator().next());
        }
        var unused = reply.thenAccept(message -> mailboxes.execute(() -> update(entityId, row, outcome -> {
            awaited.remove(row, reply);
            return outcome.filter(same -> same.expiresAtMillis() == expiresAtMillis
                            && same.command().fingerprint() == fingerprint
                            && same.reply().length == 0)
                    .map(same -> same.withReply(serialize(message)).toBytes(hasFifthVersion));
        })));
    }

    /** Reduces the oldest large commands to their hashes, because keeping all until their keys expire could fill the heap. */
    private void onLargeCommand(LargeCommand added) {
        largeCommands.add(added);
        largeBytes += added.lengthBytes();
        while (largeBytes > MAX_LARGE_BYTES) {
            LargeCommand oldest = largeCommands.remove();
            largeBytes -= oldest.lengthBytes();
            update(
                    oldest.entityId(),
                    oldest.row(),
                    outcome -> outcome.filter(same -> same.expiresAtMillis() == oldest.expiresAtMillis())
                            .filter(same -> same.command().bytes().length > maxCommandBytes)
                            .map(same -> same.withoutCommandBytes().toBytes(true)));
        }
    }

    /** Changes the row of a key in an entry of its own. {@code change} gets the outcome if it is still there, and may return a new row. */
    private void update(String entityId, RowKey row, Function<Optional<Outcome>, Optional<byte[]>> change) {
        mailboxes.addFirst(new KeyTask(entityId, List.of(row), rows -> {
            byte[] stored = Schedule.in(rows, row.slice()) == null ? null : rows.get(row);
            return change.apply(Optional.ofNullable(stored).map(Outcome::of)).stream()
                    .map(value -> new Change(row, value))
                    .toList();
        }));
    }

    private byte[] serialize(Object reply) {
        try {
            return codec.write(List.of(reply));
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "The reply to a command with an idempotency key must be serializable: " + e.getMessage(), e);
        }
    }
}
