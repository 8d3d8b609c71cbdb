package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityRef;
import org.uitto.entity.records.KeyedUpdate.Commit;
import org.uitto.entity.records.KeyedUpdate.Committed;
import org.uitto.entity.records.KeyedUpdate.Lookup;
import org.uitto.entity.records.KeyedUpdate.Pending;
import org.uitto.entity.records.RecordCommand.CopyDiffers;
import org.uitto.entity.records.RecordCommand.Create;
import org.uitto.entity.records.RecordCommand.Current;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.entity.records.RecordCommand.Replace;
import org.uitto.entity.records.RecordCommand.Replaced;
import org.uitto.entity.records.RecordCommand.Reply;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReplicationException;

/**
 * The commands of one update, or of a put, which is an update that also creates. With an idempotency key, all are step 0, and the key stores only the outcome. A key from before protocol version 7 stores
 * the reply to the first read instead. Each later command is then a step with a key of its own, so a repeat gets the same replies.
 */
final class RecordUpdate<T> {
    private final RecordCall<T, ?> call;
    private final EntityRef<RecordCommand<T>> ref;
    private final UnaryOperator<T> change;

    /** The value to store if the id has no record; empty for an update. */
    private final Optional<T> initial;

    private final boolean hasKey;
    private final boolean hasFingerprint;

    RecordUpdate(RecordCall<T, ?> call, EntityRef<RecordCommand<T>> ref, UnaryOperator<T> change, Optional<T> initial) {
        this.initial = initial;
        this.call = call;
        this.ref = ref;
        this.change = change;
        this.hasKey = call.options.key().isPresent();
        this.hasFingerprint = call.options.fingerprint().isPresent();
    }

    CompletionStage<Optional<T>> start() {
        return this.<Reply<T>>ask(
                        0,
                        replyTo ->
                                hasKey ? new Lookup<>(initial.isPresent(), replyTo) : new Get<>(replyTo.unsafeUpcast()))
                .exceptionallyCompose(this::onFailedRead)
                .thenCompose(reply -> onReply(reply, 0));
    }

    /**
     * The first read is sent as a command, whose outcome is unknown if this process refuses the reply. Sent as a read, it is rejected instead.
     * With a key, the reply may be a stored outcome.
     */
    private CompletionStage<Reply<T>> onFailedRead(Throwable failure) {
        if (hasKey || !(failure instanceof ReplicationException.UnknownOutcome)) {
            return failedFuture(failure);
        }
        call.requirePending();
        return call.onExecutor(ref.<Current<T>>read(Consistency.linearizable(), Get::new, call.options.timeout()))
                .handle((_, ofRead) -> ofRead instanceof ReplicationException.Rejected ? ofRead : failure)
                .thenCompose(CompletableFuture::failedFuture);
    }

    private <R> CompletionStage<R> ask(int step, Function<ActorRef<R>, RecordCommand<T>> command) {
        return call.ask(ref, initial.isPresent() ? "put" : "update", step, command);
    }

    /** Only a reply that shows that nothing was stored leads to another attempt. */
    private CompletionStage<Optional<T>> onReply(Reply<T> reply, int step) {
        if (reply instanceof Replaced<T> replaced) {
            return step > 0 || hasFingerprint
                    ? completedFuture(Optional.of(replaced.value()))
                    : failedFuture(onlyOneFingerprint());
        } else if (reply instanceof Committed<T> committed) {
            requireRepeatOf(committed);
            return completedFuture(Optional.of(committed.value()));
        }
        Reply<T> read = reply instanceof Pending<T> pending ? pending.reply() : reply;
        int next = reply instanceof Pending ? step : step + 1;
        Current<T> current = read instanceof CopyDiffers<T> differs ? differs.current() : (Current<T>) read;
        if (current.value().isEmpty()) {
            return initial.isEmpty() ? completedFuture(Optional.empty()) : create(current, next);
        } else if (!(read instanceof CopyDiffers<T> differs)) {
            return attempt(current, current.value(), next);
        } else {
            List<String> unknown = differs.unknownFields();
            return unknown.isEmpty()
                    ? attempt(current, Optional.empty(), next)
                    : refuseUnlessOutdated(current, unknown, next)
                            .thenCompose(_ -> attempt(current, current.value(), next));
        }
    }

