/**
 * A queue of jobs under kills: {@link org.uitto.laboratory.queue.QueueCommand} has producers and workers use a stream by Redis' protocol while
 * leaders die, and judges what they have seen.
 */
@NullMarked
package org.uitto.laboratory.queue;

import org.jspecify.annotations.NullMarked;
