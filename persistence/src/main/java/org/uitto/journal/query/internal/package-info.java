/**
 * The implementation of the read journal and the durable state store.
 *
 * <p>The journal orders events only within a persistence id. {@code EventIndex} adds a global order: when a query needs
 * it, it assigns offsets to the durable events that have none, and stores them in the journal under a reserved persistence
 * id. So an offset survives whatever an event survives, the format of events is unchanged, and a journal that is never
 * queried does no extra work.
 *
 * <p>A durable state is the only live event of a reserved persistence id, and its revision is the sequence number. It
 * carries its own offset, so {@code StateIndex} is kept in memory only.
 *
 * <p>Every query is a {@code Feed} that a {@code FeedSource} reads in batches. A live query waits for a notification from
 * the writer thread.
 */
@NullMarked
package org.uitto.journal.query.internal;

import org.jspecify.annotations.NullMarked;
