package org.uitto.replicated.internal.idempotency;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyRows.Outcome;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowHost;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Recognizes repeats, and records the outcomes of first commands, for one term of a leader. Not thread-safe. */
final class KeyHandler {
    private static final int SWEEPS_PER_LIFETIME = 4;
    private static final int MAX_AWAITED_REPLIES = 10_000;

    /** The time after the first command during which a repeat waits for a reply that the effect has not sent. */
    private static final long LATE_REPLY_MILLIS = 60_000;

    private static final byte[] NO_REPLY = {};

    final KeyRemover remover;
    private final StateMachineContext context;
    private final Mailboxes<Object> mailboxes;
    private final long lifetimeMillis;
    private final ValueCodec codec;

    /** The replies that are not stored yet, oldest first. */
    private final Map<RowKey, CompletableFuture<Object>> awaited = new LinkedHashMap<>();

    KeyHandler(StateMachineContext context, Mailboxes<Object> mailboxes) {
        this.context = context;
        this.mailboxes = mailboxes;
        this.lifetimeMillis = context.system()
                .settings()
                .config()
                .getDuration(GroupKeys.EXPIRY_SETTING)
                .toMillis();
        this.codec = new ValueCodec(context.system());
        this.remover = new KeyRemover(context, mailboxes, Math.max(1, lifetimeMillis / SWEEPS_PER_LIFETIME));
    }

    /** The handling of one command. */
    final class Call {
        final KeyedCall keyed;
        private final Rows rows;
        private final RowKey row;
        private final String entityId;
        private final @Nullable RecordingRef recorder;
        private final long nowMillis = context.clock().getAsLong();

        /** Looks up the key. Throws if the command cannot be answered, because the key has been used. */
        Call(Rows rows, int slice, String entityId, KeyedCommand command) {
            this.rows = rows;
            this.row = KeyRows.keyOf(slice, entityId, command.key());
            this.entityId = entityId;
            byte[] stored = rows.get(row);
            Optional<ActorRef<Object>> replyTo = ReplyTargets.of(command);
            if (stored == null || KeyRemover.hasExpired(stored, nowMillis)) {
                this.recorder = replyTo.map(RecordingRef::new).orElse(null);
                this.keyed = new KeyedCall(
                        command, recorder == null ? command.message() : recorder.insertInto(command.message()), null);
                return;
            }
            Outcome first = Outcome.of(stored);
            if (first.fingerprint() != command.fingerprint()) {
                throw new ReplicationException.IdempotencyKeyReused(
                        "This idempotency key was already used with a different command. Use a new key for each new command.");
            }
            this.recorder = null;
            this.keyed = new KeyedCall(
                    command,
                    command.message(),
                    replyTo.map(ref -> repeatReply(first, ref)).stream().toList());
        }

        private Step repeatReply(Outcome first, ActorRef<Object> replyTo) {
            CompletableFuture<Object> late = awaited.get(row);
            if (first.reply().length > 0) {
                try {
                    return new Step.Reply(replyTo, codec.readSingle(ByteString.fromArrayUnsafe(first.reply())));
                } catch (CodecException e) {
                    throw alreadyHandled("its reply cannot be deserialized: " + e.getMessage());
                }
            } else if (late == null || nowMillis - (first.expiresAtMillis() - lifetimeMillis) > LATE_REPLY_MILLIS) {
                throw alreadyHandled(
                        "no reply was stored. Only a reply from thenReply is committed with the events; see docs/guide/idempotency.md.");
            }
            return new Step.Callback(
                    () -> {
                        var unused = late.thenAccept(replyTo::tell);
                    },
                    false);
        }

        /** Adds the row of the key to the decision of a first command. */
        Decision<Object, Object> record(Decision<Object, Object> decision, RowHost host) {
            List<Step> steps = new ArrayList<>(decision.steps());
            byte[] reply = NO_REPLY;
            for (int i = 0; recorder != null && reply.length == 0 && i < steps.size(); i++) {
                if (steps.get(i) instanceof Step.Reply step && recorder.isTargetOf(step)) {
                    steps.set(i, new Step.Reply(recorder.original, step.message()));
                    reply = serialize(step.message());
                }
            }
            Outcome outcome =
                    new Outcome(nowMillis + lifetimeMillis, keyed.command().fingerprint(), reply);
            List<Change> changes = new ArrayList<>(2);
            changes.add(new Change(row, outcome.toBytes()));
            remover.onAdded(rows, row.slice(), entityId, outcome.expiresAtMillis())
                    .ifPresent(changes::add);
            if (recorder != null && reply.length == 0) {
                storeLater(entityId, row, outcome, recorder.firstMessage);
            }
            return new RowsChanged(changes).appendTo(decision.withSteps(steps), host);
        }
    }

    /** Stores a reply in an entry of its own once it is sent, unless the key has gone by then. */
    private void storeLater(String entityId, RowKey row, Outcome outcome, CompletableFuture<Object> reply) {
        awaited.put(row, reply);
        if (awaited.size() > MAX_AWAITED_REPLIES) {
            awaited.remove(awaited.keySet().iterator().next());
        }
        var unused = reply.thenAccept(message ->
                mailboxes.execute(() -> mailboxes.addFirst(new KeyTask(entityId, List.of(row), rows -> {
                    awaited.remove(row, reply);
                    return Schedule.in(rows, row.slice()) != null && Arrays.equals(rows.get(row), outcome.toBytes())
                            ? List.of(new Change(
                                    row,
                                    new Outcome(outcome.expiresAtMillis(), outcome.fingerprint(), serialize(message))
                                            .toBytes()))
                            : List.of();
                }))));
    }

    private byte[] serialize(Object reply) {
        try {
            return codec.write(List.of(reply));
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "The reply to a command with an idempotency key must be serializable: " + e.getMessage(), e);
        }
    }

    private static ReplicationException alreadyHandled(String problem) {
        return new ReplicationException.AlreadyHandled(
                "The command with this idempotency key has taken effect before, but " + problem);
    }
}
