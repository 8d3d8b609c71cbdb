package org.uitto.replicated.internal.replica;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.StateStore.Sample;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;

/**
 * Detects that a repair through the disk store has replaced a state by an equal one with other bytes, which would otherwise be repeated
 * after each write. Compares the same sample of both states at the same index. Not thread-safe.
 */
final class ReplacementCheck<State> {
    private final ReplicaContext<?, ?, State> replica;
    private @Nullable CompletionStage<Sample<State>> replaced;
    private long index;
    private int sampleNumber;

    ReplacementCheck(ReplicaContext<?, ?, State> replica) {
        this.replica = replica;
    }

    /** Samples the state that is about to be replaced. Its store must stay open until the result completes. */
    CompletionStage<?> start() {
        index = replica.applied.index();
        sampleNumber = replica.comparison.sampleNumber();
        replaced = replica.applied.version().sample(sampleNumber);
        return replaced.handle((_, _) -> true);
    }

    /** Compares the samples in the background, once the new state has reached the index of the replaced one. */
    void onApplied(ActorSystem<?> system) {
        CompletionStage<Sample<State>> before = replaced;
        if (before == null || replica.applied.index() < index) {
            return;
        }
        replaced = null;
        if (replica.applied.index() == index) {
            before.thenAcceptBothAsync(
                    replica.applied.version().sample(sampleNumber),
                    this::compare,
                    system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
    }

    /** Equal samples with equal checksums prove nothing: the difference may be in another sample. */
    private void compare(Sample<State> before, Sample<State> after) {
        if (before.equals(after) && !checksumOf(before).equals(checksumOf(after))) {
            replica.execute(() -> {
                if (!replica.applied.isDiscarded()) {
                    replica.repair.onReplaced(replica.applied.index(), true);
                    replica.comparison.withdraw();
                }
            });
        }
    }

    private StateChecksum checksumOf(Sample<State> sample) {
        try {
            return replica.machine.checksum(sample.state()).orElseThrow().compute(new byte[0]);
        } catch (KryoSerializationException e) {
            throw new CompletionException(e);
        }
    }
}
