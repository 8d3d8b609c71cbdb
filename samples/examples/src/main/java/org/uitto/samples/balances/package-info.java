/** A projection of account events into a PostgreSQL table of balances. See docs/reference/events.md. */
@NullMarked
package org.uitto.samples.balances;

import org.jspecify.annotations.NullMarked;
