package org.uitto.tools.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports below the ephemeral range, so that an outgoing connection cannot take the port of a node
 * that is down.
 */
public final class LoopbackPorts {
    private static final int FIRST = 10_000;
    private static final int END = 32_000;

    /** Each process picks from its own subrange, so that two that pick concurrently and bind later do not collide. */
    private static final int RANGE_SIZE = 1_000;

    private static final int RANGE_START =
            FIRST + RANGE_SIZE * (int) (ProcessHandle.current().pid() % ((END - FIRST) / RANGE_SIZE));

    /** A port is not returned twice, because its recipient may bind it later. */
    private static final Set<Integer> ALLOCATED = new HashSet<>();

    private LoopbackPorts() {}

    /** Returns one free port. */
    public static int one() {
        return free(1).iterator().next();
    }

    /** Returns {@code count} distinct free ports. */
    public static synchronized Set<Integer> free(int count) {
        Set<Integer> ports = new TreeSet<>();
        if (ALLOCATED.size() + count > RANGE_SIZE / 2) {
            ALLOCATED.clear(); // Forget old allocations.
        }
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(RANGE_START, RANGE_START + RANGE_SIZE);
            if (!ALLOCATED.contains(port) && isFree(port)) {
                ports.add(port);
                ALLOCATED.add(port);
            }
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
