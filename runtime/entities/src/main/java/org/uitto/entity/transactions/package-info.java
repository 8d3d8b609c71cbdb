/** Transactions across the entities and records of one shared log; start with {@link org.uitto.entity.transactions.Transactions}. */
@NullMarked
package org.uitto.entity.transactions;

import org.jspecify.annotations.NullMarked;
