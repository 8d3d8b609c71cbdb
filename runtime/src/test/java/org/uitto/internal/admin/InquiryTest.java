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
import org.uitto.replicated.internal.protocol.ReplicaInput;

class InquiryTest {
    /** As a map looks from which something is taken while it is copied. */
    private static final class Shrinking extends TreeMap<GroupId, ActorRef<ReplicaInput>> {
        private static final long serialVersionUID = 1;

        @Override
        public int size() {
            return super.size() + 1;
        }
    }

    @Test
    void groupsMayGoWhileANodeIsAsked() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());
        try {
            AdminClient inquiry = new AdminClient(kit.system(), UittoSettings.of(kit.system()));

            NodeReplicas status = inquiry.local(new Shrinking(), Duration.ofSeconds(1))
                    .toCompletableFuture()
                    .join();

            assertEquals(List.of(), status.statuses());
        } finally {
            kit.shutdownTestKit();
        }
    }
}
