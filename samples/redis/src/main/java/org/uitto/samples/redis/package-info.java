/**
 * A Redis-compatible server. {@link org.uitto.samples.redis.replica.ReplicatedRedis} is the replicated actor, and its state is
 * a {@link org.uitto.samples.redis.types.Keyspace}. Each data type has its own command classes; the other classes serve
 * clients on each node.
 */
@NullMarked
package org.uitto.samples.redis;

import org.jspecify.annotations.NullMarked;
