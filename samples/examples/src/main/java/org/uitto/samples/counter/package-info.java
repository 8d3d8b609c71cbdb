/** The introductory example of a replicated actor. */
@NullMarked
package org.uitto.samples.counter;

import org.jspecify.annotations.NullMarked;
