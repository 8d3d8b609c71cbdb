/**
 * Seat reservations as a replicated actor: an example of timers, business-level rejections and at-least-once delivery.
 */
@NullMarked
package org.uitto.samples.seats;

import org.jspecify.annotations.NullMarked;
