package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** Connections that never send anything to a node with the shipped configuration. */
@Tag("long")
@Timeout(600)
class SilentConnectionsTest {
    private static final int CONNECTIONS = 1_000;

    @Test
    void closesAThousandSilentConnectionsAndKeepsServing() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            assertEquals("5", add(cluster));

            List<Socket> connections = new ArrayList<>();
            String contact = cluster.contact("a");
            int port = Integer.parseInt(contact.substring(contact.indexOf(':') + 1));
            for (int i = 0; i < CONNECTIONS; i++) {
                connections.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            assertEquals("10", add(cluster));
            for (Socket connection : connections) {
                assertTrue(isClosed(connection), "a silent connection is still open");
            }

            assertEquals("15", add(cluster));
        }
    }

    private static String add(LocalCluster cluster) {
        CommandRun run = CommandRun.of(
                "counter", "add", "5", "--config", cluster.clientConfig().toString(), "--timeout", "120");
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        return run.out().strip();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout((int) Duration.ofMinutes(3).toMillis());
            return socket.getInputStream().read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }
}
