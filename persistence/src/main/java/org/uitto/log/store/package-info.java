/**
 * Stores the Raft log with Pekko Persistence: an actor that writes batches of mutations to any Pekko journal and
 * reports when they are durable.
 */
@NullMarked
package org.uitto.log.store;

import org.jspecify.annotations.NullMarked;
