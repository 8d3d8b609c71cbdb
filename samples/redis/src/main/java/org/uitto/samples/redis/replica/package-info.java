/** The replicated actor that executes commands, with its requests, its events and its blocked clients. */
@NullMarked
package org.uitto.samples.redis.replica;

import org.jspecify.annotations.NullMarked;
