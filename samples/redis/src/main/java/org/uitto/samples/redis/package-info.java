/**
 * A store and a queue that Redis' own clients talk to: {@link org.uitto.samples.redis.ReplicatedRedis} is the replicated actor, whose
 * state is a {@link org.uitto.samples.redis.Keyspace}; the commands of each type are in a class of their own; the rest serves them on
 * each node.
 */
@NullMarked
package org.uitto.samples.redis;

import org.jspecify.annotations.NullMarked;
