/**
 * The event history: pages of events in a Pekko journal, kept for readers after the Raft log has been compacted.
 * Independent of the types of the events.
 */
@NullMarked
package org.uitto.history;

import org.jspecify.annotations.NullMarked;
