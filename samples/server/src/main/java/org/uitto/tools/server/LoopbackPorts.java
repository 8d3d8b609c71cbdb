package org.uitto.tools.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports on loopback, from below the range that systems take the ports of outgoing connections from: one of those could
 * occupy the port of a node while it is down.
 */
public final class LoopbackPorts {
    private static final int FIRST = 10_000;
    private static final int BEHIND_LAST = 32_000;

    /** Each process draws from a part of its own: two that draw at once, and listen later, don't get in each other's way. */
    private static final int PART = 1_000;

    private static final int FIRST_OF_PART =
            FIRST + PART * (int) (ProcessHandle.current().pid() % ((BEHIND_LAST - FIRST) / PART));

    /** None is given out twice: whoever has one may listen there later. */
    private static final Set<Integer> GIVEN = new HashSet<>();

    private LoopbackPorts() {}

    /** One. */
    public static int one() {
        return free(1).iterator().next();
    }

    /** As many different ones as asked for, in no particular order. */
    public static synchronized Set<Integer> free(int count) {
        Set<Integer> ports = new TreeSet<>();
        if (GIVEN.size() + count > PART / 2) {
            GIVEN.clear(); // Those of long ago.
        }
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_OF_PART, FIRST_OF_PART + PART);
            if (!GIVEN.contains(port) && isFree(port)) {
                ports.add(port);
                GIVEN.add(port);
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
