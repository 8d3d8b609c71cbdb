package org.uitto.tools.server;

import java.util.Set;
import java.util.TreeSet;
import org.uitto.reach.internal.PortAllocator;

/**
 * Finds free loopback ports below the ephemeral range, so that an outgoing connection cannot take the port of a node
 * that is down. Two processes that run at the same time get different ports.
 */
public final class LoopbackPorts {
    private LoopbackPorts() {}

    /** Returns one free port. */
    public static int one() {
        return PortAllocator.next();
    }

    /** Returns {@code count} distinct free ports. */
    public static Set<Integer> free(int count) {
        Set<Integer> ports = new TreeSet<>();
        while (ports.size() < count) {
            ports.add(one());
        }
        return ports;
    }
}
