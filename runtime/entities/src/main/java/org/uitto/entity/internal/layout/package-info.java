/** The groups of an entity type, the slices that each owns, and the splits that move them. */
@NullMarked
package org.uitto.entity.internal.layout;

import org.jspecify.annotations.NullMarked;
