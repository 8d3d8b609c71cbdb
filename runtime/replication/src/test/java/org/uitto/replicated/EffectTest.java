package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Send;

class EffectTest {
    private static Effect<String, String> sending(int count) {
        Effect<String, String> effect = new Effect<>(List.of(), List.of());
        for (int i = 0; i < count; i++) {
            effect = effect.thenSend(Integer.class, "fans", i);
        }
        return effect;
    }

    @Test
    void addingAStepCostsTheSameHoweverManyThereAre() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        int count = sending(20_000).steps().size();

        long bytesPerStep = (threads.getCurrentThreadAllocatedBytes() - before) / count;
        assertTrue(bytesPerStep < 4_000, bytesPerStep + " bytes");
    }

    @Test
    void effectsThatExtendTheSameOneAreIndependent() {
        Effect<String, String> shared = sending(40);

        Effect<String, String> first = shared.thenSend(Integer.class, "fans", 40);
        Effect<String, String> second = shared.thenStop();

        assertEquals(
                IntStream.rangeClosed(0, 40).boxed().toList(),
                first.steps().stream().map(step -> ((Send<?>) step).message()).toList());
        assertEquals(shared.steps(), second.steps().subList(0, second.steps().size() - 1));
    }
}
