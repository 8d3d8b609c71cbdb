package org.uitto.entity.internal.cascade;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.table.Deletions;
import org.uitto.entity.transactions.Transactions;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** Sends the deletions of one actor system as procedures. Thread-safe. */
public final class CascadeClient implements Deletions, Extension {
    private static final ExtensionId<CascadeClient> ID = new ExtensionId<>() {
        @Override
        public CascadeClient createExtension(ActorSystem<?> system) {
            return new CascadeClient(system);
        }
    };

    private final ActorSystem<?> system;
    private volatile Supplier<Transactions> transactions;

    private CascadeClient(ActorSystem<?> system) {
        this.system = system;
        this.transactions = () -> Transactions.of(system);
    }

    public static CascadeClient of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Replaces the transactions, in a simulation whose nodes share this actor system. */
    public void sendWith(Supplier<Transactions> simulated) {
        transactions = simulated;
    }

    /** The record owns the idempotency key, as it does for its other writes. */
    @Override
    public CompletionStage<Boolean> atomically(
            EntityTypeKey<?> type, String id, Optional<String> key, Optional<String> fingerprint, Duration timeout) {
        Transactions plain = transactions.get().withTimeout(timeout);
        return key.map(own ->
                        plain.withIdempotencyKey(type.persistenceIdOf(id), own, "delete " + fingerprint.orElse("")))
                .orElse(plain)
                .call(new DeleteRecord(type.name(), id))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(withRemedy(StageFailures.causeOf(failure))));
    }

    /** The leader does not know that an entry which exceeds its size is a cascade. */
    private static Throwable withRemedy(Throwable failure) {
        return ErrorCode.of(failure) == ErrorCode.TOO_LARGE
                ? ErrorCode.TOO_LARGE.attachTo(new ReplicationException.Rejected(
                        failure.getMessage() + " (for a cascade of this size, use Records.deleteInBatches)"))
                : failure;
    }

    @Override
    public CompletableFuture<Boolean> inBatches(EntityTypeKey<?> type, String id, Duration timeout, Executor executor) {
        return new BatchedDeletion(system, transactions.get().withTimeout(timeout), timeout, executor, type, id)
                .start();
    }
}
