package org.uitto.comparison;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.comparison.SagaProtocol.Command;
import org.uitto.comparison.SagaProtocol.Do;
import org.uitto.comparison.SagaProtocol.Finish;
import org.uitto.comparison.SagaProtocol.Get;
import org.uitto.comparison.SagaProtocol.History;
import org.uitto.comparison.SagaProtocol.Task;
import org.uitto.comparison.SagaProtocol.Variant;

/** Generated steps for the sagas of one type. They overlap wherever Pekko defines the outcome. */
final class SagaRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, List<String>> traces = new ConcurrentHashMap<>();
    private final ActorSystem<?> system;
    private final Variant variant;
    private final BiConsumer<String, Command> sagas;

    SagaRun(ActorSystem<?> system, SagaProtocol.Starter starter, Variant variant) {
        this.system = system;
        this.variant = variant;
        this.sagas = starter.start(system, variant, (id, text) -> traceOf(id).add(text));
    }

    private List<String> traceOf(String id) {
        return traces.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>());
    }

    /** Runs every task twice in a random order, and returns what the entity has done and replied. */
    List<String> run(long seed) {
        String id = "saga-" + seed;
        List<Task> tasks = new ArrayList<>(List.of(Task.values()));
        tasks.addAll(List.of(Task.values()));
        Collections.shuffle(tasks, new Random(seed));
        TestProbe<Integer> replies = TestProbe.create(system);
        int stepCount = 0;
        int stopCount = 0;
        int number = 0;
        for (Task task : tasks) {
            boolean stops = task == Task.STOP || task == Task.PASSIVATE;
            // Pekko loses the commands that wait for an entity when it stops, or when they exceed its capacity.
            await(id, "finished", stops || task == Task.WAIT ? stepCount : stepCount - SagaProtocol.STASH_CAPACITY / 2);
            sagas.accept(id, new Do(++number, task, replies.ref()));
            if (stops) {
                await(id, "stopped", ++stopCount);
                awaitRestart(id, stopCount + 1, task == Task.STOP && variant == Variant.REMEMBERED);
            } else {
                stepCount++;
            }
            if (task == Task.WAIT) {
                for (int i = 0; i < SagaProtocol.STASH_CAPACITY + 2; i++) {
                    sagas.accept(id, new Do(++number, Task.SELF, replies.ref()));
                    history(id);
                }
                sagas.accept(id, new Finish("waited"));
                stepCount += SagaProtocol.STASH_CAPACITY;
            }
        }
        await(id, "finished", stepCount);
        return Stream.concat(
                        traceOf(id).stream(),
                        Stream.of(
                                history(id).toString(),
                                replies.receiveSeveralMessages(stepCount, TIMEOUT)
                                        .toString()))
                .toList();
    }

    private void awaitRestart(String id, int startCount, boolean isAutomatic) {
        waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(() -> {
            if (!isAutomatic) {
                sagas.accept(id, new Get(system.ignoreRef()));
            }
            return count(id, "started") == startCount;
        });
        history(id);
    }

    private History history(String id) {
        TestProbe<History> probe = TestProbe.create(system);
        sagas.accept(id, new Get(probe.ref()));
        return probe.receiveMessage(TIMEOUT);
    }

    private long count(String id, String action) {
        return traceOf(id).stream().filter(text -> text.startsWith(action)).count();
    }

    private void await(String id, String action, int count) {
        waitAtMost(TIMEOUT).until(() -> traceOf(id), _ -> count(id, action) >= count);
    }
}
