package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.scan.ChunkReader;
import org.uitto.entity.internal.transaction.OpenPart;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.internal.admin.Deadline;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * One call of {@link Transactions#call} or {@link Transactions#read}. Its steps follow each other on any thread.
 *
 * <p>It serializes the procedure even for a local leader, so that a test on one node refuses what a cluster would, and
 * each run has a fresh copy of the arguments.
 */
final class ProcedureCaller<R> implements TransactionSender.RequestFactory {
    private static final Logger LOG = LoggerFactory.getLogger(ProcedureCaller.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** The calls of one class that start with one type. With several logs, that type may depend on the fields. */
    record Kind(Class<?> procedure, EntityTypeKey<?> firstType) {}

    private final TransactionClient client;
    private final TransactionKey key;
    private final Deadline deadline;
    private final Class<?> procedure;
    private final Supplier<@Nullable EntityTypeKey<?>> firstType;
    private final byte[] bytes;
    private final TransactionCounters.OfProcedure counts;
    private final CompletableFuture<R> result = new CompletableFuture<>();

    /** Null for a call. */
    private final @Nullable Consistency level;

    /** Null unless this is a read of a live query, which gets the encoded result. */
    private final @Nullable LiveRead live;

    /** The types whose routes are sent with the request, the first one first. */
    private List<EntityTypeKey<?>> types = List.of();

    /** Whether some of the types are only those of earlier calls. */
    private boolean hasEarlierTypes;

    ProcedureCaller(
            TransactionClient client,
            TransactionKey key,
            Duration timeout,
            Procedure<R> procedure,
            @Nullable Consistency level) {
        this.client = client;
        this.key = key;
        this.deadline = Deadline.in(client.node.system(), timeout);
        this.procedure = procedure.getClass();
        this.firstType = () -> FirstTypeSearch.run(client, procedure, purpose());
        this.live = null;
        this.bytes = client.procedures.write(procedure);
        this.level = level;
        this.counts = client.counters.ofProcedure(this.procedure.getName());
    }

    ProcedureCaller(LiveRead live) {
        LiveQuery.Definition query = live.definition;
        this.client = query.client();
        this.key = TransactionKey.NONE;
        this.deadline = Deadline.in(client.node.system(), query.key().timeout());
        this.procedure = query.procedure();
        this.firstType = query::firstType;
        this.live = live;
        this.bytes = query.key().procedure().toArrayUnsafe();
        this.level = live.isLocal ? Consistency.local() : Consistency.linearizable();
        this.counts = client.counters.ofProcedure(procedure.getName());
    }

    private WriteSteps.Purpose purpose() {
        return level == null ? WriteSteps.Purpose.CALL : WriteSteps.Purpose.READ;
    }

    private Kind kind() {
        return new Kind(procedure, types.getFirst());
    }

    CompletionStage<R> start() {
        counts.calls().increment();
        EntityTypeKey<?> first = firstType.get();
        if (first == null) {
            runHere(null);
            return result;
        }
        types = client.typesOfCalls.getOrDefault(new Kind(procedure, first), List.of(first));
        hasEarlierTypes = types.size() > 1;
        if (!key.isPresent()) {
            send();
            return result;
        }
        client.sender
                .lookUpAmongSeveral(client.onlyLog, key.reading(Transact.Mode.CHECK, List.of()), deadline.remaining())
                .whenCompleteAsync(
                        (stored, failure) -> {
                            if (failure == null) {
                                stored.ifPresentOrElse(found -> complete(found.result(), found.values()), this::send);
                            } else {
                                result.completeExceptionally(TransactionClient.ofRead(failure));
                            }
                        },
                        client.callbacks);
        return result;
    }

    private void send() {
        if (result.isDone()) {
            return; // It was cancelled. A request from now on could pass the fence of a later call.
        }
        List<TransactionStep> steps = new ArrayList<>(types.size());
        OpenPart<Object> unsent = new OpenPart<>(client.noReplyTo());
        for (EntityTypeKey<?> type : types) {
            steps.add(client.step(type, unsent));
        }
        CompletionStage<TransactionOutcome> sent = client.sender.send(
                steps, level == null ? Transact.Mode.COMMIT : Transact.Mode.READ, this, deadline.remaining());
        if (key.isPresent()) {
            var _ = result.whenComplete((_, _) -> sent.toCompletableFuture().cancel(false));
        }
        await(sent, this::onFailure);
    }

    private void await(CompletionStage<TransactionOutcome> stage, Consumer<Throwable> onFailure) {
        stage.whenCompleteAsync(
                (outcome, failure) -> {
                    try {
                        if (failure == null) {
                            onOutcome(outcome);
                        } else {
                            onFailure.accept(StageFailures.causeOf(failure));
                        }
                    } catch (RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                },
                client.callbacks);
    }

    private boolean hasTimeToRetry() {
        return deadline.remaining().compareTo(RETRY_DELAY.multipliedBy(2)) > 0;
    }

    @Override
    public TransactionKey key() {
        return key;
    }

    @Override
    public Object create(List<InPart> steps, long mark, ActorRef<TransactionOutcome> replyTo) {
        List<String> parts = new ArrayList<>(steps.size());
        steps.forEach(step -> parts.add(step.part()));
        CallRequest call = new CallRequest(
                client.callNumbers.incrementAndGet(),
                procedure.getName(),
                bytes,
                level != null,
                parts,
                key.key(),
                key.fingerprint(),
                mark == Transact.NO_MARK ? Transact.OUTDATED_MARK : mark,
                replyTo);
        if (live != null) {
            return live.requestFor(call);
        }
        return key.isPresent() ? new OwnedCall(call, key.owner()) : call;
    }

    /** Otherwise one call that waits for a missing type would delay all others. */
    @Override
    public boolean isOrdered() {
        return false;
    }

    /** The token of a type that has moved has an index for each of its groups, and may be that of any type. */
    @Override
    public @Nullable Consistency level() {
        if (level instanceof Consistency.After after) {
            GroupLayout layout = client.sharding.groupsOf(types.getFirst()).knownLayout();
            boolean isOfLog = after.token().others().isEmpty()
                    && layout != null
                    && layout.splits().isEmpty();
            return isOfLog ? level : Consistency.linearizable();
        }
        return level;
    }

    private void onOutcome(TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Done(List<Object> reply, byte[] encoded) -> {
                rememberTypes();
                complete(encoded, reply);
            }
            case TransactionOutcome.Repeated(byte[] encoded, List<Object> reply) -> {
                rememberTypes();
                complete(encoded, reply);
            }
            case TransactionOutcome.Refused(int write, Object reply, String reason) -> {
                rememberTypes();
                result.completeExceptionally(WriteSteps.refusal(reason, write, reply));
            }
            case TransactionOutcome.Thrown(Throwable error, String stackTrace) -> {
                rememberTypes();
                result.completeExceptionally(RemoteStackTrace.restore(error, stackTrace));
            }
            case TransactionOutcome.NeedsType(String type) -> {
                List<EntityTypeKey<?>> more = new ArrayList<>(types);
                more.add(new EntityTypeKey<>(type));
                types = List.copyOf(more);
                send();
            }
            case TransactionOutcome.Running running ->
                await(
                        HeldCall.outcomeOf(client, running, procedure.getName(), deadline.remaining(), result),
                        this::onHeldFailure);
            case TransactionOutcome.Fallback(String reason) ->
                runHere("the replica's release cannot run it: " + reason);
            case TransactionOutcome.Conflict _, TransactionOutcome.FencedOut _ ->
                throw new IllegalStateException("A procedure cannot have the outcome " + outcome);
        }
    }

    private void rememberTypes() {
        client.typesOfCalls.merge(kind(), types, (known, own) -> own.size() > known.size() ? own : known);
    }

    /** A read has no effect, so it starts again after the failure of its node. */
    private void onHeldFailure(Throwable cause) {
        if (cause instanceof ChunkReader.Failure scan && scan.isTemporary && hasTimeToRetry()) {
            client.node.schedule(RETRY_DELAY, this::send);
        } else {
            result.completeExceptionally(HeldCall.explain(cause, procedure.getName()));
        }
    }

    private void complete(byte[] encoded, List<Object> reply) {
        try {
            if (live == null) {
                result.complete(TransactionKey.resultOf(encoded, reply, client.results));
            } else if (live.accept(encoded, reply)) {
                result.complete(null);
            } else if (deadline.isExpired()) {
                result.completeExceptionally(new ReplicationException.NotLeader("The live query " + procedure.getName()
                        + " has timed out, because erasures or snapshots have ended its runs."));
            } else {
                send();
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private void onFailure(Throwable cause) {
        if (cause instanceof IllegalStateException && hasEarlierTypes) {
            // A type of an earlier call has left the log, but this call may not need it.
            client.typesOfCalls.remove(kind());
            types = List.of(types.getFirst());
            hasEarlierTypes = false;
            send();
        } else if (cause instanceof ReplicationException.ViewUnavailable view
                && view.isBuilding()
                && hasTimeToRetry()) {
            client.node.schedule(RETRY_DELAY, this::send);
        } else {
            result.completeExceptionally(level == null ? cause : TransactionClient.ofRead(cause));
        }
    }

    /** @param reason null if no replica was asked */
    private void runHere(@Nullable String reason) {
        client.node.system().dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> {
            try {
                R value = runOnThisThread();
                report(reason);
                result.complete(value);
            } catch (Throwable thrown) {
                report(ErrorCode.of(thrown) == ErrorCode.OTHER ? null : reason);
                result.completeExceptionally(thrown);
                ApplicationExceptionPolicy.contain(thrown);
            }
        });
    }

    R runOnThisThread() {
        return new TransactionRun<>(client, key, deadline.remaining(), purpose(), this::runCopy).run();
    }

    @SuppressWarnings("unchecked") // It is a copy of the procedure.
    private R runCopy(Transaction tx) {
        Procedure<R> copy;
        try {
            copy = (Procedure<R>) client.procedures.read(bytes);
        } catch (NotSerializableException e) {
            throw new IllegalStateException(
                    "The procedure " + procedure.getName() + " had no effect, because it cannot be read back: "
                            + e.getMessage(),
                    e);
        }
        R value = copy.run(tx);
        if (result.isDone()) {
            throw new CancellationException();
        }
        byte[] encoded = client.sendable(TransactionKey.encode(value, client.results)); // Refuses what a replica would.
        if (live != null) {
            live.result = encoded;
            live.usesTime = ((Attempt) tx).writes.calls.usesTime();
        }
        return value;
    }

    private void report(@Nullable String reason) {
        if (reason != null) {
            counts.fallbacks().increment();
            RateLimitedLogger.of(client.node.system())
                    .on(LOG)
                    .info(
                            "This process runs the procedure {} itself, which is slower and can conflict. That is normal during a rolling update. The cause: {}",
                            procedure.getName(),
                            reason);
        }
    }
}
