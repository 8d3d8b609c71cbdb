/**
 * The {@code bank} command, which runs the accounts of {@link org.uitto.samples.accounts} while leaders are killed and
 * nodes join and leave.
 */
@NullMarked
package org.uitto.laboratory.bank;

import org.jspecify.annotations.NullMarked;
