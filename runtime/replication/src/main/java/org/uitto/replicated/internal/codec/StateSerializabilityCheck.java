package org.uitto.replicated.internal.codec;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Finds out whether a replica's state can be serialized, before a snapshot needs it. {@link RoundTripCheck} does not see all of a
 * very large state, nor one that an earlier version accepted. Used by the replica's thread; the serialization runs on another.
 */
public final class StateSerializabilityCheck {
    /** A probe runs code that is rarely compiled, on another thread, which costs far more than a small state. */
    private static final long PROBE_NANOS = 2_000_000;

    private static final long NANOS_PER_BYTE = 20;

    private final ActorSystem<?> system;
    private final CheckBudget.Account account;
    private long probedIndex = -1;
    private volatile boolean isRunning;
    private volatile @Nullable String failure;

    public StateSerializabilityCheck(ActorSystem<?> system, CheckBudget budget) {
        this.system = system;
        this.account = budget.newAccount();
    }

    /** Returns why no snapshot can be taken, according to the latest probe or snapshot. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Records the outcome of a serialization of the state: the reason if it failed. */
    public void record(Optional<String> reason) {
        failure = reason.map(text -> "No snapshot can be taken, so the log cannot be compacted: " + text)
                .orElse(null);
    }

    /** Serializes the state at {@code index} and discards the bytes, unless that index was probed or the last probe is too recent. */
    public void startIfDue(long index, Object state, Executor executor) {
        if (index == probedIndex || isRunning || account.pauseMillis() > 0) {
            return;
        }
        probedIndex = index;
        isRunning = true;
        executor.execute(() -> {
            AtomicLong lengthBytes = new AtomicLong();
            try {
                new StateCodec(new ValueCodec(system))
                        .writeChunked(state, chunk -> lengthBytes.addAndGet(chunk.length()));
                record(Optional.empty());
            } catch (CodecException e) {
                record(Optional.of(String.valueOf(e.getMessage())));
            } finally {
                account.charge(PROBE_NANOS + lengthBytes.get() * NANOS_PER_BYTE);
                isRunning = false;
            }
        });
    }
}
