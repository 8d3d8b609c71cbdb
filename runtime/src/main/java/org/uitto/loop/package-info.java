/**
 * An event loop: one thread that runs actors and waits for sockets, instead of a pool of threads and one of Pekko's that only waits.
 *
 * <p>Where a node has no more than a core or two, most of what a command costs is to wake threads. With Pekko's dispatchers each message
 * that arrives wakes the selector's thread, which wakes one of the pool, which wakes the selector's again for it to go on
 * reading. {@link org.uitto.loop.EventLoop} looks itself for what has arrived, and waits only when it has nothing else to do. It never
 * spins. Why so: docs/internals/mechanisms/threads.md.
 *
 * <p>Configuration alone chooses it (config/cluster.conf): {@link org.uitto.loop.EventLoopExecutor} runs the dispatchers that name it,
 * {@code uitto.event-loop.selector} is the dispatcher for Pekko's selector, and {@link org.uitto.loop.SelectorSearch} tells the loop which
 * selector that is. {@code uitto.event-loop.connections} is the dispatcher for Pekko's connections, whose {@link
 * org.uitto.loop.ConnectionMailbox} spares them waking the loop.
 */
@NullMarked
package org.uitto.loop;

import org.jspecify.annotations.NullMarked;
