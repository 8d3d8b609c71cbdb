/** The Redis serialization protocol (RESP): parsing of commands, replies and errors. */
@NullMarked
package org.uitto.samples.redis.protocol;

import org.jspecify.annotations.NullMarked;
