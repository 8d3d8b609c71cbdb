/** The steps of an effect and the timers of a behavior, as plain values. */
@NullMarked
package org.uitto.replicated.internal.effect;

import org.jspecify.annotations.NullMarked;
