/**
 * An event loop: one thread that both runs actors and polls sockets, replacing a thread pool and Pekko's selector
 * thread.
 *
 * <p>With thread pools, waking threads is much of the cost of a command. With Pekko's dispatchers, each
 * incoming message wakes the selector thread, which wakes a pool thread, which wakes the selector thread again to
 * resume reading. {@link org.uitto.loop.EventLoop} polls the sockets itself and blocks only when it has no other work.
 * {@link org.uitto.loop.OffloadPolicy} moves work to pools while the loop does not keep up.
 * See docs/internals/mechanisms/nodes.md#threads for the rationale.
 *
 * <p>It is enabled by configuration alone (uitto.conf): {@link org.uitto.loop.EventLoopExecutor} runs the
 * dispatchers that name it, {@code uitto.event-loop.selector} is the dispatcher for Pekko's selector, and
 * {@link org.uitto.loop.TcpSelectorFinder} passes that selector to the loop. {@code uitto.event-loop.connections} is the
 * dispatcher for Pekko's connection actors, whose {@link org.uitto.loop.ConnectionMailbox} avoids waking the loop.
 */
@NullMarked
package org.uitto.loop;

import org.jspecify.annotations.NullMarked;
