package org.uitto.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/** Tests connections to a node's port that send nothing, or only an incomplete message. */
@Timeout(300)
class InboundLimitsTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private static LoopbackCluster cluster(String limits) {
        return new LoopbackCluster(
                ConfigFactory.parseString(
                        "uitto.log.journal = \"pekko.persistence.journal.inmem\"\nuitto.remoting { " + limits + " }"),
                "a");
    }

    private static Socket connect(LoopbackCluster cluster, String words) throws IOException {
        String contact = cluster.contact("a");
        int port = Integer.parseInt(contact.substring(contact.indexOf(':') + 1));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static void assertIsClosed(Socket socket) throws IOException {
        try (socket) {
            assertEquals(-1, socket.getInputStream().read());
        } catch (SocketException e) {
            assertEquals("Connection reset", e.getMessage());
        }
    }

    private static long add(ActorSystem<Void> client, long amount) throws Exception {
        ActorRef<Counter.Command> counter = Raft.get(client).ref(Counter.Command.class, "counter");
        return AskPattern.<Counter.Command, Long>ask(
                        counter,
                        replyTo -> new Counter.Increment((int) amount, replyTo),
                        Duration.ofSeconds(60),
                        client.scheduler())
                .toCompletableFuture()
                .get(70, TimeUnit.SECONDS);
    }

    @Tag("thorough")
    @Test
    void closesOnlyConnectionsWithoutACompleteFirstMessage() throws Exception {
        try (LoopbackCluster cluster = cluster("first-message-within = 3 s")) {
            Raft.get(cluster.startNode("a")).start(ReplicatedActor.of("counter", Counter::new));
            ActorSystem<Void> client = cluster.startClient("client");
            assertEquals(5, add(client, 5));

            List<Socket> stalled = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                stalled.add(connect(cluster, ""));
            }
            stalled.add(connect(cluster, "AKK"));
            stalled.add(connect(cluster, "AKKA\1"));
            stalled.add(connect(cluster, "GET / HTTP/1.1\r\n\r\n"));
            stalled.add(connect(cluster, "AKKA\1\u0010\0\0\0half"));
            stalled.add(connect(cluster, "AKKA\1\u00ff\u00ff\u00ff\u007fmuch is to come"));
            for (Socket socket : stalled) {
                assertIsClosed(socket);
            }

            assertEquals(7, add(client, 2));
        }
    }

    @Test
    void limitsTheNumberOfOpenConnections() throws Exception {
        try (LoopbackCluster cluster = cluster("first-message-within = 10 m, max-connections = 3")) {
            cluster.startNode("a");
            List<Socket> first = List.of(connect(cluster, ""), connect(cluster, ""), connect(cluster, ""));
            for (Socket socket : first) {
                socket.setSoTimeout(300);
                assertThrows(
                        SocketTimeoutException.class,
                        () -> socket.getInputStream().read(),
                        "it stays open");
            }

            assertIsClosed(connect(cluster, ""));
            assertIsClosed(connect(cluster, ""));

            first.get(0).close();
            Socket next = connect(cluster, "");
            next.setSoTimeout(300);
            while (!staysOpen(next)) { // Until the node notices the closed connection.
                next = connect(cluster, "");
                next.setSoTimeout(300);
            }
            next.close();
            first.get(1).close();
            first.get(2).close();
        }
    }

    @Test
    void leavesAnActorSystemAloneUntilItUsesUitto() throws Exception {
        Config settings = ConfigFactory.parseString("""
                pekko.remote.artery.canonical.port = 0
                uitto.remoting.first-message-within = 200 ms
                """).withFallback(ConfigFactory.load("loopback"));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "other", settings);
        int port = system.address().getPort().orElseThrow();
        try (Socket before = new Socket(InetAddress.getLoopbackAddress(), port)) {
            before.setSoTimeout(1_000);
            assertTrue(staysOpen(before));
            assertFalse(Adapter.toClassic(system).hasExtension(InboundLimits.ID));

            Raft.get(system);

            Socket after = new Socket(InetAddress.getLoopbackAddress(), port);
            after.setSoTimeout(TIMEOUT_MILLIS);
            assertIsClosed(after);
        } finally {
            system.terminate();
        }
    }

    private static boolean staysOpen(Socket socket) throws IOException {
        try {
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException _) {
            return true;
        } catch (SocketException _) {
            return false;
        }
    }
}
