/** Tests of the seats example. The documentation quotes parts of them. */
@NullMarked
package org.uitto.samples.seats;

import org.jspecify.annotations.NullMarked;
