package org.uitto.loop;

/** A kind of task that has its own queue on the {@link EventLoop}. */
enum Stage {
    /** Connections, Artery's streams, the journal plugin, and any other dispatcher with {@code goes-first = on}. */
    IO,

    /** Raft actors, their logs, and the application's dispatchers that are on the loop. */
    ACTORS,

    /** Replicas, which run the application's handlers, and proxies. */
    HANDLERS
}
