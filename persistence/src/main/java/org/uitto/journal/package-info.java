/**
 * A durable Pekko Persistence journal on a local disk, usable with or without the rest of Uitto.
 * {@link org.uitto.journal.SegmentJournal} is the plugin, and {@link org.uitto.journal.segment} is its storage engine.
 * The read journal and the durable state store are in {@code org.uitto.journal.query}.
 *
 * <p>Writes use group commit. A persistent actor sends its events to the plugin actor, which serializes and queues
 * them. The single writer thread takes everything that is queued, writes it from one buffer with one fsync, and passes
 * all completions to the plugin's dispatcher at once. The requests that arrive meanwhile form the next group, so no
 * write waits for a timer.
 *
 * <p>Replays run on their own dispatcher, concurrently with the writer, and see only durable events. The highest
 * sequence number is read through the writer's queue, so that a restarted actor sees the writes that its previous
 * incarnation had in flight.
 */
@NullMarked
package org.uitto.journal;

import org.jspecify.annotations.NullMarked;
