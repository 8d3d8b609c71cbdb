/**
 * A job queue under leader kills: {@link org.uitto.laboratory.queue.QueueCommand} runs producers and workers on a Redis
 * stream, and checks their observations.
 */
@NullMarked
package org.uitto.laboratory.queue;

import org.jspecify.annotations.NullMarked;
