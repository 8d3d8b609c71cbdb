package org.uitto.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.internal.ArteryRemoting;
import org.uitto.replicated.internal.protocol.ReplicaInput;

@Tag("thorough")
class AdminClientTest {
    /** Simulates a set that loses an element while it is being copied. */
    private static final class ShrinkingSet extends TreeSet<GroupId> {
        private static final long serialVersionUID = 1;

        @Override
        public int size() {
            return super.size() + 1;
        }
    }

    private static final GroupId GROUP = new GroupId("counter");
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());
    private final AdminClient client =
            new AdminClient(kit.system(), UittoSettings.of(kit.system()), new ArteryRemoting(kit.system()));
    private final Map<GroupId, ActorRef<ReplicaInput>> running =
            new ConcurrentSkipListMap<>(Map.of(GROUP, kit.system().ignoreRef()));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private CompletableFuture<NodeReplicas> request(Duration timeout) {
        return client.local(running.keySet(), running, timeout).toCompletableFuture();
    }

    @Test
    void reportsAReplicaThatDoesNotReply() {
        assertEquals(new NodeReplicas(List.of(), List.of(GROUP)), request(SHORT).join());
    }

    @Test
    void omitsAReplicaThatStopsWithoutWaitingForTheTimeout() {
        CompletableFuture<NodeReplicas> once = request(SHORT);
        CompletableFuture<NodeReplicas> repeated = request(Duration.ofSeconds(90));

        running.clear();

        assertEquals(new NodeReplicas(List.of(), List.of()), once.join());
        assertEquals(once.join(), repeated.orTimeout(30, TimeUnit.SECONDS).join());
    }

    @Test
    void toleratesAGroupStoppingDuringAStatusQuery() {
        running.clear();

        assertEquals(
                new NodeReplicas(List.of(), List.of()),
                client.local(new ShrinkingSet(), running, SHORT)
                        .toCompletableFuture()
                        .join());
    }

    @Test
    void asksTheSuccessorOfAReplicaThatRestarts() {
        TestProbe<ReplicaInput> successor = kit.createTestProbe();
        var _ = request(Duration.ofSeconds(90));

        running.put(GROUP, successor.ref());

        successor.expectMessageClass(ReplicaInput.GetReplicaStatus.class, Duration.ofSeconds(30));
    }
}
