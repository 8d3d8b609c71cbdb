/**
 * A Redis-compatible server. {@link org.uitto.samples.redis.EmbeddedRedis} starts it; the subpackages are its implementation.
 */
@NullMarked
package org.uitto.samples.redis;

import org.jspecify.annotations.NullMarked;
