/**
 * Fault injection that a node accepts from its parent process, if enabled: cut links and a slow log. Only the demo
 * enables it.
 */
@NullMarked
package org.uitto.laboratory.faults;

import org.jspecify.annotations.NullMarked;
