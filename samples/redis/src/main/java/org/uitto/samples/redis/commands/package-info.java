/** The commands that run on the keyspace. Every replica executes them, so they must be deterministic. */
@NullMarked
package org.uitto.samples.redis.commands;

import org.jspecify.annotations.NullMarked;
