package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.internal.testing.OneNode;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.entity.Office.Command;
import org.uitto.testkit.entity.Office.Order;
import org.uitto.testkit.entity.Office.Records;
import org.uitto.testkit.entity.Office.Task;

/** The outcome of a stashed command reaches an ask in another actor system, through real remoting. */
@Tag("thorough")
class RemoteStashedAskTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aClientGetsTheErrorOrALargeReply(@TempDir Path folder) {
        int port = LoopbackCluster.nextFreePort();
        Config settings = ConfigFactory.parseString("uitto.entities.shared-log = none")
                .withFallback(Office.REGISTRATIONS)
                .withFallback(OneNode.patientSettings(folder, port));
        ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "offices", settings);
        ActorSystem<Void> client = ActorSystem.create(
                Behaviors.empty(),
                "offices",
                ConfigFactory.parseString("""
                    uitto.contact-points = ["127.0.0.1:%d"]
                    pekko.remote.artery.canonical.port = 0
                    """.formatted(port))
                        .withFallback(settings.withoutPath("uitto.node").withoutPath("uitto.members")));
        try {
            ClusterSharding.get(node).init(Office.entity());
            check(ClusterSharding.get(client).entityRefFor(Office.KEY, "a"));
        } finally {
            ActorTestKit.shutdown(client, TIMEOUT);
            ActorTestKit.shutdown(node, TIMEOUT);
        }
    }

    private static void check(EntityRef<Command> office) {
        String large = "x".repeat(400_000);
        join(office.<Records>ask(replyTo -> new Order("close", replyTo), TIMEOUT));
        var failing = office.<Records>ask(replyTo -> new Task("throw", replyTo), TIMEOUT);
        var plain = office.<Records>ask(replyTo -> new Task(large, replyTo), TIMEOUT);
        var keyed = office.withIdempotencyKey("key").<Records>ask(replyTo -> new Task("first", replyTo), TIMEOUT);
        var reused = office.withIdempotencyKey("key").<Records>ask(replyTo -> new Task("other", replyTo), TIMEOUT);

        join(office.<Records>ask(replyTo -> new Order("open", replyTo), TIMEOUT));

        assertEquals(1, join(plain).sinceOpened().size());
        assertEquals(2, join(keyed).sinceOpened().size());
        String error =
                assertThrows(CompletionException.class, () -> join(failing)).toString();
        assertTrue(error.contains("Out of paper"), error);
        Throwable reuse =
                assertThrows(CompletionException.class, () -> join(reused)).getCause();
        assertInstanceOf(ReplicationException.IdempotencyKeyReused.class, reuse);
    }

    private static Records join(CompletionStage<Records> reply) {
        return reply.toCompletableFuture().join();
    }
}
