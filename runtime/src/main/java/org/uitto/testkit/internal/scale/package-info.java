/** The simulation of large clusters. */
@NullMarked
package org.uitto.testkit.internal.scale;

import org.jspecify.annotations.NullMarked;
