/** Stores the scheduled calls of a shared log as records, and runs them on its leader; see {@code docs/internals/mechanisms/transactions.md#procedures}. */
@NullMarked
package org.uitto.entity.internal.schedule;

import org.jspecify.annotations.NullMarked;
