package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.loop.OffloadPolicy.Level;

/** Moves the work of real nodes between the event loop and the pools. */
@Tag("thorough")
class OffloadingClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config DEFAULTS =
            ConfigFactory.parseString("include required(classpath(\"uitto.conf\"))\nuitto.event-loop.max-cores = auto");

    @Test
    void everyCommandTakesEffectOnceAndInOrderWhileTheWorkMoves() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(DEFAULTS, "a", "b", "c")) {
            List<ActorSystem<Void>> nodes =
                    Stream.of("a", "b", "c").map(cluster::startNode).toList();
            nodes.forEach(node -> Raft.get(node).start(ReplicatedActor.of("counter", Counter::new)));
            List<CompletableFuture<Long>> replies = new ArrayList<>();
            List<Level> levels = List.of(Level.values());

            for (int i = 0; i < 3_000; i++) {
                ActorSystem<Void> node = nodes.get(i % nodes.size());
                policyOf(node).moveTo(levels.get(i / 20 % levels.size()));
                replies.add(increment(node));
                replies.get(Math.max(0, i - 12)).get();
            }

            List<Long> values = replies.stream().map(CompletableFuture::join).toList();
            assertEquals(
                    LongStream.rangeClosed(1, values.size()).boxed().toList(),
                    values.stream().sorted().toList());
            for (int i = nodes.size(); i < values.size(); i++) {
                assertEquals(1, Long.signum(values.get(i) - values.get(i - nodes.size())), "the order of one sender");
            }
        }
    }

    @Test
    void handlersThatBlockBrieflyLeaveTheLoopAndReturn() {
        try (LoopbackCluster cluster = new LoopbackCluster(DEFAULTS, "a")) {
            ActorSystem<Void> node = cluster.startNode("a");
            Executor handlers = node.dispatchers().lookup(DispatcherSelector.fromConfig("uitto.event-loop.handlers"));
            waitAtMost(TIMEOUT).until(() -> runsOnLoop(handlers));

            waitAtMost(TIMEOUT).until(() -> {
                for (int i = 0; i < 200; i++) {
                    handlers.execute(() -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)));
                }
                return !runsOnLoop(handlers);
            });

            waitAtMost(TIMEOUT).until(() -> runsOnLoop(handlers));
        }
    }

    private static boolean runsOnLoop(Executor dispatcher) throws Exception {
        return CompletableFuture.supplyAsync(Thread::currentThread, dispatcher)
                .get()
                .getName()
                .endsWith(EventLoop.THREAD_SUFFIX);
    }

    private static OffloadPolicy policyOf(ActorSystem<?> node) {
        return EventLoopExecutor.monitorOf(node.classicSystem().settings())
                .orElseThrow()
                .policy();
    }

    private static CompletableFuture<Long> increment(ActorSystem<?> node) {
        return AskPattern.<Counter.Increment, Long>ask(
                        Raft.get(node).ref(Counter.Increment.class, "counter"),
                        replyTo -> new Counter.Increment(1, replyTo),
                        TIMEOUT,
                        node.scheduler())
                .toCompletableFuture();
    }
}
