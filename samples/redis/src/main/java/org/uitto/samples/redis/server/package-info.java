/** The part that runs on each node and is not replicated: connections, routing to the leader, transactions and the cluster view. */
@NullMarked
package org.uitto.samples.redis.server;

import org.jspecify.annotations.NullMarked;
