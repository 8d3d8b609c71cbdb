/** The parts of transactions that entities and their routers need; see {@code docs/internals/mechanisms/transactions.md}. */
@NullMarked
package org.uitto.entity.internal.transaction;

import org.jspecify.annotations.NullMarked;
