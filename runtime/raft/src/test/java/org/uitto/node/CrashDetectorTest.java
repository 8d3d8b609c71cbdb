package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.reach.internal.PortAllocator;

class CrashDetectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final TestProbe<String> notices = KIT.createTestProbe();

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    private void watch(ServerSocket node) {
        Contact contact = new Contact("127.0.0.1", node.getLocalPort());
        KIT.spawn(CrashDetector.create(contact, () -> notices.getRef().tell("crashed")));
    }

    private static ServerSocket node() throws IOException {
        return new ServerSocket(PortAllocator.next(), 10, InetAddress.getLoopbackAddress());
    }

    @Test
    void detectsACrashByTheClosedConnection() throws IOException {
        ServerSocket node = node();
        watch(node);
        Socket connection = node.accept();

        node.close();
        connection.close();

        assertEquals("crashed", notices.receiveMessage(TIMEOUT));
    }

    @Test
    void brokenConnectionIsNoCrashIfReconnectSucceeds() throws IOException {
        try (ServerSocket node = node()) {
            watch(node);
            for (int i = 0; i < 3; i++) {
                node.accept().close();
            }
            try (Socket kept = node.accept()) {
                notices.expectNoMessage(Duration.ofMillis(100));
                assertEquals(-1, closed(kept));
            }
        }
        assertEquals("crashed", notices.receiveMessage(TIMEOUT));
    }

    @Test
    void neverReachableNodeIsNotReportedAsCrashed() throws IOException {
        ServerSocket firewall = node();
        firewall.close();

        watch(firewall);

        notices.expectNoMessage(Duration.ofMillis(300));
    }

    @Test
    void backsOffWhenEveryConnectionIsClosed() throws IOException {
        try (ServerSocket node = node()) {
            watch(node);
            long beganNanos = System.nanoTime();
            for (int i = 0; i < 6; i++) {
                node.accept().close();
            }
            Duration taken = Duration.ofNanos(System.nanoTime() - beganNanos);

            assertTrue(taken.compareTo(Duration.ofSeconds(1)) > 0, taken::toString);
        }
    }

    /** Shuts down the output and reads once; returns -1 when the peer closes the connection. */
    private static int closed(Socket connection) throws IOException {
        connection.shutdownOutput();
        return connection.getInputStream().read();
    }
}
