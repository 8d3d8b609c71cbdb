/** The seats of a show as a replicated actor: deadlines, a business "no", and another actor that is told for certain. */
@NullMarked
package org.uitto.samples.seats;

import org.jspecify.annotations.NullMarked;
