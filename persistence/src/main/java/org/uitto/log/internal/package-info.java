/**
 * The building blocks of a replicated log: entry batches, terms and votes, snapshots, and the in-memory log. Plain
 * Java, shared by the log store and the Raft rules. Not part of the API.
 */
@NullMarked
package org.uitto.log.internal;

import org.jspecify.annotations.NullMarked;
