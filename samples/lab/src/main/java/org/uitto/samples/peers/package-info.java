/**
 * An adapter for benchmarks that compare several Raft implementations: a node whose replicated actor accepts opaque
 * bytes, and a client. Both use only the public API.
 */
@NullMarked
package org.uitto.samples.peers;

import org.jspecify.annotations.NullMarked;
