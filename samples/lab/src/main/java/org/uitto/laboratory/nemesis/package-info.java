/**
 * Fault injection for real node processes. A {@link org.uitto.laboratory.nemesis.Schedule} generates the faults, their
 * targets and their timing from a seed; the {@link org.uitto.laboratory.nemesis.Testbed} injects and undoes them with
 * signals, network namespaces, disk images and a preloaded library.
 */
@NullMarked
package org.uitto.laboratory.nemesis;

import org.jspecify.annotations.NullMarked;
