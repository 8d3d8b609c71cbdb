/** Waiting and file operations for all parts of the laboratory. */
@NullMarked
package org.uitto.laboratory.internal;

import org.jspecify.annotations.NullMarked;
