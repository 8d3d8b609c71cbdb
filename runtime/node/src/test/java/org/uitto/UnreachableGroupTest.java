package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.ReplicationException;

/** A client that cannot reach a group reports what it found at each contact point. */
class UnreachableGroupTest {
    private static final String JOURNAL = "uitto.log.journal = \"pekko.persistence.journal.inmem\"";

    private final LoopbackCluster cluster;

    UnreachableGroupTest() throws Exception {
        cluster = new LoopbackCluster(ConfigFactory.parseString(JOURNAL), "a", "nobody").withJoining("nobody");
    }

    @BeforeEach
    void start() {
        Raft.get(cluster.startNode("a")).start(ReplicatedActor.of("counter", Counter::new));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Tag("thorough")
    @Test
    void reportsTheActualAddressOfAMisaddressedNode() throws Exception {
        String port = cluster.contact("a").replaceFirst(".*:", "");

        String actualAddress = "the actor system there is pekko://loopback@127.0.0.1:" + port;

        assertFailureContains(actualAddress, "counter", "uitto.contact-points = [\"localhost:" + port + "\"]");
        assertFailureContains(
                actualAddress,
                "counter",
                "uitto { system-name = other, contact-points = [\"" + cluster.contact("a") + "\"] }");
    }

    @Tag("thorough")
    @Test
    void reportsARefusedConnectionOrAMissingReplica() throws Exception {
        String nobody = cluster.contact("nobody");

        assertFailureContains(
                nobody + ": connection refused", "counter", "uitto.contact-points = [\"" + nobody + "\"]");
        assertFailureContains(
                "it runs no replica of basket, only of [counter]",
                "basket",
                "uitto.contact-points = [\"" + cluster.contact("a") + "\"]");
    }

    @Test
    void rejectsUnusableRemotingSettingsAtStartup() {
        assertRefused("pekko.actor.provider", "pekko.actor.provider = local\nuitto.contact-points = [\"127.0.0.1:1\"]");
        assertRefused("pekko.remote.artery.untrusted-mode", """
                pekko.remote.artery { untrusted-mode = on, canonical.port = 7351 }
                uitto { node = a, members { a = "127.0.0.1:7351", b = "127.0.0.1:7352" } }
                pekko.remote.artery.bind.port = 0
                """);
        assertRefused("uitto.proxy.give-up-after", "uitto.proxy.give-up-after = 30");
    }

    private static void assertRefused(String path, String settings) {
        ActorSystem<Void> system = system(settings);
        try {
            InvalidSettings refusal = assertThrows(InvalidSettings.class, () -> Raft.get(system));
            assertEquals(path, String.valueOf(refusal.getMessage()).split(" ", 2)[0]);
        } finally {
            system.terminate();
        }
    }

    private static ActorSystem<Void> system(String settings) {
        return ActorSystem.create(
                Behaviors.empty(),
                "loopback",
                ConfigFactory.parseString(settings + "\n")
                        .withFallback(ConfigFactory.parseResources("loopback.conf"))
                        .withFallback(ConfigFactory.parseString("pekko.remote.artery.canonical.port = 0"))
                        .withFallback(ConfigFactory.load()));
    }

    /**
     * Asserts that the client's timeout error contains {@code words}. Retries with longer timeouts, because on a busy
     * machine the diagnosis may not be ready in time.
     */
    private static void assertFailureContains(String words, String name, String settings) throws Exception {
        String message = "";
        for (int seconds = 8; seconds <= 32 && !message.contains(words); seconds *= 2) {
            message = failure(name, settings + "\nuitto.proxy.give-up-after = " + seconds + " s");
        }
        assertTrue(message.contains(words), message);
    }

    private static String failure(String name, String settings) throws Exception {
        ActorSystem<Void> client = system(settings);
        try {
            ActorRef<Counter.Command> counter = Raft.get(client).ref(Counter.Command.class, name);
            ExecutionException failure = assertThrows(
                    ExecutionException.class,
                    () -> AskPattern.<Counter.Command, Long>ask(
                                    counter, Counter.GetValue::new, Duration.ofSeconds(60), client.scheduler())
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS));
            return String.valueOf(assertInstanceOf(ReplicationException.NotLeader.class, failure.getCause())
                    .getMessage());
        } finally {
            client.terminate();
        }
    }
}
