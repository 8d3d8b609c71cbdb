package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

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

/** What {@code docs/operate/security.md} says of whoever reaches the port of a node that speaks plain TCP: no more, and never in silence. */
@Tag("thorough")
@Timeout(600)
class StrangerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER);

    /** One for each test: what it could not deliver to a node that has ended would reach the next one at that address. */
    private final Stranger stranger = new Stranger("");

    /** Says that it runs, wherever it does. */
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
    void leave() {
        stranger.close();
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

    private static void awaitSaid(String node, String pattern) throws IOException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!Files.readString(cluster.outputOf(node)).matches("(?s).*" + pattern + ".*")) {
            if (System.nanoTime() - deadlineNanos > 0) {
                fail("Node " + node + " did not say " + pattern + "\n" + cluster.lastOutput());
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    /** Says it again and again: what is said to a node that has just come back may be lost with the old connection. */
    private void end(String node, String path) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (cluster.isRunning(node)) {
            stranger.tell(cluster.contact(node), path, PoisonPill.getInstance());
            assertTrue(System.nanoTime() - deadlineNanos < 0, "It runs on.\n" + cluster.lastOutput());
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/user", "/system/uitto-hub"})
    void aNodeWhoseActorsAreEndedSaysSoAndEnds(String path) throws IOException {
        cluster.start("a");
        awaitSaid("a", "node a: (leader|follower of)");

        end("a", path);

        String said = Files.readString(cluster.outputOf("a"));
        assertTrue(said.strip().endsWith("Start the node again: its data is unchanged."), said);
        Files.writeString(cluster.outputOf("a"), "");
    }

    @Test
    void aReplicaThatIsEndedStartsAgain() throws IOException {
        cluster.start("b");
        awaitSaid("b", "node b: (leader|follower of)");
        long process = cluster.pid("b");

        do { // Again, for a first word may be lost before there is a connection.
            stranger.tell(cluster.contact("b"), "/system/uitto-group-counter~*", Kill.getInstance());
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        } while (!Files.readString(cluster.outputOf("b")).contains("The replica of counter has ended"));

        awaitSaid("b", "The replica of counter has ended.*node b: (leader|follower of)");
        assertEquals(process, cluster.pid("b"));
    }

    @Test
    void nobodyHasActorsRunOnANode() throws IOException {
        cluster.start("c");
        awaitSaid("c", "node c: ready at ");

        stranger.deploy(cluster.contact("c"), Props.create(Intruder.class));

        awaitSaid("c", "Intruder\\] is not white-listed");
        assertFalse(Files.readString(cluster.outputOf("c")).contains("an intruder runs"));
    }
}