    private CompletionStage<Optional<T>> attempt(Current<T> current, Optional<T> received, int step) {
        T value;
        try {
            value = change.apply(current.value().orElseThrow());
        } catch (Exception | AssertionError refusal) { // Scala and Kotlin functions also throw checked exceptions.
            return refuseUnlessStored(refusal, current, step);
        }
        if (step > 0) {
            return this.<Reply<T>>ask(step, replyTo -> new Replace<>(current.version(), received, value, replyTo))
                    .thenCompose(reply -> onReply(reply, step));
        }
        return commit(current, received, value);
    }

    /** Reads the record again if another call has created it meanwhile. */
    private CompletionStage<Optional<T>> create(Current<T> absent, int step) {
        T value = initial.orElseThrow();
        if (step == 0) {
            return commit(absent, Optional.empty(), value);
        }
        return this.<Boolean>ask(step, replyTo -> new Create<>(value, replyTo))
                .thenCompose(isNew -> isNew
                        ? completedFuture(initial)
                        : this.<Current<T>>ask(step + 1, Get::new).thenCompose(reply -> onReply(reply, step + 1)));
    }

    private CompletionStage<Optional<T>> commit(Current<T> current, Optional<T> received, T value) {
        Optional<Long> digest = hasFingerprint ? Optional.empty() : Optional.of(digestOf(value));
        return this.<Reply<T>>ask(
                        0,
                        replyTo ->
                                new Commit<>(current.version(), received, value, digest, initial.isPresent(), replyTo))
                .thenCompose(reply -> reply instanceof Committed<T> own && digest.equals(Optional.of(own.digest()))
                        ? completedFuture(Optional.of(own.value()))
                        : onReply(reply, 0));
    }

    /**
     * Looks up the key of the next write, which an earlier call may have stored meanwhile. After step 0, only a fingerprint identifies that write,
     * and a key from before protocol version 7 answers with the current value if there is none.
     */
    private CompletionStage<Optional<T>> refuseUnlessStored(Throwable refusal, Current<T> current, int step) {
        if (!hasKey || (step > 0 && !hasFingerprint)) {
            return failedFuture(refusal);
        }
        return this.<Reply<T>>ask(step, replyTo -> new Lookup<>(initial.isPresent(), replyTo))
                .thenCompose(reply -> reply instanceof Pending
                                || (step > 0
                                        && reply instanceof Current<T> now
                                        && now.version().equals(current.version()))
                        ? failedFuture(refusal)
                        : onReply(reply, step));
    }

    /** Tells a repeat from another update by the result of the function. A refusal proves no difference, and must not deny the stored outcome. */
    private void requireRepeatOf(Committed<T> first) {
        T value;
        try {
            value = change.apply(first.before());
        } catch (Exception | AssertionError refusal) {
            return;
        }
        long digest = digestOf(value);
        if (digest != first.digest()
                && digest != digestOf(first.value())) { // The latter survives a change of the class.
            throw hasFingerprint
                    ? onlyOneFingerprint()
                    : new ReplicationException.IdempotencyKeyReused(
                            "An update of a record of " + call.typeKey.name()
                                    + " has already taken effect with this idempotency key, and its function had another result. This call had no effect."
                                    + " If it is a repeat, do not send it again. A fingerprint lets the result differ; see docs/guide/records.md.");
        }
    }

    private long digestOf(T value) {
        return IdempotentRef.digestOf(call.system, value);
    }

    private ReplicationException onlyOneFingerprint() {
        return new ReplicationException.UnknownOutcome("An update of a record of " + call.typeKey.name()
                + " has already taken effect with this idempotency key. Only one of the two calls has a fingerprint, so it is unknown"
                + " whether this one repeats it. This call had no effect.");
    }

    /** The key of a step stores the reply that led to a refusal. A repeat therefore asks whether that reply still holds, or it would fail after the rollout too. */
    private CompletionStage<?> refuseUnlessOutdated(Current<T> current, List<String> unknown, int step) {
        call.requirePending();
        CompletionStage<Current<T>> latest = hasKey && step > 0
                ? call.onExecutor(ref.<Current<T>>ask(Get::new, call.options.timeout()))
                : completedFuture(current);
        return latest.thenAccept(now -> {
            if (now.version().equals(current.version())) {
                throw new ReplicationException.Rejected(
                        "An update of a record of " + call.typeKey.name() + " could lose the values of " + unknown
                                + ", which this process reads differently than the leader. Deploy the same release on both."
                                + " To remove a field without this error, first deploy a release that keeps it, and lists it in @Removed.");
            }
        });
    }
}
