package org.uitto.laboratory.cluster;

import java.util.List;
import java.util.Map;

/** The hosts on which a cluster's nodes run: loopback, or virtual hosts on this machine. */
public interface NodeHostPlacement {
    /** The address of loopback. */
    String LOOPBACK_HOST = "127.0.0.1";

    /** The ids of the nodes. */
    List<String> nodes();

    /** The address of {@code node}. */
    default String hostOf(String node) {
        return LOOPBACK_HOST;
    }

    /** Returns the clients' address, to which the nodes reply. */
    default String clientHost() {
        return LOOPBACK_HOST;
    }

    /** Returns a prefix for the command line of {@code node}: a command that execs its arguments. */
    default List<String> launcher(String node) {
        return List.of();
    }

    /** Returns additional environment variables for {@code node}. */
    default Map<String, String> environment(String node) {
        return Map.of();
    }

    /**
     * Releases all resources. Called at least once after the nodes have exited, before their directories are deleted.
     */
    default void close() {}
}
