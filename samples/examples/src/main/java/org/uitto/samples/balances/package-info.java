/** A projection of account events into a PostgreSQL table of balances. Quoted in docs/guide/projections.md. */
@NullMarked
package org.uitto.samples.balances;

import org.jspecify.annotations.NullMarked;
