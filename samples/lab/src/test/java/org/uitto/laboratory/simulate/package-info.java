/** What the simulation runs. */
@NullMarked
package org.uitto.laboratory.simulate;

import org.jspecify.annotations.NullMarked;
