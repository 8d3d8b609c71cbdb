package org.uitto.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.comparison.SagaProtocol.Command;
import org.uitto.comparison.SagaProtocol.Do;
import org.uitto.comparison.SagaProtocol.Get;
import org.uitto.comparison.SagaProtocol.History;
import org.uitto.comparison.SagaProtocol.Task;
import org.uitto.comparison.SagaProtocol.Variant;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;

/** Runs sagas under faults. {@code -Duitto.seeds} sets the number of runs. */
class SagaSimulationTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    /** Without a failing child, because the simulation reports every actor that fails. */
    private static final List<Task> TASKS = List.copyOf(EnumSet.range(Task.SELF, Task.WATCH_WITH));

    private static final int STEPS = 40;

    private record Sent(String client, String id, int number, ScriptedRun.Asked<Integer> asked) {}

    private final Map<String, Set<String>> traces = new HashMap<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("uitto.seeds", Seeds.count(1, 10)));
    }

    @Tag(Seeds.TAG)
    @ParameterizedTest
    @MethodSource("seeds")
    void everyStepRunsOnceAndInOrderUnlessItsSenderIsTold(long seed) {
        simulate(seed, Variant.REMEMBERED, run -> {
            Random random = new Random(seed);
            List<Sent> sent = new ArrayList<>();
            for (int i = 1; i <= STEPS; i++) {
                int number = i;
                String client = "client" + random.nextInt(2);
                String id = IDS.get(random.nextInt(IDS.size()));
                Task task = TASKS.get(random.nextInt(TASKS.size()));
                sent.add(new Sent(
                        client,
                        id,
                        number,
                        run.ask(client, replyTo -> new ShardingEnvelope<>(id, new Do(number, task, replyTo)))));
                run.runFor(Duration.ofMillis(random.nextInt(15)));
                if (random.nextInt(8) == 0) {
                    disturb(run, random);
                }
            }
            run.runFor(Duration.ofSeconds(20));
            IDS.forEach(id -> check(
                    id,
                    history(run, id),
                    sent.stream().filter(each -> each.id().equals(id)).toList()));
        });
    }

    private static void disturb(ScriptedRun<EntityCommand<Command>> run, Random random) {
        NodeId leader = run.leader();
        Duration time = Duration.ofMillis(300 + random.nextInt(1_000));
        switch (random.nextInt(5)) {
            case 0 -> {
                run.crash(leader);
                run.runFor(time);
                run.restart(leader);
            }
            case 1 -> {
                run.pause(leader);
                run.runFor(time);
                run.resume(leader);
            }
            case 2 -> {
                run.partition(leader);
                run.runFor(time);
                run.heal();
            }
            case 3 -> {
                run.nodes().forEach(run::crash);
                run.nodes().forEach(run::restart);
                run.runFor(time);
            }
            default -> run.handOver();
        }
    }

    private void check(String id, History history, List<Sent> sent) {
        assertNull(history.running(), "a remembered entity finishes its step without a command");
        for (String client : List.of("client0", "client1")) {
            List<Integer> own = sent.stream()
                    .filter(each -> each.client().equals(client))
                    .map(Sent::number)
                    .toList();
            assertEquals(
                    own.stream().filter(history.numbers()::contains).toList(),
                    history.numbers().stream().filter(own::contains).toList());
        }
        for (Sent each : sent) {
            if (!history.numbers().contains(each.number())) {
                assertInstanceOf(
                        ReplicationException.class,
                        Objects.requireNonNull(assertThrows(AssertionError.class, each.asked()::reply)
                                        .getCause())
                                .getCause(),
                        "lost " + each);
                assertFalse(traceOf(id).contains("working " + each.number()), "acted on an uncommitted event: " + each);
            }
        }
    }

    @Tag("thorough")
    @Test
    void anIdleEntityIsPassivatedUnlessItHasStashedCommands() {
        simulate(1, Variant.STOP_MESSAGE, run -> {
            run.<Integer>done("alice", replyTo -> new ShardingEnvelope<>("a", new Do(1, Task.WAIT, replyTo)));
            run.<Integer>done("alice", replyTo -> new ShardingEnvelope<>("b", new Do(1, Task.WAIT, replyTo)));
            run.<Integer>ask("alice", replyTo -> new ShardingEnvelope<>("b", new Do(2, Task.SELF, replyTo)));

            run.runFor(Duration.ofSeconds(3));
            assertFalse(traceOf("a").contains("goodbye"));
            run.runFor(Duration.ofSeconds(5));

            assertTrue(
                    traceOf("a").containsAll(List.of("goodbye", "stopped " + new History(List.of(1), Task.WAIT))),
                    traces::toString);
            assertFalse(traceOf("b").contains("goodbye"));
        });
    }

    private static History history(ScriptedRun<EntityCommand<Command>> run, String id) {
        return run.done("reader", replyTo -> new ShardingEnvelope<>(id, new Get(replyTo)));
    }

    private Set<String> traceOf(String id) {
        return traces.computeIfAbsent(id, _ -> new HashSet<>());
    }

    private void simulate(long seed, Variant variant, Consumer<ScriptedRun<EntityCommand<Command>>> script) {
        ReplicatedTestKit.in(
                        "sagas",
                        system -> Saga.entity(
                                        system,
                                        variant,
                                        (id, text) -> traceOf(id).add(text))
                                .hostBehavior(system))
                .config(ConfigFactory.parseString(
                                "uitto.entities.awake = 2, pekko.cluster.sharding.passivate-idle-entity-after = 5 s")
                        .withFallback(SagaProtocol.REGISTRATIONS))
                .script(run -> {
                    traces.clear();
                    script.accept(run);
                })
                .seeds(seed, seed)
                .check(Models.none());
    }
}
