package org.uitto.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.internal.ArteryRemoting;
import org.uitto.replicated.internal.protocol.ReplicaInput;

class AdminClientTest {
    /** Simulates a map that loses an entry while it is being copied. */
    private static final class ShrinkingMap extends TreeMap<GroupId, ActorRef<ReplicaInput>> {
        private static final long serialVersionUID = 1;

        @Override
        public int size() {
            return super.size() + 1;
        }
    }

    @Test
    void toleratesAGroupStoppingDuringAStatusQuery() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());
        try {
            AdminClient client =
                    new AdminClient(kit.system(), UittoSettings.of(kit.system()), new ArteryRemoting(kit.system()));

            NodeReplicas status = client.local(new ShrinkingMap(), Duration.ofSeconds(1))
                    .toCompletableFuture()
                    .join();

            assertEquals(List.of(), status.statuses());
        } finally {
            kit.shutdownTestKit();
        }
    }
}
