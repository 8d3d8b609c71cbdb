/** The accounts of {@link org.uitto.samples.accounts} at work, while leaders are killed and nodes come and go: {@code bank}. */
@NullMarked
package org.uitto.laboratory.bank;

import org.jspecify.annotations.NullMarked;
