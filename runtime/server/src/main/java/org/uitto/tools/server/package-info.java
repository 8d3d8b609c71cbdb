/** Startup, settings and shutdown of a node that serves the Redis or the etcd protocol. */
@NullMarked
package org.uitto.tools.server;

import org.jspecify.annotations.NullMarked;
