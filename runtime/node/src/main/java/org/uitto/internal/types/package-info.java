/** Finds out whether each entity type lives in its own groups or in a shared log, and starts it there. */
@NullMarked
package org.uitto.internal.types;

import org.jspecify.annotations.NullMarked;
