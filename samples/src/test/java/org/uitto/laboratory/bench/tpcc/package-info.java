/**
 * TPC-C's data as records, and its five transactions as procedures. It follows the specification's description, but is
 * no audited implementation. Amounts are cents, and rates are in units of 0.01 %.
 */
@NullMarked
package org.uitto.laboratory.bench.tpcc;

import org.jspecify.annotations.NullMarked;
