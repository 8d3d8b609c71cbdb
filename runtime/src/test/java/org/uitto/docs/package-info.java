/** Checks the documentation against the code. */
@NullMarked
package org.uitto.docs;

import org.jspecify.annotations.NullMarked;
