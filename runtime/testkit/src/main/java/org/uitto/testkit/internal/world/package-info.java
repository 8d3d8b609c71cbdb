/** The simulated world: one thread, a virtual clock, and the nodes, disks and network. */
@NullMarked
package org.uitto.testkit.internal.world;

import org.jspecify.annotations.NullMarked;
