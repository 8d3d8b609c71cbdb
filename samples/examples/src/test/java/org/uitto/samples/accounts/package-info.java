/** Tests of the accounts. */
@NullMarked
package org.uitto.samples.accounts;

import org.jspecify.annotations.NullMarked;
