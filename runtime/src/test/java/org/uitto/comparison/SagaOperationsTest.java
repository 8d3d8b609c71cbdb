package org.uitto.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.comparison.SagaProtocol.Command;
import org.uitto.comparison.SagaProtocol.Do;
import org.uitto.comparison.SagaProtocol.Finish;
import org.uitto.comparison.SagaProtocol.Get;
import org.uitto.comparison.SagaProtocol.History;
import org.uitto.comparison.SagaProtocol.Task;
import org.uitto.comparison.SagaProtocol.Variant;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.StartEntity;
import org.uitto.internal.testing.OneNode;

/** Combines the stash and remembered entities with operations that Pekko does not have. */
class SagaOperationsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final EntityTypeKey<Command> KEY = Saga.key(Variant.REMEMBERED);

    private final List<String> trace = new CopyOnWriteArrayList<>();
    private final int port = LoopbackCluster.nextFreePort();

    @TempDir
    Path folder;

    private ActorSystem<Void> system;
    private ActorRef<ShardingEnvelope<Command>> region;

    @BeforeEach
    void start() {
        system = ActorSystem.create(
                Behaviors.empty(),
                "sagas",
                ConfigFactory.parseString("uitto.entities.shared-log = none")
                        .withFallback(SagaProtocol.REGISTRATIONS)
                        .withFallback(OneNode.settings(folder, port)));
        region = ClusterSharding.get(system)
                .init(Saga.entity(system, Variant.REMEMBERED, (id, text) -> trace.add(id + " " + text)));
    }

    @AfterEach
    void stop() {
        ActorTestKit.shutdown(system, TIMEOUT);
    }

    private EntityRef<Command> saga(String id) {
        return ClusterSharding.get(system).entityRefFor(KEY, id);
    }

    private List<Integer> steps(String id) {
        return saga(id).<History>ask(Get::new, TIMEOUT)
                .toCompletableFuture()
                .join()
                .numbers();
    }

    private void stash(String id, Task... tasks) {
        saga(id).tell(new Do(0, Task.WAIT, system.ignoreRef()));
        for (int i = 0; i < tasks.length; i++) {
            saga(id).tell(new Do(i + 1, tasks[i], system.ignoreRef()));
        }
        assertEquals(List.of(0), steps(id));
    }

    private void awaitTrace(String prefix, int count) {
        waitAtMost(TIMEOUT)
                .until(
                        () -> trace,
                        all -> all.stream()
                                        .filter(text -> text.startsWith(prefix))
                                        .count()
                                == count);
    }

    @Tag("thorough")
    @Test
    void bothSurviveASplitASnapshotAndARestart() {
        stash("a", Task.TIMER, Task.ASK);
        region.tell(StartEntity.create(Command.class, "idle"));
        saga("gone").tell(new Do(1, Task.PASSIVATE, system.ignoreRef()));
        awaitTrace("gone stopped", 1);

        EntitySplitting.of(system).split(KEY, 1, TIMEOUT).toCompletableFuture().join(); // Ends with a snapshot.
        awaitTrace("a stopped", 1);
        awaitTrace("idle started", 2);
        stop();
        start();
        awaitTrace("idle started", 3);
        saga("a").tell(new Finish("waited"));

        awaitTrace("a finished", 3);
        assertEquals(List.of(0, 1, 2), steps("a"));
        awaitTrace("gone started", 1);
    }

    @Test
    void stashedCommandsBecomeDeadLettersWhenTheEntityStopsOrIsDeleted() {
        TestProbe<DeadLetter> letters = TestProbe.create(system);
        Adapter.toClassic(system).eventStream().subscribe(Adapter.toClassic(letters.ref()), DeadLetter.class);
        stash("a", Task.STOP, Task.TIMER);
        stash("b", Task.ASK);

        saga("a").tell(new Finish("waited"));
        saga("b").delete(TIMEOUT).toCompletableFuture().join();

        assertEquals(
                Set.of(Task.TIMER, Task.ASK),
                Stream.generate(() -> letters.receiveMessage(TIMEOUT).message())
                        .filter(Do.class::isInstance)
                        .limit(2)
                        .map(step -> ((Do) step).task())
                        .collect(Collectors.toSet()));
        awaitTrace("b stopped", 1);
        assertEquals(List.of(0), steps("a"));
        assertEquals(List.of(), steps("b"));
    }
}
