package org.uitto.reach.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Allocates loopback ports for servers that bind them later, or again after a restart. The ports are below the ephemeral
 * range, so no outgoing connection takes them. A process reserves a block of ports by binding the UDP port with the block's
 * first number, so no other process allocates them, and the reservation ends with the process.
 */
public final class PortAllocator {
    private static final int FIRST_PORT = 10_000;
    private static final int BLOCK_SIZE = 100;
    private static final int PORT_COUNT = 220 * BLOCK_SIZE;

    /** Older blocks are released, so that a long-lived process does not reserve them all. */
    private static final int RESERVED_BLOCKS = 10;

    private static final Deque<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    /** The next candidate, relative to the first port. Differs by process, so that a released port is not reused at once. */
    private static int offset = (int) (ProcessHandle.current().pid() * BLOCK_SIZE % PORT_COUNT);

    private PortAllocator() {}

    /** Returns a free TCP port. */
    public static synchronized int next() {
        for (int tried = 0; tried < PORT_COUNT; tried++) {
            int port = FIRST_PORT + offset;
            boolean isReserved = offset % BLOCK_SIZE != 0 || reserve(port);
            offset = (offset + (isReserved ? 1 : BLOCK_SIZE)) % PORT_COUNT;
            if (isReserved && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("No loopback port from " + FIRST_PORT + " to " + (FIRST_PORT + PORT_COUNT - 1)
                + " is free. Stop the processes that use them.");
    }

    private static boolean reserve(int port) {
        try {
            RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (BindException _) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot bind the loopback UDP port " + port + " to reserve TCP ports", e);
        }
        if (RESERVATIONS.size() > RESERVED_BLOCKS) {
            RESERVATIONS.remove().close();
        }
        return true;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
