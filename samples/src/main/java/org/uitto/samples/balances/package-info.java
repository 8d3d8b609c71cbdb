/** The balances of accounts as a table of PostgreSQL, made of their events; docs/guide/events.md shows parts of it. */
@NullMarked
package org.uitto.samples.balances;

import org.jspecify.annotations.NullMarked;
