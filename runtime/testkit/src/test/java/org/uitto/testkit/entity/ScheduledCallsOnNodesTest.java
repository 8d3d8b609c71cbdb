package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.OneNode;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.MessageStatus;
import org.uitto.testkit.ReleasedValues;
import org.uitto.testkit.entity.Reminders.AddTask;
import org.uitto.testkit.entity.Reminders.Count;
import org.uitto.testkit.entity.Reminders.Fragile;
import org.uitto.testkit.entity.Reminders.Remind;
import org.uitto.testkit.entity.Reminders.Task;

/** Scheduled procedures on a real node with the default settings. */
class ScheduledCallsOnNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DAY = Duration.ofDays(1);

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static Map<String, Integer> counts(ActorSystem<?> system) {
        return join(Records.of(system, Task.KEY).all()).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, task -> task.getValue().reminders()));
    }

    @Test
    void followTheTestClockAndEndWithAnErasureOrACleanup(@TempDir Path folder) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "reminders",
                ConfigFactory.parseString("uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }")
                        .withFallback(OneNode.settings(folder, PortAllocator.next())));
        try {
            ClusterSharding.get(system).init(Reminders.entity());
            Transactions transactions = Transactions.of(system);
            TestClock clock = TestClock.of(system);
            transactions.blocking().call(new AddTask("report", clock.now().plus(Duration.ofDays(7))));
            clock.advance(Duration.ofDays(7));
            assertEquals(Map.of("report", 1), counts(system));

            join(transactions.submit(tx -> {
                Reminders.ids(250).forEach(id -> tx.schedule(id, tx.now().plus(DAY), new Count(id)));
                return tx.create(Task.KEY, "victim", new Task(tx.now(), 0));
            }));
            transactions.run(tx -> {
                tx.schedule("fragile", tx.now().plus(DAY), new Fragile("fragile"));
                return true;
            });
            join(EntityErasure.of(system).erase(Task.KEY, "victim", TIMEOUT));
            List<MessageStatus.Problem> failures = clock.advance(DAY);
            assertEquals(Map.of("report", 2), counts(system));
            assertEquals(
                    List.of("call:fragile"),
                    failures.stream().map(MessageStatus.Problem::id).toList());

            EntityCleaner.deleteAll(system);
            assertEquals(List.of(), clock.advance(Duration.ofDays(30)));
            assertEquals(Map.of(), counts(system));
        } finally {
            system.terminate();
            join(system.getWhenTerminated());
        }
    }

    @Test
    @Tag("thorough")
    void areCoveredByTheCompatibilityTest(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("released-values.txt");
        ReleasedValues released = ReleasedValues.in(file).classesOf(Task.class, Remind.class);
        assertThrows(AssertionError.class, released::check);
        released.check();

        // An earlier release has called the field "no".
        Files.writeString(file, Files.readString(file).replace("69e4", "6eef"));
        String problem = String.valueOf(
                assertThrows(AssertionError.class, released::check).getMessage());
        assertTrue(problem.contains("Remind") && problem.contains("@Formerly(\"no\")"), problem);
    }
}
