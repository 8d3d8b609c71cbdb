/**
 * Soak tests, which check that disk and memory use stay bounded under sustained load, and that a restarted node catches
 * up.
 */
@NullMarked
package org.uitto.laboratory.soak;

import org.jspecify.annotations.NullMarked;
