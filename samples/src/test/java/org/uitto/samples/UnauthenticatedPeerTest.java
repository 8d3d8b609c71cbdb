package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/**
 * An unauthenticated peer of a node that uses plain TCP can do only what {@code docs/operate/security.md} describes,
 * and the node always logs it.
 */
@Tag("thorough")
@Timeout(600)
class UnauthenticatedPeerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER);

    /** One per test: messages that were not delivered to an exited node would reach its successor at that address. */
    private final ForeignActorSystem foreign = new ForeignActorSystem("");

    /** Prints a line on the node where it starts. */
    static final class Intruder extends AbstractActor {
        @Override
        public void preStart() {
            System.out.println("an intruder runs");
        }

        @Override
        public Receive createReceive() {
            return emptyBehavior();
        }
    }

    @BeforeAll
    static void start() {
        cluster.startAll();
        assertEquals("1", count("add", "1"));
    }

    @AfterEach
    void closeForeignSystem() {
        foreign.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String count(String... arguments) {
        String[] command = Stream.of(
                        List.of("counter"),
                        List.of(arguments),
                        List.of(
                                "--timeout",
                                "120",
                                "--config",
                                cluster.clientConfig().toString()))
                .flatMap(List::stream)
                .toArray(String[]::new);
        CommandRun run = CommandRun.of(command);
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        return run.out().strip();
    }

    private static void awaitLogged(String node, String pattern) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .timeoutMessage(() -> "Node " + node + " did not log " + pattern + "\n" + cluster.lastOutput())
                .until(() -> Files.readString(cluster.outputOf(node)).matches("(?s).*" + pattern + ".*"));
    }

    /** Resends the message: one sent to a just restarted node may be lost with the old connection. */
    private void stopActors(String node, String path) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .alias(node + " exits")
                .timeoutMessage(cluster::lastOutput)
                .until(() -> {
                    if (!cluster.isRunning(node)) {
                        return true;
                    }
                    foreign.tell(cluster.contact(node), path, PoisonPill.getInstance());
                    return false;
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"/user", "/system/uitto-hub"})
    void aNodeLogsAndExitsWhenCriticalActorsAreStopped(String path) throws IOException {
        cluster.start("a");
        awaitLogged("a", "node a: (leader|follower of)");

        stopActors("a", path);

        String output = Files.readString(cluster.outputOf("a"));
        assertTrue(output.strip().endsWith("Start the node again: its data is unchanged."), output);
        Files.writeString(cluster.outputOf("a"), "");
    }

    @Test
    void aKilledReplicaRestarts() throws IOException {
        cluster.start("b");
        awaitLogged("b", "node b: (leader|follower of)");
        long process = cluster.pid("b");

        do { // Resends, because the first message may be lost before the connection is established.
            foreign.tell(cluster.contact("b"), "/system/uitto-group-counter~*", Kill.getInstance());
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        } while (!Files.readString(cluster.outputOf("b")).contains("The replica of counter terminated unexpectedly"));

        awaitLogged("b", "The replica of counter terminated unexpectedly.*node b: (leader|follower of)");
        assertEquals(process, cluster.pid("b"));
    }

    @Test
    void rejectsRemoteDeployment() throws IOException {
        cluster.start("c");
        awaitLogged("c", "node c: ready at ");

        foreign.deploy(cluster.contact("c"), Props.create(Intruder.class));

        awaitLogged("c", "Intruder\\] is not white-listed");
        assertFalse(Files.readString(cluster.outputOf("c")).contains("an intruder runs"));
    }
}
