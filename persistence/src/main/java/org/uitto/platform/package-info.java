/** The clocks, random numbers, blocking waits and heap that the simulation replaces. Internal to Uitto. */
@NullMarked
package org.uitto.platform;

import org.jspecify.annotations.NullMarked;
