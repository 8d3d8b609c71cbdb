/** The clocks, random numbers and blocking waits that the simulation replaces. Internal to Uitto. */
@NullMarked
package org.uitto.platform;

import org.jspecify.annotations.NullMarked;
