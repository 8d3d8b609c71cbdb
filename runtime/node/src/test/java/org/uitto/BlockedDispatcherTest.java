package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class BlockedDispatcherTest {
    @Test
    void aBlockedDefaultDispatcherDoesNotStopWrites() throws InterruptedException {
        Config settings = ConfigFactory.parseString("""
                pekko.actor.default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
                """);
        Semaphore blocked = new Semaphore(0);
        Semaphore done = new Semaphore(0);
        try (LoopbackCluster cluster = new LoopbackCluster(settings, "a")) {
            ActorSystem<Void> system = cluster.startNode("a");
            Raft.get(system).start(ReplicatedActor.of("counter", Counter::new));
            LoopbackCluster.increment(system, "counter", 1);
            system.executionContext().execute(() -> {
                blocked.release();
                done.acquireUninterruptibly();
            });
            blocked.acquire();
            try {
                assertEquals(2, LoopbackCluster.increment(system, "counter", 1));
            } finally {
                done.release();
            }
        }
    }
}
