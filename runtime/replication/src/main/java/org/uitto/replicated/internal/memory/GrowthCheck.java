package org.uitto.replicated.internal.memory;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.MemoryLimitAware;
import org.uitto.replicated.MemoryLimitExempt;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Distinguishes the writes of a single actor that the memory limit rejects from those that it allows. */
public record GrowthCheck(Object behavior, ActorSystem<?> system) {

    /** Returns the sign of the change in size that {@code events} cause from {@code before} to {@code after}; -1 if they are exempt. */
    public int growth(@Nullable Object before, List<?> events, Object after) {
        if (behavior instanceof MemoryLimitAware || events.stream().allMatch(MemoryLimitExempt.class::isInstance)) {
            return -1;
        }
        OptionalInt sign = ObjectGraphDiff.growth(after, before);
        return sign.isPresent() ? sign.getAsInt() : Long.compare(serializedBytes(after), serializedBytes(before));
    }

    private long serializedBytes(@Nullable Object state) {
        AtomicLong bytes = new AtomicLong();
        if (state != null) {
            try {
                new StateCodec(new ValueCodec(system)).writeChunked(state, chunk -> bytes.addAndGet(chunk.length()));
            } catch (CodecException e) {
                throw new IllegalStateException("Cannot serialize the state: " + e.getMessage(), e);
            }
        }
        return bytes.get();
    }
}
