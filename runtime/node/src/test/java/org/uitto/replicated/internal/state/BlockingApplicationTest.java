package org.uitto.replicated.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.Counter;
import org.uitto.LoggedLines;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An application that blocks cannot cause an election: with or without uitto.conf, on the event loop or on pools. */
@Tag("thorough")
class BlockingApplicationTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int DEFAULT_THREADS = 2;
    private static final int SLOW = 1_000;

    @TempDir
    Path folder;

    /** A counter whose event handler takes longer than an election timeout for one amount, on every node. */
    private static final class SlowCounter
            extends ReplicatedBehavior<Counter.Increment, Counter.Incremented, Counter.State> {
        @Override
        protected Counter.State emptyState() {
            return new Counter.State(0);
        }

        @Override
        protected CommandHandler<Counter.Increment, Counter.Incremented, Counter.State> commandHandler() {
            return (_, command) -> Effect()
                    .persist(new Counter.Incremented(command.by()))
                    .thenReply(command.replyTo(), Counter.State::value);
        }

        @Override
        protected EventHandler<Counter.State, Counter.Incremented> eventHandler() {
            return (state, event) -> {
                if (event.by() == SLOW) {
                    Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(3));
                }
                return new Counter.State(state.value() + event.by());
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1000", "true, 0", "false, 1000"})
    void leaderStaysAndServesWithABlockedDefaultDispatcherAndASlowHandler(boolean isIncluded, int maxCores)
            throws Exception {
        Config settings = ConfigFactory.parseString((isIncluded ? "include required(classpath(\"uitto.conf\"))\n" : "")
                + """
                uitto.event-loop.max-cores = %d
                pekko.actor.default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = %d }
                """.formatted(maxCores, DEFAULT_THREADS));
        CountDownLatch mayContinue = new CountDownLatch(1);
        try (LoopbackCluster cluster = new LoopbackCluster(settings, NODES.toArray(String[]::new));
                LoggedLines warnings = new LoggedLines(SlowHandlerLogger.class)) {
            for (String node : NODES) {
                ActorSystem<Void> system =
                        cluster.startNode(node, "uitto.journal.directory = \"" + folder.resolve(node) + "\"");
                Raft.get(system).start(ReplicatedActor.of("slow", SlowCounter::new));
            }
            assertEquals(1, increment(cluster.system("a"), 1));
            long term = term(cluster);

            try {
                for (String node : NODES) {
                    blockDefaultDispatcher(cluster.system(node), mayContinue);
                }
                assertEquals(SLOW + 1, increment(cluster.system("b"), SLOW));
                assertEquals(SLOW + 2, increment(cluster.system("c"), 1));
            } finally {
                mayContinue.countDown();
            }

            assertEquals(term, term(cluster));
            assertTrue(
                    warnings.all().stream()
                            .anyMatch(line -> line.contains("handler of org.uitto.Counter$Increment took")),
                    warnings.all()::toString);
        }
    }

    private static void blockDefaultDispatcher(ActorSystem<?> system, CountDownLatch mayContinue)
            throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(DEFAULT_THREADS);
        for (int i = 0; i < DEFAULT_THREADS; i++) {
            system.executionContext().execute(() -> {
                blocked.countDown();
                Uninterruptibles.awaitUninterruptibly(mayContinue);
            });
        }
        blocked.await();
    }

    private static long increment(ActorSystem<?> system, long amount) throws Exception {
        return AskPattern.<Counter.Increment, Long>ask(
                        Raft.get(system).ref(Counter.Increment.class, "slow"),
                        replyTo -> new Counter.Increment(amount, replyTo),
                        TIMEOUT,
                        system.scheduler())
                .toCompletableFuture()
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static long term(LoopbackCluster cluster) {
        return NODES.stream()
                .mapToLong(node -> Raft.get(cluster.system("a"))
                        .operations()
                        .status("slow", cluster.contact(node), TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .group()
                        .term())
                .max()
                .orElseThrow();
    }
}
